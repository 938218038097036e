"""Operators' tokens, sessions and the audit log on a running platform."""

import http.client
import http.server
import os
import pwd
import ssl
import subprocess
import threading
import types

import pytest

from support.database import sql
from support.paths import BIN
from support.shop_client import admin_token, checkout, request
from support.waiting import wait_for

OS_USER = "user:" + pwd.getpwuid(os.getuid()).pw_name


def create_token(platform, name, scopes):
    """Creates a token and waits until the first orchestrator accepts it."""
    token = platform.json("tokens", "create", name, "--scopes", scopes)["token"]
    wait_for(lambda: is_accepted(platform, token=token), "the new token", seconds=5)
    return token


def is_accepted(platform, **credential):
    return request(platform, "GET", "/admin/v1/session", **credential).status == 200


def sign_in(platform, token):
    """Returns the headers that the console sends."""
    cookie = request(platform, "POST", "/admin/v1/session", token=token).headers["Set-Cookie"]
    return {"Cookie": cookie.split(";")[0], "Bookstore-Console": "1"}


def audit_log(platform, *filters):
    """Returns (action, target, result) of the matching entries, oldest first."""
    return [(e["action"], e["target"], e["result"]) for e in reversed(platform.json("audit-log", *filters)["items"])]


def test_scopes_limit_a_token_and_its_requests_are_audited(shop):
    token = create_token(shop, "supplier", "catalogue")
    assert request(shop, "DELETE", "/admin/v1/books/bk_0009", token=token, client="203.0.113.7").status == 204
    denied = request(shop, "GET", "/admin/v1/orders?q=ada@example.org", token=token)
    assert (denied.status, denied.json["code"]) == (403, "scope_missing")

    expected = [("book.delete", "bk_0009", "ok"), ("order.list", "", "denied")]
    wait_for(lambda: audit_log(shop, "--actor", "token:supplier") == expected, "the audit entries")
    assert "203.0.113.7" in shop.run("audit-log", "--action", "book")
    assert ("token.create", "supplier", "ok") in audit_log(shop, "--actor", OS_USER)
    stored = sql(shop, "SELECT t::text FROM operators.token t UNION SELECT e::text FROM operators.audit_entry e")
    assert token not in stored and admin_token(shop) not in stored and "ada@example.org" not in stored


def test_timeline_needs_an_operator_token(shop):
    order = checkout(shop).json
    path = f"/v1/orders/{order['id']}/timeline"
    assert request(shop, "GET", path).status == 401
    assert request(shop, "GET", path, token=order["customer_token"]).status == 403
    assert request(shop, "GET", path, token=admin_token(shop)).status == 200
    assert shop.json("orders", "timeline", order["id"])["order_id"] == order["id"]


@pytest.mark.long
def test_expired_token_is_rejected_and_listed(shop):
    token = create_token(shop, "temporary", "read")
    sql(shop, "UPDATE operators.token SET expires_at = now() WHERE name = 'temporary'")
    wait_for(lambda: not is_accepted(shop, token=token), "the expiry", seconds=5)
    states = {item["name"]: item["state"] for item in shop.json("tokens", "list")["items"]}
    assert (states["admin"], states["temporary"]) == ("active", "expired")


@pytest.mark.long
def test_commands_that_bypass_http_are_audited(shop, tmp_path):
    (tmp_path / "stock.csv").write_text("id,stock\nbk_0002,77\n")
    shop.run("import", tmp_path / "stock.csv")
    shop.run("cluster", "settings", "--executing", 32)
    assert audit_log(shop, "--actor", OS_USER)[-2:] == [
        ("catalogue.import", "stock.csv: 0 added, 0 changed, 1 counted, 0 removed, 0 rejected", "ok"),
        ("cluster.settings", "", "ok"),
    ]


@pytest.mark.long
def test_revocation_and_sign_out_reach_every_orchestrator(platform):
    platform.up("--orchestrators", 2)
    second = types.SimpleNamespace(port=platform.port + 1)
    token = create_token(platform, "ada", "read")
    ended, kept = sign_in(platform, token), sign_in(platform, token)
    wait_for(lambda: is_accepted(second, headers=ended), "the session on the second orchestrator", seconds=5)
    assert request(platform, "DELETE", "/admin/v1/session", headers=ended).status == 204
    wait_for(lambda: not is_accepted(second, headers=ended), "the sign-out", seconds=5)

    connection = http.client.HTTPConnection("127.0.0.1", second.port, timeout=5)
    connection.request("GET", "/admin/v1/events", headers=kept)
    stream = connection.getresponse()
    assert stream.status == 200
    platform.run("tokens", "revoke", "ada")
    wait_for(lambda: not stream.read1(), "the end of the stream", seconds=5)
    assert not is_accepted(second, headers=kept) and not is_accepted(second, token=token)


@pytest.mark.long
def test_revoked_first_token_stays_revoked_until_its_file_is_replaced(platform):
    platform.up()
    first = admin_token(platform)
    platform.run("tokens", "revoke", "admin")
    platform.run("down")
    platform.up()
    assert not is_accepted(platform, token=first)
    platform.run("down")
    (platform.state / "admin.token").unlink()
    platform.up()
    assert is_accepted(platform, token=admin_token(platform))


@pytest.mark.long
def test_restore_names_the_tokens_that_are_valid_again(platform):
    platform.up()
    create_token(platform, "leaked", "read")
    platform.run("backup", platform.state / "copy")
    platform.run("tokens", "revoke", "leaked")
    platform.run("down")
    output = platform.run("restore", platform.state / "copy", "--replace", "--take-over", "--yes")
    assert "revoked after the backup: admin, leaked." in output
    assert is_accepted(platform, token=admin_token(platform))
    assert len(audit_log(platform, "--action", "database.restore")) == 1


@pytest.mark.long
def test_command_line_verifies_the_certificate_and_the_host_name(tmp_path):
    certificate, key, token = tmp_path / "certificate.pem", tmp_path / "key.pem", tmp_path / "token"
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-subj",
            "/CN=localhost",
            "-addext",
            "subjectAltName=DNS:localhost",
            "-keyout",
            key,
            "-out",
            certificate,
        ],
        check=True,
    )
    token.write_text("a" * 64)
    token.chmod(0o600)
    received = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            received.append(self.headers["Authorization"])
            self.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{"id":"ord_0"}')

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

        def run(host, *options):
            return subprocess.run(
                [
                    BIN / "bookstore",
                    "orders",
                    "show",
                    "ord_" + "0" * 26,
                    "--json",
                    "--token-file",
                    token,
                    "--url",
                    f"https://{host}:{server.server_port}",
                    *options,
                ],
                stderr=subprocess.PIPE,
                text=True,
            )

        assert "cannot verify the certificate" in run("localhost").stderr
        assert "cannot verify the certificate" in run("127.0.0.1", "--ca-file", certificate).stderr
        assert received == []
        assert run("localhost", "--ca-file", certificate).returncode == 0
        assert received == ["Bearer " + "a" * 64]
        server.shutdown()
