"""Random purchases through the whole platform against seahaven, with faults between them."""

import collections
import concurrent.futures
import os
import random
import threading
import time

from support.fault_proxy import FAULTS
from support.stripe_doubles import seahaven
from support.stripe_shop import APPROVED, BOOK, CHALLENGED, DECLINED, stripe_shop
from support.waiting import TIMEOUT_SECONDS

SEQUENCES = int(os.environ.get("BOOKSTORE_SEQUENCES", "300"))
CONCURRENT_BUYERS = 16
# A timeout occupies a thread of the payment service, and a 429 pauses all requests.
FAULT_WEIGHTS = {fault: 1 if fault in ("timeout", "late", "429") else 3 for fault in FAULTS}
FAULTS_PER_SEQUENCE_MAX = 4
DECLINED_CARDS = [DECLINED, "4000000000009995", "4000000000009987", "4000000000000069"]

# What the buyer or an operator does, and the order's status afterwards unless a fault ends it earlier.
EXPECTED = {
    "pay": "completed",
    "decline": "rejected",
    "cancel_at_once": None,  # It races with the sale, and refunds the order if that has completed.
    "cancel_paid": "completed",
    "abandon_challenge": "rejected",
    "cancel_challenge": "rejected",
    "confirm_another_card": "rejected",
    "dashboard_cancels_challenge": "rejected",
    "approve_review": "completed",
    "decline_review": "rejected",
    "cancel_review": "canceled",
    "dashboard_cancels_hold": "failed",
    "hold_expires": "failed",
    "out_of_stock": "failed",
}
CHALLENGES = ("abandon_challenge", "cancel_challenge", "confirm_another_card", "dashboard_cancels_challenge")
REFUND_OPERATIONS = ("refund", "list_refunds", "list_disputes")
LOST_HOLDS = ("dashboard_cancels_hold", "hold_expires")
REVIEWS = ("approve_review", "decline_review", "cancel_review", "dashboard_cancels_hold", "out_of_stock")


class Sequence:
    """One purchase. Its choices depend only on the seed; the interleaving with the others does not."""

    def __init__(self, shop, seed, number):
        self.shop, self.name = shop, f"{seed}/{number}"
        choices = random.Random(self.name)
        # The first round has every kind without faults.
        is_first_round = number < len(EXPECTED)
        self.kind = list(EXPECTED)[number] if is_first_round else choices.choice([*EXPECTED, *["pay"] * 5])
        self.fault_share = 0 if is_first_round else choices.choice([0.1, 0.3, 0.5])
        self.webhooks = choices.choice(["missing", "early", "duplicated"])
        self.cancel_delay_seconds = choices.uniform(0, 0.5)
        self.faults, self.attempts = [], collections.Counter()
        self.is_canceled = False
        card = (
            CHALLENGED
            if self.kind in CHALLENGES
            else choices.choice(DECLINED_CARDS)
            if self.kind == "decline"
            else APPROVED
        )
        self.book, quantity = (f"bk_last_{number}", 1) if self.kind == "out_of_stock" else (BOOK, choices.randint(1, 4))
        self.purchase = shop.purchase(card, self.book, quantity, review=self.kind in REVIEWS)

    def choose_fault(self, call):
        if call.operation in REFUND_OPERATIONS:  # test_refund_sequences.py covers their faults.
            return None
        if call.operation == "capture" and self.kind == "hold_expires":
            self.cancel_at_stripe()
        self.attempts[call.operation] += 1
        choices = random.Random(f"{self.name}/{call.operation}/{self.attempts[call.operation]}")
        if len(self.faults) == FAULTS_PER_SEQUENCE_MAX or choices.random() >= self.fault_share:
            return None
        (fault,) = choices.choices(list(FAULT_WEIGHTS), FAULT_WEIGHTS.values())
        self.faults.append((call.operation, fault))
        return fault

    def after_execution(self, call, body):
        if call.method != "POST" or call.status != 200 or call.operation in REFUND_OPERATIONS:
            return
        if self.webhooks == "early":  # Before the payment service has the response.
            self.shop.send_webhook(body)
        elif self.webhooks == "duplicated":  # The second one is out of date.
            for delay_seconds in (0, 2):
                threading.Timer(delay_seconds, self.shop.send_webhook, [body]).start()

    def cancel_at_stripe(self):
        self.shop.stripe.post(self.purchase.intent_path + "/cancel", check=False)

    def play(self):
        purchase = self.purchase.place()
        if self.kind == "cancel_at_once":
            time.sleep(self.cancel_delay_seconds)
            self.is_canceled = purchase.cancel().status == 200
        elif self.kind == "cancel_paid" and purchase.wait_until()["status"] == "completed":
            self.is_canceled = purchase.cancel().status == 200
        elif self.kind in CHALLENGES and purchase.wait_for_challenge():
            if self.kind == "cancel_challenge":
                purchase.cancel()
            elif self.kind == "dashboard_cancels_challenge":
                self.cancel_at_stripe()
            elif self.kind == "confirm_another_card":  # Possible with the client secret (docs/protocol.md A3).
                self.shop.stripe.post(
                    purchase.intent_path + "/confirm",
                    {"payment_method": self.shop.stripe.payment_method(APPROVED)},
                    check=False,
                )
        elif self.kind in REVIEWS and purchase.wait_until("in_review")["status"] == "in_review":
            if self.kind == "dashboard_cancels_hold":
                self.cancel_at_stripe()
            elif self.kind == "out_of_stock":
                self.shop.sell_last_copy(self.book)
            response = (
                purchase.cancel()
                if self.kind == "cancel_review"
                else purchase.operate("decline" if self.kind == "decline_review" else "approve")
            )
            assert response.status < 300, response.text
        # A refused capture stops the order until an operator aborts it (docs/protocol.md E6, E7).
        if self.kind in LOST_HOLDS and purchase.wait_until("needs_attention")["status"] == "needs_attention":
            assert purchase.operator_view()["reason"] == "payment: capture_declined"
            response = purchase.operate("abort", {"reason": "The hold was canceled"})
            assert response.status < 300, response.text

    def check_outcome(self, order):
        where = f"sequence {self.name} ({self.kind}, {self.faults}): {order}"
        # Only a fault before the hold exists may end an order as rejected (docs/protocol.md A2).
        may_be_rejected = any(operation not in ("capture", "cancel") for operation, _ in self.faults)
        assert EXPECTED[self.kind] in (None, order["status"]) or (may_be_rejected and order["status"] == "rejected"), (
            where
        )
        if order["status"] == "completed":  # Nothing is shipped, so every cancellation must succeed (B7).
            assert self.is_canceled == (self.kind in ("cancel_at_once", "cancel_paid")), where
            assert order["fulfilment"]["status"] == ("canceled" if self.is_canceled else "unshipped"), where


def differences(shop):
    """Compares the shop's orders and payment rows with the double's intents and refunds, without `audit`."""
    rows = [
        line.split("|")
        for line in shop.sql(
            "SELECT order_id, orders.state, lower(orders.currency), total_minor, participant.state, intent_id,"
            " fulfilment"
            " FROM orders.orders LEFT JOIN payment.participant USING (order_id)"
        ).splitlines()
    ]
    intents = {intent["id"]: intent for intent in shop.stripe.all_of("payment_intents")}
    refunded = collections.Counter()
    for refund in shop.stripe.all_of("refunds"):
        refunded[refund["payment_intent"]] += refund["amount"]
    found = shop.sql("SELECT refund_id FROM orders.refund WHERE status <> 'succeeded'").split()
    for order, state, currency, total, payment_state, intent_id, fulfilment in rows:
        intent = intents.pop(intent_id) if intent_id else {"status": "canceled", "amount_received": 0}
        if state == "completed":
            matches = (
                payment_state,
                intent["status"],
                intent["amount_received"],
                intent.get("currency"),
                intent.get("metadata", {}).get("order_id"),
            ) == ("committed", "succeeded", int(total), currency, order)
        else:
            matches = payment_state in ("", "aborted", "capture_declined") and (
                intent["status"],
                intent["amount_received"],
            ) == ("canceled", 0)
        if not matches or refunded[intent_id] != (int(total) if fulfilment == "canceled" else 0):
            found.append(
                (order, state, payment_state, intent["status"], intent["amount_received"], refunded[intent_id])
            )
    # The shop never received the id of these intents, so they must be unconfirmed (docs/protocol.md A1).
    return found + [intent for intent in intents.values() if intent["status"] != "requires_confirmation"]


def test_random_sequences_end_with_equal_ledgers_and_no_open_hold(pytestconfig):
    with seahaven() as double, stripe_shop(double, "--payment-timeout-seconds", 60) as shop:
        sequences = [Sequence(shop, pytestconfig.getoption("seed"), number) for number in range(SEQUENCES)]
        shop.add_books([(sequence.book, 1290, "EUR", 1) for sequence in sequences if sequence.book != BOOK])
        by_method = {sequence.purchase.payment_method: sequence for sequence in sequences}
        shop.proxy.choose_fault = lambda call: (
            by_method[call.payment_method].choose_fault(call) if call.payment_method in by_method else None
        )
        shop.proxy.after_execution = lambda call, body: (
            call.payment_method in by_method and by_method[call.payment_method].after_execution(call, body)
        )
        with concurrent.futures.ThreadPoolExecutor(CONCURRENT_BUYERS) as buyers:
            list(buyers.map(Sequence.play, sequences))
        outcomes = collections.Counter()
        for sequence in sequences:
            order = sequence.purchase.wait_until()
            sequence.check_outcome(order)
            outcomes[sequence.kind, order["status"], order.get("reason")] += 1

        deadline = time.monotonic() + TIMEOUT_SECONDS
        while found := differences(shop):
            assert time.monotonic() < deadline, found
            time.sleep(2)
        shop.platform.run("audit", "--wait", 60)

        injected = collections.Counter(fault for sequence in sequences for _, fault in sequence.faults)
        print(
            f"{len(shop.proxy.calls)} calls, {injected.total()} faults: {dict(injected)}",
            *(f"{count:4} {outcome}" for outcome, count in sorted(outcomes.items(), key=str)),
            sep="\n",
        )
        assert SEQUENCES < 300 or set(injected) == set(FAULTS)
        # The injected errors quote the request's headers, as Stripe's messages can.
        assert not any(secret in shop.logs() for secret in ("sk_test_", "whsec_", "_secret_"))
