"""Many buyers of few copies, and books that leave the catalogue during an order. The sandbox responds after 400 ms."""

import collections
import concurrent.futures
import json
import re
import threading
import time
import uuid

import pytest

from support.platforms import temporary_platform
from support.shop_client import accepted_checkout, admin_token, checkout, finished_order, read_metrics, request
from support.waiting import wait_for
from test_awaiting_payment import (
    CHALLENGE,
    assert_charged_once,
    assert_released,
    open_challenge,
    order_in_review,
    paid_body,
    post,
)

DECLINED = "pm_card_chargeDeclined"


@pytest.fixture(scope="module")
def shop():
    for platform in temporary_platform():
        platform.up("--set", "payment.sandbox-latency=400ms")
        yield platform


def import_table(shop, text):
    response = request(
        shop, "POST", "/admin/v1/catalogue/import", text, {"Content-Type": "text/csv"}, admin_token(shop)
    )
    assert response.status == 200, response.text


def new_book(shop, copies):
    book = "last_" + uuid.uuid4().hex[:8]
    import_table(shop, f"id,title,price,currency,stock\n{book},Kites,9.40,EUR,{copies}\n")
    return book


def buy(shop, body):
    """Retries like the storefront. Returns the order's final status, or the problem code."""
    key = str(uuid.uuid4())
    while (response := checkout(shop, body, key)).status == 503:
        time.sleep(int(response.headers["Retry-After"]))
    return finished_order(shop, response)["status"] if response.status == 202 else response.json["code"]


def rush(shop, bodies):
    """Starts 100 purchases per second, and counts their results."""
    with concurrent.futures.ThreadPoolExecutor(len(bodies)) as threads:
        purchases = []
        for body in bodies:
            purchases.append(threads.submit(buy, shop, body))
            time.sleep(0.01)
        return collections.Counter(purchase.result() for purchase in purchases)


def metric(shop, name):
    """Returns the sum of the orchestrator's series that begin with `name`."""
    text = read_metrics(shop, "orchestrator")
    values = re.findall(rf"^{re.escape(name)}\S* (\S+)", text, re.MULTILINE)
    assert values, name
    return sum(map(float, values))


def test_nobody_waits_with_ample_stock(shop):
    book, waits = new_book(shop, 100), metric(shop, "bookstore_checkout_stock_waits_total")
    assert rush(shop, [paid_body(shop, book=book) for _ in range(50)]) == {"completed": 50}
    assert metric(shop, "bookstore_checkout_stock_waits_total") == waits


def test_rush_sells_all_copies_and_authorises_at_most_twice_as_many_cards(shop):
    authorised = 'bookstore_awaited_payments_total{result="authorised"}'
    book, before = new_book(shop, 20), metric(shop, authorised)
    results = rush(shop, [paid_body(shop, book=book) for _ in range(300)])
    assert (results["completed"], results["out_of_stock"] + results["failed"]) == (20, 280)
    assert metric(shop, authorised) - before <= 40


def test_later_buyers_get_the_copies_of_declined_ones(shop):
    book = new_book(shop, 5)
    bodies = [paid_body(shop, method, book) for method in [DECLINED] * 5 + ["pm_card_visa"] * 5]
    assert rush(shop, bodies) == {"rejected": 5, "completed": 5}


def test_client_that_keeps_sending_bad_cards_cannot_keep_a_buyer_from_the_last_copy(shop):
    book, done, results = new_book(shop, 1), threading.Event(), []
    bad_bodies = iter([paid_body(shop, DECLINED, book) for _ in range(200)])

    def send_bad_cards():
        while not done.is_set() and "out_of_stock" not in results:
            results.append(buy(shop, next(bad_bodies)))

    with concurrent.futures.ThreadPoolExecutor(8) as threads:
        senders = [threads.submit(send_bad_cards) for _ in range(8)]
        try:
            wait_for(lambda: "rejected" in results, "the first decline")
            assert buy(shop, paid_body(shop, book=book)) == "completed"
        finally:
            done.set()
    for sender in senders:
        sender.result()


def test_book_deleted_during_a_challenge_is_not_charged(shop):
    book = new_book(shop, 1)
    placed = open_challenge(shop, paid_body(shop, CHALLENGE, book))
    assert request(shop, "DELETE", f"/admin/v1/books/{book}", token=admin_token(shop)).status == 204
    post(shop, placed, "payment", {"sandbox_challenge": "passed"})
    assert_released(shop, placed, "failed", "out_of_stock")


def test_copy_sold_elsewhere_during_a_review_is_not_charged(shop):
    book = new_book(shop, 1)
    placed = order_in_review(shop, paid_body(shop, CHALLENGE, book))
    import_table(shop, f"id,status,stock\n{book},sold,0\n")
    shop.run("orders", "review", placed.json["id"], "--approve")
    assert_released(shop, placed, "failed", "out_of_stock")


def test_paid_copy_that_is_sold_elsewhere_is_under_to_do(shop):
    book = new_book(shop, 1)
    assert_charged_once(shop, accepted_checkout(shop, paid_body(shop, book=book)))
    import_table(shop, f"id,status\n{book},sold\n")
    assert book in json.dumps(request(shop, "GET", "/admin/v1/tasks", token=admin_token(shop)).json["shortfalls"])
