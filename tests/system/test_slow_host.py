"""A shop with the default settings keeps selling on slow disks and on a quarter of a core."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import re
import shutil
import signal
import string
import subprocess
import time

import pytest

from support.database import sql_rows
from support.paths import BIN
from support.platforms import read_endpoints
from support.recovery_shop import CATALOGUE, checkout_request, http
from support.waiting import wait_for

EXECUTORS = ("executor", "executor-2", "executor-3")
JSON = {"Content-Type": "application/json"}

# `responses` counts the problem codes and "accepted". The other figures cover the time of the load.
Sales = collections.namedtuple("Sales", "responses completed new_terms")


class SlowShop:
    """A running platform whose syncs can be delayed."""

    def __init__(self, platform, seed):
        self.platform = platform
        self.random = random.Random(seed)
        self.accepted = 0
        platform.up()
        (platform.state / "books.csv").write_text(CATALOGUE)
        platform.run("import", platform.state / "books.csv")
        self.endpoints = read_endpoints(platform)
        cart = {"items": checkout_request("")["items"], "shipping_address": {"country": "EE"}}
        self.total = json.loads(http(f"{platform.url}/v1/quotes", cart, JSON).body)["totals"]["grand"]
        wait_for(lambda: json.loads(platform.run("status", "--json", check=False))["healthy"], "all members")

    def delay_syncs(self, delay_ms, *processes):
        for process in processes:
            (self.platform.state / f"{process}.slow").write_text(str(delay_ms))

    def gauges(self, name):
        """Returns a metric of each executor that is running."""
        pages = {each: http(f"http://{self.endpoints['services'][each]['metrics']}/metrics").body for each in EXECUTORS}
        return {
            each: float(match[1])
            for each, page in pages.items()
            if (match := re.search(rf"^bookstore_executor_{name} (\S+)", page, re.MULTILINE))
        }

    def term(self):
        return max(self.gauges("term").values())

    def leader(self):
        return next((name for name, leads in self.gauges("leader").items() if leads), None)

    def kill(self, name):
        services = json.loads((self.platform.state / "status.json").read_text())["services"]
        os.kill(next(service["pid"] for service in services if service["name"] == name), signal.SIGKILL)

    def completed(self):
        return int(
            sql_rows(self.endpoints["database"], "SELECT count(*) FROM orders.orders WHERE state = 'completed'")[0]
        )

    def buy(self):
        """Sends one checkout with a payment method, and does not retry it."""
        buyer = "".join(random.choices(string.ascii_lowercase, k=16))  # Digits could look like a card number.
        body = checkout_request(buyer) | {"payment": {"method": f"pm_card_visa_{buyer}"}, "expected_total": self.total}
        del body["card"]
        status, reply = http(f"{self.platform.url}/v1/checkout", body, JSON | {"Idempotency-Key": buyer})
        return "accepted" if status == 202 else json.loads(reply)["code"] if status else reply

    def sell(self, rate, seconds):
        """Sends checkouts at the times of a Poisson process, without waiting for earlier responses."""
        term, completed = self.term(), self.completed()
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(max_workers=1000) as buyers:
            pending = []
            for arrival in sorted(self.random.uniform(0, seconds) for _ in range(round(rate * seconds))):
                time.sleep(max(0, start + arrival - time.monotonic()))
                pending.append(buyers.submit(self.buy))
            completed = self.completed() - completed
        sales = Sales(collections.Counter(each.result() for each in pending), completed, self.term() - term)
        self.accepted += sales.responses["accepted"]
        print(f"{rate:.1f} orders/s for {seconds} s: {sales}")
        return sales

    def check_all_orders_complete(self):
        wait_for(lambda: self.completed() >= self.accepted or time.sleep(1), "all accepted orders", seconds=60)
        self.platform.run("audit", "--wait", 30)


@pytest.fixture
def slow_shop(platform, monkeypatch, pytestconfig):
    # The services' users may be unable to read the build folder.
    monkeypatch.setenv("LD_PRELOAD", shutil.copy(BIN / "libchaos_slow_disk.so", platform.state))
    shop = SlowShop(platform, pytestconfig.getoption("seed"))
    yield shop
    shop.delay_syncs(0, "postgres", *EXECUTORS)


def process_tree(pid):
    yield pid
    for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for child in children.read_text().split():
                yield from process_tree(int(child))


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
