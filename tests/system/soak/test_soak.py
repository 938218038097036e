"""An hour of mixed load and faults on a shop with the default settings. tests/README.md lists the requirements."""

import collections
import concurrent.futures
import csv
import json
import os
import random
import re
import shutil
import signal
import threading
import time

import pytest

import resource_use
from activities import Activities, request_until_answered
from support import fulfilment_client
from support.database import sql
from support.paths import ROOT
from support.waiting import wait_for

SECONDS = 60 * int(os.environ.get("BOOKSTORE_SOAK_MINUTES", "60"))
FAULT_INTERVAL_SECONDS = SECONDS / 30
RESULTS = ROOT / "build" / "soak"
# By activity: the number of threads, and the seconds between the runs of each.
LOAD = {
    "browse": (8, 4),
    "purchase": (8, 4),
    "ship": (1, 1),
    "refund": (1, 5),
    "import_books": (1, min(50, SECONDS / 12)),
    "back_up": (1, min(290, SECONDS / 4)),
}
PEAK_START, HALF = SECONDS / 3, SECONDS / 2
PEAK_ACTIVITIES = ("browse", "purchase", "ship", "refund")
PAST_ATTEMPTS = 250_000  # Exceeds each limit of fraud_detection::Counters::Config.


def report(line):
    """Also writes the line to a file, because CTest hides the output of a test that passes."""
    print(line, flush=True)
    with open(RESULTS / "report.txt", "a") as file:
        print(line, file=file)


def add_past_attempts(platform):
    """Stores three days of attempts by distinct buyers, which fill the fraud counters when that service restarts.

    The counters grow until they are full, which would take a day at this load and could hide a leak.
    """
    sql(
        platform,
        f"""
        INSERT INTO fraud.attempt
            (intent, order_key, card, email, address, network, recipient, at_ms, currency, amount_minor)
        SELECT n, n, n, n, n, n, n, 1000 * (extract(epoch FROM now()) - n), {int.from_bytes(b"EUR", "big")}, 2000
        FROM generate_series(1, {PAST_ATTEMPTS}) n""",
    )


def plan_faults(services, rng):
    """Yields (action, process, seconds) for each fault. A round affects each of the ten processes once.

    Only the first round kills services, so that one process yields all samples of the second half. Thread pools grow on
    demand and never shrink, so the second round, at the peak of the load, has the longest freezes.
    """
    yield from (("kill", name, 0) for name in rng.sample(services, len(services)))
    longest = min(10, FAULT_INTERVAL_SECONDS / 3)
    for shortest in (longest, longest / 3, longest / 3):
        for name in rng.sample(services, len(services)):
            yield ("kill", name, 0) if name == "postgres" else ("freeze", name, rng.uniform(shortest, longest))


class Soak:
    def __init__(self, platform, seed):
        self.platform, self.seed, self.activities = platform, seed, Activities(platform)
        self.plan = plan_faults(sorted(self.services()), random.Random(seed))
        self.kills, self.samples = collections.Counter(), []
        self.progress = collections.defaultdict(list)  # by task: when each successful run began
        self.failed, self.start = threading.Event(), None

    def status(self):
        return json.loads((self.platform.state / "status.json").read_text())

    def services(self):
        return {service["name"]: service for service in self.status()["services"]}

    def now(self):
        return time.monotonic() - self.start

    def inject_fault(self, _):
        action, name, seconds = next(self.plan)
        report(f"{time.strftime('%T', time.gmtime())} {self.now():5.0f} s: {action} {name}")
        self.check_exits()
        pid = self.services()[name]["pid"]
        assert pid > 0, f"{name} is not running"
        if action == "kill":
            self.kills[name] += 1
            os.kill(pid, signal.SIGKILL)
            wait_for(lambda: self.services()[name]["pid"] not in (pid, -1), f"the restart of {name}", 60)
        else:
            os.kill(pid, signal.SIGSTOP)
            self.failed.wait(seconds)
            os.kill(pid, signal.SIGCONT)
        return True

    def take_samples(self, _):
        pids = {name: service["pid"] for name, service in self.services().items() if name != "postgres"}
        pids["supervisor"] = self.status()["pid"]
        samples = list(filter(None, (resource_use.sample(round(self.now()), *each) for each in pids.items())))
        self.samples += samples
        with open(RESULTS / "samples.csv", "a") as file:
            csv.writer(file, lineterminator="\n").writerows(samples)

    def repeat(self, task, interval, due, end=SECONDS):
        """Runs a task at an interval until the end or the first failure. Missed runs are dropped."""
        rng = random.Random(f"{self.seed} {task.__name__} {due}")
        while due < end and not self.failed.wait(due - self.now()):
            if task(rng) and end == SECONDS:  # The additional runs of the peak do not count.
                self.progress[task.__name__].append(due)
            due += interval * max(1, (self.now() - due) // interval)

    def run(self):
        self.activities.import_books(random.Random(self.seed))
        (RESULTS / "samples.csv").write_text(",".join(resource_use.Sample._fields) + "\n")
        tasks = [
            (self.take_samples, 1.9, 0),  # The interval is out of step with the load.
            (self.inject_fault, FAULT_INTERVAL_SECONDS, FAULT_INTERVAL_SECONDS / 2),
            (self.inject_fault, FAULT_INTERVAL_SECONDS, PEAK_START, HALF),
        ]
        for name, (threads, interval) in LOAD.items():
            task = getattr(self.activities, name)
            tasks += [(task, interval, interval * i / threads) for i in range(threads)]
            if name in PEAK_ACTIVITIES:
                tasks += [(task, 2 * interval, PEAK_START + i / 10, HALF) for i in range(3 * threads)]
        self.start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(len(tasks)) as pool:
            try:
                for future in concurrent.futures.as_completed([pool.submit(self.repeat, *task) for task in tasks]):
                    future.result()
            finally:
                self.failed.set()

    def report_progress(self):
        """Prints a table, and yields each task that had less than two thirds of its planned successes in a half."""
        report(f"\n{'task':14}{'first half':>12}{'second half':>12}{'planned':>12}")
        for name, (threads, interval) in (LOAD | {"inject_fault": (1, FAULT_INTERVAL_SECONDS)}).items():
            first = sum(seconds < HALF for seconds in self.progress[name])
            second, planned = len(self.progress[name]) - first, int(threads * HALF / interval)
            report(f"{name:14}{first:12}{second:12}{planned:12}")
            if min(first, second) < planned * 2 / 3:
                yield f"{name} made too little progress"

    def report_resources(self):
        """Prints a table, and yields each resource that is not flat in the second half."""
        report("\nSecond half: early -> late (allowed growth)")
        report(f"{'process':14}kills" + "".join(f"{name:>28}" for name in resource_use.GROWTH_MAX))
        for name in sorted({each.process for each in self.samples}):
            samples = [each for each in self.samples if each.process == name and each.seconds >= HALF]
            row = f"{name:14}{self.kills[name]:5}"
            for resource in resource_use.GROWTH_MAX:
                trend = resource_use.trend(samples, resource)
                row += f"{trend.early} -> {trend.late} ({trend.allowed})".rjust(28)
                if not trend.flat:
                    yield f"{resource} of {name} is not flat"
            report(row)

    def check_exits(self):
        for name, service in self.services().items():
            assert service["restarts"] == self.kills[name], f"a process exited by itself: {service}"
        # PostgreSQL replaces a crashed backend without the supervisor.
        assert not re.findall(".*was terminated by signal.*", (self.platform.state / "logs/postgres.log").read_text())

    def check_orders(self):
        """Every order ended once, as its buyer saw it, and no retry has placed or charged a second one."""
        outcomes = self.activities.outcomes
        report(f"\naccepted orders: {dict(collections.Counter(outcomes.values()))}")
        rows = [row.split("|") for row in sql(self.platform, "SELECT order_id, state FROM orders.orders").split()]
        assert {order: state for order, state in rows if order in outcomes or state != "rejected"} == outcomes
        endings = sql(
            self.platform,
            "SELECT order_id, substr(type, 7) FROM orders.change "
            "WHERE type ~ '^order.(completed|failed|canceled|rejected)$'",
        ).split()
        assert sorted(row for row in endings if row.split("|")[0] in outcomes) == sorted(
            map("|".join, outcomes.items())
        )
        captured = sql(
            self.platform,
            "SELECT split_part(key, ':', 1) FROM sandbox.operation WHERE kind = 'capture' AND outcome = 'approved'",
        ).split()
        assert sorted(captured) == sorted(order for order, state in outcomes.items() if state == "completed")


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can list the descriptors of the services")
def test_shop_stays_consistent_and_does_not_leak(platform, monkeypatch, pytestconfig):
    if SECONDS < 300:
        pytest.fail("BOOKSTORE_SOAK_MINUTES must be at least 5")
    monkeypatch.setattr(fulfilment_client, "request", request_until_answered)
    shutil.rmtree(RESULTS, ignore_errors=True)
    RESULTS.mkdir()
    try:
        platform.up()
        add_past_attempts(platform)
        soak = Soak(platform, pytestconfig.getoption("seed"))
        soak.run()
        problems = [*soak.report_progress(), *soak.report_resources()]
        platform.run("audit", "--wait", 120)
        soak.check_orders()
        soak.check_exits()
        platform.run("status")
        assert not problems
    finally:
        shutil.copytree(platform.state / "logs", RESULTS / "logs")
        print(f"The samples and logs are in {RESULTS}")
