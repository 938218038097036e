"""Restores of a continuous backup, with pgBackRest and real processes. The provider's ledger is in another server."""

import signal
import subprocess

import pytest

from support.database import sql_rows
from support.recovery_shop import SupervisedShop, copy
from support.repository_shop import RepositoryShop, Sales, verify_loss
from support.waiting import wait_for
from test_recovery import server, session_server, template  # noqa: F401 (fixtures)

pytestmark = pytest.mark.long


@pytest.fixture
def shop(server, template):
    shop = RepositoryShop(server, template)
    try:
        shop.up(
            "--backup-repository",
            shop.repository,
            "--backup-passphrase-file",
            shop.passphrase,
            "--backup-keep",
            9,
            "--shop-name",
            "Restored Books",
        )
        wait_for(lambda: shop.json("status")["backup"]["state"] == "ok", "the first base backup", 300)
        yield shop
    finally:
        shop.close()


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def now(shop, zone="UTC"):
    return sql_rows(shop.database, f"SET timezone = '{zone}'; SELECT now()")[0]


def test_dead_disk_loses_at_most_a_minute_of_orders_and_lists_each(shop):
    with Sales(shop) as sales:
        sales.wait_for(425)
        shop.destroy()

    output = shop.runbook(
        "restore-from-backup", "Take over from a repository", REPOSITORY=shop.repository, PASSPHRASE=shop.passphrase
    )
    assert "base backup" in output and "shop-name=Restored Books" in output and "backup-keep=9" in output
    verify_loss(shop, sales, output)
    wait_for(lambda: shop.json("status")["backup"]["state"] == "ok", "archiving to continue", 300)


def test_chosen_time_is_restored_and_both_timelines_stay_restorable(shop):
    with Sales(shop) as sales:
        sales.wait_for(20)
        earlier, chosen = shop.completed(), now(shop, "Asia/Kolkata")
        shop.sell("later")
        abandoned = now(shop)
        sales.wait_for(len(sales.accepted) + 20)
        shop.archive()
        shop.destroy()

    output = shop.restore("--take-over", "--yes", "--time", chosen)
    (later,) = shop.orders["later"]
    assert earlier <= shop.completed() and later in verify_loss(shop, sales, output)

    wait_for(lambda: shop.json("status")["backup"]["state"] == "ok", "a base backup of the new timeline", 300)
    shop.sell("second-timeline")
    second = shop.completed()
    shop.archive()
    shop.down()
    assert "belongs to a real shop" in shop.restore("--replace", exits=(1,))
    shop.up()
    shop.destroy()
    shop.restore("--time", abandoned)
    assert later in shop.completed() and shop.orders["second-timeline"][0] not in shop.completed()
    shop.down()

    shop.restore("--take-over", "--yes", "--replace", "--keep-closed")
    assert shop.completed() == second
    shop.wait_until_closed("restored")
    shop.run("reconcile", "--yes")
    shop.sell("third-timeline")
    shop.run("audit", "--wait", 30)


def test_drill_does_not_affect_the_selling_original_and_cannot_take_over_beside_it(shop, server):
    drill = SupervisedShop(server)
    drill.provider = shop.provider
    try:
        with Sales(shop) as sales:
            assert "still running" in drill.run(
                "restore",
                shop.repository,
                "--backup-passphrase-file",
                shop.passphrase,
                "--take-over",
                "--yes",
                exits=(1,),
            )
            assert not drill.state.exists()
            drill.runbook(
                "restore-from-backup",
                "Run a drill",
                REPOSITORY=shop.repository,
                PASSPHRASE=shop.passphrase,
                DRILL=drill.state,
            )
            drill.up("--backup-repository", shop.repository, "--backup-passphrase-file", shop.passphrase, exits=(1,))
            assert "must act" not in drill.up()
            drill.wait_until_closed("drill")
            status = drill.run("status", exits=(1,))
            assert "checkout is closed: this shop is a restore drill" in status and "lost" not in status
            assert "drill" in drill.run("reconcile", "--yes", exits=(1,))
            assert sql_rows(drill.database, "SHOW archive_mode") == ["off"]
    finally:
        drill.close()
    assert not sales.failed
    assert not list(shop.repository.rglob("00000002*"))
    assert shop.json("status")["backup"]["state"] == "ok"
    shop.verify()


def overwrite(file):
    with file.open("r+b") as stream:
        stream.seek(file.stat().st_size // 2)
        stream.write(bytes(32))


def test_bad_input_and_damage_change_nothing(shop):
    for buyer in "abc":
        shop.sell(buyer)
        shop.archive()
        if buyer == "a":
            (middle,) = sql_rows(shop.database, "SELECT pg_walfile_name(pg_current_wal_lsn() + 1)")
    shop.destroy()
    intact = shop.folder / "intact"
    copy(shop.repository, intact)

    def refusal(*options, exits=(1,)):
        before = contents(shop.folder)
        output = shop.restore(*options, exits=exits)
        assert contents(shop.folder) == before and not shop.state.exists()
        copy(intact, shop.repository)
        return output

    assert "--yes" in refusal("--take-over")
    assert "offset from UTC" in refusal("--time", "2026-01-01 12:00", exits=(64,))
    assert "before the oldest base backup" in refusal("--time", "2020-01-01T12:00Z")
    assert "in the future" in refusal("--time", "2999-01-01T12:00Z")
    assert "WAL ends before --time; pass --time 2" in refusal("--time", sql_rows(shop.provider, "SELECT now()")[0])
    passphrase = shop.passphrase.read_text()
    shop.passphrase.write_text("not the passphrase of this repository")
    assert "passphrase" in refusal()
    shop.passphrase.write_text(passphrase)
    shop.repository.chmod(0)
    assert "run chown -R" in shop.restore(exits=(1,))
    shop.repository.chmod(0o700)

    overwrite(max((shop.repository / "backup").rglob("*"), key=lambda file: file.stat().st_size))
    assert "cannot recover from base backup" in refusal()
    wal = sorted(shop.repository.glob("archive/*/*/*/" + "?" * 24 + "-*.zst"))
    gap = next(file for file in wal if file.name.startswith(middle))
    for file in gap, wal[-1]:
        overwrite(file)
        assert "missing or damaged" in refusal()
    gap.unlink()
    assert "missing or damaged" in refusal()

    shop.state.mkdir()
    (shop.state / "notes").touch()
    assert "is not empty" in shop.restore(exits=(1,))
    assert [file.name for file in shop.state.iterdir()] == ["notes"]
    gap.unlink()
    shop.restore("--take-over", "--yes", "--accept-wal-gap", "--replace")
    shop.verify(lost="bc")


def test_interrupted_restore_can_be_repeated(shop):
    shop.sell("a")
    shop.archive()
    shop.destroy()
    before = contents(shop.repository)
    words = "restore", shop.repository, "--backup-passphrase-file", shop.passphrase
    for stop, step in (signal.SIGINT, "restoring base"), (signal.SIGINT, "replaying"), (signal.SIGKILL, "replaying"):
        assert not shop.state.exists()
        with subprocess.Popen(shop.command(*words), stdout=subprocess.PIPE, text=True) as restore:
            next(line for line in restore.stdout if step in line)
            restore.send_signal(stop)
            assert restore.wait(120) != 0
    assert "did not finish" in shop.up(exits=(1,))

    report = shop.json(*words)
    assert (report["orders"], report["drill"], report["reconciliation"]["applied"]) == (1, True, False)
    shop.down()
    assert contents(shop.repository) == before
    assert not any(shop.passphrase.read_bytes() in text for text in contents(shop.state).values())
