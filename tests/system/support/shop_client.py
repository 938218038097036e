"""An HTTP client of a running shop. It needs only the standard library."""

import dataclasses
import http.client
import json
import random
import time
import urllib.request
import uuid

from support.platforms import read_endpoints
from support.waiting import TIMEOUT_SECONDS, observed, wait_for

GOOD_CARD = "4242424242424242"


@dataclasses.dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage = dataclasses.field(repr=False)
    text: str

    @property
    def json(self):
        return json.loads(self.text)


def request(platform, method, path, body=None, headers=None, token=None, client=None, timeout_seconds=40):
    """Sends one request. `client` is the address that a reverse proxy on this machine would report."""
    headers = dict(headers or {})
    if token:
        headers["Authorization"] = f"Bearer {token}"
    if client:
        headers["X-Forwarded-For"] = client
    if body is not None:
        headers.setdefault("Content-Type", "application/json")
    connection = http.client.HTTPConnection("127.0.0.1", platform.port, timeout=timeout_seconds)
    try:
        is_encoded = body is None or isinstance(body, (str, bytes))
        connection.request(method, path, body if is_encoded else json.dumps(body), headers)
        response = connection.getresponse()
        text = response.read().decode(errors="replace")
        return observed(f"{method} {path}", Response(response.status, response.headers, text))
    finally:
        connection.close()


def random_card(prefix="453201"):
    """Returns a 16-digit number with this prefix and a valid check digit."""
    return with_check_digit(prefix + "".join(random.choices("0123456789", k=15 - len(prefix))))


def with_check_digit(digits):
    """Appends the Luhn check digit to 15 digits."""
    return digits + str(-sum(sum(divmod(int(d) * (2 - i % 2), 10)) for i, d in enumerate(digits)) % 10)


def checkout_body(email=None, name="Ada Reader", card=None, expiry_year=2040, book="bk_0001", quantity=1):
    """Returns a valid order. By default the buyer, the address and the card are new."""
    return {
        "items": [{"book_id": book, "quantity": quantity}],
        "customer": {"name": name, "email": email or f"{uuid.uuid4().hex[:12]}@example.org"},
        "billing_address": {
            "line1": f"Example Street {random.randrange(1, 10**6)}",
            "city": "Tartu",
            "postal_code": "50090",
            "country": "EE",
        },
        "card": {"number": card or random_card(), "expiry_month": 12, "expiry_year": expiry_year, "cvc": "123"},
    }


def checkout(platform, body=None, key=None, headers=None, **options):
    """Places an order. `options` are those of request()."""
    headers = {"Idempotency-Key": key or str(uuid.uuid4()), **(headers or {})}
    return request(platform, "POST", "/v1/checkout", body or checkout_body(), headers, **options)


def accepted_checkout(platform, body, key=None, client=None):
    """Retries like the storefront, and returns the 202 response."""
    key = key or str(uuid.uuid4())

    def attempt():
        response = checkout(platform, body, key, client=client)
        if response.status == 202:
            return response
        assert response.json["retryable"], repr(response)
        time.sleep(int(response.headers["Retry-After"]))

    return wait_for(attempt, "an accepted checkout", TIMEOUT_SECONDS, interval_seconds=0)


def finished_order(platform, accepted):
    """Waits until the order of a 202 response has ended, and returns it as its customer sees it."""
    assert accepted.status < 300, repr(accepted)

    def ended():
        order = request(
            platform,
            "GET",
            f"/v1/orders/{accepted.json['id']}",
            headers={"Prefer": "wait=5"},
            token=accepted.json["customer_token"],
        ).json
        return order if order.get("status") in ("completed", "failed", "canceled", "rejected") else None

    return wait_for(ended, "the end of the order")


def admin_token(platform):
    return (platform.state / "admin.token").read_text().strip()


def admin_request(platform, method, path, body=None):
    """Sends one request to `path` under /admin/v1."""
    return request(platform, method, "/admin/v1" + path, body, token=admin_token(platform))


def read_metrics(platform, service):
    endpoints = read_endpoints(platform)
    address = (
        endpoints["orchestrator_metrics"][0] if service == "orchestrator" else endpoints["services"][service]["metrics"]
    )
    return urllib.request.urlopen(f"http://{address}/metrics").read().decode()
