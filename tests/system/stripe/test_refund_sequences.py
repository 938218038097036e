"""The random sequences of the suite `fulfilment` against seahaven, with faults and signed webhooks."""

import collections
import os
import random
import threading

from support.fault_proxy import FAULTS
from support.fulfilment_client import place
from support.random_sequence import Sequence, play_and_compare
from support.stripe_doubles import seahaven
from support.stripe_shop import APPROVED, stripe_shop

SEQUENCES = int(os.environ.get("BOOKSTORE_SEQUENCES", "300"))
DISPUTED = "4000000000000259"  # The double opens a dispute when it captures this card.
# After a stored 500 that was not executed, a refund stays `requested` for 12 hours (docs/protocol.md B2).
FAULT_WEIGHTS = {fault: 1 if fault in ("timeout", "late", "429") else 3 for fault in FAULTS if fault != "500"}
FAULTS_PER_SEQUENCE_MAX = 3


class StripeSequence(Sequence):
    """A refund of the double neither stays pending nor fails later, so `statuses` replaces its status in responses."""

    reverses_disputes = False

    def __init__(self, shop, seed, number):
        super().__init__(shop.platform, seed, number)
        self.shop, self.stripe = shop, shop.stripe
        self.card = DISPUTED if number % 10 == 1 else APPROVED
        self.payment_method = self.stripe.payment_method(self.card)
        self.statuses = {}  # by the double's refund id
        self.new_status = "succeeded"
        self.fault_choices, self.faults = random.Random(f"{self.name}/faults"), []
        self.sends_early_webhooks = self.random.random() < 0.5
        self.last_event = None

    @property
    def intent_id(self):
        return self.shop.proxy.intent_of[self.payment_method]

    def listed(self, kind):
        """Returns the payment's refunds or disputes, newest first."""
        return self.stripe.get(f"/v1/{kind}?payment_intent={self.intent_id}&limit=100")["data"]

    def status_of(self, refund):
        return self.statuses.setdefault(refund["id"], self.new_status)

    def choose_fault(self, call):
        if (
            call.operation in ("refund", "list_refunds", "list_disputes")
            and len(self.faults) < FAULTS_PER_SEQUENCE_MAX
            and self.fault_choices.random() < 0.1
        ):
            self.faults += self.fault_choices.choices(list(FAULT_WEIGHTS), FAULT_WEIGHTS.values())
            return self.faults[-1]

    def notify(self, event_type, subject):
        self.last_event = event_type, subject
        assert self.shop.send_webhook(subject, event_type=event_type).status < 300

    def send_webhook(self):
        """Repeats the last event, which may be out of date, now and after a delay."""
        if self.last_event:
            self.notify(*self.last_event)
            threading.Timer(1, self.shop.send_webhook, [self.last_event[1]], {"event_type": self.last_event[0]}).start()

    def checkout(self):
        return place(self.platform, self.items, self.payment_method)

    def may_cancel_at_once(self):
        return self.card != DISPUTED and super().may_cancel_at_once()

    def buy(self):
        super().buy()
        if self.card == DISPUTED:
            self.dispute()

    def hold_refunds(self):
        self.new_status = "pending"

    def settle_refunds(self):
        self.new_status = "succeeded"
        for refund in self.listed("refunds"):
            if self.status_of(refund) == "pending":
                self.statuses[refund["id"]] = "succeeded"
                self.notify("refund.updated", refund)

    def fail_refund(self):
        refund = next(refund for refund in self.listed("refunds") if self.status_of(refund) != "failed")
        self.statuses[refund["id"]] = "failed"
        self.notify("refund.failed", refund)

    def can_retry(self, refund):
        """The double still counts a failed refund against the capture. A retry therefore needs room, and ends the
        sequence."""
        if self.is_finished:
            return False
        self.is_finished = super().can_retry(refund) and refund.amount <= self.model.refundable
        return self.is_finished

    def refund_in_dashboard(self, amount):
        self.notify(
            "refund.created", self.stripe.post("/v1/refunds", {"payment_intent": self.intent_id, "amount": amount})
        )

    def open_dispute(self, dispute):
        if self.card == DISPUTED:
            listed = self.listed("disputes")[0]
            dispute.amount, dispute.is_fraud = listed["amount"], listed["reason"] == "fraudulent"
            self.notify("charge.dispute.created", listed)
        return self.card == DISPUTED

    def close_dispute(self, status):
        evidence = "winning_evidence" if status == "won" else "losing_evidence"
        self.notify(
            "charge.dispute.closed",
            self.stripe.post(
                f"/v1/disputes/{self.listed('disputes')[0]['id']}",
                {"evidence[uncategorized_text]": evidence, "submit": "true"},
            ),
        )


def test_random_refund_sequences_end_with_equal_ledgers_stock_and_e_mails(pytestconfig):
    def sequence_of(refund):
        intent = refund["payment_intent"]  # The audit's list expands it.
        return by_method[shop.proxy.payment_method_of[intent if isinstance(intent, str) else intent["id"]]]

    def after_execution(call, body):
        for refund in body.get("data", [body]):
            if refund.get("object") == "refund":
                refund["status"] = sequence_of(refund).status_of(refund)
                if refund["status"] == "failed":
                    refund["failure_reason"] = "expired_or_canceled_card"
        # This webhook arrives before the payment service has the response.
        if body.get("object") == "refund" and sequence_of(body).sends_early_webhooks:
            sequence_of(body).notify("refund.created", body)

    def read_provider():
        return (
            [
                (sequence_of(refund).order.id, refund["amount"], sequence_of(refund).status_of(refund))
                for refund in double.all_of("refunds")
            ],
            {
                intent["metadata"]["order_id"]: intent["amount_received"]
                for intent in double.all_of("payment_intents")
                if intent["amount_received"]
            },
        )

    with seahaven() as double, stripe_shop(double, "--set", "orchestrator.client-limits=off") as shop:
        sequences = [StripeSequence(shop, pytestconfig.getoption("seed"), number) for number in range(SEQUENCES)]
        by_method = {sequence.payment_method: sequence for sequence in sequences}
        shop.proxy.choose_fault = lambda call: (
            by_method[call.payment_method].choose_fault(call) if call.payment_method in by_method else None
        )
        shop.proxy.after_execution = after_execution
        play_and_compare(shop.platform, sequences, read_provider)
        injected = collections.Counter(fault for sequence in sequences for fault in sequence.faults)
        print(f"{len(shop.proxy.calls)} calls, {injected.total()} faults: {dict(injected)}")
        assert SEQUENCES < 300 or set(injected) == set(FAULT_WEIGHTS)
