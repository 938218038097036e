"""Stored fraud assessments, labels and lists across instances, an erasure and a restore."""

import os
import signal
import urllib.request

from support.database import sql
from support.fulfilment_client import Order
from support.platforms import read_endpoints
from support.shop_client import admin_request, checkout, checkout_body, finished_order, random_card
from support.waiting import wait_for


def admin(shop, method, path, body=None):
    response = admin_request(shop, method, path, body)
    assert response.status < 300, repr(response)
    return response.json


def completed_order(shop, **options):
    order = finished_order(shop, checkout(shop, checkout_body(**options)))
    assert order["status"] == "completed"
    wait_for(lambda: admin(shop, "GET", f"/orders/{order['id']}/fraud")["assessment"], "the assessment")
    return order["id"]


def wait_until_loaded(shop, frauds, entries):
    """Waits until both fraud detection instances hold these numbers of fraud labels and list entries."""
    services = read_endpoints(shop)["services"]
    addresses = [service["metrics"] for name, service in services.items() if name.startswith("fraud")]
    assert len(addresses) == 2
    expected = {f"bookstore_fraud_confirmed_frauds {frauds}", f"bookstore_fraud_list_entries {entries}"}
    for address in addresses:
        wait_for(
            lambda: expected <= set(urllib.request.urlopen(f"http://{address}/metrics").read().decode().split("\n")),
            f"{expected} at {address}",
        )


def test_labels_and_blocks_are_shared_restored_and_erased(platform):
    shop = platform
    shop.up("--checkers", "2")
    labelled_card, blocked_card = random_card(), random_card()
    labelled = completed_order(shop, card=labelled_card, email="both@example.org")
    blocked = completed_order(shop, card=blocked_card, email="both@example.org")
    for order_id in labelled, blocked:  # An unshipped order cannot be erased.
        Order(shop, order_id, None).ship()
    admin(shop, "POST", f"/orders/{labelled}/label", {"label": "fraud", "source": "chargeback"})
    admin(shop, "POST", "/fraud/lists/block/card", {"order_id": blocked, "days": 30, "note": "Mr Brackenbury"})
    wait_until_loaded(shop, frauds=1, entries=1)

    backup = shop.state / "backup"
    shop.run("backup", backup, "--quick")
    shop.run("down")
    shop.run("restore", backup, "--replace", "--take-over", "--yes")
    wait_for(lambda: checkout(shop).status == 202, "an open checkout")
    assert checkout(shop, checkout_body(card=labelled_card)).json["status"] == "in_review"
    assert checkout(shop, checkout_body(card=blocked_card)).json["code"] == "order_declined"

    pids = [service["pid"] for service in shop.json("status")["services"] if service["name"].startswith("fraud")]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        records = [order["fraud_record"] for order in shop.json("customers", "export", "both@example.org")["orders"]]
        assert "fraud (chargeback)" in shop.run("customers", "export", "both@example.org")
        shop.run("customers", "erase", "both@example.org", "--yes")
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)
    assert records[0]["label"]["fraud"] and records[0]["features"]["amount"] > 0
    assert [entry["note"] for entry in records[1]["list_entries"]] == ["Mr Brackenbury"]
    assert sql(shop, f"SELECT count(*) FROM fraud.assessment WHERE order_id IN ('{labelled}', '{blocked}')") == "0"
    assert sql(shop, "SELECT list, order_id, note FROM fraud.list_entry") == "block||"
    wait_until_loaded(shop, frauds=0, entries=1)
    assert "permission denied" not in (shop.state / "logs" / "postgres.log").read_text()
