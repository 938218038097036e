"""The expected copies, refunds and provider ledger of one paid order. It shares no code with the shop."""
import collections
import dataclasses


def rounded_share(amount, numerator, denominator):
    return (2 * amount * numerator + denominator) // (2 * denominator) if denominator else 0


def split(amount, weights):
    """Divides by the largest remainder method. A tie goes to the earlier weight."""
    total = sum(weights) or 1
    shares = [amount * weight // total for weight in weights]
    by_remainder = sorted(range(len(weights)), key=lambda i: -(amount * weights[i] % total))
    for i in by_remainder[:amount - sum(shares)]:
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


@dataclasses.dataclass
class Refund:
    amount: int
    tax: int
    status: str
    has_succeeded: bool = False
    failed_attempts: int = 0


class OrderModel:
    def __init__(self, items, prices, total, tax):
        """Requires prices that include tax at one rate, and no discount. Amounts are in minor units."""
        goods = [prices[book] * quantity for book, quantity in items.items()]
        gross = goods + split(total - sum(goods), goods)
        parts = [Part(*part) for part in zip(gross, split(tax, gross))]
        self.lines = {book: Line(parts[i], parts[len(items) + i], quantity)
                      for i, (book, quantity) in enumerate(items.items())}
        self.shipments, self.refunds, self.disputes = 0, [], []
        self.holds_refunds = False

    @property
    def parts(self):
        return [line.goods for line in self.lines.values()] + [line.delivery for line in self.lines.values()]

    @property
    def refundable(self):
        return sum(part.gross for part in self.parts)

    @property
    def is_disputed(self):
        return any(status != "won" for status in self.disputes)

    @property
    def status(self):
        if any(line.to_ship for line in self.lines.values()):
            return "partly_shipped" if self.shipments else "unshipped"
        return "shipped" if self.shipments else "canceled"

    # ship() and refund() take the fields of a request. They return False, and change nothing, if it is invalid.

    def ship(self, lines=None):
        copies = ({line["book_id"]: line["quantity"] for line in lines} if lines else
                  {book: line.to_ship for book, line in self.lines.items()})
        if not any(copies.values()) or any(count > self.lines[book].to_ship for book, count in copies.items()):
            return False
        for book, count in copies.items():
            self.lines[book].to_ship -= count
            self.lines[book].returnable += count
        self.shipments += 1
        return True

    def refund(self, all=False, restock=False, lines=(), delivery=False, amount=0):
        if all:
            lines = [{"book_id": book, "quantity": line.to_ship + line.returnable, "restock": restock}
                     for book, line in self.lines.items()]
        if amount > self.refundable or any(line["quantity"] > self._copies_left(**line) for line in lines):
            return False
        taken = [self._take_copies(**line) for line in lines]
        if all or delivery:
            taken += [line.delivery.take(line.delivery.gross) for line in self.lines.values()]
        taken += map(Part.take, self.parts, split(amount, [part.gross for part in self.parts]))
        refund = Refund(sum(part.gross for part in taken), sum(part.tax for part in taken), "succeeded")
        if not refund.amount and not any(line["quantity"] for line in lines):
            return False
        self.refunds.append(refund)
        if refund.amount:
            self.pay(refund)
        return True

    def cancel(self):
        return self.refund(all=True, restock=True)

    def _copies_left(self, book_id, returned=None, **_):
        line = self.lines[book_id]
        return {None: line.to_ship + line.returnable, True: line.returnable, False: line.to_ship}[returned]

    def _take_copies(self, book_id, quantity, returned=None, restock=False):
        line = self.lines[book_id]
        taken = line.goods.take(rounded_share(line.goods.gross, quantity, line.to_ship + line.returnable))
        unshipped = 0 if returned else min(quantity, line.to_ship)
        line.to_ship -= unshipped
        line.returnable -= quantity - unshipped
        line.restocked += quantity if restock else 0
        return taken

    def pay(self, refund):
        refund.status = "pending" if self.holds_refunds else "succeeded"
        refund.has_succeeded |= not self.holds_refunds

    def view(self):
        """Returns what view_of() must return once the shop has read the provider."""
        return {"status": self.status, "refundable": self.refundable, "shipments": self.shipments,
                "lines": {book: (line.to_ship, line.returnable, line.goods.gross) for book, line in self.lines.items()},
                "refunds": [(refund.amount, refund.tax, refund.status) for refund in self.refunds],
                "disputes": self.disputes, "unmatched": []}

    def provider_ledger(self):
        """Counts the provider's refunds by amount and status."""
        ledger = collections.Counter()
        for refund in self.refunds:
            ledger[refund.amount, "failed"] += refund.failed_attempts
            if refund.amount and refund.status in ("pending", "succeeded"):
                ledger[refund.amount, refund.status] += 1
        return +ledger


def view_of(fulfilment):
    """Reduces the admin API's Fulfilment object to the form of OrderModel.view()."""
    return {"status": fulfilment["status"], "refundable": fulfilment["refundable"]["minor"],
            "shipments": len(fulfilment["shipments"]),
            "lines": {line["book_id"]: (line["to_ship"], line["returnable"], line["refundable"]["minor"])
                      for line in fulfilment["lines"]},
            "refunds": [(refund["amount"]["minor"], refund["tax"]["minor"], refund["status"])
                        for refund in fulfilment["refunds"]],
            "disputes": [dispute["status"] for dispute in fulfilment["disputes"]],
            "unmatched": fulfilment["unmatched_refunds"]}
