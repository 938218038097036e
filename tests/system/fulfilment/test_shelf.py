"""Random sequences of everything that moves a book's copies, compared with a model of the physical shelf."""

import collections
import concurrent.futures
import dataclasses
import os
import random
import threading
import time

from support.database import sql
from support.fulfilment_client import Order, admin, buy, call, expect, running_shop
from support.shop_client import admin_token, request
from support.waiting import TIMEOUT_SECONDS, wait_for

SEQUENCES = int(os.environ.get("BOOKSTORE_SEQUENCES", "5000"))
SLICE_SEQUENCES = 100
CONCURRENT_SEQUENCES = 8
IMPORT_LOCK = threading.Lock()  # The shop runs one import at a time.
SHELF_STEPS = {"sell": 2, "till_sale": 3, "delivery": 1, "count_for_later": 3, "import_late": 3, "import_again": 1}
ORDER_STEPS = {"ship": 6, "void": 5, "cancel": 1, "withdraw": 2, "refund_copy": 2, "refund_money": 1, "dispute": 1}


@dataclasses.dataclass
class Purchase:
    order: Order
    to_ship: int
    with_buyer: int = 0
    parcels: dict = dataclasses.field(default_factory=dict)  # shipment id: (copies, fate)
    has_shipment: bool = False
    has_money: bool = True
    has_withdrawn: bool = False
    dispute: str = ""


def import_file(shop, text, query=""):
    with IMPORT_LOCK:
        return expect(
            200,
            request(
                shop,
                "POST",
                f"/admin/v1/catalogue/import?{query}",
                text,
                {"Content-Type": "text/csv"},
                admin_token(shop),
            ),
        )


def moment_ms():
    """Returns a time that is later than all earlier steps and earlier than all later ones."""
    moment = time.time_ns() // 1_000_000 + 1
    while time.time_ns() // 1_000_000 <= moment:
        time.sleep(0.001)
    return moment


class Shelf:
    """One book. The model knows where each copy is; the shop knows only what the owner has recorded."""

    def __init__(self, shop, seed, number):
        self.shop, self.book, self.random = shop, f"shelf_{number}", random.Random(f"{seed}/{number}")
        self.copies = self.random.randint(1, 5)  # In the building.
        self.purchases, self.history = [], []
        self.late_count = self.last_file = None  # (copies, time)
        self.shop_has_count = True

    @property
    def promised(self):
        return sum(purchase.to_ship for purchase in self.purchases)

    @property
    def in_unsent_parcels(self):
        return sum(
            copies for purchase in self.purchases for copies, fate in purchase.parcels.values() if fate == "never_sent"
        )

    def offered(self):
        return expect(200, admin(self.shop, "GET", f"/books/{self.book}"))["available"]

    def play(self):
        steps = SHELF_STEPS | ORDER_STEPS
        try:
            for step in ["sell", *self.random.choices(list(steps), steps.values(), k=self.random.randint(3, 10))]:
                arguments = [self.random.choice(self.purchases)] if step in ORDER_STEPS else []
                if getattr(self, step)(*arguments):
                    self.history.append(step)
                    self.check()
            self.import_late()
            for purchase in self.purchases:
                self.end(purchase)
            assert expect(200, call(self.shop, "GET", f"/v1/books/{self.book}"))["available"] == self.copies
        except AssertionError as error:
            raise AssertionError(f"{self.book}: {self.history}") from error

    def check(self):
        # Until it is voided, the shop cannot know that a recorded parcel is still in the building.
        if self.shop_has_count and not self.in_unsent_parcels:
            assert self.offered() == max(self.copies - self.promised, 0), f"{self.copies} on hand"

    def count(self, copies, at_ms, recount=False):
        report = import_file(
            self.shop, f"id,stock\n{self.book},{copies}\n", f"counted_at_ms={at_ms}&recount={str(recount).lower()}"
        )
        self.last_file = copies, at_ms
        return report

    def import_new_count(self, copies, at_ms):
        """An unchanged quantity needs `recount` to add copies, as docs/catalogue.md says."""
        self.count(copies, at_ms, recount=copies == self.last_file[0])
        self.shop_has_count = True

    # Each step returns True if it took place.

    def sell(self):
        if offered := self.offered():
            quantity = self.random.randint(1, min(offered, 3))
            self.purchases.append(Purchase(buy(self.shop, {self.book: quantity}), quantity))
            return True

    def sell_at_till(self):
        """The till may also sell a copy that is promised."""
        self.copies -= self.random.randint(0, min(self.copies - self.in_unsent_parcels, 2))

    def till_sale(self):
        self.sell_at_till()
        self.import_new_count(self.copies, moment_ms())
        return True

    def delivery(self):
        self.copies += self.random.randint(1, 3)
        book = expect(200, admin(self.shop, "GET", f"/books/{self.book}"))
        expect(200, admin(self.shop, "PUT", f"/books/{self.book}", book | {"stock": self.copies}))
        self.shop_has_count = True
        return True

    def count_for_later(self):
        self.sell_at_till()
        self.late_count, self.shop_has_count = (self.copies, moment_ms()), False
        return True

    def import_late(self):
        if not self.late_count:
            return False
        if self.shop_has_count:  # The file is outdated or already imported.
            newest = self.last_file
            self.count(*self.late_count)
            self.last_file = newest
        else:
            self.import_new_count(*self.late_count)
        return True

    def import_again(self):
        assert self.count(*self.last_file)["recounted"] == 0
        return True

    def ship(self, purchase):
        most = min(purchase.to_ship, self.copies - self.in_unsent_parcels)
        if not most:
            return False
        copies, fate = self.random.randint(1, most), self.random.choice(["delivered", "lost", "never_sent"])
        response = purchase.order.change(
            f"/orders/{purchase.order.id}/shipments", carrier="DHL", lines=[{"book_id": self.book, "quantity": copies}]
        )
        if not purchase.has_money or purchase.has_withdrawn or purchase.dispute in ("open", "lost"):
            return expect(409, response)
        shipment_id = expect(201, response)["id"]
        purchase.to_ship, purchase.has_shipment = purchase.to_ship - copies, True
        self.copies -= 0 if fate == "never_sent" else copies
        if fate == "delivered":
            purchase.with_buyer += copies
        else:
            purchase.parcels[shipment_id] = copies, fate
        return True

    def void(self, purchase):
        if purchase.parcels:
            shipment_id, (copies, fate) = purchase.parcels.popitem()
            expect(200, purchase.order.change(f"/orders/{purchase.order.id}/shipments/{shipment_id}/void", reason=fate))
            purchase.to_ship += copies
            return True

    def cancel(self, purchase):
        if purchase.to_ship:
            is_allowed = not purchase.has_shipment and purchase.dispute not in ("open", "lost")
            expect(200 if is_allowed else 409, purchase.order.as_buyer("POST", "/cancel"))
            purchase.to_ship *= not is_allowed
            return True

    def withdraw(self, purchase):
        if purchase.with_buyer:
            expect(200, purchase.order.as_buyer("POST", "/withdrawal", {}))
            purchase.has_withdrawn = True
            return self.refund_copy(purchase)

    def refund_copy(self, purchase):
        """Refunds a returned copy, or else an unshipped one. A damaged copy is thrown away."""
        returned = purchase.with_buyer > 0
        if purchase.dispute == "open" or not (returned or purchase.to_ship):
            return False
        damaged = self.random.random() < 0.3 and self.copies + returned > self.in_unsent_parcels
        purchase.order.refund(
            lines=[{"book_id": self.book, "quantity": 1, "returned": returned, "restock": not damaged}]
        )
        self.copies += returned - damaged
        purchase.with_buyer -= returned
        purchase.to_ship -= not returned
        return True

    def refund_money(self, purchase):
        if purchase.dispute not in ("open", "lost") and (left := purchase.order.fulfilment()["refundable"]["minor"]):
            purchase.order.refund(amount=left)
            purchase.has_money = False
            return True

    def dispute(self, purchase, statuses=None):
        following = {"": ["inquiry", "open"], "inquiry": ["open", "won"], "open": ["won", "lost"]}
        if purchase.dispute in following:
            self.wait_for_refunds(purchase)
            purchase.dispute = self.random.choice(statuses or following[purchase.dispute])
            purchase.order.sandbox(
                {"inquiry": "open_inquiry", "open": "open_dispute", "won": "win_dispute", "lost": "lose_dispute"}[
                    purchase.dispute
                ]
            )
            return wait_for(
                lambda: [each["status"] for each in purchase.order.fulfilment()["disputes"]] == [purchase.dispute],
                "the dispute",
                TIMEOUT_SECONDS,
            )

    def wait_for_refunds(self, purchase):
        wait_for(
            lambda: all(refund["status"] == "succeeded" for refund in purchase.order.fulfilment()["refunds"]),
            "the refunds",
            TIMEOUT_SECONDS,
        )

    def end(self, purchase):
        """Does what the owner must do until nothing of the order is left to do."""
        order = purchase.order
        if purchase.dispute:
            self.dispute(purchase, ["won", "lost"])
        while self.void(purchase):
            pass
        before = order.fulfilment()
        if purchase.has_withdrawn and any(withdrawal["open"] for withdrawal in before["withdrawals"]):
            expect(200, order.change(f"/orders/{order.id}/withdrawal/close"))
        if purchase.to_ship:
            order.refund(lines=[{"book_id": self.book, "quantity": purchase.to_ship, "restock": True}])
        if not purchase.has_shipment and order.fulfilment()["delivery_refundable"]["minor"]:
            order.refund(delivery=True)
        assert purchase.dispute != "lost" or order.fulfilment()["refunded"] == before["refunded"]


def test_shop_offers_exactly_the_copies_that_are_present_and_not_promised(pytestconfig):
    with running_shop() as shop:
        shelves = [
            Shelf(shop, pytestconfig.getoption("seed"), number)
            for number in range(SLICE_SEQUENCES if pytestconfig.getoption("slice") else SEQUENCES)
        ]
        counted_at_ms = moment_ms()
        import_file(
            shop,
            "id,title,price,currency,stock\n"
            + "".join(f"{shelf.book},Kites,9.40,EUR,{shelf.copies}\n" for shelf in shelves),
            f"counted_at_ms={counted_at_ms}",
        )
        for shelf in shelves:
            shelf.last_file = shelf.copies, counted_at_ms
        with concurrent.futures.ThreadPoolExecutor(CONCURRENT_SEQUENCES) as threads:
            list(threads.map(Shelf.play, shelves))

        wait_for(
            lambda: not sql(shop, "SELECT 1 FROM orders.refund WHERE status <> 'succeeded' AND attempt_ids <> '{}'"),
            "the refunds",
            TIMEOUT_SECONDS,
        )
        shop.run("audit", "--wait", TIMEOUT_SECONDS)
        tasks = expect(200, admin(shop, "GET", "/tasks"))
        assert not any(tasks.values()), tasks
        steps = collections.Counter(step for shelf in shelves for step in shelf.history)
        print(f"{len(shelves)} sequences: {dict(steps)}")
        assert len(shelves) < 1000 or len(steps) == len(SHELF_STEPS | ORDER_STEPS), "a step never ran"
