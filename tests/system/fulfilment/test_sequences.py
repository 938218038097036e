"""Random sequences of checkout, cancellation, shipments, refunds and provider events against the sandbox."""

import os
import uuid

from support.fulfilment_client import place, running_shop
from support.random_sequence import Sequence, play_and_compare, rows_of

SEQUENCES = int(os.environ.get("BOOKSTORE_SEQUENCES", "5000"))
STATUS_OF_OUTCOME = {"approved": "succeeded", "open": "pending", "declined": "failed"}


class SandboxSequence(Sequence):
    def checkout(self):
        return place(self.platform, self.items, self.random.choice([None, f"pm_card_visa_{uuid.uuid4().hex}"]))

    def send_webhook(self):
        self.order.sandbox("webhook")

    def hold_refunds(self):
        self.order.sandbox("hold_refunds")

    def settle_refunds(self):
        self.order.sandbox("settle_refunds")

    def fail_refund(self):
        self.order.sandbox("fail_refund")

    def refund_in_dashboard(self, amount):
        self.order.sandbox("dashboard_refund", amount=amount)

    def open_dispute(self, dispute):
        if not dispute.is_fraud:
            self.order.sandbox("open_inquiry", amount=dispute.amount)
        self.order.sandbox("open_dispute", amount=dispute.amount)
        return True

    def close_dispute(self, status):
        self.order.sandbox("win_dispute" if status == "won" else "lose_dispute")


def test_random_sequences_end_with_equal_ledgers_stock_and_e_mails(pytestconfig):
    def read_provider():
        refunds = rows_of(shop, "SELECT order_id, amount_minor, outcome FROM sandbox.published_refunds")
        captures = rows_of(
            shop,
            "SELECT split_part(key, ':', 1), amount_minor FROM sandbox.published_ledger "
            "WHERE kind = 'capture' AND outcome = 'approved'",
        )
        return (
            [(order, int(amount), STATUS_OF_OUTCOME[outcome]) for order, amount, outcome in refunds],
            {order: int(amount) for order, amount in captures},
        )

    with running_shop("--orchestrators", 2) as shop:
        seed = pytestconfig.getoption("seed")
        play_and_compare(shop, [SandboxSequence(shop, seed, number) for number in range(SEQUENCES)], read_provider)
