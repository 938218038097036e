"""A platform that is configured for a double of Stripe, and its buyers."""

import contextlib
import hashlib
import hmac
import itertools
import json
import time
import uuid

from support.database import sql
from support.fault_proxy import FaultProxy
from support.paths import ROOT
from support.platforms import temporary_platform
from support.shop_client import admin_token, read_metrics, request
from support.stripe_doubles import SECRET_KEY
from support.waiting import TIMEOUT_SECONDS, wait_for

WEBHOOK_SECRET = "whsec_current"
APPROVED, DECLINED, CHALLENGED = "4242424242424242", "4000000000000341", "4000002760003184"
BOOK = "bk_stripe"
ENDED = ("completed", "failed", "canceled", "rejected")


def stripe_options(platform, api_url=None):
    """Writes the secret files, and returns the options of `up`."""
    for name, text in ("stripe.key", SECRET_KEY), ("stripe.webhook", f"whsec_previous\n{WEBHOOK_SECRET}\n"):
        (platform.state / f"test-{name}").touch(0o600)
        (platform.state / f"test-{name}").write_text(text)
    return [
        "--payment-provider",
        "stripe",
        "--stripe-publishable-key",
        "pk_test_123",
        "--stripe-secret-key-file",
        platform.state / "test-stripe.key",
        "--stripe-webhook-secret-file",
        platform.state / "test-stripe.webhook",
        *(["--stripe-api-url", api_url] if api_url else []),
    ]


@contextlib.contextmanager
def stripe_shop(double, *options):
    with contextlib.contextmanager(temporary_platform)() as platform, FaultProxy(double) as proxy:
        # By default a small order skips fraud detection if that is slow, and would then miss its review.
        policy = json.loads((ROOT / "data/failure_policy.json").read_text())
        policy["calls"]["fraud"]["checkout"]["fallback"] = "refuse"
        (platform.state / "test-policy.json").write_text(json.dumps(policy))
        platform.up(
            *stripe_options(platform, proxy.url),
            "--stripe-requests-per-second",
            500,
            "--failure-policy",
            platform.state / "test-policy.json",
            *options,
        )
        shop = StripeShop(platform, proxy)
        shop.add_books([(BOOK, 940, "EUR", 100_000)])
        yield shop
        proxy.shutdown()


class StripeShop:
    def __init__(self, platform, proxy):
        self.platform, self.proxy, self.stripe = platform, proxy, proxy.double
        self._buyers = itertools.count(1)

    def add_books(self, rows):
        """Each row has an id, a price in minor units, a currency and the stock."""
        file = self.platform.state / "test-books.csv"
        file.write_text(
            "id,price_minor,currency,stock,title\n"
            + "".join(",".join(map(str, row)) + ",A Test Book\n" for row in rows)
        )
        self.platform.run("import", file)

    def purchase(self, card=APPROVED, book=BOOK, quantity=1, review=False):
        """Returns a purchase that is not placed yet. Buyers share nothing that the fraud rules count."""
        number = next(self._buyers)
        # A disposable address and a card from another country together lead to a review.
        email = f"buyer{number}@{'mailinator.com' if review else 'example.org'}"
        address = {"line1": f"Hauptstraße {number}", "city": "Berlin", "postal_code": "10115", "country": "DE"}
        return Purchase(
            self,
            f"198.{18 + number // 256}.{number % 256}.7",
            {
                "items": [{"book_id": book, "quantity": quantity}],
                "billing_address": address,
                "customer": {"name": "Ada Reader", "email": email},
                "payment": {"method": self.stripe.payment_method(card)},
            },
        )

    def sell_last_copy(self, book):
        assert self.purchase(book=book).place().wait_until()["status"] == "completed"

    def send_webhook(self, subject, secret=WEBHOOK_SECRET, event_type="payment_intent.amount_capturable_updated"):
        """Sends an event as Stripe does, and returns the response."""
        body = json.dumps({"id": "evt_1", "type": event_type, "livemode": False, "data": {"object": subject}}, indent=2)
        now = int(time.time())
        signature = hmac.new(secret.encode(), f"{now}.{body}".encode(), hashlib.sha256).hexdigest()
        return request(
            self.platform,
            "POST",
            "/v1/webhooks/stripe",
            body,
            client="203.0.113.9",
            headers={
                "Stripe-Signature": f"t={now},v1={signature},v0=00",
                "Accept": "*/*; q=0.5, application/xml",
                "Content-Type": "application/json; charset=utf-8",
            },
        )

    def sql(self, statement):
        return sql(self.platform, statement)

    def metrics(self, service):
        return read_metrics(self.platform, service)

    def logs(self):
        return "".join(path.read_text(errors="replace") for path in (self.platform.state / "logs").glob("*.log*"))


class Purchase:
    """One buyer's checkout form and, after place(), the order."""

    def __init__(self, shop, client, body):
        self.shop, self.client, self.body = shop, client, body
        self.payment_method = body["payment"]["method"]
        self.key = str(uuid.uuid4())
        self.id = self.token = None

    def call(self, method, path, body=None, headers=None, token=None):
        """Repeats a request while its error is retryable, as the pages do."""

        def attempt():
            response = request(self.shop.platform, method, path, body, headers, token or self.token, self.client)
            if response.status < 400 or not response.json.get("retryable"):
                return response
            time.sleep(int(response.headers["Retry-After"] or 1))

        return wait_for(attempt, f"a response to {method} {path}", TIMEOUT_SECONDS)

    def quote(self):
        return self.call(
            "POST", "/v1/quotes", {"items": self.body["items"], "shipping_address": self.body["billing_address"]}
        )

    def submit(self):
        return self.call("POST", "/v1/checkout", self.body, {"Idempotency-Key": self.key})

    def place(self):
        quote = self.quote()
        assert quote.status == 200, quote.text
        self.body["expected_total"] = quote.json["totals"]["grand"]
        response = self.submit()
        assert response.status == 202, response.text
        self.id, self.token = response.json["id"], response.json["customer_token"]
        return self

    def order(self, headers=None):
        return self.call("GET", f"/v1/orders/{self.id}", headers=headers).json

    def wait_until(self, *statuses):
        """Returns the order once it has one of the statuses or has ended."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while (order := self.order())["status"] not in statuses + ENDED:
            assert time.monotonic() < deadline, (
                order,
                [
                    (call.operation, call.fault, call.status)
                    for call in self.shop.proxy.calls
                    if call.payment_method == self.payment_method
                ],
            )
            time.sleep(0.5)
        return order

    def payment(self):
        return self.call("POST", f"/v1/orders/{self.id}/payment").json

    def wait_for_challenge(self):
        """Returns the client secret, or None if the payment has ended without a challenge."""

        def decided():
            payment = self.payment()
            return payment if payment["status"] != "pending" else time.sleep(0.5)

        return wait_for(decided, f"the challenge of {self.id}", TIMEOUT_SECONDS).get("client_secret")

    def cancel(self):
        return self.call("POST", f"/v1/orders/{self.id}/cancel")

    def operator_view(self):
        return self.call("GET", f"/admin/v1/orders/{self.id}", token=admin_token(self.shop.platform)).json

    def operate(self, action, body=None):
        return self.call(
            "POST", f"/admin/v1/orders/{self.id}/{action}", body or {}, token=admin_token(self.shop.platform)
        )

    @property
    def intent_path(self):
        return f"/v1/payment_intents/{self.shop.proxy.intent_of[self.payment_method]}"

    def intent(self):
        return self.shop.stripe.get(self.intent_path)

    def wait_for_release(self):
        wait_for(lambda: self.intent()["status"] == "canceled", f"the release of {self.id}", TIMEOUT_SECONDS)

    def calls(self, operation):
        return self.shop.proxy.calls_of(self.payment_method, operation)
