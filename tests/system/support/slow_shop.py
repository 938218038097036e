"""A shop with a steady rate of buyers, for tests of slow or failing hosts."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import re
import signal
import string
import time

from support.database import sql_rows
from support.platforms import read_endpoints
from support.recovery_shop import CATALOGUE, checkout_request, http
from support.waiting import wait_for

EXECUTORS = ("executor", "executor-2", "executor-3")
JSON = {"Content-Type": "application/json"}

# `responses` counts the problem codes and "accepted". The other figures cover the time of the load.
Sales = collections.namedtuple("Sales", "responses completed new_terms")


class SlowShop:
    """A running platform whose syncs can be delayed."""

    def __init__(self, platform, seed, *options):
        self.platform = platform
        self.random = random.Random(seed)
        self.accepted = 0
        platform.up(*options)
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

    def pid(self, name):
        services = json.loads((self.platform.state / "status.json").read_text())["services"]
        return next(service.get("pid") for service in services if service["name"] == name)

    def kill(self, name):
        os.kill(self.pid(name), signal.SIGKILL)

    def completed(self):
        return int(
            sql_rows(self.endpoints["database"], "SELECT count(*) FROM orders.orders WHERE state = 'completed'")[0]
        )

    def payment_method(self, buyer):
        return f"pm_card_visa_{buyer}"

    def buy(self):
        """Sends one checkout with a payment method, and does not retry it."""
        buyer = "".join(random.choices(string.ascii_lowercase, k=16))  # Digits could look like a card number.
        body = checkout_request(buyer) | {
            "payment": {"method": self.payment_method(buyer)},
            "expected_total": self.total,
        }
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


def process_tree(pid):
    yield pid
    for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for child in children.read_text().split():
                yield from process_tree(int(child))
