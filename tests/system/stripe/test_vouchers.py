"""Use limits and the guess limit of vouchers, over HTTP and with two orchestrators."""

import collections
import concurrent.futures
import random
import threading
import time
import types
import uuid

import pytest

from support.database import sql
from support.platforms import temporary_platform
from support.shop_client import admin_request, checkout, checkout_body, finished_order, request
from support.waiting import wait_for

BOOK = "voucher-test"


@pytest.fixture(scope="module")
def shop():
    for platform in temporary_platform():
        platform.up("--orchestrators", 2)
        book = {"id": BOOK, "title": "Tides", "price": {"currency": "EUR", "minor": 2000}, "stock": 5000}
        assert admin_request(platform, "POST", "/books", book).status == 201
        yield platform


def create_voucher(shop, **fields):
    response = admin_request(shop, "POST", "/vouchers", {"percentage_basis_points": 1000, **fields})
    assert response.status == 201, response.text
    return response.json


def order_with(code, **options):
    return {**checkout_body(book=BOOK, **options), "voucher": code}


def pay_with(shop, code, method):
    """Places an order with a payment method."""
    body = order_with(code)
    del body["card"]
    price = quote(shop, code)
    return checkout(shop, {**body, "payment": {"method": method}, "expected_total": price.json["totals"]["grand"]})


def quote(shop, code, **options):
    cart = {"items": [{"book_id": BOOK, "quantity": 1}], "shipping_address": {"country": "EE"}, "voucher": code}
    return request(shop, "POST", "/v1/quotes", cart, **options)


def outcome(response):
    if response.status < 300:
        return response.status
    return response.json["errors"][0]["code"] if response.json["code"] == "validation_failed" else response.json["code"]


def checkout_with_retries(orchestrator, body, key):
    """Repeats the request with the same key while its error is retryable."""
    deadline = time.monotonic() + 300
    while True:
        try:
            response = checkout(orchestrator, body, key, timeout_seconds=120)
            if response.status not in (408, 503) and outcome(response) != "in_progress":
                return response
            error = response.text
        except ConnectionError as closed:  # The server closes the connection of a thread that is slow to send.
            error = closed
        assert time.monotonic() < deadline, error
        time.sleep(random.uniform(1, 3))


def checkout_at_once(shop, requests):
    """Sends each (body, key) from its own thread, alternately to the two orchestrators."""
    start = threading.Barrier(len(requests))

    def send(number):
        start.wait()
        return checkout_with_retries(types.SimpleNamespace(port=shop.port + number % 2), *requests[number])

    with concurrent.futures.ThreadPoolExecutor(len(requests)) as threads:
        return list(threads.map(send, range(len(requests))))


def test_1000_concurrent_checkouts_take_exactly_100_uses(shop):
    voucher = create_voucher(shop, uses_max=100)
    responses = checkout_at_once(shop, [(order_with(voucher["code"]), str(uuid.uuid4())) for _ in range(1000)])

    assert collections.Counter(map(outcome, responses)) == {202: 100, "voucher_used_up": 900}
    holders = sql(
        shop,
        f"SELECT order_id FROM orders.orders WHERE voucher_code = '{voucher['code']}' "
        "AND state NOT IN ('rejected', 'failed', 'canceled')",
    ).split()
    assert sorted(holders) == sorted(response.json["id"] for response in responses if response.status == 202)
    assert admin_request(shop, "GET", f"/vouchers/{voucher['id']}").json["uses"] == 100


def test_second_buyer_of_a_single_use_voucher_is_rejected_before_any_authorisation(shop):
    """github.com/saleor/saleor/issues/544"""
    code = create_voucher(shop, uses_max=1)["code"]
    bodies = [order_with(code), order_with(code)]
    responses = checkout_at_once(shop, [(body, str(uuid.uuid4())) for body in bodies])

    assert collections.Counter(map(outcome, responses)) == {202: 1, "voucher_used_up": 1}
    accepted = next(response for response in responses if response.status == 202)
    assert finished_order(shop, accepted)["totals"]["discount"]["minor"] == 200
    assert (
        sql(
            shop,
            "SELECT order_id FROM payment.participant JOIN orders.orders USING (order_id) "
            f"WHERE voucher_code = '{code}'",
        )
        == accepted.json["id"]
    )


def test_repeated_request_is_not_rejected_for_the_use_of_its_own_order(shop):
    repeated = (order_with(create_voucher(shop, uses_max=1)["code"]), str(uuid.uuid4()))
    responses = checkout_at_once(shop, [repeated] * 20)
    assert [outcome(response) for response in responses] == [202] * 20
    assert len({response.json["id"] for response in responses}) == 1


def test_rejected_and_canceled_orders_free_their_use(shop):
    code = create_voucher(shop, uses_max=1)["code"]
    assert outcome(checkout(shop, order_with(code, expiry_year=2020))) == "card_invalid"
    assert finished_order(shop, pay_with(shop, code, "pm_card_chargeDeclined_voucher"))["status"] == "rejected"

    waiting = pay_with(shop, code, "pm_card_threeDSecure2Required_voucher")
    assert waiting.json["status"] == "awaiting_payment"
    assert outcome(checkout(shop, order_with(code))) == outcome(quote(shop, code)) == "voucher_used_up"
    view = wait_for(
        lambda: (
            (found := admin_request(shop, "GET", f"/orders/{waiting.json['id']}").json["operator"])["payment_intent"]
            and found
        ),
        "the payment intent",
    )
    assert (view["payment_provider"], view["review"], bool(view["pay_until"])) == ("sandbox", None, True)

    assert (
        request(shop, "POST", f"/v1/orders/{waiting.json['id']}/cancel", token=waiting.json["customer_token"]).status
        < 300
    )
    assert finished_order(shop, checkout(shop, order_with(code)))["status"] == "completed"


def test_quotes_and_checkouts_share_the_guess_limit(shop):
    code, guesser = create_voucher(shop)["code"], "203.0.113.7"
    disabled = create_voucher(shop, disabled=True)["code"]
    started = time.monotonic()
    assert outcome(quote(shop, disabled, client=guesser)) == "voucher_unknown"
    assert outcome(checkout(shop, order_with("?"), client=guesser)) == "voucher_unknown"
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        guesses = list(threads.map(lambda number: outcome(quote(shop, f"GUESS-{number}", client=guesser)), range(40)))
    limited = [quote(shop, code, client=guesser), checkout(shop, order_with(code), client=guesser)]
    if time.monotonic() - started > 60:
        pytest.skip("the client has received another token")

    assert collections.Counter(guesses) == {"voucher_unknown": 8, "too_many_voucher_tries": 32}
    for response in limited:
        assert (response.status, outcome(response)) == (429, "too_many_voucher_tries")
        assert 0 < int(response.headers["Retry-After"]) <= 60
    assert outcome(quote(shop, None, client=guesser)) == outcome(quote(shop, code, client="203.0.113.8")) == 200


def test_audit_log_and_service_logs_do_not_contain_the_code(shop):
    voucher = create_voucher(shop)
    assert admin_request(shop, "DELETE", f"/vouchers/{voucher['id']}").status == 204

    def actions():
        entries = admin_request(shop, "GET", "/audit-log").json["items"]
        return [entry["action"] for entry in entries if entry["target"] == str(voucher["id"])]

    wait_for(lambda: actions() == ["voucher.delete", "voucher.add"], "the audit entries")
    logs = [path.read_text() for path in (shop.state / "logs").glob("*.log")]
    assert voucher["code"] not in admin_request(shop, "GET", "/audit-log").text + "".join(logs)
