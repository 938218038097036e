"""Calls every operation with OpenAPI Generator's Python client, and prints the names of those that succeeded.

Arguments: URL OPERATOR_TOKEN FRAUD_MODEL STRIPE_SHOP_URL STRIPE_WEBHOOK_SECRET. The first shop uses the sandbox and
has fault injection enabled.
"""

import base64
import datetime
import hmac
import json
import sys
import time
import uuid

import openapi_client as api

from support.shop_client import random_card
from support.waiting import TIMEOUT_SECONDS, wait_for

URL, OPERATOR_TOKEN, FRAUD_MODEL, STRIPE_SHOP_URL, STRIPE_WEBHOOK_SECRET = sys.argv[1:]
BOOK = "bk_client"
PRICE = api.Money(currency="EUR", minor=2500)
EXCESS_CAPTURE_CARD = "4000009913000009"
PNG = base64.b64decode(  # 64 by 64 black pixels
    "iVBORw0KGgoAAAANSUhEUgAAAEAAAABAAQAAAACCEkxzAAAAD0lEQVR4nGNgGAWjgHwAAAJAAAFZNqEDAAAAAElFTkSuQmCC"
)

succeeded = set()


def assert_decoded(decoded, sent, path):
    """Fails if a model has lost or changed a value of the response."""
    if isinstance(sent, dict):
        for name, value in sent.items():
            assert_decoded(decoded.get(name), value, f"{path}.{name}")
    elif isinstance(sent, list):
        for item, value in zip(decoded, sent, strict=True):
            assert_decoded(item, value, path)
    else:
        assert decoded == (decoded.fromisoformat(sent) if isinstance(decoded, datetime.date) else sent), path


class Client:
    """Has the methods of a generated class. It repeats a call after a retryable error, and records each success."""

    def __init__(self, api_class, token=None, url=URL):
        self.generated = api_class(api.ApiClient(api.Configuration(host=url, access_token=token)))

    def __getattr__(self, name):
        def call(*arguments, **options):
            response = wait_for(lambda: self._attempt(name, arguments, options), name, TIMEOUT_SECONDS)
            data = response.data
            if response.headers.get("Content-Type") == "application/json":
                assert_decoded(data if isinstance(data, dict) else data.to_dict(), json.loads(response.raw_data), name)
            succeeded.add(name)
            return data

        return call

    def _attempt(self, name, arguments, options):
        try:
            return getattr(self.generated, f"{name}_with_http_info")(*arguments, **options)
        except api.ApiException as error:
            if not error.data.retryable:
                raise
            time.sleep(int(error.headers.get("Retry-After", 1)))

    def first_event(self, name, *arguments):
        """Returns the data of a stream's first event. The plain method would wait for the end of the stream."""
        with getattr(self.generated, f"{name}_without_preload_content")(*arguments) as response:
            assert response.status == 200, response.status
            line = next(line for line in iter(response.readline, b"") if line.startswith(b"data:"))
        succeeded.add(name)
        return line.removeprefix(b"data:").decode()


admin = Client(api.AdminApi, OPERATOR_TOKEN)
books = Client(api.BooksApi)
visitor = Client(api.OrdersApi)


def new_key():
    return str(uuid.uuid4())


class Order:
    """Places the order of a new buyer, with a card number or a payment method, and waits for `status`."""

    def __init__(self, status="completed", copies=2, domain="example.org", card=None, method=None):
        self.key = new_key()
        self.email = f"{self.key[:8]}@{domain}"
        quote = visitor.create_quote(
            api.QuoteRequest(
                items=[api.QuoteItem(book_id=BOOK, quantity=copies)],
                shipping_class=api.ShippingClass.STANDARD,
                shipping_address=api.QuoteAddress(country="EE", postal_code="50090"),
            )
        )
        request = api.CheckoutRequest(
            items=[api.CheckoutRequestItemsInner(book_id=BOOK, quantity=copies)],
            shipping_class=quote.shipping_class,
            customer=api.CheckoutRequestCustomer(name="Ada Reader", email=self.email),
            billing_address=api.Address(
                line1=f"Street {self.key[:8]}", city="Tartu", postal_code="50090", country="EE"
            ),
            expected_total=api.CheckoutRequestExpectedTotal(currency="EUR", minor=quote.totals.grand.minor),
        )
        if method:
            request.payment = api.PaymentMethodChoice(method=method)
        else:
            request.card = api.CheckoutRequestCard(
                number=card or random_card(), cvc="012", expiry_month=12, expiry_year=datetime.date.today().year + 2
            )
        network = {"X-Forwarded-For": f"2001:db8:{self.key[:4]}:{self.key[4:8]}::1"}  # Fraud detection counts by it.
        placed = visitor.create_checkout(self.key, request, _headers=network)
        self.id, self.token = placed.id, placed.customer_token
        self.buyer = Client(api.OrdersApi, self.token)
        self.wait_for(status)

    def wait_for(self, status):
        wait_for(lambda: self.buyer.get_order(self.id).status == status, status, TIMEOUT_SECONDS)

    def wait_for_action(self, action):
        wait_for(lambda: action in admin.get_admin_order(self.id).operator.actions, action, TIMEOUT_SECONDS)

    def wait_for_refund(self, status):
        wait_for(lambda: self.fulfilment.refunds[-1].status == status, f"a {status} refund", TIMEOUT_SECONDS)

    @property
    def fulfilment(self):
        return admin.get_fulfilment(self.id)

    @property
    def version(self):
        return self.fulfilment.version


def monitoring():
    client = Client(api.MonitoringApi)
    assert client.get_liveness().status == "ok"
    assert client.get_readiness().ready and client.get_local_readiness().ready
    assert client.get_open_api_document()["paths"]


def catalogue():
    admin.add_book(api.BookRecord(id=BOOK, title="A Draft", price=PRICE, stock=1000))
    record = admin.get_book_record(BOOK)
    record.title = "Generated Clients"
    record.contributors = [api.Contributor(name="Mary Somerville", role=api.ContributorRole.OTHER_ROLE)]
    assert admin.replace_book(BOOK, record).title == record.title
    admin.upload_cover(BOOK, PNG)
    assert books.get_cover(books.get_book(BOOK).cover.url.rsplit("/", 1)[1]) == PNG
    admin.delete_cover(BOOK)
    assert admin.import_books("id,title,price_minor,currency\nbk_imported,Imported,900,EUR\n").inserted == 1
    assert "bk_imported" in admin.export_books()
    assert admin.list_stock().items
    admin.exclude_from_suggestions("bk_imported")
    assert admin.list_suggestion_exclusions().items[0].book_id == "bk_imported"
    admin.include_in_suggestions("bk_imported")
    admin.delete_book("bk_imported")


def browsing():
    language = books.list_books().counts.language[0]
    assert books.list_books(language=language.value).total == language.count
    found = [book.id for book in books.list_books(q="austen", in_stock=True).items]
    books.list_similar_books(found[0])
    books.list_cart_suggestions(books=",".join(found[:2]))
    books.get_highlights()
    assert visitor.get_shop().payment.provider == "sandbox"
    assert visitor.list_countries().items and visitor.get_delivery("EE", "EUR").items


def vouchers():
    expiry = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
    voucher = admin.add_voucher(api.VoucherInput(amount=PRICE, expires_at=expiry))
    admin.replace_voucher(voucher.id, api.VoucherInput(percentage_basis_points=500, expires_at=voucher.expires_at))
    assert admin.list_vouchers().items == [admin.get_voucher(voucher.id)]
    admin.delete_voucher(voucher.id)


def purchase():
    order = Order("awaiting_payment", method="pm_card_threeDSecure2Required")
    passed = api.PaymentCheckRequest(sandbox_challenge="passed")
    wait_for(
        lambda: order.buyer.check_order_payment(order.id, payment_check_request=passed).status == "authorised",
        "the challenge",
        TIMEOUT_SECONDS,
    )
    order.wait_for("completed")
    streamed = api.Order.from_json(order.buyer.first_event("stream_order_events", order.id))
    views = [
        streamed,
        order.buyer.get_checkout(order.key),
        order.buyer.list_my_orders().items[0],
        admin.get_admin_order(order.id),
        admin.list_orders(fulfilment=streamed.fulfilment.status).items[0],
        admin.export_customer(api.CustomerExportRequest(email=order.email)).items[0],
        order,
    ]
    assert {(view.id, view.fulfilment.status) for view in views} == {(order.id, "unshipped")}
    receipt = admin.get_admin_receipt(order.id)
    assert order.buyer.get_buyer_receipt(order.id) == receipt
    assert visitor.open_buyer_receipt(order.id, access_token=order.token) == receipt
    Client(api.BooksApi, order.token).list_my_recommendations()
    visitor.request_order_link(api.OrderLinkRequest(email=order.email))
    wait_for(lambda: admin.get_admin_order_timeline(order.id).events, "the timeline", TIMEOUT_SECONDS)
    assert Client(api.OrdersApi, OPERATOR_TOKEN).get_order_timeline(order.id).events
    admin.list_order_attempts(order.id)
    admin.get_order_log(order.id)
    assert order.buyer.cancel_order(order.id).fulfilment.status == "canceled"
    order.wait_for_refund("succeeded")
    assert admin.erase_customer(api.CustomerErasureRequest(email=order.email)).orders.ids == [order.id]


def operator_decisions():
    action = api.OperatorAction(reason="A test")
    approved, declined = (Order("in_review", copies=12, domain="mailinator.com") for _ in range(2))
    assert len(admin.list_orders(state=api.OrderStatus.IN_REVIEW).items) == 2
    admin.approve_order(approved.id, operator_action=action)
    admin.decline_order(declined.id, operator_decline=api.OperatorDecline(reason="A test"))
    unpaid = Order("needs_attention", method="pm_card_captureDeclined")
    admin.retry_order(unpaid.id, operator_action=action)
    unpaid.wait_for_action("abort")
    admin.abort_order(unpaid.id, api.OperatorAbort(reason="A test"))
    overpaid = Order("needs_attention", card=EXCESS_CAPTURE_CARD)
    overpaid.wait_for_action("resolve")
    admin.resolve_order(overpaid.id, operator_action=action)


def shipping():
    order = Order()
    address = api.ShippingAddress(
        name="Mary Somerville", line1="Pikk 1", city="Tartu", postal_code="50090", country="EE"
    )
    admin.correct_recipient(order.id, api.RecipientRequest(version=order.version, shipping_address=address))
    assert order.id in [listed.id for listed in admin.list_orders_to_pack().items]
    assert "Generated Clients" in admin.get_pick_list() and address.name in admin.get_packing_slips()
    shipment = admin.create_shipment(
        order.id,
        new_key(),
        api.ShipmentRequest(
            version=order.version, carrier="DHL", lines=[api.ShipmentRequestLinesInner(book_id=BOOK, quantity=1)]
        ),
    )
    admin.correct_tracking(
        order.id,
        shipment.id,
        api.TrackingRequest(version=shipment.fulfilment.version, carrier="DHL", tracking_number="0042"),
    )
    assert order.buyer.get_buyer_fulfilment(order.id).shipments[0].tracking_number == "0042"
    order.buyer.declare_withdrawal(order.id, withdrawal_request=api.WithdrawalRequest(note="Ordered twice"))
    assert order.id in [task.id for task in admin.get_tasks().items]
    admin.close_withdrawal(order.id, api.OrderVersionRequest(version=order.version))
    admin.void_shipment(order.id, shipment.id, api.ShipmentVoidRequest(version=order.version, reason="never_sent"))
    today, day = admin.get_sales_summary().today, datetime.timedelta(days=1)
    assert order.id in admin.export_sales(today - day, today)


def refunds():
    def fail_refund():
        order.wait_for_refund("succeeded")
        admin.simulate_sandbox_event(order.id, api.SandboxEvent(event="fail_refund"))
        order.wait_for_refund("failed")

    def failed_refund(**fields):
        request = api.RefundRequest(version=order.version, reason="Goodwill", **fields)
        refund_id = admin.create_refund(order.id, request, idempotency_key=new_key()).id
        fail_refund()
        return refund_id

    order = Order()
    preview = admin.create_refund(order.id, api.RefundRequest(version=order.version, all=True, preview=True))
    assert preview.amount == order.fulfilment.paid
    refund_id = failed_refund(lines=[api.RefundRequestLinesInner(book_id=BOOK, quantity=1, restock=True)])
    admin.retry_refund(refund_id, api.OrderVersionRequest(version=order.version))
    fail_refund()
    admin.record_refund_paid_outside(refund_id, api.OrderVersionRequest(version=order.version))
    refund_id = failed_refund(amount=100)
    admin.simulate_sandbox_event(order.id, api.SandboxEvent(event="dashboard_refund", amount=100))
    unmatched = wait_for(lambda: order.fulfilment.unmatched_refunds, "the Dashboard's refund", TIMEOUT_SECONDS)
    admin.assign_refund(refund_id, api.RefundAssignment(version=order.version, provider_refund_id=unmatched[0].id))


def messages():
    endpoint = admin.add_webhook_endpoint(
        api.WebhookEndpointInput(url=f"{URL}/no-receiver", types=[api.ChangeType("order.completed")])
    )
    assert admin.list_webhook_endpoints().items[0].id == endpoint.id
    order = Order()
    message = wait_for(
        lambda: admin.list_messages(channel="webhook", order_id=order.id).items, "the webhook", TIMEOUT_SECONDS
    )[0]
    assert api.Change.from_json(admin.get_message(message.id).body).data.order_id == order.id
    admin.retry_message(message.id)
    admin.retry_failed_messages()
    assert admin.list_changes().items
    admin.delete_webhook_endpoint(endpoint.id)


def fraud():
    order = Order()
    wait_for(lambda: admin.get_order_fraud(order.id).assessment, "the assessment", TIMEOUT_SECONDS)
    admin.set_fraud_label(order.id, api.FraudLabelInput(label="genuine", source="review"))
    assert admin.withdraw_fraud_label(order.id).label == "genuine"
    assert admin.import_fraud_labels(f"order_id,label,source\n{order.id},fraud,chargeback\n".encode()).added == 1
    assert admin.list_fraud_labels().fraud == 1
    entry = admin.put_list_entry("block", api.FraudSubject.EMAIL, api.FraudListEntryInput(order_id=order.id, days=7))
    assert admin.list_list_entries().items[0].id == entry.id
    admin.remove_list_entry(entry.id)


def fraud_models():
    assert admin.list_fraud_models().items[0].version == FRAUD_MODEL
    admin.promote_fraud_model(FRAUD_MODEL)
    assert admin.demote_fraud_model().previous_version == FRAUD_MODEL


def operations():
    admin.create_session()
    assert "read" in admin.get_session().scopes
    admin.delete_session()
    assert admin.list_breakers().items and admin.get_failure_policy().policy.calls
    admin.set_breaker_mode(
        "suggestions", "browse", api.BreakerMode.OBSERVING, operator_action=api.OperatorAction(reason="A test")
    )
    assert admin.get_cluster().members and admin.list_audit_log().items
    admin.list_leader_changes()
    assert "at" in json.loads(admin.first_event("stream_platform_status"))
    admin.inject_fault(api.FaultAction(action="heal", process=admin.get_fault_injection().processes[0].name))


def stripe_event():
    event, now = {"id": "evt_1", "type": "customer.created", "livemode": False}, int(time.time())
    signature = hmac.digest(STRIPE_WEBHOOK_SECRET.encode(), f"{now}.{json.dumps(event)}".encode(), "sha256").hex()
    Client(api.OrdersApi, url=STRIPE_SHOP_URL).receive_stripe_event(f"t={now},v1={signature}", event)


for scenario in (
    monitoring,
    fraud_models,
    catalogue,
    browsing,
    vouchers,
    purchase,
    operator_decisions,
    shipping,
    refunds,
    messages,
    fraud,
    operations,
    stripe_event,
):
    scenario()
print(json.dumps(sorted(succeeded)))
