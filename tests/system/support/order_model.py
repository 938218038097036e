"""The expected copies, refunds, disputes and provider ledger of one paid order. It shares no code with the shop."""

import collections
import copy
import dataclasses


def rounded_share(amount, numerator, denominator):
    return (2 * amount * numerator + denominator) // (2 * denominator) if denominator else 0


def split(amount, weights):
    """Divides by the largest remainder method. A tie goes to the earlier weight."""
    total = sum(weights) or 1
    shares = [amount * weight // total for weight in weights]
    by_remainder = sorted(range(len(weights)), key=lambda i: -(amount * weights[i] % total))
    for i in by_remainder[: amount - sum(shares)]:
        shares[i] += 1
    return shares


@dataclasses.dataclass
class Part:
    gross: int
    tax: int

    def take(self, gross):
        taken = Part(gross, rounded_share(self.tax, gross, self.gross))
        self.gross, self.tax = self.gross - taken.gross, self.tax - taken.tax
        return taken


@dataclasses.dataclass
class Line:
    goods: Part
    delivery: Part
    to_ship: int
    returnable: int = 0
    restocked: int = 0
    has_named_amount: bool = False

    def __post_init__(self):
        self.price, self.quantity = self.goods.gross, self.to_ship


@dataclasses.dataclass(eq=False)
class Refund:
    parts: list
    status: str = "succeeded"
    follows_loss: bool = False  # Its amount was decided after the dispute was lost.
    has_succeeded: bool = False
    attempts: int = 0

    @property
    def amount(self):
        return sum(part.gross for part in self.parts)

    @property
    def tax(self):
        return sum(part.tax for part in self.parts)


@dataclasses.dataclass
class Dispute:
    amount: int
    is_fraud: bool
    status: str = "open"


def take_amount(parts, amount):
    return list(map(Part.take, parts, split(amount, [part.gross for part in parts])))


class OrderModel:
    def __init__(self, items, prices, total, tax):
        """Requires prices that include tax at one rate, and no discount. Amounts are in minor units."""
        goods = [prices[book] * quantity for book, quantity in items.items()]
        gross = goods + split(total - sum(goods), goods)
        parts = [Part(*part) for part in zip(gross, split(tax, gross))]
        self.lines = {
            book: Line(parts[i], parts[len(items) + i], quantity) for i, (book, quantity) in enumerate(items.items())
        }
        self.shipments, self.refunds, self.disputes = 0, [], []
        self.holds_refunds = False
        self.total, self.failed_amounts = total, []

    @property
    def parts(self):
        return [line.goods for line in self.lines.values()] + [line.delivery for line in self.lines.values()]

    @property
    def unrefunded(self):
        return sum(part.gross for part in self.parts)

    @property
    def lost(self):
        return sum(dispute.amount for dispute in self.disputes if dispute.status == "lost")

    @property
    def returned(self):
        """The money that the buyer has received or is about to receive, by any means."""
        return self.lost + sum(refund.amount for refund in self.refunds if refund.status != "failed")

    def owed(self):
        """Maps each failed refund to what the lost dispute has not paid of it."""
        owed, credit = {}, self.lost
        for refund in self.refunds:
            if refund.status == "failed":
                paid = 0 if refund.follows_loss else min(credit, refund.amount)
                owed[refund], credit = refund.amount - paid, credit - paid
        return owed

    @property
    def refundable(self):
        return max(self.total - self.returned - sum(self.owed().values()), 0)

    @property
    def has_open_dispute(self):
        return any(dispute.status == "open" for dispute in self.disputes)

    @property
    def is_disputed(self):
        return self.has_open_dispute or self.lost > 0

    @property
    def dispute_blocks_shipments(self):
        return self.has_open_dispute or (self.lost > 0 and (self.disputes[-1].is_fraud or not self.refundable))

    @property
    def status(self):
        if any(line.to_ship for line in self.lines.values()):
            return "partly_shipped" if self.shipments else "unshipped"
        return "shipped" if self.shipments else "canceled"

    # ship() and refund() take the fields of a request. They return False, and change nothing, if it is invalid.

    def ship(self, lines=None):
        copies = (
            {line["book_id"]: line["quantity"] for line in lines}
            if lines
            else {book: line.to_ship for book, line in self.lines.items()}
        )
        if not any(copies.values()) or any(count > self.lines[book].to_ship for book, count in copies.items()):
            return False
        for book, count in copies.items():
            self.lines[book].to_ship -= count
            self.lines[book].returnable += count
        self.shipments += 1
        return True

    def refund(self, all=False, restock=False, lines=(), delivery=False, amount=0, book_id=None, disputed=None):
        if all:
            lines = [
                {"book_id": book, "quantity": line.to_ship + line.returnable, "restock": restock}
                for book, line in self.lines.items()
            ]
        refundable = self.refundable
        credit = self.lost - sum(refund.amount - owed for refund, owed in self.owed().items())
        sources = [self.lines[book_id].goods] if book_id else self.parts
        if (
            amount > sum(part.gross for part in sources)
            or (amount > refundable and not disputed)
            or any(line["quantity"] > self._copies_left(**line) for line in lines)
        ):
            return False
        parts = [part for line in self.lines.values() for part in (line.goods, line.delivery)]
        before = copy.deepcopy(parts)
        for line in lines:
            self._take_copies(**line)
        for line in self.lines.values() if all or delivery else ():
            line.delivery.take(line.delivery.gross)
        take_amount(sources, amount)
        refund = Refund([Part(old.gross - new.gross, old.tax - new.tax) for old, new in zip(before, parts)])
        if not refund.amount and not any(line["quantity"] for line in lines):
            return False
        if book_id:
            self.lines[book_id].has_named_amount = True
        if disputed is None:
            disputed = bool(lines) and refund.amount == credit
        to_send = refund.amount - credit if disputed else min(refund.amount, refundable)
        self.refunds.append(refund)
        if to_send > 0:
            self.divide(refund, to_send)
            self.pay(refund)
        elif refund.amount:
            refund.status = "failed"
        return True

    def divide(self, refund, to_pay):
        """The part of the refund that the lost dispute has paid becomes a refund of its own."""
        if to_pay < refund.amount:
            settled = Refund(take_amount(refund.parts, refund.amount - to_pay), "failed")
            self.refunds.insert(self.refunds.index(refund) + 1, settled)
        refund.follows_loss = self.lost > 0

    def cancel(self):
        return self.refund(all=True, restock=True)

    def _copies_left(self, book_id, returned=None, **_):
        line = self.lines[book_id]
        return {None: line.to_ship + line.returnable, True: line.returnable, False: line.to_ship}[returned]

    def _take_copies(self, book_id, quantity, returned=None, restock=False):
        line = self.lines[book_id]
        copies = line.to_ship + line.returnable
        if line.has_named_amount:
            line.goods.take(max(line.goods.gross - rounded_share(line.price, copies - quantity, line.quantity), 0))
        else:
            line.goods.take(rounded_share(line.goods.gross, quantity, copies))
        unshipped = 0 if returned else min(quantity, line.to_ship)
        line.to_ship -= unshipped
        line.returnable -= quantity - unshipped
        line.restocked += quantity if restock else 0

    def pay(self, refund):
        """Sends an attempt, which the provider refuses after a lost dispute."""
        refund.attempts += 1
        refund.status = "failed" if self.lost else "pending" if self.holds_refunds else "succeeded"
        refund.has_succeeded |= refund.status == "succeeded"

    def view(self):
        """Returns what view_of() must return once the shop has read the provider."""
        owed = self.owed()
        return {
            "status": self.status,
            "refundable": self.refundable,
            "shipments": self.shipments,
            "lines": {
                book: (line.to_ship, line.returnable, min(line.goods.gross, self.refundable))
                for book, line in self.lines.items()
            },
            "refunds": [
                (
                    refund.amount,
                    refund.tax,
                    "charged_back" if owed.get(refund) == 0 else refund.status,
                    owed.get(refund, 0),
                )
                for refund in self.refunds
            ],
            "disputes": [dispute.status for dispute in self.disputes],
            "unmatched": [],
        }

    def tasks(self):
        """Returns the order's entries under To do."""
        conditions = {
            "dispute": self.has_open_dispute,
            "dispute_lost": self.lost and self.status in ("unshipped", "partly_shipped"),
            "refund_due": self.status == "canceled" and self.refundable and not self.has_open_dispute,
            "refund_failed": any(self.owed().values()) and not self.has_open_dispute,
        }
        return {task for task, applies in conditions.items() if applies}

    def price_of_kept_books(self):
        """Returns the most that the shop may keep of an order that has ended."""
        if not self.shipments:
            return 0
        delivery = self.total - sum(line.price for line in self.lines.values())
        return delivery + sum(line.price // line.quantity * line.returnable for line in self.lines.values())

    def provider_ledger(self):
        """Counts the provider's refunds by amount and status."""
        return collections.Counter(
            [(amount, "failed") for amount in self.failed_amounts]
            + [
                (refund.amount, refund.status)
                for refund in self.refunds
                if refund.amount and refund.status in ("pending", "succeeded")
            ]
        )


def advised_payment(refund):
    """Returns what the admin API's FulfilmentRefund object tells the owner to pay."""
    if "paid_outside" not in refund["actions"]:
        return 0
    return refund["amount"]["minor"] - refund.get("charged_back", {"minor": 0})["minor"]


def view_of(fulfilment):
    """Reduces the admin API's Fulfilment object to the form of OrderModel.view()."""
    return {
        "status": fulfilment["status"],
        "refundable": fulfilment["refundable"]["minor"],
        "shipments": len(fulfilment["shipments"]),
        "lines": {
            line["book_id"]: (line["to_ship"], line["returnable"], line["refundable"]["minor"])
            for line in fulfilment["lines"]
        },
        "refunds": [
            (refund["amount"]["minor"], refund["tax"]["minor"], refund["status"], advised_payment(refund))
            for refund in fulfilment["refunds"]
        ],
        "disputes": [dispute["status"] for dispute in fulfilment["disputes"]],
        "unmatched": fulfilment["unmatched_refunds"],
    }
