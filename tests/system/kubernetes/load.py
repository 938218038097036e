"""Shoppers who buy at a constant rate and retry as docs/api.md prescribes."""

import collections
import contextlib
import dataclasses
import http.client
import ipaddress
import json
import random
import secrets
import string
import threading
import time
import uuid

from support.shop_client import checkout_body

CHECKOUTS_PER_SECOND = 5
SHOPPERS_MAX = 100  # While this many are waiting, no further shopper arrives.
CHECKOUT_TIMEOUT_SECONDS = 300
# A Service keeps the pods of a failed node for most of a minute, so a proxy must abandon such connections quickly.
CONNECT_SECONDS = 0.25
RESPONSE_SECONDS = 10
PROMPT_SECONDS = 5  # A checkout that takes longer until its order has completed counts as part of an outage.
EMAIL_PREFIX = "shopper-"


@dataclasses.dataclass
class Checkout:
    """The record of one purchase. Times are those of time.monotonic()."""

    email: str
    started: float
    ended: float = 0
    retries: list = dataclasses.field(default_factory=list)  # The reason for each repeated quote or checkout.
    order_id: str = ""
    customer_token: str = dataclasses.field(default="", repr=False)
    outcome: str = "timeout"  # The order's last status, or the problem code that ended the checkout.

    @property
    def is_prompt(self):
        return self.outcome == "completed" and self.ended - self.started <= PROMPT_SECONDS


def seconds_until_sales_resume(checkouts, failure_time, end_time=float("inf")):
    """Returns the time from a failure to the first completed order of the period of sustained success.

    That period begins after the last checkout that was not prompt, of those that started before `end_time`.
    """
    new = [checkout for checkout in checkouts if failure_time <= checkout.started < end_time]
    last_slow_start = max((checkout.started for checkout in new if not checkout.is_prompt), default=0)
    sustained = [checkout.ended for checkout in new if checkout.started > last_slow_start]
    return min(sustained, default=float("inf")) - failure_time


def public_address():
    """Returns an address for X-Forwarded-For. Nothing is ever sent to it."""
    while not (address := ipaddress.IPv4Address(random.getrandbits(32))).is_global or address.is_multicast:
        pass
    return str(address)


class Shopper:
    """One buyer with a payment method, an address and a connection of their own."""

    def __init__(self, shop, checkout):
        self._shop, self._checkout = shop, checkout
        self._address = public_address()
        self._connection = None
        self._delay_seconds = 0.1

    def buy(self):
        try:
            if self._place_order():
                self._follow_order()
        finally:
            self._checkout.ended = time.monotonic()
            self._disconnect()

    def _place_order(self):
        body = checkout_body(self._checkout.email, book=random.choice(self._shop.books))
        quote = self._post("/v1/quotes", {"items": body["items"], "shipping_address": body["billing_address"]}, {})
        if not quote:
            return False
        del body["card"]
        body |= {
            "payment": {"method": "pm_card_visa_" + "".join(random.choices(string.ascii_letters, k=16))},
            "shipping_class": quote["shipping_class"],
            "expected_total": quote["totals"]["grand"],
        }
        headers = {"Idempotency-Key": str(uuid.uuid4()), "Recovery-Secret": secrets.token_hex(32)}
        if order := self._post("/v1/checkout", body, headers):
            self._checkout.order_id, self._checkout.customer_token = order["id"], order["customer_token"]
            self._checkout.outcome = order["status"]
        return bool(order)

    def _post(self, path, body, headers):
        """Repeats the request while it may be retried. Returns the successful reply, or None."""
        headers = {"Content-Type": "application/json", **headers}
        while self._has_time_left():
            status, reply = self._request("POST", path, headers, json.dumps(body))
            if status in (200, 202):
                return reply
            if not reply["retryable"]:
                self._checkout.outcome = reply["code"]
                break
            self._checkout.retries.append(reply["code"])
            self._back_off(reply)
        return None

    def _follow_order(self):
        headers = {"Authorization": f"Bearer {self._checkout.customer_token}", "Prefer": "wait=2"}
        while self._has_time_left():
            if self._checkout.outcome == "awaiting_payment":  # The storefront does this to learn of a challenge.
                self._request("POST", f"/v1/orders/{self._checkout.order_id}/payment", headers)
            status, reply = self._request("GET", f"/v1/orders/{self._checkout.order_id}", headers)
            if status != 200:
                self._back_off(reply)
                continue
            self._checkout.outcome = reply["status"]
            if reply["status"] not in ("received", "awaiting_payment", "submitting", "accepted", "executing"):
                return
            time.sleep(0.1)  # A server that is draining or at its stream limit responds at once.

    def _request(self, method, path, headers, body=None):
        """Returns the status and the body. A network error is returned as a retryable problem with the status 0."""
        try:
            if not self._connection:
                self._connection = http.client.HTTPConnection(*self._shop.address, timeout=CONNECT_SECONDS)
                self._connection.connect()
                self._connection.sock.settimeout(RESPONSE_SECONDS)
            self._connection.request(method, path, body, {**headers, "X-Forwarded-For": self._address})
            response = self._connection.getresponse()
            reply = json.load(response)
        except (OSError, http.client.HTTPException) as error:
            connect_timed_out = isinstance(error, TimeoutError) and not self._connection.sock
            self._disconnect()
            return 0, {"code": "connect_timeout" if connect_timed_out else type(error).__name__, "retryable": True}
        if response.will_close:
            self._disconnect()
        return response.status, reply

    def _disconnect(self):
        if self._connection:
            self._connection.close()
        self._connection = None

    def _back_off(self, problem):
        if problem["code"] != "connect_timeout":  # That attempt has waited, and the next may reach another pod.
            time.sleep(max(problem.get("retry_after_ms", 0) / 1000, self._delay_seconds * random.uniform(0.5, 1)))
            self._delay_seconds = min(2 * self._delay_seconds, 8)

    def _has_time_left(self):
        return time.monotonic() < self._checkout.started + CHECKOUT_TIMEOUT_SECONDS


class Load:
    """Runs shoppers against `shop`, which has the attributes `cluster`, `address` and `books`."""

    def __init__(self, shop):
        self.checkouts = []
        self._shop = shop
        self._stop = threading.Event()

    @contextlib.contextmanager
    def running(self):
        """Shoppers arrive while the block runs. Leaving it normally waits until all have finished."""
        arrivals = threading.Thread(target=self._admit_shoppers, daemon=True)
        with self._shop.cluster.network():
            arrivals.start()
        try:
            yield self
        finally:
            self._stop.set()
        arrivals.join()

    def _admit_shoppers(self):
        shoppers = []
        while not self._stop.wait(1 / CHECKOUTS_PER_SECOND):
            shoppers = [thread for thread in shoppers if thread.is_alive()]
            if len(shoppers) < SHOPPERS_MAX:
                checkout = Checkout(f"{EMAIL_PREFIX}{uuid.uuid4().hex[:12]}@example.org", time.monotonic())
                self.checkouts.append(checkout)
                shoppers.append(threading.Thread(target=Shopper(self._shop, checkout).buy, daemon=True))
                shoppers[-1].start()
        for thread in shoppers:
            thread.join()

    def prompt_since(self, start_time):
        """Returns how many checkouts that started after `start_time` were prompt."""
        return sum(
            checkout.started > start_time and checkout.ended > 0 and checkout.is_prompt for checkout in self.checkouts
        )

    @property
    def retried_share(self):
        return sum(bool(checkout.retries) for checkout in self.checkouts) / len(self.checkouts)

    def summary(self):
        reasons = collections.Counter(reason for checkout in self.checkouts for reason in set(checkout.retries))
        seconds = sorted(checkout.ended - checkout.started for checkout in self.checkouts)
        return (
            f"{len(seconds)} checkouts, {self.retried_share:.2%} retried {dict(reasons)}; until completion: "
            f"median {seconds[len(seconds) // 2]:.2f} s, maximum {seconds[-1]:.1f} s"
        )
