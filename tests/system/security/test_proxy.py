"""Tests the nginx configuration of docs/security.md."""

import http.client
import json
import socket
import ssl
import subprocess

import pytest

from support.database import sql
from support.nginx_proxy import running_proxy
from support.platforms import bookstore_command
from support.shop_client import admin_token, checkout

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def proxy(shop):
    with running_proxy(shop) as proxy:
        yield proxy


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def test_plain_http_is_redirected_and_https_has_hsts(proxy):
    plain = http.client.HTTPConnection("127.0.0.1", proxy.http_port, timeout=10)
    plain.request("GET", "/v1/books?limit=1")
    assert plain.getresponse().headers["Location"] == "https://localhost/v1/books?limit=1"
    for path, status in (("/", 200), ("/admin/v1/orders", 401), ("/metrics", 404)):
        response = proxy.send("GET", path)
        assert response.status == status and "max-age=" in response.headers["Strict-Transport-Security"]


def test_large_cookies_pass_the_proxy_and_the_shop(proxy):
    response = proxy.send("GET", "/", headers={"Cookie": "a=" + "x" * 20_000})
    assert response.status == 200
    assert f'href="https://localhost:{proxy.port}/"' in response.read().decode(), "the canonical link uses HTTPS"


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_tls_below_version_1_2_is_refused(proxy):
    context = ssl.create_default_context(cafile=proxy.certificate)
    context.set_ciphers("ALL:@SECLEVEL=0")
    context.minimum_version = context.maximum_version = ssl.TLSVersion.TLSv1_1
    with pytest.raises(ssl.SSLError, match="ALERT_PROTOCOL_VERSION"):
        context.wrap_socket(socket.create_connection(("127.0.0.1", proxy.port)), server_hostname="localhost")


def test_checkout_completes_and_its_events_arrive_while_the_stream_is_open(shop, proxy):
    def next_status(stream):
        line = next(line for line in stream if line.startswith(b"data: "))
        return json.loads(line.removeprefix(b"data: "))["status"]

    shop.run("breakers", "open", "payment/execution", "--reason", "test")
    try:
        order = proxy.checkout()
        stream = proxy.send("GET", f"/v1/orders/{order['id']}/events", headers=bearer(order["customer_token"]))
        assert next_status(stream) != "completed"
    finally:
        shop.run("breakers", "release", "payment/execution")
    while next_status(stream) != "completed":
        pass


def test_console_cookie_is_secure_even_if_the_client_claims_plain_http(shop, proxy):
    response = proxy.send(
        "POST", "/admin/v1/session", headers={**bearer(admin_token(shop)), "X-Forwarded-Proto": "http"}
    )
    assert "Secure" in response.headers["Set-Cookie"].split("; ")


def test_forged_forwarded_address_is_ignored(shop, proxy):
    def cards_from_public_addresses():
        return int(sql(shop, "SELECT count(*) FROM orders.card_attempt"))

    proxy.checkout({"X-Forwarded-For": "8.9.8.7"})
    assert cards_from_public_addresses() == 0
    assert checkout(shop, client="8.9.8.7").status == 202
    assert cards_from_public_addresses() == 1, "the same header counts if it does not pass through the proxy"


def test_large_body_reaches_only_the_import_route(shop, proxy):
    body, headers = "x" * 1_000_000, {**bearer(admin_token(shop)), "Content-Type": "text/csv"}
    response = proxy.send("POST", "/admin/v1/catalogue/import", body, headers)
    assert response.status != 413 and "json" in response.headers["Content-Type"]
    assert proxy.send("POST", "/v1/checkout", body[:70_000], headers).status == 413


def test_command_line_works_over_https_only_with_the_certificate(shop, proxy):
    order = proxy.checkout()
    command = [
        *bookstore_command(),
        "orders",
        "show",
        order["id"],
        "--url",
        f"https://localhost:{proxy.port}",
        "--token-file",
        shop.state / "admin.token",
    ]
    assert order["id"] in subprocess.check_output([*command, "--ca-file", proxy.certificate], text=True)
    assert "certificate" in subprocess.run(command, capture_output=True, text=True).stderr
