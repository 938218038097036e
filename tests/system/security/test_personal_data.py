"""Export, erasure and retention of personal data."""

import json
import uuid

import pytest

from support.database import sql
from support.fulfilment_client import Order
from support.shop_client import admin_token, checkout, checkout_body, finished_order, request
from support.waiting import wait_for

DECLINED_CARD = "4000000000000002"


def places_of(platform, canaries):
    """Returns the tables and log files that contain a canary, as text or in hexadecimal, ignoring case."""
    forms = [form.lower() for canary in canaries for form in (canary, canary.encode().hex())]
    tables = sql(
        platform,
        "SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'm') "
        "AND relnamespace::regnamespace::text !~ '^(pg_|information_schema)'",
    ).split()
    pattern = "|".join(form.replace(".", "[.]") for form in forms)
    found = sql(
        platform,
        " UNION ".join(f"SELECT '{table}' FROM {table} AS r WHERE lower(r::text) ~ '{pattern}'" for table in tables),
    ).split()
    files = [*platform.state.glob("logs/*"), *platform.state.glob("executor-*/**/*")]
    for file in filter(lambda path: path.is_file(), files):
        content = file.read_bytes().lower()
        if any(canary.lower().encode() in content for canary in canaries):
            found.append(file.name)
    return set(found)


def canary_body(**options):
    body = checkout_body(email="quillfeather@example.org", name="Zebulon Quillfeather", **options)
    body["billing_address"]["line1"] = "Marrowgate Lane 7"
    body["shipping_address"] = {
        "name": "Philippa Thistlewick",
        "line1": "Gloamwater Road 9",
        "city": "Tartu",
        "postal_code": "50090",
        "country": "EE",
    }
    return body


def test_erased_customer_appears_in_no_table_and_the_audit_stays_clean(shop):
    key = str(uuid.uuid4())
    body = canary_body()
    bought = checkout(shop, body, key)
    assert finished_order(shop, bought)["status"] == "completed"
    order_id, token = bought.json["id"], bought.json["customer_token"]
    assert checkout(shop, canary_body(expiry_year=2020), token=token).status == 422
    other = checkout(shop)
    finished_order(shop, other)
    pseudonyms = sql(
        shop, f"SELECT customer_id, encode(customer_key, 'hex') FROM orders.orders WHERE order_id = '{order_id}'"
    ).split("|")
    refused = request(
        shop, "POST", "/admin/v1/customers/erase", {"email": body["customer"]["email"]}, token=admin_token(shop)
    )
    assert refused.status == 409 and order_id in refused.json["detail"], "the parcel is still owed"
    order = Order(shop, order_id, token)
    order.ship(tracking_number="Parcelwhistle", tracking_url="https://carrier.example/Trackmarrow")
    assert order.as_buyer("POST", "/withdrawal", {"note": "Regretsworth"}).status < 300
    order.wait_for_refund(order.refund(all=True, reason="Refundleigh"))
    canaries = [
        "Zebulon",
        "Quillfeather",
        "Marrowgate",
        "Thistlewick",
        "Gloamwater",
        "Parcelwhistle",
        "Trackmarrow",
        "Regretsworth",
        "Refundleigh",
        *pseudonyms,
    ]
    wait_for(
        lambda: {"orders.orders", "suggestions.purchase", "suggestions.buyer_name"} <= places_of(shop, canaries),
        "the purchase history",
    )

    assessments = f"SELECT count(*) FROM fraud.assessment WHERE order_id = '{order_id}'"
    wait_for(lambda: sql(shop, assessments) == "1", "the fraud assessment")

    exported = shop.json("customers", "export", "Quillfeather@Example.org")["orders"]
    assert exported[0]["fraud_record"]["features"]["gift"] == 1
    assert [order["status"] for order in exported] == ["completed", "rejected"]
    assert all(canary in json.dumps(exported) for canary in canaries[:-1])
    assert "would erase" in shop.run("customers", "erase", "quillfeather@example.org", check=False)
    assert "orders.orders" in places_of(shop, canaries)

    assert shop.json("customers", "erase", "QUILLFEATHER@example.org", "--yes")["orders"]["count"] == 2
    assert places_of(shop, canaries) == set()
    assert sql(shop, assessments) == "0"
    assert request(shop, "GET", "/v1/customers/me/orders", token=token).json["items"] == []
    assert "lines" not in request(shop, "GET", f"/v1/orders/{order_id}", token=token).json
    assert checkout(shop, body, key).json["code"] == "key_reused"
    assert shop.json("customers", "erase", "quillfeather@example.org", "--yes")["orders"]["count"] == 0
    assert len(request(shop, "GET", "/v1/customers/me/orders", token=other.json["customer_token"]).json["items"]) == 1
    assert "anonymised" in shop.run("orders", "show", order_id)
    assert shop.json("audit")["ok"]
    assert places_of(shop, canaries) == set()


@pytest.mark.long
def test_review_note_is_erased_and_an_order_in_review_blocks_erasure(shop):
    shop.run("breakers", "open", "fraud/checkout", "--reason", "test")
    held = checkout(shop, checkout_body(email="held@example.org", quantity=9)).json
    shop.run("breakers", "release", "fraud/checkout")
    assert held["status"] == "in_review"
    refused = request(shop, "POST", "/admin/v1/customers/erase", {"email": "held@example.org"}, token=admin_token(shop))
    assert refused.status == 409 and held["id"] in refused.json["detail"]
    shop.run("orders", "review", held["id"], "--decline", "--reason", "Mr Brackenbury phoned")
    shop.run("customers", "erase", "held@example.org", "--yes")
    assert places_of(shop, ["Brackenbury", "held@example.org"]) == set()


@pytest.mark.long
def test_two_orchestrators_apply_the_periods_and_the_records_still_agree(platform):
    platform.up(
        "--orchestrators",
        "2",
        "--set",
        "orchestrator.retention-interval=200ms",
        "--set",
        "orchestrator.retain-personal-data=90d",
    )
    key = str(uuid.uuid4())
    body = canary_body()
    bought = checkout(platform, body, key)
    assert finished_order(platform, bought)["status"] == "completed"
    assert finished_order(platform, checkout(platform, canary_body(card=DECLINED_CARD)))["status"] == "rejected"
    assert checkout(platform, canary_body(expiry_year=2020)).status == 422

    def age_orders(days, expected):
        """`expected` are the numbers of orders, keys, orders with events and orders with a name."""
        sql(platform, f"UPDATE orders.orders SET updated_at = now() - interval '{days} days'")
        wait_for(
            lambda: (
                expected
                == sql(
                    platform,
                    "SELECT count(*), (SELECT count(*) FROM orders.idempotency_key), "
                    "(SELECT count(DISTINCT order_id) FROM orders.event), count(nullif(customer_name, '')) "
                    "FROM orders.orders",
                )
            ),
            f"the counts {expected} after {days} days",
        )

    wait_for(
        lambda: request(platform, "GET", f"/v1/orders/{bought.json['id']}/timeline", token=admin_token(platform)).json[
            "complete"
        ],
        "the timeline",
    )
    wait_for(lambda: sql(platform, "SELECT count(*) FROM payment.vault") == "0", "the vault sweep")
    age_orders(2, "3|1|3|3")
    age_orders(8, "2|1|2|2")
    age_orders(31, "2|1|0|2")
    age_orders(91, "2|1|0|0")
    assert places_of(platform, ["Quillfeather", "Marrowgate", "Thistlewick"]) == set()
    assert checkout(platform, body, key).json["code"] == "key_reused"
    assert "retention period" in platform.run("orders", "timeline", bought.json["id"])
    assert "completed" in platform.run("logs", "--why", bought.json["id"])
    assert platform.json("audit")["ok"]
    platform.run("reconcile", "--yes")
    assert platform.json("audit")["ok"]
