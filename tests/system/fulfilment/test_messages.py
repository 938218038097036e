"""The change feed, e-mail against Mailpit, and webhooks against the receiver in docs/integrations.md."""

import concurrent.futures
import json
import os
import pathlib
import re
import subprocess

import pytest

from support.database import sql
from support.fulfilment_client import add_book, admin, buy, call, expect, place, running_shop
from support.installation import pinned_packages
from support.mail_server import PASSWORD, Mailpit, serving
from support.paths import ROOT
from support.ports import free_port
from support.shop_client import checkout, checkout_body, request
from support.waiting import TIMEOUT_SECONDS, wait_for

OUTAGE_ORDERS = int(os.environ.get("BOOKSTORE_OUTAGE_ORDERS", "10000"))
COMPLETES_AFTER_TWO_MINUTES = "4000009906000008"


class Receiver:
    def __init__(self, shop, folder):
        self.port, self.output = free_port(), folder / "received"
        self.endpoint = expect(201, admin(shop, "POST", "/webhooks", {"url": f"http://127.0.0.1:{self.port}/"}))

    def running(self, secret=None):
        example = re.search(r"```python\n(.*?)```", (ROOT / "docs" / "integrations.md").read_text(), re.DOTALL)[1]
        python = pinned_packages("fulfilment/standardwebhooks.requirements.txt") / "python"
        return serving(
            self.port,
            [python, "-c", example],
            stdout=self.output.open("a"),
            stderr=subprocess.DEVNULL,
            env={"PORT": str(self.port), "WEBHOOK_SECRET": secret or self.endpoint["secret"]},
        )

    def ids(self):
        return [line.split()[0] for line in self.output.read_text().splitlines()]


@pytest.fixture(scope="module")
def mailpit(tmp_path_factory):
    return Mailpit(tmp_path_factory.mktemp("mailpit"))


@pytest.fixture(scope="module")
def shop(mailpit):
    with running_shop(*mailpit.shop_options) as platform:
        yield platform


@pytest.fixture
def receiver(shop, tmp_path):
    receiver = Receiver(shop, tmp_path)
    yield receiver
    expect(204, admin(shop, "DELETE", f"/webhooks/{receiver.endpoint['id']}"))


def wait_for_message(order, channel, text):
    """Returns the order's message whose status or last error contains `text`."""

    def found():
        page = expect(200, admin(order.platform, "GET", f"/messages?channel={channel}&order_id={order.id}"))
        return next(
            (
                item
                for item in page["items"]
                if item["kind"] != "owner" and text in item["status"] + item.get("last_error", "")
            ),
            None,
        )

    return wait_for(found, f"a message with '{text}'", TIMEOUT_SECONDS)


def read_feed(shop, cursor):
    changes = []
    while True:
        page = expect(200, admin(shop, "GET", f"/changes?cursor={cursor}&limit=1000"))
        changes, cursor = changes + page["items"], page["next_cursor"]
        if not page["has_more"]:
            return changes, cursor


def test_buyer_gets_confirmation_shipment_refund_and_working_link(shop, mailpit):
    with mailpit.running():
        order = buy(shop)
        [confirmation] = mailpit.wait_for_mails(order, 1)
        assert confirmation["From"] == {"Name": "Bücher & Co", "Address": "orders@shop.example"}
        assert order.id in confirmation["Text"] and order.id in confirmation["HTML"]
        order.ship(tracking_number="JJD0042")
        assert "JJD0042" in mailpit.wait_for_mails(order, 2)[0]["Text"]
        order.wait_for_refund(order.refund(amount=123))
        assert "1.23" in mailpit.wait_for_mails(order, 3)[0]["Text"]
        expect(202, call(shop, "POST", "/v1/order-links", {"email": order.email}))
        mails = mailpit.wait_for_mails(order, 4)
        assert len({mail["MessageID"] for mail in mails}) == len(mails) == 4
    token = re.search(re.escape(shop.url) + r"/orders#link=(\S+)", mails[0]["Text"])[1]
    expect(200, call(shop, "GET", f"/v1/orders/{order.id}/fulfilment", token=token))
    shown = expect(200, admin(shop, "GET", f"/messages/{wait_for_message(order, 'email', '')['id']}"))
    assert shown["to"] == order.email and "#link=REDACTED" in shown["text"]
    logs = "".join(log.read_text() for log in (shop.state / "logs").glob("*.log"))
    assert logs and not any(secret in logs for secret in (PASSWORD, token, order.email))


def test_mail_waits_for_tls_and_login_and_readiness_warns(shop, mailpit):
    with mailpit.running(tls=False):
        order = buy(shop)
        wait_for_message(order, "email", "SSL")
        assert mailpit.api("/messages")["total"] == 0
    with mailpit.running(password="another"):
        wait_for_message(order, "email", "refused the login with code 535")
        wait_for(lambda: "e-mails are waiting" in shop.run("status", check=False), "the warning")
        assert request(shop, "GET", "/readyz").status == 200
    with mailpit.running():
        mailpit.wait_for_mails(order, 1)
        wait_for(lambda: "pending" not in sql(shop, "SELECT status FROM orders.message"), "the owner's e-mail")
        wait_for(lambda: "e-mails are waiting" not in shop.run("status", check=False), "the end of the warning")


def test_451_is_retried_and_550_fails_until_operator_retries(shop, mailpit):
    with mailpit.running():
        mailpit.refuse_recipients(451)
        order = buy(shop)
        assert wait_for_message(order, "email", "recipient with code 451")["status"] == "pending"
        mailpit.refuse_recipients(550)
        assert "550" in wait_for_message(order, "email", "failed")["last_error"]
        wait_for(lambda: "pending" not in sql(shop, "SELECT status FROM orders.message"), "the owner's e-mail to fail")
        mailpit.refuse_recipients(550, percent=0)
        assert expect(200, admin(shop, "POST", "/messages/retry")) == {"retried": 2, "has_more": False}
        expect(200, admin(shop, "POST", f"/messages/{wait_for_message(order, 'email', 'delivered')['id']}/retry"))
        first, second = mailpit.wait_for_mails(order, 2)
        assert first["MessageID"] == second["MessageID"]


def test_refused_recipients_do_not_pause_other_mail(shop, mailpit):
    with mailpit.running():
        mailpit.refuse_recipients(450)
        for order in [buy(shop) for _ in range(3)]:
            wait_for_message(order, "email", "recipient with code 450")
            assert sql(shop, "SELECT count(*) FROM orders.destination WHERE paused_until > clock_timestamp()") == "0"
        mailpit.refuse_recipients(450, percent=0)
        mailpit.wait_for_mails(buy(shop), 1)
        wait_for(
            lambda: "pending" not in sql(shop, "SELECT status FROM orders.message"), "the retries", TIMEOUT_SECONDS
        )


def test_webhook_is_verified_only_with_its_secret_also_after_key_retirement(shop, receiver):
    shop.run("keys", "rotate")
    wait_for(lambda: sql(shop, "SELECT max(key_version) FROM orders.destination").strip() == "2", "the new version")
    wait_for(
        lambda: (
            shop.run("keys", "retire", 1, check=False) and "version 1 " not in (shop.state / "platform.key").read_text()
        ),
        "the retirement",
    )
    with receiver.running(secret="whsec_" + "A" * 32):
        order = buy(shop)
        wait_for_message(order, "webhook", "HTTP status 400")
    with receiver.running():
        message = wait_for_message(order, "webhook", "delivered")
    change = json.loads(expect(200, admin(shop, "GET", f"/messages/{message['id']}"))["body"])
    assert receiver.ids() == [change["id"]] and change in read_feed(shop, 0)[0]


def test_feed_shows_order_that_completes_after_newer_one(shop, mailpit):
    def read_until(order, cursor):
        """Returns the ids of the changed orders once they include `order`, and the next cursor."""

        def found():
            changes, end = read_feed(shop, cursor)
            ids = [change["data"]["order_id"] for change in changes]
            return order.id in ids and (ids, end)

        return wait_for(found, f"the change of {order.id}", TIMEOUT_SECONDS)

    with mailpit.running():
        start = read_feed(shop, "latest")[1]
        late = place(shop, card=checkout_body(card=COMPLETES_AFTER_TWO_MINUTES)["card"])
        newer = buy(shop)
        ids, cursor = read_until(newer, start)
        assert ids == [newer.id]
        assert read_until(late, cursor)[0] == [late.id]
        wait_for_message(late, "email", "delivered")


def test_outage_fails_no_checkout_and_everything_is_delivered_afterwards(shop, mailpit, receiver):
    [pid] = [
        service["pid"]
        for service in json.loads(shop.run("status", "--json", check=False))["services"]
        if service["name"].startswith("orchestrator")
    ]

    def resident_mib():
        return int(re.search(r"RssAnon:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1]) / 1024

    def count(condition):
        return int(sql(shop, f"SELECT count(*) FROM orders.message WHERE {condition}"))

    def sell(orders):
        with concurrent.futures.ThreadPoolExecutor(2) as buyers:
            responses = buyers.map(lambda _: checkout(shop, checkout_body(book="outage")), range(orders))
            return {expect(202, response)["id"] for response in responses}

    add_book(shop, "outage", stock=OUTAGE_ORDERS)
    cursor = read_feed(shop, "latest")[1]
    sold = sell(OUTAGE_ORDERS // 5)
    warm_mib = resident_mib()
    sold |= sell(OUTAGE_ORDERS - len(sold))
    wait_for(lambda: count("kind = 'order.completed' AND status = 'pending'") == OUTAGE_ORDERS, "the orders", 600)
    mails = count("destination_id = 0 AND status = 'pending'")
    attempted, waiting_mib = count("status = 'pending' AND attempts > 0"), resident_mib()
    assert attempted < 30 + OUTAGE_ORDERS / 100
    with mailpit.running(), receiver.running():
        wait_for(lambda: count("status = 'pending'") == 0, "the delivery", 120 + OUTAGE_ORDERS / 10)
        assert mailpit.api("/messages?limit=1")["total"] == mails >= OUTAGE_ORDERS
    changes = read_feed(shop, cursor)[0]
    assert {change["data"]["order_id"] for change in changes if change["type"] == "order.completed"} == sold
    assert sorted(receiver.ids()) == sorted(change["id"] for change in changes)
    print(f"{attempted} attempted; MiB: {warm_mib:.0f} warm, {waiting_mib:.0f} waiting, {resident_mib():.0f} after")
    assert max(waiting_mib, resident_mib()) < warm_mib + 16
