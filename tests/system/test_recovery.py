"""Disaster recovery on real processes. The tests run the commands of docs/runbook and end with Shop.verify()."""

import concurrent.futures
import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import subprocess
import time
import types

import pytest

from support.database import sql_rows
from support.fulfilment_client import Order, expect
from support.recovery_shop import (
    CATALOGUE,
    PROBLEM_EXITS,
    DatabaseServer,
    ManualShop,
    SupervisedShop,
    copy,
    http,
    runbook_blocks,
)
from support.waiting import wait_for

long = pytest.mark.long

# Each member starts first once, and each pair of members is the first possible quorum once.
every_start_order = pytest.mark.parametrize(
    "order",
    [
        pytest.param((1, 2, 3), id="123", marks=long),
        pytest.param((2, 3, 1), id="231"),
        pytest.param((3, 1, 2), id="312", marks=long),
    ],
)


@pytest.fixture(scope="session")
def session_server(tmp_path_factory):
    server = DatabaseServer(tmp_path_factory.mktemp("server"))
    yield server
    server.stop()


@pytest.fixture
def server(session_server):
    yield session_server
    session_server.drop_databases()  # Files are deleted much faster before they have reached the disk.


@pytest.fixture(scope="session")
def template(session_server):
    """The state folder of a stopped platform without orders, so that the catalogue is embedded only once."""
    shop = SupervisedShop(session_server)
    try:
        shop.up()
        (shop.folder / "books.csv").write_text(CATALOGUE)
        shop.run("import", shop.folder / "books.csv")
        shop.down()
        yield shop.state
    finally:
        shop.close()


@pytest.fixture
def shop(server, template):
    shop = SupervisedShop(server, template)
    yield shop
    shop.close()


@pytest.fixture
def manual(server):
    shop = ManualShop(server)
    yield shop
    shop.close()


def start_in_order(shop, order, needed):
    """Starts the members one at a time. Checkout must work when the members `needed` run, and not before."""
    for count, member in enumerate(order, 1):
        shop.start(member)
        wait_for(lambda: (ready := shop.readyz(member)).status and '"starting"' not in ready.body, f"member {member}")
        if set(needed) <= set(order[:count]):
            shop.buy(f"started-{count}")
        else:
            # The checkout waits for a leader, so a wrong election has time to happen.
            # Until the orchestrator knows that there is none, the order waits (docs/protocol.md A12).
            buyer = f"started-{count}"
            assert shop.checkout(buyer)[0] == 503 or shop.statuses[buyer] == "submitting"
            assert shop.cluster()["leader"] is None


def wait_until_recovered(shop, member):
    shop.wait_until_formed()
    assert re.search(r"event=member_state_changed.*state=lost_entries", shop.log(member))


def wal_segments(folder):
    return sorted(folder.glob("wal-[0-9]*.log"))


def test_every_runbook_block_is_run_by_a_test():
    tests = "".join(file.read_text() for file in pathlib.Path(__file__).parent.glob("test_*.py"))
    calls = re.findall(r'\.runbook\(\s*"([\w-]+)",\s*"([^"]+)"', tests)
    assert set(calls) == set(runbook_blocks())


# The log and the database are from different times.


@long
def test_old_executor_directories_close_checkout_until_reconcile_resubmits_the_orders(shop):
    shop.up()
    shop.sell("a")
    shop.down()
    for member in (1, 2, 3):
        copy(shop.data(member), shop.folder / f"old-{member}")
    shop.up()
    shop.pause_execution()
    shop.buy("b", "c", "d")
    shop.down()
    for member in (1, 2, 3):
        copy(shop.folder / f"old-{member}", shop.data(member))

    assert "WARNING: checkout is closed (log_older)" in shop.up()
    shop.wait_until_closed("log_older")
    diagnosis = shop.runbook("log-older-than-database", "Diagnosis", exits=(2, 3))
    assert "the Raft log is older than the database" in diagnosis
    shop.run("breakers", "release", "inventory/execution", exits=(0, 3))
    output = shop.runbook("log-older-than-database", "Commands")
    assert all(shop.orders[buyer][0] in output for buyer in "bcd")
    shop.verify()


@every_start_order
def test_two_old_directories_and_a_current_one_elect_no_leader_until_reconcile(manual, order):
    manual.up()
    manual.sell("a")
    manual.kill(1, 2, 3)
    for member in (2, 3):
        copy(manual.data(member), manual.data(f"old-{member}"))
    manual.start(1, 2, 3)
    manual.wait_until_formed()
    manual.pause_execution()
    manual.buy("b", "c")
    manual.kill(1, 2, 3)
    for member in (2, 3):
        copy(manual.data(f"old-{member}"), manual.data(member))

    start_in_order(manual, order, needed={"reconcile"})
    manual.run("reconcile", "--yes")
    manual.resume_execution()
    manual.verify()


def roll_back(shop, path):
    """Restores `path` to a time at which order a was unfinished. Since then a and b were charged and c was accepted."""
    shop.up()
    shop.pause_execution()
    shop.buy("a")
    shop.down()
    copy(path, shop.folder / "old")
    shop.up()
    shop.resume_execution()
    shop.sell("a", "b")
    shop.pause_execution()
    shop.buy("c")
    shop.down()
    copy(shop.folder / "old", path)


@long
def test_old_database_closes_checkout_and_a_lost_order_is_not_charged_again(shop):
    roll_back(shop, shop.state / "postgres")

    assert "WARNING: checkout is closed" in shop.up()
    shop.wait_until_closed("database_older", "provider_ahead")
    assert shop.checkout("b") == (503, "checkout_closed")
    diagnosis = shop.runbook("database-older-than-log", "Diagnosis", exits=(1, 2, 3))
    assert "the database is older" in diagnosis and re.search(f"orphaned +{shop.orders['b'][0]}", diagnosis)
    shop.runbook("database-older-than-log", "Commands")
    shop.resume_execution()
    for order in shop.verify(lost="bc"):
        shop.runbook("database-older-than-log", "Resolve the lost orders", ORDER=order)
    shop.run("audit")
    assert shop.checkout("b") == (409, "order_lost")


@long
def test_old_state_folder_is_detected_from_the_provider(shop):
    roll_back(shop, shop.state)

    shop.up()
    shop.wait_until_closed("provider_ahead")
    shop.run("reconcile", "--yes")
    shop.resume_execution()
    shop.verify(lost="bc")


@long
def test_old_database_with_payment_intents_ends_with_no_open_hold_and_names_the_lost_orders(shop):
    def intents():
        return dict(row.split("|") for row in sql_rows(shop.provider, "SELECT order_id, status FROM sandbox.intent"))

    shop.up()
    passed, post_passed = shop.pay("passed", "threeDSecure2Required")
    canceled, post_canceled = shop.pay("canceled", "threeDSecure2Required")
    assert not shop.json("reconcile", "--dry-run")["needed"]
    shop.down()
    copy(shop.state / "postgres", shop.folder / "old")
    shop.up()
    wait_for(lambda: "authorised" in post_passed("payment", {"sandbox_challenge": "passed"}), "the challenge")
    post_canceled("cancel")
    charged, _ = shop.pay("charged", "visa")
    wait_for(lambda: shop.completed() == {passed, charged} and intents()[canceled] == "canceled", "three orders")
    shop.run("breakers", "open", "inventory/execution", "--reason", "test")
    held, _ = shop.pay("held", "visa")
    challenged, _ = shop.pay("challenged", "threeDSecure2Required")
    shop.down()
    copy(shop.folder / "old", shop.state / "postgres")

    shop.up()
    shop.wait_until_closed("database_older", "provider_ahead")
    shop.run("reconcile", "--yes")
    wait_for(
        lambda: (
            sql_rows(shop.database, f"SELECT state FROM orders.orders WHERE order_id = '{canceled}'") == ["rejected"]
        ),
        "the end of the canceled order",
        seconds=60,
    )
    shop.sell("after-recovery")
    findings = shop.json("audit", "--wait", 30)["findings"]
    assert {(finding["name"], finding["subject"]) for finding in findings} == {("lost", charged), ("lost", held)}
    assert passed in shop.completed() and not shop.json("reconcile", "--dry-run")["needed"]
    assert intents() == {
        passed: "succeeded",
        charged: "succeeded",
        canceled: "canceled",
        held: "canceled",
        challenged: "canceled",
        shop.orders["after-recovery"][0]: "succeeded",
    }


def sell_after_snapshot(shop, server):
    """Returns a copy of the database that has order a, but neither the charged order b nor the accepted order c."""
    shop.up()
    shop.sell("a")
    old = server.snapshot(shop.database)
    shop.sell("b")
    shop.pause_execution()
    shop.buy("c")
    return old


@long
@pytest.mark.parametrize(
    "first, second", [((1, 2, 3), ("payment",)), (("payment",), (1, 2, 3))], ids=["executors-first", "payment-first"]
)
def test_old_database_is_detected_by_whichever_service_starts_first(manual, server, first, second):
    old = sell_after_snapshot(manual, server)
    manual.kill(1, 2, 3, "payment")
    server.replace(manual.database, old)

    manual.start(*first)
    wait_for(lambda: re.search("event=(checkout_closed|provider_ahead)", "".join(map(manual.log, first))), "a closure")
    assert manual.checkout("b")[0] == 503 or manual.statuses["b"] in ("awaiting_payment", "submitting")
    manual.start(*second)
    manual.wait_until_closed("database_older", "provider_ahead")
    manual.runbook("database-older-than-log", "Commands")
    manual.verify(lost="bc")


def test_database_replaced_under_running_services_charges_no_retry(manual, server):
    server.replace(manual.database, sell_after_snapshot(manual, server))

    # Retries that precede the detection may be accepted, but must not be charged.
    wait_for(lambda: manual.checkout("b") == (503, "checkout_closed") or manual.cluster()["closed"], "a closure")
    manual.wait_until_closed("database_older", "provider_ahead")
    manual.run("reconcile", "--yes")
    manual.verify(lost="bc")


@long
def test_reconcile_killed_in_its_transaction_keeps_checkout_closed_and_can_be_repeated(manual, server):
    server.replace(manual.database, sell_after_snapshot(manual, server))
    manual.wait_until_closed("database_older", "provider_ahead")
    locks = "SELECT FROM pg_locks WHERE relation = 'orders.lost_order'::regclass AND "

    with subprocess.Popen(["psql", manual.database, "-Xq"], stdin=subprocess.PIPE, text=True) as blocker:
        print("BEGIN; LOCK orders.lost_order IN EXCLUSIVE MODE;", file=blocker.stdin, flush=True)
        wait_for(
            lambda: sql_rows(manual.database, f"SELECT EXISTS ({locks} mode = 'ExclusiveLock')") == ["t"], "the lock"
        )
        with subprocess.Popen(manual.command("reconcile", "--yes")) as reconcile:
            try:
                wait_for(
                    lambda: sql_rows(manual.database, f"SELECT EXISTS ({locks} NOT granted)") == ["t"], "reconcile"
                )
            finally:
                reconcile.kill()

    manual.wait_until_closed("reconciling")
    manual.run("reconcile", "--yes")
    assert "nothing to change" in manual.run("reconcile", "--yes")
    manual.verify(lost="bc")


# Backup and restore.


def back_up_under_load(shop, files):
    """Takes a backup at 50 orders/s, and returns the buyers whose checkouts ended before it began."""
    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        start, checkouts, backup, earlier = time.monotonic(), [], None, []
        while not (backup and backup.done()):
            time.sleep(max(0, start + len(checkouts) / 50 - time.monotonic()))
            checkouts.append(pool.submit(shop.checkout, f"load-{len(checkouts)}"))
            if len(checkouts) == 50:
                earlier = [f"load-{number}" for number, checkout in enumerate(checkouts) if checkout.done()]
                backup = pool.submit(lambda: shop.runbook("restore-from-backup", "Take backups", **files))
    backup.result()
    assert {checkout.result() for checkout in checkouts} == {(202, None)}
    return earlier


@long
@pytest.mark.parametrize("ledger", ["separate", "restored"])
def test_backup_under_load_fails_no_checkout_and_restores_into_an_empty_folder(shop, ledger):
    if ledger == "restored":
        shop.provider = None
    files = {"BACKUP": shop.folder / "backup", "KEY": shop.folder / "key"}
    shop.up()
    shop.sell("a")
    earlier = back_up_under_load(shop, files)
    shop.run("audit", "--wait", 30)
    shop.down()
    shutil.rmtree(shop.state)

    shop.runbook("restore-from-backup", "Diagnosis", BACKUP=files["BACKUP"])
    output = shop.runbook("restore-from-backup", "Restore into an empty state folder", **files)
    shop.wait_until_completed(*earlier)
    if ledger == "separate":
        assert shop.verify(lost=None)
    else:
        assert "lost order" not in output
        shop.forgotten = shop.orders.keys() - {"a", *earlier}
        shop.verify()
        shop.run("audit")


@long
def test_restore_beside_surviving_logs_names_the_later_orders(shop):
    shop.up()
    shop.sell("a")
    shop.run("backup", shop.folder / "backup", "--quick")
    shop.sell("b")
    shop.pause_execution()
    shop.buy("c")

    output = shop.runbook(
        "restore-from-backup", "Replace the database of a state folder", BACKUP=shop.folder / "backup"
    )
    assert "checkout is closed: the database was restored" in output and "checkout is open" in output
    assert "must act" not in output and "run './bookstore reconcile'" not in output
    shop.verify(lost="bc")


@long
def test_restore_keeps_earlier_refunds_and_reports_later_ones_without_sending_them_again(shop):
    shop.up()
    shop.sell("a", "b")
    platform = types.SimpleNamespace(port=shop.platform.port, state=shop.state)
    shipped, canceled = (Order(platform, shop.orders[buyer][0], None) for buyer in "ab")
    shipped.ship(tracking_number="1Z")
    shipped.wait_for_refund(shipped.refund(amount=100))
    backed_up = shipped.fulfilment()
    shop.run("backup", shop.folder / "backup", "--quick")
    shipped.wait_for_refund(shipped.refund(amount=200))
    canceled.wait_for_refund(canceled.refund(all=True, restock=True))

    output = shop.runbook(
        "restore-from-backup", "Replace the database of a state folder", BACKUP=shop.folder / "backup"
    )
    assert shipped.id in output and canceled.id in output
    for order, repeated in (shipped, {"amount": 200}), (canceled, {"all": True, "restock": True}):
        (unmatched,) = wait_for(lambda: order.fulfilment()["unmatched_refunds"], "the later refund")
        assert ("refund_booked", order.id) in {(f["name"], f["subject"]) for f in shop.json("audit")["findings"]}
        refund = order.refund(**repeated)
        expect(200, order.change(f"/refunds/{refund}/assign", provider_refund_id=unmatched["id"]))
        order.wait_for_refund(refund)
    restored = shipped.fulfilment()
    assert (restored["shipments"], restored["refunds"][:1]) == (backed_up["shipments"], backed_up["refunds"])
    assert canceled.fulfilment()["status"] == "canceled"
    assert sql_rows(shop.provider, "SELECT count(*) FROM sandbox.published_refunds") == ["3"]
    shop.verify()
    assert not shop.json("reconcile", "--dry-run")["differing_refunds"]


@long
def test_missing_database_and_wrong_provider_are_refused_and_restored_orders_can_be_reviewed(shop, server):
    shop.up()
    shop.sell("a")
    shop.pause_execution()
    shop.buy("b", "c")
    shop.run("backup", shop.folder / "backup", "--quick")
    key = (shop.state / "platform.key").rename(shop.folder / "key")
    assert "platform.key is missing" in shop.run("status", exits=(1,))
    shop.down()
    (shop.state / "postgres").rename(shop.folder / "postgres")
    assert "postgres is missing" in shop.up(exits=(1,))
    assert not (shop.state / "postgres").exists() and not (shop.state / "platform.key").exists()

    shutil.rmtree(shop.state)
    output = shop.run("restore", shop.folder / "backup", "--key", key, "--take-over", "--yes", "--keep-closed")
    assert "unfinished orders: 2." in output
    shop.down()
    provider, shop.provider = shop.provider, None
    shop.up()
    assert "provider lacks the approved" in shop.run("status", exits=(1,))
    assert "provider lacks 4 operations" in shop.run("reconcile", "--yes", exits=(1,))
    shop.run("reconcile", "--dry-run", "--accept-provider-loss")
    shop.down()

    shop.provider = provider
    shop.up()
    shop.run("breakers", "release", "inventory/execution", exits=(0, 3))
    output = shop.runbook("restore-from-backup", "Review the unfinished orders", exits=(0, 3))
    assert "unfinished orders: 2." in output
    assert "voters" not in shop.run("status", exits=(0, 1))
    (order,) = shop.orders.pop("c")
    assert order in output.partition("checkout is open")[2]
    shop.run("orders", "abort", order, "--reason", "canceled later")
    shop.run("breakers", "release", "payment/execution")
    shop.verify()
    assert order not in shop.captures()


def move_to_external_database(shop, server):
    url = server.create()
    shop.run("backup", shop.folder / "backup", "--quick")
    key = shutil.copy(shop.state / "platform.key", shop.folder)
    shutil.rmtree(shop.state)
    shop.run(
        "restore", shop.folder / "backup", "--key", key, "--database", url, "--new-cluster", "--take-over", "--yes"
    )
    return url


@long
def test_external_database_restored_to_a_point_in_time_names_the_later_orders(shop, server):
    url = move_to_external_database(shop, server)
    old = sell_after_snapshot(shop, server)
    shop.down()
    server.replace(url, old)

    shop.runbook("restore-from-backup", "Use an external database that was restored to a point in time", URL=url)
    shop.verify(lost="bc")


@long
def test_copy_of_a_state_folder_with_a_linked_database_is_refused_and_backup_has_the_database(shop, server):
    (shop.state / "postgres").rename(shop.folder / "elsewhere")
    (shop.state / "postgres").symlink_to(shop.folder / "elsewhere")
    shop.up("--moved")
    shop.sell("a")
    other = SupervisedShop(server, template=shop.state)
    try:
        refusal = other.up(exits=(1,))
        assert "contains no database" in refusal and "kill" not in refusal
        shop.run("backup", shop.folder / "backup", "--quick")
        shutil.rmtree(other.state)
        other.provider = shop.provider
        assert other.json("restore", shop.folder / "backup", "--key", shop.state / "platform.key")["orders"] == 1
    finally:
        other.close()
    shop.verify()


# Bootstrap and identity.


@every_start_order
def test_empty_members_with_identical_arguments_bootstrap_one_cluster_after_all_have_started(manual, order):
    manual.up(members=())
    start_in_order(manual, order, needed={1, 2, 3})
    manual.kill(manual.wait_until_formed())
    manual.verify()


@long
def test_deployment_bootstraps_without_the_supervisor_and_survives_a_later_migration(bookstore, manual, server):
    manual.database = server.create()
    bookstore("migrate", "--database", manual.database)
    (manual.folder / "books.csv").write_text(CATALOGUE)
    bookstore("import", manual.folder / "books.csv", "--database", manual.database)
    manual.up()
    manual.pause_execution()
    manual.buy("a")
    cluster_id = manual.cluster()["cluster_id"]
    manual.kill(*manual.processes)

    bookstore("migrate", "--database", manual.database)
    manual.up()
    assert manual.cluster()["cluster_id"] == cluster_id
    manual.resume_execution()
    manual.verify()


@every_start_order
def test_wiped_member_bootstraps_no_second_cluster_and_is_admitted_again(manual, order):
    manual.up()
    manual.sell("a")
    manual.pause_execution()
    manual.buy("b")
    cluster_id = manual.cluster()["cluster_id"]
    manual.kill(1, 2, 3)
    shutil.rmtree(manual.data(1))

    start_in_order(manual, order, needed={2, 3})
    wait_until_recovered(manual, 1)
    assert manual.cluster()["cluster_id"] == cluster_id
    manual.kill(2)
    manual.resume_execution()
    manual.verify()


@long
@pytest.mark.parametrize("first, second", [(3, "clone"), ("clone", 3)], ids=["original-first", "clone-first"])
def test_second_process_of_a_cloned_member_is_refused(manual, first, second):
    manual.up()
    manual.sell("a")
    manual.kill(3)
    copy(manual.data(3), manual.data("clone"))
    manual.start_member(3, first)
    wait_for(lambda: manual.readyz(first).status == 200, "the first process")

    manual.start_member(3, second)
    wait_for(lambda: "runs as member 3" in manual.readyz(second).body, "the refusal")
    manual.sell("b")
    assert manual.readyz(first).status == 200 and manual.readyz(second).status == 503
    manual.kill("clone")
    manual.wait_until_formed()
    manual.verify()


@long
def test_directory_of_another_shop_is_refused_until_it_is_moved_away(shop, manual):
    manual.up()
    manual.sell("foreign")
    manual.kill(*manual.processes)
    copy(manual.data(3), shop.data(3))

    assert "executor-3 is refused" in shop.up()
    shop.sell("a")
    assert "different shops" in shop.runbook("member-refused", "Diagnosis", exits=(1,))
    shop.runbook("member-refused", "Commands", DIR=shop.data(3), PID=shop.service("executor-3")["pid"])
    shop.wait_until_healthy()
    shop.verify()


@long
def test_members_with_swapped_directories_exit_and_change_nothing(manual):
    manual.up()
    manual.pause_execution()
    manual.buy("a")
    manual.kill(2, 3)

    def swap():
        for source, target in ((2, "swap"), (3, 2), ("swap", 3)):
            manual.data(source).rename(manual.data(target))
        manual.start(2, 3)

    swap()
    for member, owner in ((2, 3), (3, 2)):
        assert manual.processes[member].wait(30) == 1
        assert f"the data directory belongs to member {owner}" in manual.log(member)
    swap()
    manual.wait_until_formed()
    manual.resume_execution()
    manual.verify()


@long
def test_leader_of_another_database_is_reported_and_gets_no_order(manual, server):
    manual.up()
    manual.kill(3)
    shutil.rmtree(manual.data(3))
    manual.start_member(3, options=["--database", server.create(server.template)])

    wait_for(lambda: manual.cluster()["leader_conflict"], "two leaders")
    wait_for(lambda: "two_leaders" in manual.readyz("orchestrator").body, "/readyz to report two leaders")
    assert (
        "bookstore_leader_conflict 1"
        in http(f"http://{manual.host('orchestrator')}:{manual.METRICS_PORT}/metrics").body
    )
    *why, cluster_id = manual.runbook("two-leaders", "Diagnosis", exits=(1,), URL=manual.database).splitlines()
    assert any("two leaders" in line and cluster_id in line for line in why)
    manual.sell("a", "b", "c")
    manual.runbook("two-leaders", "Commands", DIR=manual.data(3), PID=manual.processes[3].pid)
    manual.kill(3)
    manual.start(3)
    manual.wait_until_formed()
    manual.verify()


# One member has lost entries.


def truncate_wal(folder, old):
    os.truncate(wal_segments(folder)[-1], len(wal_segments(old)[-1].read_bytes().rstrip(b"\0")) + 100)


def delete_wal(folder, _):
    wal_segments(folder)[-1].unlink()


def restore_old_copy(folder, old):
    copy(old, folder)


@every_start_order
@pytest.mark.parametrize(
    "damage", [truncate_wal, pytest.param(delete_wal, marks=long), pytest.param(restore_old_copy, marks=long)]
)
def test_damaged_member_does_not_elect_a_member_that_lacks_accepted_orders(manual, damage, order):
    manual.up()
    manual.kill(3)
    manual.sell("a")
    manual.pause_execution()
    manual.processes[2].send_signal(signal.SIGSTOP)
    copy(manual.data(2), manual.data("old"))
    manual.processes[2].send_signal(signal.SIGCONT)
    manual.buy("b", "c", "d")
    # An old copy is recognised once the database has the member's later progress.
    last = max(member["applied"] for member in manual.cluster()["members"])
    wait_for(
        lambda: sql_rows(manual.database, f"SELECT id FROM executor.member WHERE id = 2 AND applied_index >= {last}"),
        "the progress of member 2",
    )
    manual.kill(1, 2)
    damage(manual.data(2), manual.data("old"))

    start_in_order(manual, order, needed={1, 3})
    wait_until_recovered(manual, 2)
    manual.kill(1)
    manual.resume_execution()
    manual.verify()


@long
def test_follower_restored_from_a_snapshot_catches_up_without_a_crash(shop):
    shop.up()
    shop.run("cluster", "transfer", 1)
    shop.sell("a")
    pid = shop.service("executor-3")["pid"]
    os.kill(pid, signal.SIGSTOP)
    copy(shop.data(3), shop.folder / "old")
    os.kill(pid, signal.SIGCONT)
    shop.sell("b", "c")
    wait_for(lambda: not any(member["behind"] for member in shop.cluster()["members"]), "member 3 to have the orders")
    os.kill(pid, signal.SIGSTOP)
    copy(shop.folder / "old", shop.data(3))
    os.kill(pid, signal.SIGKILL)

    wait_for(lambda: list(shop.data(3).glob("replaced-*")), "member 3 to archive its log")
    shop.runbook("member-lost-entries", "Diagnosis", exits=PROBLEM_EXITS)
    shop.wait_until_healthy()
    shop.runbook("member-lost-entries", "Commands", DIR=shop.data(3))
    assert "state=lost_entries" in shop.run("logs", "executor-3")
    assert shop.service("executor-3")["restarts"] == 1 and not list(shop.data(3).glob("replaced-*"))
    shop.verify()


@long
def test_member_is_rebuilt_from_the_leader_while_the_shop_sells(shop):
    shop.up()
    shop.sell("a")
    shop.runbook("diverged-member", "Diagnosis")
    shop.runbook("diverged-member", "Commands", DIR=shop.data(3), PID=shop.service("executor-3")["pid"])
    shop.sell("b")
    wait_for(lambda: wal_segments(shop.data(3)), "the new log")
    shop.wait_until_healthy()
    shop.verify()


# Lost quorum.


@long
@pytest.mark.parametrize("wiped", [(1, 2), (1, 2, 3)], ids=["one-survivor", "no-survivor"])
def test_force_new_after_a_lost_majority_completes_every_order(shop, wiped):
    shop.up()
    shop.sell("a")
    shop.pause_execution()
    shop.buy("b", "c")
    assert "has a leader" in shop.run("cluster", "force-new", "--yes", exits=(1,))
    shop.down()
    for member in wiped:
        shutil.rmtree(shop.data(member))

    assert "WARNING: checkout is closed" in shop.up()
    assert "force-new" in shop.runbook("lost-quorum", "Diagnosis", exits=(3,))
    shop.run("breakers", "release", "inventory/execution", exits=(0, 3))
    assert "what may be lost" in shop.runbook("lost-quorum", "Commands")
    shop.wait_until_healthy()
    shop.verify()


@pytest.mark.parametrize("survivors", [(3,), pytest.param((), marks=long)], ids=["one-survivor", "no-survivor"])
def test_old_majority_that_returns_after_force_new_joins_the_new_cluster(manual, survivors):
    manual.up()
    manual.pause_execution()
    manual.buy("a", "b")
    old_id = manual.cluster()["cluster_id"]
    stopped = [member for member in (1, 2, 3) if member not in survivors]
    manual.kill(*stopped)
    wait_for(lambda: manual.cluster()["leader"] is None, "the loss of the leader")

    manual.run("cluster", "force-new", "--yes")
    if survivors:
        manual.buy("c")
    manual.start(*stopped)
    manual.wait_until_formed()
    assert manual.cluster()["cluster_id"] != old_id
    manual.resume_execution()
    manual.verify()


# Connections and processes.


@long
def test_frozen_peer_is_replaced_within_10_s_of_its_name_moving(manual):
    hosts = manual.folder / "hosts"
    hosts.write_text(f"{manual.host('verification')} verification.test\n")
    with_hosts = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]
    if subprocess.run([*with_hosts, "true"]).returncode != 0:
        pytest.skip("needs the privilege to create a mount namespace")
    manual.start(*manual.SERVICES, 1, 2, 3)
    manual.start_service("replacement", "transaction_verification")
    manual.start_orchestrator(f"verification.test:{manual.PORT}", with_hosts)
    manual.sell("a")

    manual.processes["verification"].send_signal(signal.SIGSTOP)
    hosts.write_text(f"{manual.host('replacement')} verification.test\n")
    moved = time.monotonic()
    manual.buy("b")
    assert time.monotonic() - moved < 10
    manual.verify()


@long
def test_listener_accepts_again_after_running_out_of_file_descriptors(manual):
    manual.up()
    leader = manual.wait_until_formed()
    pid = manual.processes[leader].pid
    _, hard_limit = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (256, hard_limit))

    held = [socket.create_connection((manual.host(leader), manual.PORT)) for _ in range(400)]
    wait_for(lambda: "event=accept_failed" in manual.log(leader), "accept_failed")
    diagnosis = manual.runbook("file-descriptors", "Diagnosis", PID=pid, PORT=manual.PORT)
    assert " 256 " in diagnosis and diagnosis.count(manual.address(leader)) > 100
    for connection in held:
        connection.close()
    manual.wait_until_formed()
    manual.runbook("file-descriptors", "Commands", PID=pid, LIMIT=hard_limit)
    assert resource.prlimit(pid, resource.RLIMIT_NOFILE)[0] == hard_limit
    manual.verify()


@long
@pytest.mark.parametrize("token", [5_000, 2**63 - 1])
def test_wrong_fencing_token_stops_execution_until_reconcile(shop, token):
    shop.up()
    shop.sell("a")
    shop.pause_execution()
    shop.buy("b")
    shop.run("breakers", "open", "payment/execution", "--reason", "test")
    shop.resume_execution()
    wait_for(
        lambda: sql_rows(shop.database, "SELECT 1 FROM inventory.participant WHERE state = 'prepared'"), "the hold"
    )
    sql_rows(
        shop.database,
        f"""
        UPDATE inventory.fencing_token SET highest = {token};
        UPDATE inventory.participant SET fencing_token = {token} WHERE state = 'prepared';
        INSERT INTO inventory.participant (order_id, state, fencing_token, book_ids, quantities, clock)
        VALUES ('ord_00000000000000000000000002', 'aborted', {token}, '{{}}', '{{}}', '')""",
    )
    shop.run("breakers", "release", "payment/execution")

    wait_for(
        lambda: "has seen a newer leader" in shop.runbook("wrong-fencing-token", "Diagnosis", exits=(0, 1, 2, 3)),
        "the fenced leader",
    )
    assert f"fencing token, {token}, is above" in shop.runbook("wrong-fencing-token", "Commands")
    shop.sell("c")
    shop.verify()


@long
def test_hanging_service_and_supervisor_are_reported_and_restarted(shop):
    def freeze(pid, report):
        os.kill(pid, signal.SIGSTOP)
        wait_for(lambda: report in shop.runbook("hanging-process", "Diagnosis", exits=(0, 1)), report)
        assert "healthy" not in shop.run("cluster", "why", exits=(1,))
        return pid

    shop.up()
    shop.buy("a")
    shop.runbook("hanging-process", "A service hangs", PID=freeze(shop.service("payment")["pid"], "payment is hanging"))
    shop.wait_until_healthy()
    supervisor = shop.json("status")["pid"]
    shop.runbook("hanging-process", "The supervisor hangs", PID=freeze(supervisor, "the supervisor is hanging"))
    shop.wait_until_healthy()
    shop.buy("b")
    os.kill(supervisor, signal.SIGSTOP)
    shop.runbook("hanging-process", "The supervisor still hangs", PID=supervisor)
    shop.verify()


@long
def test_expiring_certificates_are_reported_and_renewed_without_a_restart(shop):
    shop.up("--tls")
    shop.run("certificates", shop.state / "certificates", "--days", 1)

    assert "is degraded: certificate" in shop.runbook("certificate-expiry", "Diagnosis", exits=(1,))
    assert "renew it" in shop.run("cluster", "why", exits=(1,))
    shop.runbook("certificate-expiry", "Commands")
    shop.wait_until_healthy()
    shop.verify()


@long
def test_leaked_keys_are_replaced_without_a_restart(shop):
    shop.up()
    shop.sell("a")
    assert "signing" in shop.runbook("leaked-key", "Diagnosis")
    shop.runbook("leaked-key", "Commands", KEY=shop.folder / "key")
    assert [version["version"] for version in shop.json("keys", "list")["versions"]] == [2]
    shop.buy("a", "b")
    shop.verify()


@long
def test_folder_with_other_schema_files_is_refused_unchanged_and_its_catalogue_moves_to_a_new_shop(shop, server):
    shop.up()
    shop.sell("a")
    sql_rows(
        shop.database, "SELECT inventory.import_stock('{bk_0001}', '{3}'); UPDATE schema_migration SET checksum = 'x'"
    )
    catalogue = shop.run("export")
    for command in (["import", "data/catalogue.csv"], ["tokens", "list"], ["reconcile"]):
        assert "the database was made with other schema files" in shop.run(*command, exits=(1,))
    shop.down()
    assert "the database was made with other schema files" in shop.up(exits=(1,))

    endpoints = shop.state / "endpoints.json"
    endpoints.write_text(endpoints.read_text().replace('"schema_checksums":"', '"schema_checksums":"x'))

    def change_times():
        return {path: path.lstat().st_ctime_ns for path in shop.state.rglob("*")}

    before = change_times()
    assert f"export books.csv --state {shop.state}" in shop.up(exits=(1,))
    assert change_times() == before

    file = shop.folder / "books.csv"
    shop.runbook("other-schema-files", "Export the catalogue", FILE=file)
    new = SupervisedShop(server)
    try:
        new.runbook("other-schema-files", "Start a new shop", FILE=file, NEW=new.state)
        assert new.run("export") == catalogue
        new.sell("b")
    finally:
        new.close()


@long
def test_missing_platform_key_is_named_and_can_be_restored_or_reset(shop):
    key = shop.state / "platform.key"
    shop.up()
    shop.pause_execution()
    shop.buy("a")
    shop.down()
    saved = key.rename(shop.folder / "key")

    assert f"{key} is missing" in shop.runbook("lost-platform-key", "Diagnosis", exits=(1,))
    assert not key.exists()
    shop.runbook("lost-platform-key", "If you have a copy", KEY=saved)
    shop.buy("a", "b")
    shop.down()
    key.unlink()
    assert "the platform key was reset" in shop.runbook("lost-platform-key", "If no copy exists")
    shop.resume_execution()
    shop.verify(repeat=False)  # A reset loses the idempotency keys, as the runbook states.
