"""The continuous backup of `up`: S3, outages of the repository, keys, retention and operator mistakes."""

import os
import shutil
import signal
import subprocess
import time

import pytest

from support.database import sql_rows
from support.platforms import run_bookstore
from support.recovery_shop import SupervisedShop, copy
from support.repository_shop import RepositoryShop, Sales, verify_loss
from support.s3_server import S3Server
from support.waiting import wait_for
from test_recovery import server, session_server, template  # noqa: F401 (fixtures)

pytestmark = pytest.mark.long


@pytest.fixture
def shop(server, template):
    shop = RepositoryShop(server, template)
    yield shop
    shop.close()


@pytest.fixture
def s3(tmp_path):
    s3 = S3Server(tmp_path)
    try:
        s3.wait_until_ready()
        yield s3
    finally:
        s3.stop()


def start(shop, *options, exits=(0,)):
    return shop.up(
        "--backup-repository", shop.repository, "--backup-passphrase-file", shop.passphrase, *options, exits=exits
    )


def backup_state(shop):
    return shop.json("status")["backup"]["state"]


def wait_for_problem(shop, problem):
    wait_for(
        lambda: sql_rows(shop.database, "SELECT problem FROM operators.backup_state") == [problem], repr(problem), 300
    )
    assert backup_state(shop) == (problem or "ok")


def wait_until_recoverable(shop):
    """Waits until the shop reports the present as recoverable, and returns that time."""
    (now,) = sql_rows(shop.database, "SELECT now()")
    wait_for(
        lambda: sql_rows(shop.database, f"SELECT 1 FROM operators.backup_state WHERE recoverable_at > '{now}'"),
        "a newer recoverable point",
        120,
    )
    return now


def base_backups(shop):
    return {manifest.parent for manifest in shop.repository.glob("backup/shop/*F/backup.manifest")}


def fill_wal_segments(shop, count):
    for _ in range(count):
        sql_rows(
            shop.database.replace("bookstore@", "postgres@"),
            "SELECT pg_logical_emit_message(true, 'test', ''), pg_switch_wal()",
        )


def test_s3_repository_loses_at_most_a_minute_of_orders(s3, shop):
    shop.repository = "s3://shop/backups"
    output = start(shop, *s3.options)
    assert backup_state(shop) == "ok"
    with Sales(shop) as sales:
        sales.wait_for(425)
        output += "".join(log.read_text() for log in (shop.state / "logs").glob("*.log"))
        shop.destroy()
    assert s3.secret not in output and shop.passphrase.read_text() not in output
    verify_loss(shop, sales, shop.restore(*s3.options, "--take-over", "--yes"))
    assert backup_state(shop) == "ok"


def test_hanging_s3_server_prevents_neither_down_nor_up(s3, shop):
    shop.repository = "s3://shop"
    assert "unable to verify certificate" in start(shop, *s3.options[:-2], exits=(1,))
    start(shop, *s3.options)
    s3.process.send_signal(signal.SIGSTOP)
    fill_wal_segments(shop, 2)
    started = time.monotonic()
    shop.down()
    print(f"down took {time.monotonic() - started:.0f} s")
    assert time.monotonic() - started < 60
    assert "cannot read the backup repository" in shop.up()
    shop.sell("during-outage")
    assert backup_state(shop) == "unreachable"
    s3.process.send_signal(signal.SIGCONT)
    wait_until_recoverable(shop)  # No checkpoint has run since the restart, so archive_timeout alone would not suffice.
    wait_for_problem(shop, "")


@pytest.mark.skipif(os.geteuid() != 0, reason="mounting a small disk needs root")
def test_wal_does_not_fill_a_small_disk_while_the_repository_hangs(s3, shop):
    shop.repository, wal = "s3://shop", shop.state / "postgres/data/pg_wal"
    copy(wal, shop.folder / "wal")
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200M", "tmpfs", wal], check=True)
    try:
        subprocess.run(["cp", "-aT", shop.folder / "wal", wal], check=True)
        start(shop, *s3.options)
        s3.process.send_signal(signal.SIGSTOP)
        completed = set()
        wait_for(
            lambda: completed.update(wal.glob("archive_status/*.ready")) or len(completed) * 16 > 200,
            "more WAL than fits on the disk",
            600,
        )
        shop.sell("on-a-small-disk")
        print(f"{shutil.disk_usage(wal).used >> 20} MiB of WAL")
        assert "No space left" not in (shop.state / "logs/postgres.log").read_text()
        s3.process.send_signal(signal.SIGCONT)
        shop.down()
    finally:
        subprocess.run(["umount", "--lazy", wal], check=True)


def test_unmounted_repository_bounds_the_wal_and_alerts_until_a_new_base_backup(shop):
    start(shop, "--backup-wal-limit-mib", 64)
    first = base_backups(shop)
    shop.down()
    disk = shop.repository.rename(shop.folder / "unmounted")
    shop.repository.mkdir()
    assert "mount its disk" in start(shop)
    with Sales(shop) as sales:
        sales.wait_for(20)
        fill_wal_segments(shop, 12)
        queue = shop.state / "postgres/data/pg_wal/archive_status"
        wait_for(lambda: len(list(queue.glob("*.ready"))) <= 4, "WAL to be dropped", 120)
        assert backup_state(shop) == "unreachable" and not list(shop.repository.iterdir())

        # WAL is archived again, but no base backup can be written yet.
        (disk / "backup/shop").chmod(0o550)
        disk.rename(shop.repository)
        shop.archive()
        wait_for_problem(shop, "wal_gap")
        (shop.repository / "backup/shop").chmod(0o750)
        wait_for_problem(shop, "")
        assert len(base_backups(shop) - first) == 1
        sales.wait_for(len(sales.accepted) + 100)
        shop.destroy()
    verify_loss(shop, sales, shop.restore("--take-over", "--yes"))


def test_each_point_has_its_keys_and_settings_and_the_original_cannot_return(shop, server):
    settings, key = shop.folder / "settings", shop.state / "platform.key"
    run_bookstore("settings", "init", settings)
    start(shop, "--shop-settings", settings / "shop.toml")
    wait_for(lambda: base_backups(shop), "the first base backup", 300)
    # The earliest time that can be restored is the first whole second after the base backup.
    sql_rows(shop.database, "SELECT pg_sleep_until(date_trunc('second', now()) + interval '1 second')")
    old_key, before_rotation = key.read_text(), wait_until_recoverable(shop)
    shop.run("keys", "rotate", "--fraud", "--wait")
    shop.run("keys", "retire")
    (settings / "terms.en.md").write_text("New terms")
    shop.down()
    settings.rename(shop.folder / "hidden")

    successor = SupervisedShop(server)
    successor.provider = shop.provider
    restore = "restore", shop.repository, "--backup-passphrase-file", shop.passphrase
    try:
        successor.run(*restore, "--time", before_rotation)
        assert (successor.state / "platform.key").read_text() == old_key
        successor.down()
        successor.run(*restore, "--take-over", "--yes", "--replace")
        for name in "platform.key", "fraud.key", "admin.token":
            assert (successor.state / name).read_text() == (shop.state / name).read_text()
        assert (successor.state / "settings/shop-settings/terms.en.md").read_text() == "New terms"
        successor.down()
        assert "has taken over" in shop.up("--unset", "shop-settings", exits=(1,))
        successor.up()
        assert backup_state(successor) == "ok"
    finally:
        successor.close()


def test_damaged_base_backup_is_replaced_and_old_ones_expire(shop):
    start(shop, "--backup-keep", 2)
    (first,) = base_backups(shop)
    (first / "bundle/1").unlink()
    shop.archive()
    (second,) = wait_for(lambda: base_backups(shop) - {first}, "a new base backup", 300)
    wait_for_problem(shop, "")
    shop.down()
    shop.up("--backup-interval", "10s")
    wait_for(lambda: not first.exists() and not second.exists(), "two scheduled base backups", 300)


def test_mistakes_are_refused_and_the_option_lasts_until_it_is_unset(shop):
    def refusal(repository, *options):
        return shop.up("--backup-repository", repository, *options, exits=(1, 64))

    assert "lost together" in refusal(shop.state / "repository")
    assert "is mounted" in refusal(shop.folder / "mount/repository")
    assert "--external-backup" in refusal(shop.repository, "--database", shop.provider)
    assert "--backup-s3-key-file" in refusal("s3://bucket")
    assert "s3://BUCKET/PATH" in refusal("https://localhost/bucket")
    output = shop.up("--backup-repository", shop.repository)
    assert "keep a copy" in output and "same disk" in output
    shop.down()

    assert "first passphrase" in start(shop, exits=(1,))
    kept = (shop.state / "backup.passphrase").rename(shop.folder / "kept")
    assert "put back your copy" in shop.up(exits=(1,))
    shutil.copy(kept, shop.state / "backup.passphrase")
    other = shop.folder / "other"
    assert "another database" in refusal(shop.repository, "--state", other, "--backup-passphrase-file", kept)
    copy(shop.state, other)
    assert "is a copy of" in refusal(shop.repository, "--state", other)

    shop.up()
    assert backup_state(shop) == "ok" and len(base_backups(shop)) == 1
    shop.down()
    shop.up("--unset", "backup-repository")
    assert backup_state(shop) == "none" and sql_rows(shop.database, "SHOW archive_mode") == ["off"]
