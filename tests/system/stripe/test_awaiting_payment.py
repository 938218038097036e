"""Orders that await their payment, with the sandbox provider (docs/protocol.md A4 to A10)."""

import concurrent.futures
import random
import statistics
import subprocess
import time
import uuid

import pytest

from support.database import sql
from support.platforms import read_endpoints, temporary_platform
from support.shop_client import accepted_checkout, admin_token, checkout, checkout_body, finished_order, request
from support.waiting import wait_for

CHALLENGE = "pm_card_threeDSecure2Required"


@pytest.fixture(scope="module")
def shop():
    for platform in temporary_platform():
        platform.up("--set", "orchestrator.client-limits=off")
        yield platform


def paid_body(shop, method="pm_card_visa", book=None, quantity=1):
    """Returns an order of a new buyer with a new card."""
    body = checkout_body(book=book or f"bk_{random.randrange(10, 100):04}", quantity=quantity)
    del body["card"]
    quote = request(shop, "POST", "/v1/quotes", {"items": body["items"], "shipping_address": {"country": "EE"}})
    assert quote.status == 200, quote.text
    return {
        **body,
        "payment": {"method": f"{method}_{uuid.uuid4().hex}"},
        "expected_total": quote.json["totals"]["grand"],
    }


def post(shop, placed, action, body=None):
    response = request(
        shop, "POST", f"/v1/orders/{placed.json['id']}/{action}", body, token=placed.json["customer_token"]
    )
    assert response.status == 200, response.text
    return response.json


def payment_result(shop, placed):
    def not_pending():
        result = post(shop, placed, "payment")
        return result if result["status"] != "pending" else None

    return wait_for(not_pending, "the result of the authorisation")


def open_challenge(shop, body=None, key=None):
    placed = accepted_checkout(shop, body or paid_body(shop, CHALLENGE), key)
    assert payment_result(shop, placed)["status"] == "action_required"
    return placed


def provider_ledger(shop, placed):
    """Returns the outcome of each of the order's operations at the provider."""
    rows = sql(shop, f"SELECT kind, outcome FROM sandbox.published_ledger WHERE key LIKE '{placed.json['id']}:%'")
    return sorted(tuple(row.split("|")) for row in rows.splitlines())


def assert_charged_once(shop, placed):
    assert finished_order(shop, placed)["status"] == "completed"
    assert provider_ledger(shop, placed) == [("authorise", "approved"), ("capture", "approved")]


def assert_released(shop, placed, status, reason):
    order = finished_order(shop, placed)
    assert (order["status"], order["reason"], order["payment"]["status"]) == (status, reason, "not_charged")
    wait_for(lambda: provider_ledger(shop, placed) == [("authorise", "closed")], "the release at the provider")


def test_approved_card_is_charged_once_without_a_call_from_the_page(shop):
    body, key = paid_body(shop), str(uuid.uuid4())
    placed = accepted_checkout(shop, body, key)
    assert (placed.json["status"], placed.json["payment"]["status"]) == ("accepted", "authorised")
    assert_charged_once(shop, placed)
    replayed = accepted_checkout(shop, body, key).json
    assert (replayed["id"], replayed["status"]) == (placed.json["id"], "completed")


@pytest.mark.parametrize(
    "method, reason",
    [
        ("pm_card_chargeDeclinedInsufficientFunds", "insufficient_funds"),
        ("pm_card_chargeDeclinedLostCard", "card_declined"),
    ],
)
def test_declined_card_shows_a_safe_code_and_frees_the_key(shop, method, reason):
    key = str(uuid.uuid4())
    placed = accepted_checkout(shop, paid_body(shop, method), key)
    assert payment_result(shop, placed) == {"status": "failed"}
    assert_released(shop, placed, "rejected", reason)
    assert_charged_once(shop, accepted_checkout(shop, paid_body(shop), key))


def test_passed_challenge_completes_the_order_and_its_secret_is_not_stored(shop):
    placed = accepted_checkout(shop, paid_body(shop, CHALLENGE))
    secret = payment_result(shop, placed)["client_secret"]
    assert "_secret_" in secret
    post(shop, placed, "payment", {"sandbox_challenge": "passed"})
    assert_charged_once(shop, placed)
    database = read_endpoints(shop)["database"]
    # The schema `sandbox` is the provider's own storage.
    dump = subprocess.run(
        ["pg_dump", "--data-only", "--exclude-schema=sandbox", database], check=True, stdout=subprocess.PIPE
    ).stdout
    logs = b"".join(path.read_bytes() for path in shop.state.glob("logs/*") if path.is_file())
    assert placed.json["id"].encode() in dump and b"service=payment" in logs
    for stored in (dump, logs):
        assert secret.encode() not in stored and secret.encode().hex().encode() not in stored


def test_failed_challenge_rejects_the_order(shop):
    placed = open_challenge(shop)
    assert post(shop, placed, "payment", {"sandbox_challenge": "failed"}) == {"status": "failed"}
    assert_released(shop, placed, "rejected", "authentication_failed")


def test_abandoned_challenge_is_rejected_at_pay_until(shop):
    placed = open_challenge(shop)
    where = f"WHERE order_id = '{placed.json['id']}'"
    assert sql(shop, f"SELECT round(extract(epoch FROM pay_until - updated_at)) FROM orders.orders {where}") == "1800"
    sql(shop, f"UPDATE orders.orders SET pay_until = now(), payment_due_at = now() {where}")
    assert_released(shop, placed, "rejected", "payment_abandoned")


def test_canceled_challenge_frees_the_key_and_cannot_be_passed_later(shop):
    key = str(uuid.uuid4())
    placed = open_challenge(shop, key=key)
    other = paid_body(shop)
    assert checkout(shop, other, key).json["code"] == "payment_in_progress"
    assert post(shop, placed, "cancel")["reason"] == "payment_abandoned"
    assert post(shop, placed, "payment", {"sandbox_challenge": "passed"}) == {"status": "failed"}
    assert_released(shop, placed, "rejected", "payment_abandoned")
    assert_charged_once(shop, accepted_checkout(shop, other, key))


def test_operator_abort_of_an_open_challenge_rejects_the_order(shop):
    placed = open_challenge(shop)
    shown = request(shop, "GET", f"/admin/v1/orders/{placed.json['id']}", token=admin_token(shop)).json
    assert shown["operator"]["actions"] == ["abort"]
    assert "is rejected" in shop.run("orders", "abort", placed.json["id"], "--reason", "test")
    assert_released(shop, placed, "rejected", "payment_abandoned")


def order_in_review(shop, body=None):
    placed = open_challenge(shop, body)
    sql(shop, f"UPDATE orders.orders SET needs_review = true WHERE order_id = '{placed.json['id']}'")
    assert post(shop, placed, "payment", {"sandbox_challenge": "passed"}) == {"status": "authorised"}
    order = request(shop, "GET", f"/v1/orders/{placed.json['id']}").json
    assert (order["status"], order["payment"]["status"]) == ("in_review", "authorised")
    assert provider_ledger(shop, placed) == [("authorise", "approved")]
    return placed


def test_hold_of_an_order_in_review_is_captured_or_released_by_the_decision(shop):
    approved, declined, canceled = (order_in_review(shop) for _ in range(3))
    shop.run("orders", "review", approved.json["id"], "--approve")
    shop.run("orders", "review", declined.json["id"], "--decline", "--reason", "test")
    post(shop, canceled, "cancel")
    assert_charged_once(shop, approved)
    assert_released(shop, declined, "rejected", "review_declined")
    assert_released(shop, canceled, "canceled", "canceled_by_customer")


def test_stock_refusal_releases_the_hold(shop):
    placed = open_challenge(shop, paid_body(shop, CHALLENGE, book="bk_0005"))
    path, token = "/admin/v1/books/bk_0005", admin_token(shop)
    book = request(shop, "GET", path, token=token).json
    sold_out = request(shop, "PUT", path, {**book, "stock": 0}, token=token)
    assert sold_out.status == 200, sold_out.text
    post(shop, placed, "payment", {"sandbox_challenge": "passed"})
    assert_released(shop, placed, "failed", "out_of_stock")


def test_wakeup_and_page_finishing_one_payment_at_once_give_one_capture(shop):
    """See github.com/medusajs/medusa/issues/13301. Each of these calls also wakes the worker, as a webhook does."""
    orders = [open_challenge(shop) for _ in range(5)]
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        for placed in orders:
            calls = [threads.submit(post, shop, placed, "payment", {"sandbox_challenge": "passed"}) for _ in range(4)]
            assert {call.result()["status"] for call in calls} <= {"authorised", "pending"}
    for placed in orders:
        assert_charged_once(shop, placed)


def seconds_to_complete(shop):
    body = paid_body(shop)
    began = time.monotonic()
    assert finished_order(shop, accepted_checkout(shop, body))["status"] == "completed"
    return time.monotonic() - began


def test_500_abandoned_challenges_at_most_double_the_time_of_a_good_order(shop, platform):
    """Alternates with an idle platform, so that other load on the machine affects both medians."""
    platform.up("--set", "orchestrator.client-limits=off")
    for _ in range(3):
        seconds_to_complete(platform)
        seconds_to_complete(shop)
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        list(
            threads.map(
                lambda n: accepted_checkout(shop, paid_body(shop, CHALLENGE), client=f"11.{n // 250}.{n % 250}.7"),
                range(500),
            )
        )
    open_challenges = "SELECT count(*) FROM sandbox.published_ledger WHERE outcome = 'open'"
    wait_for(lambda: sql(shop, open_challenges) == "500", "500 open challenges", seconds=120)
    in_executor = "SELECT count(*) FROM orders.orders WHERE state IN ('submitting', 'accepted', 'executing')"
    assert sql(shop, in_executor) == "0"

    pairs = [(seconds_to_complete(platform), seconds_to_complete(shop)) for _ in range(41)]
    usual, loaded = (statistics.median(times) for times in zip(*pairs))
    print(f"median time of a good order: {usual * 1000:.0f} ms idle, {loaded * 1000:.0f} ms with 500 open challenges")
    assert sql(shop, open_challenges) == "500"
    assert loaded <= 2 * usual


def test_audit_finds_nothing_after_these_orders(shop):
    shop.run("audit")
