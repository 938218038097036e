"""Challenges (3-D Secure) and signed webhooks against localstripe."""

import concurrent.futures
import re

import pytest

from support.browser_tests import PAGES, run_browser_tests
from support.shop_client import request
from support.stripe_doubles import localstripe, path_with_npm
from support.stripe_shop import CHALLENGED, WEBHOOK_SECRET, stripe_shop
from support.waiting import TIMEOUT_SECONDS, wait_for


@pytest.fixture(scope="module")
def shop():
    with localstripe() as double, stripe_shop(double) as shop:
        double.post(
            "/_config/webhooks/shop",
            {"url": f"http://127.0.0.1:{shop.platform.port}/v1/webhooks/stripe", "secret": WEBHOOK_SECRET},
        )
        yield shop


def end_challenge(purchase, success):
    secret = purchase.wait_for_challenge()
    assert secret == purchase.intent()["client_secret"]
    purchase.shop.stripe.post(purchase.intent_path + "/_authenticate", {"client_secret": secret, "success": success})


def webhook_count(shop, result):
    metrics = shop.metrics("orchestrator")
    return float(re.search(rf'bookstore_stripe_webhook_events_total{{result="{result}"}} (\S+)', metrics)[1])


def test_passed_challenge_completes_the_order_and_the_doubles_own_webhook_is_accepted(shop):
    accepted = webhook_count(shop, "accepted")
    purchase = shop.purchase(CHALLENGED).place()
    end_challenge(purchase, "true")
    assert purchase.wait_until()["status"] == "completed"
    wait_for(lambda: webhook_count(shop, "accepted") > accepted, "payment_intent.succeeded", TIMEOUT_SECONDS)
    assert webhook_count(shop, "invalid_signature") == 0
    assert shop.send_webhook(purchase.intent(), "whsec_previous").status == 204
    assert shop.send_webhook(purchase.intent(), "whsec_guessed").json["code"] == "signature_invalid"


def test_failed_challenge_rejects_the_order_and_cancels_the_intent(shop):
    purchase = shop.purchase(CHALLENGED).place()
    end_challenge(purchase, "false")
    order = purchase.wait_until()
    assert (order["status"], order["reason"]) == ("rejected", "authentication_failed")
    purchase.wait_for_release()


@pytest.mark.parametrize("steps", ["webhook page", "page webhook", "both", "webhook", "page", ""])
def test_webhook_and_page_in_any_order_or_missing_give_one_order_and_one_capture(shop, steps):
    """https://github.com/medusajs/medusa/issues/13301"""

    def webhook():
        assert shop.send_webhook(purchase.intent()).status == 204

    def both():
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda step: step(), [webhook, purchase.payment] * 4))

    purchase = shop.purchase(CHALLENGED).place()
    assert purchase.wait_for_challenge()
    if steps == "webhook":  # Without polling, only the webhook can complete the order.
        shop.sql(f"UPDATE orders.orders SET payment_due_at = now() + '1 hour' WHERE order_id = '{purchase.id}'")
    end_challenge(purchase, "true")
    for step in steps.split():
        {"webhook": webhook, "page": purchase.payment, "both": both}[step]()

    assert purchase.wait_until()["status"] == "completed"
    assert purchase.submit().json["id"] == purchase.id
    assert [len(purchase.calls(operation)) for operation in ("create", "confirm", "capture")] == [1, 1, 1]


def test_only_the_shops_pages_allow_stripe(shop):
    def policy(path):
        return request(shop.platform, "GET", path).headers["Content-Security-Policy"]

    assert "https://js.stripe.com" in policy("/") and "unsafe-" not in policy("/")
    assert "stripe" not in policy("/console") + policy("/v1/shop")


def test_no_header_blocks_the_wallets(shop):
    headers = request(shop.platform, "GET", "/cart/checkout").headers
    for name in ("Permissions-Policy", "Cross-Origin-Opener-Policy", "Cross-Origin-Embedder-Policy"):
        assert name not in headers


def test_challenge_is_passed_failed_and_abandoned_in_a_browser(shop, monkeypatch):
    monkeypatch.setenv("PATH", path_with_npm())
    run_browser_tests(
        shop.platform, *(path.name for path in PAGES.glob("stripe_*.js")), STRIPE_DOUBLE_URL=shop.stripe.url
    )
