"""A shop with the default settings keeps selling on slow disks and on a quarter of a core."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import time

import pytest

from support.paths import BIN
from support.slow_shop import EXECUTORS, SlowShop, process_tree
from support.waiting import wait_for


@pytest.fixture
def slow_shop(platform, monkeypatch, pytestconfig):
    # The services' users may be unable to read the build folder.
    monkeypatch.setenv("LD_PRELOAD", shutil.copy(BIN / "libchaos_slow_disk.so", platform.state))
    shop = SlowShop(platform, pytestconfig.getoption("seed"))
    yield shop
    shop.delay_syncs(0, "postgres", *EXECUTORS)


def move_processes(pids, group):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            (group / "cgroup.procs").write_text(str(pid))


@pytest.fixture
def quarter_core(slow_shop):
    """Limits the whole shop to 25 ms of CPU time in every 100 ms, and gives it precedence up to that limit."""
    root, settings = pathlib.Path("/sys/fs/cgroup"), {"cpu.max": "25000 100000", "cpu.weight": "10000"}
    if (root / "cpu").is_dir():  # cgroup v1
        root, settings = root / "cpu", {"cpu.cfs_quota_us": "25000", "cpu.shares": "100000"}
    group = root / slow_shop.platform.state.name
    with contextlib.ExitStack() as cleanup:
        try:
            group.mkdir()
            cleanup.callback(group.rmdir)
            for name, value in settings.items():
                (group / name).write_text(value)
        except OSError as error:
            pytest.skip(f"needs root and the cgroup cpu controller: {error}")
        cleanup.callback(slow_shop.platform.run, "down")
        move_processes(process_tree(slow_shop.platform.json("status")["pid"]), group)
        yield


def test_syncs_of_300_ms_cause_no_election_and_no_refusal_and_are_reported(slow_shop):
    slow_shop.delay_syncs(300, "postgres", *EXECUTORS)
    sales = slow_shop.sell(rate=2, seconds=60)
    assert (sales.responses, sales.new_terms) == ({"accepted": 120}, 0)
    assert sales.completed >= 60
    assert min(slow_shop.gauges("log_sync_seconds").values()) >= 0.3
    for command in (["status"], ["cluster", "why"]):
        output = slow_shop.platform.run(*command, check=False)
        assert output.count("the disk is slow") == 3 and "a commit in PostgreSQL takes" in output
        assert "kill -9" not in output and "network" not in output
    slow_shop.check_all_orders_complete()


@pytest.mark.parametrize("crash", [False, True], ids=["shutdown", "crash"])
def test_shop_restarts_with_syncs_of_300_ms(slow_shop, crash):
    platform = slow_shop.platform
    slow_shop.sell(rate=2, seconds=2)
    if crash:
        for pid in list(process_tree(platform.json("status")["pid"])):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    slow_shop.delay_syncs(300, "postgres", *EXECUTORS)
    platform.run("down")
    platform.up()
    assert ("automatic recovery" in (platform.state / "logs" / "postgres.log").read_text()) == crash
    assert slow_shop.sell(rate=2, seconds=5).responses == {"accepted": 10}
    slow_shop.check_all_orders_complete()


def test_syncs_of_one_second_keep_the_leader_and_allow_a_failover(slow_shop):
    slow_shop.delay_syncs(1000, *EXECUTORS)
    sales = slow_shop.sell(rate=1, seconds=60)
    assert sales.responses == {"accepted": 60} and sales.new_terms <= 1 and sales.completed >= 30
    term, killed_at = slow_shop.term(), time.monotonic()
    slow_shop.kill(slow_shop.leader())
    wait_for(lambda: slow_shop.term() > term and slow_shop.leader(), "a new leader", seconds=25)
    print(f"a new leader after {time.monotonic() - killed_at:.1f} s")
    sales = slow_shop.sell(rate=1, seconds=40)
    assert sales.responses == {"accepted": 40} and sales.new_terms == 0 and sales.completed >= 20
    slow_shop.check_all_orders_complete()


def test_leader_with_the_only_slow_disk_is_replaced_once(slow_shop):
    leader = slow_shop.leader()
    slow_shop.delay_syncs(5000, leader)
    sales = slow_shop.sell(rate=4, seconds=20)
    assert (sales.responses, sales.new_terms) == ({"accepted": 80}, 1)
    assert slow_shop.leader() != leader
    slow_shop.check_all_orders_complete()


def test_leader_transfer_is_repeated_after_a_stall_of_the_target(slow_shop):
    leader = slow_shop.leader()
    target = next(name for name in EXECUTORS if name != leader)
    log = slow_shop.platform.state / "logs" / f"{leader}.log"
    acquired = log.read_text().count("leadership_acquired")
    slow_shop.delay_syncs(3000, target)
    slow_shop.sell(rate=1, seconds=1)
    with subprocess.Popen(
        [
            BIN / "bookstore",
            "cluster",
            "transfer",
            str(EXECUTORS.index(target) + 1),
            "--state",
            slow_shop.platform.state,
        ]
    ) as transfer:
        wait_for(lambda: log.read_text().count("leadership_acquired") > acquired, "an aborted transfer")
        slow_shop.delay_syncs(0, target)
    assert transfer.returncode == 0 and slow_shop.leader() == target


def test_leader_on_a_normal_disk_is_replaced_within_a_second(slow_shop):
    slow_shop.sell(rate=4, seconds=3)
    term = slow_shop.term()
    slow_shop.kill(slow_shop.leader())
    wait_for(lambda: slow_shop.term() > term and slow_shop.leader(), "a new leader", seconds=1, interval_seconds=0.05)
    slow_shop.check_all_orders_complete()


def test_three_times_the_capacity_of_a_quarter_core_keeps_the_throughput(slow_shop, quarter_core):
    # The capacity depends on the host, so the rate rises until the shop no longer keeps up. It must fall behind at
    # two rates in a row, because a stall of the host can have that effect far below the capacity.
    rate, peak, seconds, behind = 3, 0, 20, 0
    while behind < 2:
        throughput = slow_shop.sell(rate, seconds).completed / seconds
        peak = max(peak, throughput)
        behind = behind + 1 if throughput < 0.75 * rate else 0
        rate *= 1.4
    sales = slow_shop.sell(3 * peak, seconds=60)
    print(f"peak {peak:.1f} orders/s, {sales.completed / 60:.1f} under overload")
    assert sales.completed / 60 >= 0.8 * peak
    assert sales.responses["overloaded"] >= 0.9 * (sales.responses.total() - sales.responses["accepted"]) > 0
    slow_shop.check_all_orders_complete()
