"""The shoppers and the operator of the soak test. Each activity returns whether it has made progress."""

import collections
import contextlib
import csv
import http.client
import random
import shutil
import subprocess
import urllib.parse

from support.database import sql
from support.fulfilment_client import call, expect, place
from support.paths import BIN, ROOT
from support.shop_client import request
from support.waiting import TIMEOUT_SECONDS, wait_for

BOOKS = [f"bk_soak_{number}" for number in range(20)]
with open(ROOT / "data" / "catalogue.csv", newline="") as sample_file:
    SAMPLE = list(csv.DictReader(sample_file))


def request_until_answered(platform, method, path, body, headers, token, client):
    """Repeats a request whose connection fails. Many clients share the load, so that the default rate limits hold."""

    def attempt():
        try:
            return request(platform, method, path, body, headers, token, client or f"10.0.{random.randrange(250)}.1")
        except (ConnectionError, http.client.IncompleteRead):
            return None

    return wait_for(attempt, f"a connection for {method} {path}", TIMEOUT_SECONDS)


class Activities:
    def __init__(self, platform):
        self.platform = platform
        self.outcomes = {}  # by accepted order: the final status that its buyer saw
        self.to_ship, self.to_refund = collections.deque(maxlen=100), collections.deque(maxlen=100)

    def get(self, path):
        return expect(200, call(self.platform, "GET", path))

    def browse(self, rng):
        book = rng.choice(SAMPLE)
        for path in (
            "highlights",
            "books?sort=-price",
            f"books/{book['id']}",
            f"books/{book['id']}/similar",
            f"suggestions?books={book['id']}",
        ):
            self.get(f"/v1/{path}")
        return bool(self.get("/v1/books?" + urllib.parse.urlencode({"q": book["title"]}))["items"])

    def purchase(self, rng):
        method = "pm_card_visa_" + "".join(rng.choices("abcdefghijklmnop", k=16))
        order = place(self.platform, dict.fromkeys(rng.sample(BOOKS, 2), 1), rng.choice([method, None]))
        self.outcomes[order.id] = order.wait_until_ended()["status"]
        if completed := self.outcomes[order.id] == "completed":
            self.to_ship.append(order)
        return completed

    def ship(self, _):
        try:
            order = self.to_ship.pop()
        except IndexError:
            return False
        shipment = order.ship()
        assert [each["id"] for each in order.fulfilment()["shipments"]] == [shipment]
        self.to_refund.append(order)
        return True

    def refund(self, rng):
        try:
            order = self.to_refund.pop()
        except IndexError:
            return False
        refund = order.refund(**rng.choice([{"all": True}, {"amount": 100}]))
        order.wait_for_refund(refund)
        assert [each["id"] for each in order.fulfilment()["refunds"]] == [refund]
        return True

    def import_books(self, rng):
        """Renames the books that are being sold, so that they get new vectors and the catalogue keeps its size."""
        title, file = f"Edition {rng.randrange(10**6)}", self.platform.state / "books.csv"
        file.write_text(
            "id,title,authors,price_minor,currency,stock\n"
            + "".join(f"{book},{title} of {book},A. Writer,940,EUR,100000\n" for book in BOOKS)
        )
        self.command("import", file)
        return wait_for(lambda: self.get(f"/v1/books/{BOOKS[0]}")["title"].startswith(title), "the imported title")

    def back_up(self, _):
        """The command verifies the backup by restoring it."""
        self.command("backup", self.platform.state / "soak-backup")
        shutil.rmtree(self.platform.state / "soak-backup")
        return True

    def command(self, *words):
        """Runs a command, and repeats it only if it reported an error while the database was down."""

        def attempt():
            before = self.database_start_time()
            result = subprocess.run(
                [BIN / "bookstore", *words, "--state", self.platform.state],
                text=True,
                capture_output=True,
                timeout=TIMEOUT_SECONDS,
            )
            assert result.returncode == 0 or result.returncode > 0 and self.database_start_time() != before, result
            return result.returncode == 0

        wait_for(attempt, words[0], TIMEOUT_SECONDS)

    def database_start_time(self):
        def query():
            with contextlib.suppress(subprocess.CalledProcessError):
                return sql(self.platform, "SELECT pg_postmaster_start_time()")

        return wait_for(query, "the database", TIMEOUT_SECONDS)
