"""Buyers and an operator for the scenarios that begin after the payment."""

import contextlib
import random
import time
import uuid

from support.openapi_check import check_response
from support.platforms import temporary_platform
from support.shop_client import admin_token, checkout_body, request
from support.waiting import TIMEOUT_SECONDS, wait_for


@contextlib.contextmanager
def running_shop(*options):
    """Yields a platform that was started with these options of `up`, and without limits per client."""
    with contextlib.contextmanager(temporary_platform)() as platform:
        platform.up("--set", "orchestrator.client-limits=off", *options)
        yield platform


def call(platform, method, path, body=None, token=None, key=None, client=None):
    """Sends a request, repeats it while its error is retryable, and validates the response."""

    def attempt():
        response = request(platform, method, path, body, {"Idempotency-Key": key} if key else {}, token, client)
        if response.status < 400 or not response.json.get("retryable"):
            check_response(platform, method, path, response)
            return response
        time.sleep(int(response.headers["Retry-After"] or 1))

    return wait_for(attempt, f"a response to {method} {path}", TIMEOUT_SECONDS)


def admin(platform, method, path, body=None, key=None):
    """Calls `path` under /admin/v1. A POST without `key` gets a new idempotency key."""
    key = key or (str(uuid.uuid4()) if method == "POST" else None)
    return call(platform, method, "/admin/v1" + path, body, admin_token(platform), key)


def expect(status, response):
    """Returns the JSON body of a response that must have this status."""
    assert response.status == status, f"{response.status}: {response.text}"
    return response.json if response.text else None


def add_book(platform, book_id, price_minor=940, stock=100_000):
    expect(
        201,
        admin(
            platform,
            "POST",
            "/books",
            {
                "id": book_id,
                "title": f"Title of {book_id}",
                "price": {"currency": "EUR", "minor": price_minor},
                "stock": stock,
            },
        ),
    )


def place(platform, items=None, payment_method=None, **fields):
    """Places the order of a new buyer. `items` maps book ids to quantities, and `fields` replace those of the
    checkout. Without a payment method, the buyer pays with a raw card."""
    body = checkout_body() | fields
    if items:
        body["items"] = [{"book_id": book, "quantity": quantity} for book, quantity in items.items()]
    if payment_method:
        cart = {name: body[name] for name in ("items", "voucher", "shipping_class") if name in body}
        quote = expect(200, call(platform, "POST", "/v1/quotes", cart | {"shipping_address": {"country": "EE"}}))
        del body["card"]
        body |= {"payment": {"method": payment_method}, "expected_total": quote["totals"]["grand"]}
    # Fraud detection counts orders by network.
    client = f"2001:db8:{random.getrandbits(16):x}:{random.getrandbits(16):x}::1"
    accepted = expect(202, call(platform, "POST", "/v1/checkout", body, key=str(uuid.uuid4()), client=client))
    return Order(platform, accepted["id"], accepted["customer_token"], body["customer"]["email"])


def buy(platform, items=None, payment_method=None, **fields):
    """Like place(), but also waits until the order has completed."""
    order = place(platform, items, payment_method, **fields)
    ended = order.wait_until_ended()
    assert ended["status"] == "completed", ended
    return order


class Order:
    def __init__(self, platform, order_id, token, email=None):
        self.platform, self.id, self.token, self.email = platform, order_id, token, email

    def as_buyer(self, method, path="", body=None):
        return call(self.platform, method, f"/v1/orders/{self.id}{path}", body, self.token)

    def as_operator(self, method, path="", body=None, key=None):
        return admin(self.platform, method, f"/orders/{self.id}{path}", body, key)

    def wait_until_ended(self):
        def ended():
            order = expect(200, self.as_buyer("GET"))
            if order["status"] == "in_review":  # A busy machine can make fraud detection miss its deadline.
                self.as_operator("POST", "/approve", {})
            return order["status"] in ("completed", "failed", "canceled", "rejected") and order

        return wait_for(ended, f"the end of {self.id}", TIMEOUT_SECONDS)

    def fulfilment(self):
        return expect(200, self.as_operator("GET", "/fulfilment"))

    def change(self, path, **fields):
        """Posts to `path` under /admin/v1 with the current version, which the refund worker may change meanwhile."""

        def attempt():
            response = admin(self.platform, "POST", path, {"version": self.fulfilment()["version"], **fields})
            return None if response.status == 409 and response.json["code"] == "stale_version" else response

        return wait_for(attempt, f"a current version of {self.id}", TIMEOUT_SECONDS)

    def ship(self, **fields):
        """Ships all that is left unless `fields` has lines. Returns the shipment's id."""
        return expect(201, self.change(f"/orders/{self.id}/shipments", **{"carrier": "DHL", **fields}))["id"]

    def refund(self, **fields):
        """Returns the refund's id. `fields` select what is refunded, as in all=True or amount=100."""
        return expect(202, self.change(f"/orders/{self.id}/refunds", **{"reason": "Goodwill", **fields}))["id"]

    def wait_for_refund(self, refund_id, status="succeeded"):
        wait_for(
            lambda: any(
                (refund["id"], refund["status"]) == (refund_id, status) for refund in self.fulfilment()["refunds"]
            ),
            f"the status {status} of {refund_id}",
            TIMEOUT_SECONDS,
        )

    def sandbox(self, event, **fields):
        """Causes an event at the sandbox provider, such as fail_refund."""
        expect(204, self.as_operator("POST", "/sandbox", {"event": event, **fields}))
