"""Random steps on one order, which the shop and the model both take. A subclass plays the payment provider."""

import collections
import concurrent.futures
import copy
import random
import time
import uuid

from support.database import sql
from support.fulfilment_client import add_book, admin, expect
from support.order_model import Dispute, OrderModel, advised_payment, view_of
from support.waiting import TIMEOUT_SECONDS, wait_for

PRICES = {"bk_sequence_a": 333, "bk_sequence_b": 949, "bk_sequence_c": 1299}
STOCK = 1_000_000
CONCURRENT_SEQUENCES = 12
STEP_WEIGHTS = {
    "ship": 5,
    "refund": 8,
    "cancel": 1,
    "race": 1,
    "repeat": 3,
    "stale": 1,
    "webhook": 3,
    "hold": 2,
    "fail": 3,
    "dashboard": 2,
    "dispute": 3,
    "reverse": 2,
}


def at_once(*functions):
    with concurrent.futures.ThreadPoolExecutor(len(functions)) as threads:
        return [future.result() for future in [threads.submit(function) for function in functions]]


class Sequence:
    """The seed determines the choices, but not the interleaving with the refund worker and the other sequences.

    A subclass defines checkout(), which returns an Order, and the provider's events: send_webhook(), hold_refunds(),
    settle_refunds(), fail_refund(), refund_in_dashboard(amount), close_dispute(status) and open_dispute(dispute).
    The last may change its argument to what the provider supports, and returns False if the payment cannot be
    disputed."""

    reverses_disputes = True

    def __init__(self, platform, seed, number):
        self.platform, self.name = platform, f"{seed}/{number}"
        self.random = random.Random(self.name)
        self.items = {
            book: self.random.randint(1, 3)
            for book in sorted(self.random.sample(list(PRICES), self.random.randint(1, len(PRICES))))
        }
        self.order = self.model = None  # The model remains None if the order is not sold.
        self.accepted = []  # path, body, key and response of each accepted request
        self.history = []
        self.is_finished = False

    def play(self):
        try:
            self.buy()
            for step in self.random.choices(list(STEP_WEIGHTS), STEP_WEIGHTS.values(), k=self.random.randint(2, 9)):
                if self.model and not self.is_finished:
                    getattr(self, step)()
            if self.model:
                self.end()
        except AssertionError as error:
            raise AssertionError(f"sequence {self.name}, {self.order and self.order.id}: {self.history}") from error

    def may_cancel_at_once(self):
        return self.random.random() < 0.1

    def buy(self):
        self.order, canceled = self.checkout(), False
        if self.may_cancel_at_once():
            time.sleep(self.random.uniform(0, 0.3))
            canceled = self.order.as_buyer("POST", "/cancel").status == 200
        ended = self.order.wait_until_ended()
        self.history.append(("checkout", ended["status"]))
        assert ended["status"] == "completed" or canceled, ended
        if ended["status"] == "completed":
            self.model = OrderModel(self.items, PRICES, *(ended["totals"][name]["minor"] for name in ("grand", "tax")))
            if canceled:
                self.model.cancel()

    def wait_for_agreement(self):
        """Waits until the shop has read the provider, and returns the order's Fulfilment object."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while view_of(fulfilment := self.order.fulfilment()) != self.model.view():
            assert time.monotonic() < deadline, (view_of(fulfilment), self.model.view())
            time.sleep(0.1)
        advised = sum(map(advised_payment, fulfilment["refunds"])) + fulfilment["refundable"]["minor"]
        assert advised == max(self.model.total - self.model.returned, 0)
        return fulfilment

    def check_tasks(self):
        self.wait_for_agreement()
        tasks = expect(200, admin(self.platform, "GET", "/tasks"))["items"]
        assert {task["task"] for task in tasks if task["id"] == self.order.id} == self.model.tasks()

    def post(self, path, apply_to_model, **fields):
        """Sends a request with the current version. Its result must be the model's."""

        def attempt():
            body, key = {"version": self.order.fulfilment()["version"], **fields}, str(uuid.uuid4())
            response = self.order.as_operator("POST", path, body, key)
            return response.json.get("code") != "stale_version" and (body, key, response)

        body, key, response = wait_for(attempt, "a current version", TIMEOUT_SECONDS)
        self.history.append((path, response.status, fields))
        if self.is_blocked_by_dispute(path, fields):
            assert expect(409, response)["code"] == "order_disputed"
        elif path == "/shipments" and not self.model.refundable:
            expect(409 if copy.deepcopy(self.model).ship(fields.get("lines")) else 422, response)
        elif apply_to_model():
            expect(201 if path == "/shipments" else 202, response)
            self.accepted.append((path, body, key, response))
        else:
            assert expect(422, response)["errors"][0]["pointer"]

    def is_blocked_by_dispute(self, path, fields):
        if path == "/shipments":
            return self.model.dispute_blocks_shipments
        takes_copies = "lines" in fields or "all" in fields
        return self.model.has_open_dispute or (self.model.lost and not self.model.refundable and not takes_copies)

    def random_lines(self):
        return [
            {"book_id": book, "quantity": self.random.randint(1, self.items[book])}
            for book in self.random.sample(list(self.items), self.random.randint(1, len(self.items)))
        ]

    def ship(self):
        fields = {"lines": self.random_lines()} if self.random.random() < 0.7 else {}
        self.post("/shipments", lambda: self.model.ship(**fields), carrier="DHL", **fields)

    def refund(self):
        pick = self.random.choice
        lines = [
            line | pick([{}, {}, {"returned": True}, {"returned": False}]) | {"restock": pick([True, False])}
            for line in self.random_lines()
        ]
        left = self.model.refundable
        fields = pick(
            [
                {"all": True, "restock": pick([True, False])},
                {"lines": lines},
                {"lines": lines[:1]},
                {"delivery": True},
                {"lines": lines, "delivery": True},
                {"amount": pick([1, left or 1, left + 1])},
                {"amount": 100},
                {"amount": self.random.randint(1, left // 2 + 1)},
                {"amount": self.random.randint(1, 1000), "book_id": lines[0]["book_id"]},
            ]
        )
        if self.model.lost:
            fields |= pick([{}, {"disputed": True}, {"disputed": False}])
        self.post("/refunds", lambda: self.model.refund(**fields), reason="Test", **fields)

    def cancel(self):
        response = self.order.as_buyer("POST", "/cancel")
        self.history.append(("cancel", response.status))
        is_allowed = self.model.status == "unshipped" and not self.model.dispute_blocks_shipments
        expect(200 if is_allowed or self.model.status == "canceled" else 409, response)
        if is_allowed:
            self.model.cancel()

    def race(self):
        """Exactly one of a cancellation and a simultaneous first shipment succeeds."""
        if self.model.status != "unshipped" or self.model.dispute_blocks_shipments or not self.model.refundable:
            return
        body = {"version": self.wait_for_agreement()["version"], "carrier": "DHL"}
        statuses = at_once(
            lambda: self.order.as_buyer("POST", "/cancel").status,
            lambda: self.order.as_operator("POST", "/shipments", body).status,
        )
        self.history.append(("race", statuses[0]))
        assert statuses in ([200, 409], [409, 201])
        assert self.model.cancel() if statuses[0] == 200 else self.model.ship()

    def repeat(self):
        if self.accepted:
            path, body, key, first = self.random.choice(self.accepted)
            self.history.append(("repeat", first.status))
            for response in at_once(*[lambda: self.order.as_operator("POST", path, body, key)] * 2):
                assert expect(first.status, response)["id"] == first.json["id"]

    def stale(self):
        if self.accepted:
            path, body, _, _ = self.random.choice(self.accepted)
            self.history.append(("stale", 409))
            assert expect(409, self.order.as_operator("POST", path, body))["code"] == "stale_version"

    def webhook(self):
        self.history.append(("webhook", "duplicated"))
        at_once(self.send_webhook, self.send_webhook)

    def hold(self):
        """Makes new refunds stay pending, or lets the pending ones succeed."""
        self.wait_for_agreement()
        self.model.holds_refunds = not self.model.holds_refunds
        self.history.append(("hold", self.model.holds_refunds))
        if self.model.holds_refunds:
            return self.hold_refunds()
        self.settle_refunds()
        for refund in self.model.refunds:
            if refund.status == "pending":
                refund.status, refund.has_succeeded = "succeeded", True

    def can_retry(self, refund):
        return refund.attempts < 5 and not self.model.has_open_dispute

    def fail(self):
        """The provider fails its newest refund. The operator retries it, pays it outside, or leaves it owed."""
        if not any(status != "failed" for _, status in self.model.provider_ledger()):
            return
        self.wait_for_agreement()
        self.fail_refund()
        (refund,) = wait_for(
            lambda: [
                refund
                for refund, shown in zip(self.model.refunds, self.order.fulfilment()["refunds"])
                if shown["status"] in ("failed", "charged_back") and refund.status != "failed"
            ],
            "the failure",
            TIMEOUT_SECONDS,
        )
        refund.status = "failed"
        self.model.failed_amounts.append(refund.amount)
        action = self.random.choice(["retry", "retry", "paid-outside", None])
        self.history.append(("fail", action))
        if action and not self.model.has_open_dispute:
            self.pay_failed(refund, action)

    def pay_failed(self, refund, action):
        shown = self.wait_for_agreement()["refunds"][self.model.refunds.index(refund)]
        owed = self.model.owed()[refund]
        if action == "retry" and not self.can_retry(refund):
            action = "paid-outside"
        expect(200 if owed else 409, self.order.change(f"/refunds/{shown['id']}/{action}"))
        if owed:
            self.model.divide(refund, owed)
            if action == "retry":
                self.model.pay(refund)
            else:
                refund.status = "paid_outside"

    def dashboard(self):
        """The owner refunds at the provider, and then books that refund or assigns it to one that it has blocked."""
        if self.model.is_disputed or not self.model.refundable:
            return
        line = self.random_lines()[0]
        fields = self.random.choice(
            [
                {"amount": self.random.randint(1, self.model.refundable)},
                {"lines": [line]},
                {"amount": self.random.choice([100, PRICES[line["book_id"]]]), "book_id": line["book_id"]},
            ]
        )
        after = copy.deepcopy(self.model)
        if not after.refund(**fields) or not after.refunds[-1].amount:
            return
        self.wait_for_agreement()
        is_assigned = self.random.random() < 0.3
        self.history.append(("dashboard", "assigned" if is_assigned else f"booked with {list(fields)[-1]}", fields))
        self.refund_in_dashboard(after.refunds[-1].amount)
        blocked = self.order.refund(**fields) if is_assigned else None
        (unmatched,) = wait_for(lambda: self.order.fulfilment()["unmatched_refunds"], "the refund", TIMEOUT_SECONDS)
        if blocked:
            expect(200, self.order.change(f"/refunds/{blocked}/assign", provider_refund_id=unmatched["id"]))
            after.refunds[-1].attempts += 1
        else:
            self.order.refund(**fields, provider_refund_id=unmatched["id"])
        self.model = after

    def dispute(self):
        """Opens a dispute of a book, a refund, any amount or everything. After a step, it may be decided."""
        self.wait_for_agreement()
        model, pick = self.model, self.random.choice
        amounts = [model.total, PRICES[pick(list(self.items))], self.random.randint(1, model.total)]
        dispute = Dispute(
            pick(amounts + [refund.amount for refund in model.refunds[-1:] if refund.amount]),
            is_fraud=self.random.random() < 0.3,
        )
        if model.disputes or not self.open_dispute(dispute):
            return
        model.disputes.append(dispute)
        self.history.append(("dispute", "full" if dispute.amount == model.total else "partial", dispute))
        self.wait_for_agreement()
        pick([self.ship, self.refund, self.cancel, self.fail, self.fail, self.fail])()
        self.check_tasks()
        if status := pick(["won", "lost", "lost", "lost", None]):
            self.decide(status)

    def decide(self, status):
        self.wait_for_agreement()
        is_unpaid = any(refund.status in ("pending", "failed") for refund in self.model.refunds)
        self.history.append(("dispute", status + " during a refund" * is_unpaid))
        self.close_dispute(status)
        self.model.disputes[-1].status = status
        self.check_tasks()

    def reverse(self):
        if self.model.lost and self.reverses_disputes:
            self.history.append(("reverse", "won"))
            self.decide("won")

    def end(self):
        """The owner refunds the unshipped books and pays what is owed. A reversal may add to that."""
        model = self.model
        if model.has_open_dispute:
            self.decide(self.random.choice(["won", "lost"]))
        lines = [{"book_id": book, "quantity": line.to_ship} for book, line in model.lines.items() if line.to_ship]
        fields = {"lines": lines} if model.shipments else {"all": True}
        if (lines or not model.shipments) and not self.is_finished:
            self.post("/refunds", lambda: model.refund(**fields), reason="End", **fields)
        self.pay_what_is_owed()
        if self.random.random() < 0.3:
            self.reverse()
            self.pay_what_is_owed()
        self.wait_for_agreement()
        assert self.is_finished or model.total - model.returned <= model.price_of_kept_books()

    def pay_what_is_owed(self):
        for refund in self.model.owed():
            if self.model.disputes and self.random.random() < 0.5:
                self.pay_failed(refund, "retry")
            if refund.status == "failed":
                self.pay_failed(refund, "paid-outside")


def rows_of(platform, query):
    return [line.split("|") for line in sql(platform, query).splitlines()]


def play_and_compare(platform, sequences, read_provider):
    """Plays the sequences concurrently. read_provider() returns (order id, amount, status) for each refund of the
    provider, and a map from order ids to captured amounts."""
    for book, price in PRICES.items():
        add_book(platform, book, price, STOCK)
    with concurrent.futures.ThreadPoolExecutor(CONCURRENT_SEQUENCES) as threads:
        list(threads.map(Sequence.play, sequences))
    assert "still owed" not in platform.run("audit", "--wait", TIMEOUT_SECONDS)

    sold = [sequence for sequence in sequences if sequence.model]
    assert {(task["id"], task["task"]) for task in expect(200, admin(platform, "GET", "/tasks"))["items"]} == {
        (sequence.order.id, task) for sequence in sold if sequence.is_finished for task in sequence.model.tasks()
    }
    refunds, captures = read_provider()
    assert captures == {sequence.order.id: sequence.model.total for sequence in sold}
    assert collections.Counter(refunds) == {
        (sequence.order.id, *refund): count
        for sequence in sold
        for refund, count in sequence.model.provider_ledger().items()
    }
    free, mails = dict.fromkeys(PRICES, STOCK), []
    for sequence in sold:
        fulfilment = sequence.order.fulfilment()
        assert view_of(fulfilment) == sequence.model.view(), sequence.name
        mails += [
            shown["id"] for refund, shown in zip(sequence.model.refunds, fulfilment["refunds"]) if refund.has_succeeded
        ]
        for book, line in sequence.model.lines.items():
            free[book] -= sequence.items[book] - line.restocked
    stock = rows_of(platform, "SELECT book_id, free FROM inventory.stock WHERE book_id LIKE 'bk_sequence_%'")
    assert {book: int(copies) for book, copies in stock} == free

    def refund_mails():
        return sql(platform, "SELECT reference FROM orders.message WHERE kind = 'refund'").split()

    wait_for(lambda: set(refund_mails()) >= set(mails), "the e-mails", TIMEOUT_SECONDS)
    assert sorted(refund_mails()) == sorted(mails)

    steps = collections.Counter(step[:2] for sequence in sequences for step in sequence.history)
    print(
        f"{len(sequences)} sequences, {len(refunds)} refunds at the provider, {len(mails)} refund e-mails",
        *(f"{count:6} {step} {result}" for (step, result), count in sorted(steps.items(), key=str)),
        sep="\n",
    )
    kinds = len(STEP_WEIGHTS) + 1 - (not sequences[0].reverses_disputes)
    assert len(sequences) < 200 or len({step for step, _ in steps}) == kinds, "a step never ran"
