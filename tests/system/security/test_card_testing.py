"""Card testing, decline reasons and the warning about missing client addresses (docs/security.md)."""

import collections
import concurrent.futures
import json
import os
import re
import signal
import time
import uuid

import pytest

from support.database import sql
from support.platforms import temporary_platform
from support.shop_client import (
    accepted_checkout,
    admin_token,
    checkout,
    checkout_body,
    finished_order,
    random_card,
    read_metrics,
    request,
)
from support.waiting import wait_for

DO_NOT_HONOR = "4000009914"  # The sandbox declines the authorisation of every card with this prefix.
STOLEN_CARD = "4000000000009979"
CARD_BUDGET = 15


@pytest.fixture(scope="module")
def shop():
    """Without rate limits, so that an hour's attack takes seconds."""
    for platform in temporary_platform():
        platform.up("--set", "orchestrator.client-limits=off")
        yield platform


def service(shop, name):
    # The exit code is 1 for a few seconds after a burst has overloaded the shop.
    services = json.loads(shop.run("status", "--json", check=False))["services"]
    return next(entry for entry in services if entry["name"] == name)


def metric(shop, name, pattern):
    text = read_metrics(shop, name)
    return int(re.search(rf"^{pattern} (\d+)$", text, re.MULTILINE)[1])


def cards_tokenised(shop):
    """Payment passes each Tokenise call to the provider, which keeps no record of it."""
    return metric(shop, "payment", r'bookstore_rpc_served_total\{method="[^"]*Tokenise"\}')


def authorisations_declined(shop):
    return int(sql(shop, "SELECT count(*) FROM sandbox.intent WHERE decline_code = 'do_not_honor'"))


def wait_until_idle(shop):
    """An order whose request timed out can stay `received`, but it is never executed."""
    unfinished = "SELECT count(*) FROM orders.orders WHERE state IN ('submitting', 'accepted', 'executing')"
    wait_for(lambda: sql(shop, unfinished) == "0", "the end of all orders")


def declined_checkout(shop, client, number=0):
    body = checkout_body(card=random_card(DO_NOT_HONOR), book=f"bk_{1 + number % 50:04}")
    return checkout(shop, body, client=client)


def buy(shop, client, body=None):
    """Retries like the storefront and returns the finished order."""
    response = accepted_checkout(shop, body or checkout_body(book=f"bk_{60 + uuid.uuid4().int % 40:04}"), client=client)
    assert response.json["status"] != "in_review"
    return finished_order(shop, response)


@pytest.mark.parametrize("threads, address", [(1, "198.51.100.7"), (60, "2001:db8:1:2::{:x}")])
def test_at_most_15_of_200_declined_cards_reach_the_provider(shop, threads, address):
    tokenised, declined = cards_tokenised(shop), authorisations_declined(shop)
    with concurrent.futures.ThreadPoolExecutor(threads) as pool:
        responses = list(pool.map(lambda n: declined_checkout(shop, address.format(n + 1), n), range(200)))
    print(collections.Counter(response.json.get("code", response.status) for response in responses))
    wait_until_idle(shop)
    assert 0 < authorisations_declined(shop) - declined <= cards_tokenised(shop) - tokenised <= CARD_BUDGET
    assert all("Retry-After" in response.headers for response in responses if response.status == 429)
    assert buy(shop, "192.0.2.1")["status"] == "completed"


@pytest.mark.long
def test_budget_holds_with_good_cards_while_fraud_detection_hangs_and_across_a_restart(shop):
    tokenised, good = cards_tokenised(shop), 0
    pid = service(shop, "fraud")["pid"]
    os.kill(pid, signal.SIGSTOP)
    try:
        for number in range(20):
            good += checkout(shop, client="198.18.1.1").status == 202
            wait_until_idle(shop)  # A good card counts towards the budget until its order completes.
            declined_checkout(shop, "198.18.1.1", number)
    finally:
        os.kill(pid, signal.SIGCONT)
    wait_until_idle(shop)
    assert cards_tokenised(shop) - tokenised - good == CARD_BUDGET
    shop.run("down")
    shop.up("--set", "orchestrator.client-limits=off")
    assert declined_checkout(shop, "198.18.1.1").json["code"] == "too_many_cards"


@pytest.mark.long
def test_class_behind_one_address_buys_at_once_despite_typing_errors(shop):
    def pupil(number):
        if number % 8 == 0:
            checkout(shop, checkout_body(expiry_year=2020), client="198.18.2.1")
        return buy(shop, "198.18.2.1")["status"]

    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        assert set(pool.map(pupil, range(40))) == {"completed"}


def test_returning_customer_buys_from_the_address_of_an_attacker(shop):
    body = checkout_body()
    assert buy(shop, "198.18.3.1", body)["status"] == "completed"
    for number in range(30):
        checkout(shop, checkout_body(body["customer"]["email"], expiry_year=2020), client="198.18.4.1")
        declined_checkout(shop, "198.18.4.1", number)
    assert checkout(shop, client="198.18.4.1").status in (422, 429)
    assert buy(shop, "198.18.4.1", body)["status"] == "completed"


def test_stranger_cannot_block_an_email_or_billing_address(shop):
    victim = checkout_body()
    for _ in range(25):
        forged = {**victim, "card": checkout_body(expiry_year=2020)["card"]}
        assert checkout(shop, forged, client="198.18.5.1").status == 422
    assert buy(shop, "198.18.6.1", victim)["status"] == "completed"


def test_card_of_a_rejected_order_is_not_tokenised_when_the_verdict_is_late(shop):
    tokenised, pid = cards_tokenised(shop), service(shop, "fraud")["pid"]
    os.kill(pid, signal.SIGSTOP)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pending = pool.submit(checkout, shop, checkout_body(card=random_card("410000")), client="198.18.7.1")
        time.sleep(0.1)  # Long enough for verification, and well within the fraud call's deadline.
        os.kill(pid, signal.SIGCONT)
    assert pending.result().json["code"] == "order_declined"
    assert cards_tokenised(shop) == tokenised


def test_stolen_card_counts_as_a_decline_and_only_operators_see_why(shop):
    counted = metric(shop, "fraud", "bookstore_fraud_declines_total")
    finished_order(shop, declined_checkout(shop, "198.18.8.1"))
    body, key = checkout_body(card=STOLEN_CARD), str(uuid.uuid4())
    accepted = checkout(shop, body, key, client="198.18.8.1")
    order_id, token = accepted.json["id"], accepted.json["customer_token"]
    assert finished_order(shop, accepted)["reason"] == "card_declined"
    for path in (f"/v1/orders/{order_id}/events", "/v1/customers/me/orders", "/v1/checkout"):
        text = request(shop, "GET", path, headers={"Idempotency-Key": key}, token=token).text
        assert "card_declined" in text and "stolen" not in text, path
    assert "stolen" not in checkout(shop, body, key, client="198.18.8.1").text
    assert request(shop, "GET", f"/admin/v1/orders/{order_id}", token=admin_token(shop)).json["reason"] == "stolen_card"
    wait_for(lambda: metric(shop, "fraud", "bookstore_fraud_declines_total") >= counted + 2, "both declines")


def test_checkout_without_a_public_address_causes_a_warning_but_no_failure(shop):
    assert "card testing" not in shop.run("status", check=False)
    assert checkout(shop, client="10.1.2.3").status == 202
    wait_for(lambda: shop.run("status", check=False).endswith("\nhealthy\n"), "a healthy status")
    assert "card testing" in shop.run("status")
    wait_for(lambda: "no_client_address" in shop.run("logs"), "the log event")
