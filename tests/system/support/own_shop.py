"""An owner's settings, Stripe keys and mail server for a shop in containers, and a purchase that needs them all.

The payment service accepts plain HTTP only on loopback, so each double runs in the network namespace of its caller.
"""

import contextlib
import hmac
import json
import subprocess
import time
import types
import uuid

from support.mail_server import Mailpit
from support.namespaces import network_of
from support.paths import BIN
from support.shop_client import GOOD_CARD, checkout_body, finished_order, request
from support.stripe_doubles import SECRET_KEY, localstripe
from support.waiting import TIMEOUT_SECONDS, wait_for

PROGRAM = BIN / "bookstore"
PUBLIC_URL = "https://quill.example"
PUBLISHABLE_KEY = "pk_test_123"
STRIPE_PORT = 8420
STRIPE_URL = f"http://127.0.0.1:{STRIPE_PORT}"
WEBHOOK_SECRET = "whsec_quill"
SELLER = "Quill Books GmbH"
TERMS = "These are the terms of Quill."
ORCHESTRATOR = types.SimpleNamespace(port=8080)
PAYMENT_METRICS = types.SimpleNamespace(port=8105)


def call(method, path, body=None, headers=None):
    """Repeats a request while the shop is starting."""

    def attempt():
        with contextlib.suppress(ConnectionError):
            response = request(ORCHESTRATOR, method, path, body, headers)
            if response.status < 400:
                return response
            assert response.json["retryable"], repr(response)
            time.sleep(int(response.headers["Retry-After"] or 1))

    return wait_for(attempt, f"{method} {path}", TIMEOUT_SECONDS)


def payment_has_reached_stripe():
    """The service starts before the double, and repeats its first comparison with a backoff of up to a minute."""
    with contextlib.suppress(ConnectionError):
        checks = request(PAYMENT_METRICS, "GET", "/readyz").json["checks"]
        return {"process", "provider_ledger"} <= {check["name"] for check in checks if check["ready"]}


def buy(email, payment_method):
    """Returns the amount in minor units."""
    body = checkout_body(email)
    del body["card"]
    quote = call("POST", "/v1/quotes", {"items": body["items"], "shipping_address": body["billing_address"]}).json
    body |= {"payment": {"method": payment_method}, "expected_total": quote["totals"]["grand"]}
    order = finished_order(ORCHESTRATOR, call("POST", "/v1/checkout", body, {"Idempotency-Key": str(uuid.uuid4())}))
    assert order["status"] == "completed", order
    return quote["totals"]["grand"]["minor"]


def send_webhook(intent):
    body = json.dumps(
        {"id": "evt_1", "type": "payment_intent.succeeded", "livemode": False, "data": {"object": intent}}
    )
    now = int(time.time())
    signature = hmac.new(WEBHOOK_SECRET.encode(), f"{now}.{body}".encode(), "sha256").hexdigest()
    call("POST", "/v1/webhooks/stripe", body, {"Stripe-Signature": f"t={now},v1={signature}"})


class OwnShop:
    """Writes the files into `folder`, with the names of the guides. my-shop/mail.pem is the mail server's CA."""

    def __init__(self, folder):
        self.settings = folder / "my-shop"
        self._seller = "Example Books GmbH"
        subprocess.run([PROGRAM, "settings", "init", self.settings], check=True, stdout=subprocess.DEVNULL)
        self.rename_seller(SELLER)
        (self.settings / "terms.en.md").write_text(TERMS)

        self._mailpit = Mailpit(folder)
        self.smtp_url = f"smtp://127.0.0.1:{self._mailpit.smtp_port}"
        (self.settings / "mail.pem").write_text((folder / "mail.pem").read_text())
        (folder / "password").rename(folder / "smtp.password")
        (folder / "secret.key").write_text(SECRET_KEY)
        (folder / "webhook.secret").write_text(WEBHOOK_SECRET)

    def rename_seller(self, name):
        """Replaces the file, as an editor does."""
        file, edited = self.settings / "shop.toml", self.settings / "shop.new"
        edited.write_text(file.read_text().replace(self._seller, name))
        edited.replace(file)
        self._seller = name

    def wait_for_seller(self, orchestrator_pid):
        with network_of(orchestrator_pid):
            wait_for(lambda: self._seller in call("GET", "/v1/shop").text, "the seller's name", TIMEOUT_SECONDS)

    def check_purchase(self, orchestrator_pid, payment_pid):
        """Buys a book through the double of Stripe, and returns the e-mail that confirms the order."""
        buyer = types.SimpleNamespace(email="ada@example.org")
        # These calls install the doubles, which needs the host's network.
        stripe_server, mail_server = localstripe(STRIPE_PORT), self._mailpit.running()
        with network_of(payment_pid), stripe_server as stripe:
            wait_for(payment_has_reached_stripe, "the comparison with Stripe", TIMEOUT_SECONDS)
            payment_method = stripe.payment_method(GOOD_CARD)
            with network_of(orchestrator_pid), mail_server:
                assert PUBLISHABLE_KEY in call("GET", "/v1/shop").text
                assert TERMS in call("GET", "/legal/terms").text
                amount = buy(buyer.email, payment_method)
                (mail,) = self._mailpit.wait_for_mails(buyer, 1)
            (intent,) = stripe.all_of("payment_intents")
            assert (intent["status"], intent["amount"]) == ("succeeded", amount)
            with network_of(orchestrator_pid):
                send_webhook(intent)
        assert SELLER in mail["Text"] and PUBLIC_URL in mail["Text"]
        return mail
