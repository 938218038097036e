"""The configuration file, the listen address, CORS and the separate metrics listener."""

import json
import os
import signal
import socket
import subprocess
import urllib.parse
import urllib.request

import pytest

from support.database import sql
from support.platforms import bookstore_command, read_endpoints
from support.shop_client import admin_token, checkout, checkout_body, request
from support.waiting import wait_for

SHOP_ORIGIN = "https://shop.example"


def preflight(platform, origin, path="/v1/checkout"):
    return request(
        platform, "OPTIONS", path, headers={"Origin": origin, "Access-Control-Request-Method": "POST"}
    ).headers


def failed_up(platform, *options):
    """Runs an `up` that must fail, and returns its error output."""
    command = [*bookstore_command(), "up", "--detach", "--state", platform.state, *options]
    result = subprocess.run(list(map(str, command)), capture_output=True, text=True)
    assert result.returncode != 0, result.stdout
    return result.stderr


def service(platform, name):
    return next(row for row in platform.json("status")["services"] if row["name"] == name)


def arguments_of(platform, name):
    with open(f"/proc/{service(platform, name)['pid']}/cmdline") as file:
        return file.read().split("\0")


def test_other_origin_gets_no_cors_headers_by_default(shop):
    for headers in (
        preflight(shop, "https://evil.example"),
        request(shop, "GET", "/v1/books", headers={"Origin": "https://evil.example"}).headers,
    ):
        assert not [name for name in headers if name.lower().startswith("access-control")]


@pytest.mark.parametrize(
    "content_type",
    ["text/plain", "text/plain; application/json", "multipart/form-data", "application/x-www-form-urlencoded"],
)
def test_request_that_needs_no_preflight_places_no_order(shop, content_type):
    body = checkout_body()
    headers = {"Origin": "https://evil.example", "Content-Type": content_type}
    assert request(shop, "POST", "/v1/checkout", body, headers).status in (400, 415)
    assert checkout(shop, body, headers=headers).status == 415
    assert sql(shop, f"SELECT count(*) FROM orders.orders o WHERE o::text LIKE '%{body['customer']['email']}%'") == "0"


def test_metrics_and_readiness_details_are_only_on_the_metrics_listener(shop):
    assert request(shop, "GET", "/metrics").status == 404
    assert request(shop, "GET", "/readyz").json == {"ready": True}
    assert request(shop, "GET", "/healthz").json == {"status": "ok"}
    url = shop.json("status")["metrics"]
    assert url.startswith("http://127.0.0.1:")
    assert b"bookstore_ready 1" in urllib.request.urlopen(url).read()
    checks = json.load(urllib.request.urlopen(url.replace("/metrics", "/readyz")))["checks"]
    assert "fraud" in [check["name"] for check in checks]


@pytest.mark.long
def test_public_responses_do_not_show_that_a_service_is_down(shop):
    pids = {name: service(shop, name)["pid"] for name in ("fraud", "verification")}
    try:
        os.kill(pids["fraud"], signal.SIGSTOP)
        order = checkout(shop)
        assert order.status == 202 and "fraud" not in order.json["degraded"] and "vector_clock" not in order.json
        as_operator = request(shop, "GET", f"/admin/v1/orders/{order.json['id']}", token=admin_token(shop)).json
        assert "fraud" in as_operator["degraded"]
        assert request(shop, "GET", "/readyz").json == {"ready": True}

        os.kill(pids["verification"], signal.SIGSTOP)
        wait_for(lambda: request(shop, "GET", "/readyz").status == 503, "/readyz to fail")
        assert request(shop, "GET", "/readyz").json == {"ready": False}
        refusal = checkout(shop)
        assert refusal.status == 503 and "127.0.0.1" not in refusal.text and "unix:" not in refusal.text
    finally:
        for pid in pids.values():
            os.kill(pid, signal.SIGCONT)


@pytest.mark.parametrize(
    "text, error",
    [
        ("tsl = true\n", "tsl: unknown option"),
        ("tls = tr", "line 1"),
        ("[orchestrator]\nqueue = 1\n", "orchestrator.queue: "),
        ("[fraud]\nthraeds = 4\n", "fraud.thraeds: "),
    ],
)
def test_invalid_file_stops_the_start_and_is_named(platform, text, error):
    file = platform.state / "bookstore.toml"
    file.write_text(text)
    assert f"{file}: {error}" in failed_up(platform)
    assert list(platform.state.iterdir()) == [file] and file.read_text() == text


def test_unknown_variable_is_named_without_its_value(platform, monkeypatch):
    monkeypatch.setenv("BOOKSTORE_DATABSE", "hunter2")
    error = failed_up(platform, "--set", "orchestrator.retain-histories=30")
    assert "BOOKSTORE_DATABSE is unknown" in error and "hunter2" not in error
    assert error.count("is unknown") == 1, "the variables of the scripts and tests are known"


@pytest.mark.long
def test_options_survive_restart_and_failed_start_and_can_be_reset(platform):
    file = platform.state / "bookstore.toml"
    platform.up(
        "--tls",
        "--allow-origin",
        SHOP_ORIGIN,
        "--trusted-proxy",
        "10.1.0.0/16",
        "--no-trust-loopback",
        "--set",
        "orchestrator.queue=77",
        "--executors",
        1,
        "--moved",
        "--owner",
        os.getpid(),
    )
    platform.run("down")
    assert file.stat().st_mode & 0o777 == 0o600
    assert not any(word in file.read_text() for word in ("moved", "owner", "detach", "model"))
    file.write_text(file.read_text() + "# Chosen by hand.\ncheckouts = 99\n")

    stored = file.read_text()
    assert "--set orchestrator.queue" in failed_up(platform, "--no-tls", "--set", "orchestrator.queue=1")
    assert "does not have that address" in failed_up(platform, "--no-tls", "--listen", "203.0.113.77")
    assert "fraud did not start" in failed_up(platform, "--no-tls", "--set", "fraud.fraud-rules=/missing.json")
    assert file.read_text() == stored

    output = platform.run("up", "--detach")
    assert str(file) in output and "tls=true" in output and "orchestrator.checkouts=99" in output
    arguments = arguments_of(platform, "orchestrator")
    assert {"--queue=77", "--checkouts=99"} <= set(arguments)
    assert arguments[arguments.index("--trusted-proxies") + 1] == "10.1.0.0/16"
    assert "certificates" in read_endpoints(platform)
    allowed = preflight(platform, SHOP_ORIGIN)
    assert allowed["Access-Control-Allow-Origin"] == SHOP_ORIGIN
    assert "recovery-secret" in allowed["Access-Control-Allow-Headers"]
    assert "*" not in allowed["Access-Control-Allow-Headers"]
    assert "Access-Control-Allow-Origin" not in preflight(platform, SHOP_ORIGIN, "/admin/v1/session")
    platform.run("down")

    platform.up("--no-tls", "--allow-origin", "none", "--trusted-proxy", "none", "--unset", "orchestrator.queue")
    assert "certificates" not in read_endpoints(platform)
    assert "Access-Control-Allow-Origin" not in preflight(platform, SHOP_ORIGIN)
    arguments = arguments_of(platform, "orchestrator")
    assert "--queue=77" not in arguments and arguments[arguments.index("--trusted-proxies") + 1] == "none"
    assert "# Chosen by hand.\ncheckouts = 99\n" in file.read_text()


def own_address():
    """Returns a non-loopback IPv4 address of this machine, or a second loopback address if it has none."""
    addresses = subprocess.run(["hostname", "-I"], capture_output=True, text=True).stdout.split()
    return next((address for address in addresses if "." in address), "127.0.0.2")


def accepts(host, port):
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


@pytest.mark.long
@pytest.mark.parametrize("address", ["own", "0.0.0.0", "::"])
def test_commands_work_on_chosen_listen_address_and_metrics_stay_on_loopback(platform, address):
    if address == "::" and not os.path.exists("/proc/net/if_inet6"):
        pytest.skip("this machine has no IPv6")
    own = own_address()
    listen = own if address == "own" else address
    with socket.create_server(("127.0.0.1", platform.port + 1000)):
        output = platform.up("--listen", listen, "--executors", 1, "--allow-origin", "*")
    assert "WARNING: allow-origin is '*'" in output
    assert listen.startswith("127.") or f"WARNING: the shop serves plain HTTP on {listen}" in output
    assert accepts(own, platform.port) and accepts("127.0.0.1", platform.port) == (address != "own")

    status = platform.json("status")
    assert status["ready"] and status["metrics"] in platform.run("status")
    metrics_port = urllib.parse.urlsplit(status["metrics"]).port
    assert metrics_port != platform.port + 1000 and not accepts(own, metrics_port)
    for command in (["demo"], ["orders", "list"], ["cluster", "why"], ["audit"]):
        platform.run(*command)
