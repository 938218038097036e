"""Single scenarios against seahaven, and the validation of the adapter's requests by stripe-mock."""

import os
import re
import subprocess

import pytest

from support.fulfilment_client import Order
from support.paths import ROOT
from support.stripe_doubles import seahaven, stripe_mock
from support.stripe_shop import BOOK, CHALLENGED, stripe_shop
from support.waiting import TIMEOUT_SECONDS, wait_for


@pytest.fixture(scope="module")
def running_shop():
    with seahaven() as double, stripe_shop(double, "--set", "executor.executing=1") as shop:
        yield shop


@pytest.fixture
def shop(running_shop):
    yield running_shop
    running_shop.proxy.reset()


def order_in_review(shop, book=BOOK):
    purchase = shop.purchase(book=book, review=True).place()
    assert purchase.wait_until("in_review")["status"] == "in_review"
    assert purchase.intent()["status"] == "requires_capture"
    return purchase


def test_adapter_passes_the_contract_of_the_sandbox(shop):
    environment = {
        "BOOKSTORE_STRIPE_API_URL": shop.proxy.url,
        "BOOKSTORE_STRIPE_SECRET_KEY_FILE": str(shop.platform.state / "test-stripe.key"),
    }
    result = subprocess.run(
        [
            ROOT / "build/release/src/services/payment/stripe/stripe_test",
            "--gtest_also_run_disabled_tests",
            "--gtest_filter=StripeContract.*",
        ],
        env=os.environ | environment,
        stdout=subprocess.PIPE,
        text=True,
    )
    assert "[  PASSED  ] 1 test." in result.stdout, result.stdout


def test_demo_checks_the_shop_with_stripes_test_payment_methods(shop):
    """Step 3 of docs/going-live.md. An owner may repeat it, and the test cards are always the same."""
    outage = iter(["503"])  # The first checkout fails and is repeated.
    shop.proxy.choose_fault = lambda call: next(outage, None) if call.operation == "read_payment_method" else None
    for _ in range(3):
        first_call = len(shop.proxy.calls)
        assert "Stripe in test mode" in shop.platform.run("demo", "--payments")
        operations = [call.operation for call in shop.proxy.calls[first_call:] if call.status == 200]
        assert [operations.count(name) for name in ("create", "capture", "cancel")] == [3, 1, 2]
        assert "list" in operations


@pytest.mark.parametrize("subject", ["checkout", "overload"])
def test_benchmark_refuses_a_stripe_shop_before_it_changes_the_stock(shop, subject, capfd):
    assert shop.platform.run("bench", subject, check=False) == ""
    assert "this shop uses Stripe" in capfd.readouterr().err


def test_demo_fails_if_stripe_refuses_the_payments(shop):
    shop.proxy.choose_fault = lambda call: "400" if call.operation == "create" else None
    with pytest.raises(AssertionError, match="'demo', '--payments'.* failed"):
        shop.platform.run("demo", "--payments")


def test_every_listed_currency_is_charged_in_its_minor_unit_down_to_its_minimum(shop):
    table = (ROOT / "src/shop/selling/payment_provider.cc").read_text()
    minimums = {currency: int(minimum) for currency, minimum in re.findall(r'\{"([A-Z]{3})", (\d+)\}', table)}
    assert {"EUR", "USD", "JPY"} < set(minimums)
    shop.add_books(
        [
            (f"bk_{currency}_{price}", price, currency, 5)
            for currency, minimum in minimums.items()
            for price in (minimum - 1, minimum)
        ]
    )
    for currency, minimum in minimums.items():
        assert shop.purchase(book=f"bk_{currency}_{minimum - 1}").quote().json["code"] == "total_below_minimum"
        purchase = shop.purchase(book=f"bk_{currency}_{minimum}").place()
        assert purchase.wait_until()["status"] == "completed"
        intent = purchase.intent()
        assert (intent["currency"], intent["amount_received"]) == (currency.lower(), minimum)


def test_yen_are_not_multiplied_and_an_unlisted_currency_never_reaches_stripe(shop):
    """https://github.com/vendurehq/vendure/issues/1630"""
    shop.add_books([("bk_yen", 4354, "JPY", 5), ("bk_krona", 4354, "ISK", 5)])
    yen = shop.purchase(book="bk_yen").place()
    assert yen.wait_until()["status"] == "completed"
    assert yen.calls("create")[0].body.startswith(b"amount=4354&currency=jpy&")

    krona = shop.purchase(book="bk_krona")
    krona.body["expected_total"] = {"currency": "ISK", "minor": 4354}
    for response in krona.quote(), krona.submit():
        assert response.status == 422 and "currency_not_accepted" in response.text
    assert not krona.calls("create")


def test_failing_cancel_is_repeated_until_stripe_reports_it_and_nothing_is_captured(shop):
    """https://github.com/medusajs/medusa/issues/15623"""

    def row_state():
        return shop.sql(f"SELECT state FROM payment.participant WHERE order_id = '{purchase.id}'")

    purchase = order_in_review(shop)
    shop.proxy.choose_fault = lambda call: "500" if call.operation == "cancel" else None
    assert purchase.cancel().json["status"] == "canceled"
    wait_for(lambda: len(purchase.calls("cancel")) >= 2, "a second attempt", TIMEOUT_SECONDS)
    assert (row_state(), purchase.intent()["status"]) == ("aborting", "requires_capture")
    assert purchase.operate("approve").status == 409

    shop.proxy.reset()
    wait_for(lambda: row_state() == "aborted", "the abort", TIMEOUT_SECONDS)
    assert purchase.intent()["status"] == "canceled" and not purchase.calls("capture")


def test_hold_is_released_after_a_cancel_in_review_or_in_the_queue_and_after_a_stock_refusal(shop):
    """https://github.com/solidusio/solidus/issues/1529"""
    reviewed = order_in_review(shop)
    assert reviewed.cancel().status == 200

    # This order occupies the executor's only slot.
    shop.proxy.choose_fault = lambda call: "503" if call.operation == "capture" else None
    executing = shop.purchase().place()
    wait_for(lambda: executing.calls("capture"), "the first capture", TIMEOUT_SECONDS)
    queued = shop.purchase().place()
    assert queued.wait_until("accepted")["status"] == "accepted"
    assert queued.cancel().status == 200
    shop.proxy.reset()
    assert executing.wait_until()["status"] == "completed"

    shop.add_books([("bk_last", 1290, "EUR", 1)])
    refused = order_in_review(shop, "bk_last")
    shop.sell_last_copy("bk_last")
    refused.operate("approve")
    assert refused.wait_until()["reason"] == "out_of_stock"
    for purchase in reviewed, queued, refused:
        purchase.wait_for_release()
        assert [call.status for call in purchase.calls("confirm")] == [200] and not purchase.calls("capture")


def test_refund_in_the_dashboard_after_a_foreign_capture_ends_the_abort(shop):
    purchase = order_in_review(shop)
    shop.stripe.post(purchase.intent_path + "/capture")
    assert purchase.operate("decline").status < 300
    assert purchase.id in shop.platform.run("audit", check=False)

    shop.stripe.post("/v1/refunds", {"payment_intent": purchase.intent()["id"]})
    wait_for(
        lambda: shop.sql(f"SELECT state FROM payment.participant WHERE order_id = '{purchase.id}'") == "aborted",
        "the abort",
        TIMEOUT_SECONDS,
    )
    shop.platform.run("audit", "--wait", 60)


@pytest.mark.parametrize("decision, status, refunded", [("approve", "completed", 0), ("decline", "rejected", 700)])
def test_resolve_ends_an_order_with_a_partial_capture_in_the_dashboard(shop, decision, status, refunded):
    purchase = order_in_review(shop)
    shop.stripe.post(purchase.intent_path + "/capture", {"amount_to_capture": 700})
    assert purchase.operate(decision).status < 300
    wait_for(lambda: "resolve" in shop.platform.run("orders", "show", purchase.id), "the discrepancy", TIMEOUT_SECONDS)
    for _ in range(2):
        shop.platform.run("orders", "resolve", purchase.id)
    assert purchase.wait_until()["status"] == status
    refunds = shop.stripe.get("/v1/refunds?payment_intent=" + purchase.intent()["id"])["data"]
    assert sum(refund["amount"] for refund in refunds) == refunded
    shop.platform.run("audit", "--wait", 60)


def test_drill_changes_nothing_at_stripe_across_a_restart(shop):
    held, sold = order_in_review(shop), shop.purchase().place()
    assert sold.wait_until()["status"] == "completed"
    shop.sql("SELECT executor.begin_drill()")
    shop.platform.run("down")
    first_call = len(shop.proxy.calls)
    assert "restore drill" in shop.platform.up()
    assert held.operate("decline").status < 300
    Order(shop.platform, sold.id, sold.token).refund(all=True)
    wait_for(lambda: "not sent to the provider" in shop.logs(), "a refused request", TIMEOUT_SECONDS)
    for command in ["reconcile"], ["cluster", "force-new"]:
        shop.platform.run(*command, "--yes", check=False)
    assert "backup: none, because this shop is a restore drill" in shop.platform.run("status", check=False)
    assert {call.method for call in shop.proxy.calls[first_call:]} == {"GET"}

    shop.sql("SELECT executor.end_drill()")
    shop.platform.run("reconcile", "--yes")
    held.wait_for_release()
    wait_for(lambda: sold.calls("refund"), "the refund", TIMEOUT_SECONDS)


def test_revoked_key_is_reported_until_stripe_accepts_it_again(shop):
    def is_reported():
        return "wrong, expired or revoked" in shop.platform.run("status", check=False)

    assert not is_reported()
    shop.proxy.choose_fault = lambda call: "401"
    shop.platform.run("audit", check=False)
    wait_for(is_reported, "the report", TIMEOUT_SECONDS)
    metrics = shop.metrics("payment")  # data/alerts.yml uses both.
    assert re.search(r'^bookstore_payment_stripe_requests_total{.*result="forbidden".*} [1-9]', metrics, re.MULTILINE)
    assert re.search(r"^bookstore_payment_provider_differences \d", metrics, re.MULTILINE)
    shop.proxy.reset()
    wait_for(lambda: not is_reported(), "the recovery", TIMEOUT_SECONDS)


def test_every_request_of_the_adapter_passes_stripe_mock(shop):
    refunded = shop.purchase().place()
    assert refunded.wait_until()["status"] == "completed" and refunded.cancel().status == 200
    wait_for(lambda: [call for call in refunded.calls("refund") if call.status], "the refund", TIMEOUT_SECONDS)
    challenged = shop.purchase(CHALLENGED).place()
    assert challenged.wait_for_challenge() and challenged.cancel().status == 200
    challenged.wait_for_release()
    # Another shop's captures fill the first page of the list, and the audit must ignore them.
    for _ in range(51):
        shop.stripe.post(
            "/v1/payment_intents",
            {
                "amount": 100,
                "currency": "eur",
                "confirm": "true",
                "payment_method_types[0]": "card",
                "payment_method": shop.purchase().payment_method,
                "metadata[shop]": "other",
                "metadata[order_id]": challenged.id,
            },
        )
    shop.platform.run("audit", "--wait", 60)

    calls = list(shop.proxy.calls)
    assert {call.operation for call in calls} == {
        "read_payment_method",
        "create",
        "read",
        "confirm",
        "capture",
        "cancel",
        "list",
        "refund",
        "list_refunds",
        "list_disputes",
    }
    assert any("starting_after" in call.target and "expand" in call.target for call in calls)
    with stripe_mock() as mock:
        for call in calls:
            status, body = mock.send(call.method, call.target, call.body, call.headers)
            assert status == 200, (call, body)
        create = challenged.calls("create")[0]
        misspelt = create.body.replace(b"capture_method", b"captura_method")
        assert mock.send("POST", create.target, misspelt, create.headers)[0] == 400
