"""A shop in New York goes from a trial to live mode, sells, mails its owner and exports its sales.

The tests share the shop. The proxy presents seahaven's objects as those of live mode.
"""

import csv
import datetime
import re
import types
import zoneinfo

import pytest

from support.database import sql
from support.fault_proxy import FaultProxy
from support.fulfilment_client import Order, add_book, admin, buy, call, expect, place, running_shop
from support.interrupted_write import crash_after_write
from support.mail_server import Mailpit
from support.paths import ROOT
from support.shop_client import request
from support.stripe_doubles import seahaven
from support.stripe_shop import StripeShop
from support.waiting import wait_for
from test_settings import DOCUMENTED, attempt, live_options

LOCAL_RATES = re.findall(r"```toml\n(.*?)```", (ROOT / "docs/selling.md").read_text(), re.DOTALL)[1]
SETTINGS = (
    DOCUMENTED.replace("Europe/Berlin", "America/New_York")
    .replace("tax = true", "tax = false")
    .replace('["DE", "AT"]', '["US"]')
    + LOCAL_RATES
)


def stock_of(platform, book):
    return sql(platform, f"SELECT on_hand || ' ' || committed FROM inventory.stock WHERE book_id = '{book}'").strip()


def run_trial(platform):
    """Returns orders of which one is partly shipped, partly refunded, withdrawn and disputed."""
    add_book(platform, "own", price_minor=10_000, stock=50)
    orders = [buy(platform, {"own": 4, "bk_0001": 1}), buy(platform, {"own": 1})]
    orders[0].ship(lines=[{"book_id": "own", "quantity": 1}])
    orders[0].wait_for_refund(orders[0].refund(lines=[{"book_id": "own", "quantity": 1, "restock": True}]))
    assert orders[0].as_buyer("POST", "/withdrawal", {}).status < 300
    orders[0].sandbox("open_dispute")
    wait_for(lambda: orders[0].fulfilment()["disputes"], "the dispute")
    return orders


@pytest.fixture(scope="module")
def live(tmp_path_factory):
    folder = tmp_path_factory.mktemp("live")
    (folder / "shop.toml").write_text(SETTINGS)
    for page in "imprint", "terms", "privacy", "returns":
        (folder / f"{page}.en.md").write_text("Our own text.\n")
    mailpit = Mailpit(folder)
    with seahaven() as double, FaultProxy(double, live=True) as proxy, mailpit.running(), running_shop() as platform:
        options = [option for option in live_options(folder) if re.match("--(payment|stripe-(?!api))", option)]
        options += ["--stripe-api-url", proxy.url, "--shop-settings", folder / "shop.toml"]
        trial = run_trial(platform)
        unfinished = place(platform, {"own": 1}, "pm_card_threeDSecure2Required")
        platform.run("down")
        refusal = attempt("up", "--detach", "--state", platform.state, *options)
        platform.up()
        stock_after_refusal = stock_of(platform, "own")
        expect(200, unfinished.as_buyer("POST", "/cancel"))
        wait_for(lambda: not sql(platform, "SELECT 1 FROM payment.participant WHERE unfinished").strip(), "the release")

        def go_live():
            platform.run("down")
            return platform.up(*options, *mailpit.shop_options, "--public-url", platform.url)

        crash_after_write(platform, "inventory.stock", go_live)
        after_crash = stock_of(platform, "own"), sql(platform, "SELECT count(*) FROM orders.orders WHERE hidden")
        output = go_live()
        yield types.SimpleNamespace(
            platform=platform,
            shop=StripeShop(platform, proxy),
            mailpit=mailpit,
            settings=folder / "shop.toml",
            trial=trial,
            unfinished=unfinished,
            refusal=refusal,
            stock_after_refusal=stock_after_refusal,
            output=output,
            after_crash=after_crash,
        )
        proxy.shutdown()


def purchase_in(live, region="NY", postal_code="11201", book="own"):
    purchase = live.shop.purchase(book=book)
    purchase.body["billing_address"] |= {"city": "Town", "region": region, "postal_code": postal_code, "country": "US"}
    return purchase


def complete(purchase):
    order = Order(purchase.shop.platform, purchase.place().id, purchase.token)
    assert order.wait_until_ended()["status"] == "completed"
    return order


def exported(platform, first="2020-01-01", last="2099-01-01"):
    text = admin(platform, "GET", f"/sales/export?from={first}&to={last}").text
    return list(csv.DictReader(text.lstrip("\ufeff").splitlines()))


def subjects_to(live, address):
    return "\n".join(mail["Subject"] for mail in live.mailpit.api(f"/search?query=to:{address}")["messages"])


def wait_for_notice(live, event, order):
    wait_for(lambda: f"{event} ({order.id[-8:]})" in subjects_to(live, "orders@quill.example"), event, 60)


def test_first_live_start_names_all_causes_and_changes_nothing(live):
    assert live.refusal.returncode != 0
    for cause in "--shop-name", "--public-url", "--smtp-url", live.unfinished.id:
        assert cause in live.refusal.stdout + live.refusal.stderr
    assert live.stock_after_refusal == "49 3"


def test_crash_while_hiding_trial_orders_changes_nothing(live):
    assert live.after_crash == ("49 3", "0")


def test_trial_orders_are_hidden_and_commit_no_stock(live):
    platform = live.platform
    assert "hides the trial orders (3)" in live.output
    assert (stock_of(platform, "own"), stock_of(platform, "bk_0001")) == ("49 0", "0 0")
    for path in "/orders", "/orders?q=Ada", "/orders?fulfilment=partly_shipped", "/packing", "/tasks":
        page = expect(200, admin(platform, "GET", path))
        assert not (page["items"] or page.get("to_pack") or page.get("shortfalls")), path
    assert exported(platform) == []
    order = live.trial[1]
    assert order.fulfilment()["trial"]
    receipt = request(platform, "GET", f"/v1/orders/{order.id}/receipt", None, {"Accept": "text/html"}, order.token)
    assert "No money was paid" in receipt.text
    assert expect(200, admin(platform, "GET", "/sales/summary"))["days"] == []
    expect(409, order.change(f"/orders/{order.id}/shipments", carrier="DHL"))
    expect(409, order.as_buyer("POST", "/cancel"))
    platform.run("audit")


@pytest.mark.parametrize(
    "region, postal_code, tax",
    [
        ("NY", "11201", ["8.875", "8.88", "NY", "New York City"]),
        ("NJ", "11201", ["8.875", "8.88", "NY", "New York City"]),
        ("NY", "US-11201", ["8.875", "8.88", "NY", "New York City"]),
        ("NY", "14201", ["4", "4.00", "NY", ""]),
        ("NJ", "14201", ["4", "4.00", "NY", ""]),
        ("NJ", "07030", ["0", "0.00", "", ""]),
    ],
)
def test_export_has_the_jurisdiction_of_the_postal_code(live, region, postal_code, tax):
    order = complete(purchase_in(live, region, postal_code))
    [row] = [row for row in exported(live.platform) if row["order_id"] == order.id]
    assert [row[name] for name in ("tax_rate_percent", "tax", "tax_region", "tax_jurisdiction")] == tax


def test_month_ends_at_local_midnight(live):
    order = complete(purchase_in(live))
    paid = datetime.datetime(2026, 3, 31, 23, 59, 59, tzinfo=zoneinfo.ZoneInfo("America/New_York"))
    sql(live.platform, f"UPDATE orders.orders SET updated_at = '{paid}' WHERE order_id = '{order.id}'")
    assert [(row["date"], row["time"]) for row in exported(live.platform, "2026-03-01", "2026-03-31")] == [
        ("2026-03-31", "23:59:59")
    ]
    assert exported(live.platform, "2026-04-01", "2026-04-30") == []


def test_stripe_gets_the_address_and_an_international_domain_gets_mail(live):
    purchase = purchase_in(live)
    purchase.body["customer"]["email"] = "ada@bücher.example"
    complete(purchase)
    intent = purchase.intent()
    assert (intent["description"], intent["shipping"]["name"]) == (purchase.id, "Ada Reader")
    assert intent["shipping"]["address"]["postal_code"] == "11201"
    assert purchase.calls("confirm")[0].form == {"use_stripe_sdk": "true"}
    wait_for(lambda: subjects_to(live, "ada@xn--bcher-kva.example"), "the confirmation")


def test_owner_gets_mail_for_sale_shortfall_withdrawal_and_unmatched_refund(live):
    live.shop.add_books([("last", 900, "EUR", 1)])
    purchase = purchase_in(live, book="last")
    order = complete(purchase)
    wait_for_notice(live, "New order", order)
    live.shop.add_books([("last", 900, "EUR", 0)])
    wait_for_notice(live, "Copies are missing", order)
    order.ship()
    order.as_buyer("POST", "/withdrawal", {})
    wait_for_notice(live, "Withdrawal", order)
    live.shop.stripe.post("/v1/refunds", {"payment_intent": purchase.intent()["id"], "amount": 100})
    sql(live.platform, f"SELECT orders.request_refund_sync('{order.id}')")
    wait_for_notice(live, "Refund to book", order)
    assert "refund.unmatched" in [
        change["type"] for change in expect(200, admin(live.platform, "GET", "/changes"))["items"]
    ]
    assert expect(200, admin(live.platform, "GET", "/tasks"))["items"]


def test_new_settings_stop_mail_for_paid_orders_and_leave_old_receipts(live):
    old = complete(purchase_in(live))
    live.settings.write_text("mail_paid_orders = false\n" + SETTINGS.replace("Quill & Co GmbH", "Successor"))
    wait_for(lambda: "Successor" in call(live.platform, "GET", "/v1/shop").text, "the reload")
    new = complete(purchase_in(live))
    assert [order.as_operator("GET", "/receipt").json["seller"]["name"] for order in (old, new)] == [
        "Quill & Co GmbH",
        "Successor",
    ]
    expect(200, new.as_buyer("POST", "/cancel"))
    wait_for_notice(live, "Order canceled", new)
    assert subjects_to(live, "orders@quill.example").count(new.id[-8:]) == 1


def test_status_reports_refused_payments_until_one_succeeds(live):
    def is_reported():
        return "Stripe refused to create the last 3 payments" in live.platform.run("status", check=False)

    live.shop.proxy.choose_fault = lambda call: "400" if call.operation == "create" else None
    for _ in range(3):
        assert purchase_in(live).place().wait_until()["status"] == "rejected"
    wait_for(is_reported, "the warning")
    live.shop.proxy.reset()
    complete(purchase_in(live))
    wait_for(lambda: not is_reported(), "the end of the warning")


def test_live_shop_refuses_the_sandbox_but_restarts_with_missing_options(live):
    complete(purchase_in(live))
    before = [row["order_id"] for row in exported(live.platform)], stock_of(live.platform, "own")
    live.platform.run("down")
    refusal = attempt("up", "--detach", "--state", live.platform.state, "--payment-provider", "sandbox")
    assert refusal.returncode != 0 and "has sold for real money" in refusal.stdout + refusal.stderr
    assert "trial orders" not in live.platform.up("--shop-name", "Bookstore", "--public-url", "http://quill.example")
    assert re.search("live mode needs --shop-name.*--public-url", live.platform.run("status", check=False))
    assert ([row["order_id"] for row in exported(live.platform)], stock_of(live.platform, "own")) == before
