"""Checks that apply to every route and page: headers, hostile parameters, error contents and logs."""

import json
import re
import urllib.parse

import pytest

from support.paths import ROOT
from support.shop_client import admin_token, checkout, checkout_body, finished_order, random_card, request

HOSTILE = [
    "<script>alert(1)</script>",
    "x\r\nSet-Cookie: injected=1",
    "x\nlevel=error event=injected",
    "\x1b[2J",
    "'; SELECT pg_sleep(60); --",
    "../../platform.key",
    "\0",
    "\udcff",
    "a" * 2000,
]
INTERNALS = re.compile(r"127\.0\.0\.1:\d|unix:|/run/bookstore|\.cc:\d|SQLSTATE|database:|SELECT \w+ FROM")


def quote(text):
    return urllib.parse.quote(text, safe="", errors="surrogateescape")


@pytest.fixture(scope="module")
def routes(shop):
    """(method, pattern, query parameters) of every documented route and every page, except event streams."""
    document = request(shop, "GET", "/openapi.json").json
    found = []
    for pattern, item in document["paths"].items():
        for method in item.keys() & {"get", "post", "delete"}:
            parameters = [
                document["components"]["parameters"][each["$ref"].split("/")[-1]] if "$ref" in each else each
                for each in item[method].get("parameters", [])
            ]
            found.append((method.upper(), pattern, [each["name"] for each in parameters if each["in"] == "query"]))
    pages = json.loads((ROOT / "web" / "routes.json").read_text())["pages"]
    return [route for route in found if route[1] != "/admin/v1/events"] + [("GET", page, ["q"]) for page in pages]


def hostile_targets(pattern, names):
    for text in HOSTILE:
        path = re.sub(r"\{\w+\}", quote(text), pattern)
        yield from [path, f"{path}/{quote(text)}", *(f"{path}?{name}={quote(text)}" for name in names)]


def test_every_route_survives_hostile_parameters_and_sends_security_headers(shop, routes):
    for token in (None, admin_token(shop)):
        for method, pattern, names in routes:
            for target in set(hostile_targets(pattern, names)):
                response = request(shop, method, target, token=token)
                where = f"{method} {target[:100]}"
                assert response.status < 500, where
                assert response.headers["X-Content-Type-Options"] == "nosniff", where
                assert response.headers["Referrer-Policy"] in ("no-referrer", "same-origin"), where
                assert "frame-ancestors 'none'" in response.headers["Content-Security-Policy"], where
                assert "unsafe-" not in response.headers["Content-Security-Policy"], where
                assert "injected" not in response.headers.get("Set-Cookie", "") and "Server" not in response.headers, (
                    where
                )
                if "json" not in response.headers.get("Content-Type", ""):
                    assert "alert(1)" not in response.text, where
                elif response.text:
                    json.loads(response.text)
                if response.status >= 400:
                    assert not INTERNALS.search(response.text), where
                if pattern.startswith(("/admin", "/v1/orders", "/v1/customers", "/v1/checkout")):
                    assert "no-store" in response.headers["Cache-Control"], where

    assert {service["restarts"] for service in shop.json("status")["services"]} == {0}
    assert not re.search(r"^level=error event=injected|\x1b", all_logs(shop), re.MULTILINE)


def all_logs(shop):
    return "".join(log.read_text(errors="replace") for log in (shop.state / "logs").glob("*.log"))


def test_logs_record_a_failed_sign_in_and_contain_no_credential_or_personal_data(shop):
    card, key, wrong_token = random_card(), "canary-idempotency-key", "c" * 64
    accepted = checkout(shop, checkout_body("canary@example.org", "Canary Name", card), key, client="8.8.4.4")
    finished_order(shop, accepted)
    request(shop, "POST", "/admin/v1/session", token=wrong_token, client="8.8.4.5")
    cookie = request(shop, "POST", "/admin/v1/session", token=admin_token(shop)).headers["Set-Cookie"]
    request(shop, "GET", "/admin/v1/orders?q=canary@example.org", headers={"Cookie": cookie.split(";")[0]})
    passwords = re.findall(r"password=(\w+)", (shop.state / "database-roles.json").read_text())

    shop.run("down")  # flushes the logs
    logs = all_logs(shop)
    assert re.search(r"event=operator_authentication_failed .*client=8\.8\.4\.5", logs)
    for secret in (
        card,
        key,
        wrong_token,
        "canary@",
        "Canary Name",
        accepted.json["customer_token"],
        admin_token(shop),
        cookie.split(";")[0].split("=")[1],
        *passwords,
    ):
        assert secret not in logs
