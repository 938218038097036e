"""What an order id, an idempotency key and an e-mail address disclose to a caller who is not the buyer."""

import json
import secrets
import uuid

import pytest

from support.database import sql
from support.shop_client import checkout, checkout_body, finished_order, random_card, request
from support.waiting import wait_for

STATUS_FIELDS = {"id", "version", "status", "created_at", "updated_at", "payment", "fulfilment", "links"}
DECLINED_AT_AUTHORISATION = "4000009914"


class Purchase:
    """A checkout with a recovery secret whose order has ended."""

    def __init__(self, shop, **fields):
        self.key, self.secret, self.body = str(uuid.uuid4()), secrets.token_hex(32), checkout_body(**fields)
        accepted = checkout(shop, self.body, self.key, {"Recovery-Secret": self.secret})
        assert accepted.status == 202, accepted.text
        self.token = accepted.json["customer_token"]
        self.order = finished_order(shop, accepted)
        self.path = f"/v1/orders/{self.order['id']}"


@pytest.fixture(scope="module")
def victim(shop):
    return Purchase(shop)


@pytest.fixture(scope="module")
def stranger(shop, victim):
    """A customer who ordered another book with the victim's e-mail address."""
    return Purchase(shop, email=victim.body["customer"]["email"], book="bk_0002")


def look_up(shop, key, secret=None, token=None):
    headers = {"Idempotency-Key": key, **({"Recovery-Secret": secret} if secret else {})}
    return request(shop, "GET", "/v1/checkout", headers=headers, token=token)


def views(shop, purchase, token):
    """Returns the order as each route shows it to the holder of `token`."""
    responses = [
        request(shop, "GET", purchase.path, token=token),
        request(shop, "GET", purchase.path, headers={"Prefer": "wait=5", "If-None-Match": '"1"'}, token=token),
        look_up(shop, purchase.key, token=token),
    ]
    stream = request(shop, "GET", f"{purchase.path}/events", token=token)
    assert {response.headers["Cache-Control"] for response in [*responses, stream]} == {"no-store"}
    return [response.json for response in responses] + [json.loads(stream.text.split("data: ")[1])]


def assert_status_only(order, status):
    assert set(order) == STATUS_FIELDS
    assert set(order["payment"]) == {"status"}
    assert order["status"] == status


def test_every_route_shows_details_only_to_the_orders_customer(shop, victim, stranger):
    for order in views(shop, victim, None) + views(shop, victim, stranger.token):
        assert_status_only(order, "completed")
    assert victim.order["payment"]["last4"] == victim.body["card"]["number"][-4:]
    assert views(shop, victim, victim.token) == [victim.order] * 4


def test_reason_of_a_declined_order_is_shown_only_to_its_customer(shop):
    declined = Purchase(shop, card=random_card(DECLINED_AT_AUTHORISATION))
    assert declined.order["reason"]
    for order in views(shop, declined, None):
        assert_status_only(order, "rejected")


def test_only_the_recovery_secret_of_the_checkout_yields_the_token(shop, victim, stranger):
    assert look_up(shop, victim.key, victim.secret).json == {**victim.order, "customer_token": victim.token}
    assert look_up(shop, victim.key, victim.secret, token="expired").json["customer_token"] == victim.token
    assert_status_only(look_up(shop, victim.key, stranger.secret).json, "completed")


def test_recovery_secret_is_neither_stored_nor_logged(shop, victim):
    assert victim.secret not in sql(shop, "SELECT o::text FROM orders.orders o")
    logs = list(shop.state.glob("logs/*.log"))
    assert logs and not any(victim.secret in log.read_text() for log in logs)


@pytest.mark.parametrize("secret", ["0000000000000001", "0" * 63 + "1", str(uuid.UUID(int=7**45))])
def test_weak_recovery_secret_is_rejected(shop, secret):
    response = checkout(shop, headers={"Recovery-Secret": secret})
    assert (response.status, response.json["code"]) == (400, "recovery_secret_invalid")


def test_checkout_with_anothers_key_discloses_nothing_and_keeps_the_secret(shop, victim, stranger):
    reused = checkout(shop, key=victim.key, headers={"Recovery-Secret": stranger.secret}, token=stranger.token)
    assert reused.json["code"] == "key_reused"
    assert not {"customer_token", "lines", "errors"} & set(reused.json)
    assert_status_only(look_up(shop, victim.key, stranger.secret, stranger.token).json, "completed")
    assert look_up(shop, victim.key, victim.secret).json["customer_token"] == victim.token


def test_rejection_is_private_and_its_secret_does_not_recover_the_next_order_of_the_key(shop):
    key, first_secret = str(uuid.uuid4()), secrets.token_hex(32)
    rejected = checkout(shop, checkout_body(expiry_year=2020), key, {"Recovery-Secret": first_secret})
    assert rejected.json["code"] == "card_invalid"
    assert look_up(shop, key, first_secret).json == rejected.json
    by_key = look_up(shop, key).json
    assert by_key["code"] == "order_declined" and not by_key.get("errors")
    assert_status_only(request(shop, "GET", rejected.headers["Location"]).json, "rejected")

    finished_order(shop, checkout(shop, key=key))
    assert_status_only(look_up(shop, key, first_secret).json, "completed")


def test_checkout_with_anothers_email_address_yields_no_access_to_their_orders(shop, victim, stranger):
    listed = request(shop, "GET", "/v1/customers/me/orders", token=stranger.token).json["items"]
    assert [order["id"] for order in listed] == [stranger.order["id"]]
    assert request(shop, "POST", f"{victim.path}/cancel", token=stranger.token).status == 403

    def recommendations():
        response = request(shop, "GET", "/v1/customers/me/recommendations", token=stranger.token)
        assert response.headers["Cache-Control"] == "no-store"
        return [item["because"] for item in response.json["items"] if item["because"]["kind"] == "because_you_bought"]

    reasons = wait_for(recommendations, "personal recommendations")
    assert {reason["title"] for reason in reasons} == {stranger.order["lines"][0]["title"]}
