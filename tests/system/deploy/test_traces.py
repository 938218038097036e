"""The traces that a platform exports, decoded with the messages of the OpenTelemetry standard."""

import collections
import http.server
import json
import os
import re
import shlex
import signal
import socket
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
import uuid

import pytest

from support import recovery_shop
from support.documents import code_blocks
from support.installation import pinned_packages
from support.paths import BIN, ROOT
from support.platforms import bookstore_command, temporary_platform
from support.shop_client import with_check_digit
from support.waiting import wait_for

HERE = ROOT / "tests" / "system" / "deploy"
LOST_AUTHORISATION_CARD = "400000990100001"  # The sandbox loses the first request. Lacks the check digit.
SUBMITTED = """\
orchestrator server POST /v1/checkout
  orchestrator internal checkout
    orchestrator client look up key and prices
    orchestrator client claim order
    orchestrator internal validate order
      orchestrator client TransactionVerification/Init
        transaction_verification server TransactionVerification/Init
      orchestrator client FraudDetection/Init
        fraud_detection server FraudDetection/Init
      orchestrator client Suggestions/Init
      orchestrator client TransactionVerification/CheckCard
        transaction_verification server TransactionVerification/CheckCard
      orchestrator client Payment/Tokenise
        payment server Payment/Tokenise
          payment client provider tokenise
    orchestrator client store outcome
    orchestrator client Payment/Authorise
      payment server Payment/Authorise
        payment client provider authorise
    orchestrator client OrderExecutor/Submit
      order_executor server OrderExecutor/Submit
        order_executor internal raft commit
"""
EXECUTED = """\
orchestrator server POST /v1/checkout
  orchestrator internal checkout
    order_executor client Inventory/Prepare
      inventory server Inventory/Prepare
    order_executor client Payment/Prepare
      payment server Payment/Prepare
    order_executor client Payment/Commit
      payment server Payment/Commit
        payment client provider capture
    order_executor client Inventory/Commit
      inventory server Inventory/Commit
"""

Purchase = collections.namedtuple("Purchase", "order_id trace sampled private")


class Collector:
    """Keeps the requests of the exporters and decodes them on demand."""

    def __init__(self, decoder, certificate=None):
        self.bodies, self.requests, self._spans, self._decoded, self._decoder = [], set(), [], 0, decoder
        collector = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                collector.requests.add((self.path, self.headers["Content-Type"], self.headers["Authorization"]))
                collector.bodies.append(body)
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self._server.server_port
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, certificate.with_suffix(".key"))
            self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def spans(self, trace=None):
        for body in self.bodies[self._decoded :]:
            print(body.hex(), file=self._decoder.stdin, flush=True)
            self._spans += json.loads(self._decoder.stdout.readline())
            self._decoded += 1
        return [span for span in self._spans if trace in (None, span["trace"])]

    def wait_for_tree(self, trace, *trees):
        """Waits until the trace contains every branch of the trees, and returns its spans."""
        wanted = set().union(*map(branches_of_text, trees))
        deadline = time.monotonic() + 30
        while missing := wanted - branches(self.spans(trace)):
            assert time.monotonic() < deadline, f"missing: {missing}\nfound: {branches(self.spans(trace))}"
            time.sleep(0.05)
        return self.spans(trace)


def label(span):
    return f"{span['resource']['service.name']} {span['kind']} {span['name'].split('.')[-1]}"


def branches(spans):
    """Returns, for each span, the labels from its oldest exported ancestor down to itself."""
    by_id = {span["id"]: span for span in spans}

    def branch(span):
        return (*branch(by_id[span["parent"]]), label(span)) if span["parent"] in by_id else (label(span),)

    return set(map(branch, spans))


def branches_of_text(tree):
    branch = ()
    for line in tree.splitlines():
        branch = (*branch[: (len(line) - len(line.lstrip())) // 2], line.strip())
        yield branch


def buy(platform, headers=None, card=None):
    """Sends one checkout, without a retry, and requires that it is accepted."""
    body = recovery_shop.checkout_request(uuid.uuid4().hex)
    body["items"][0]["book_id"] = "bk_traces"
    if card:
        body["card"]["number"] = with_check_digit(card)
    key = str(uuid.uuid4())
    request = urllib.request.Request(
        f"{platform.url}/v1/checkout",
        json.dumps(body).encode(),
        {"Content-Type": "application/json", "Idempotency-Key": key, **(headers or {})},
    )
    try:
        response = urllib.request.urlopen(request, timeout=30)
    except urllib.error.HTTPError as error:
        pytest.fail(f"the checkout of {body['customer']} returned {error.read()}")
    with response:
        order = json.load(response)
        _, trace, _, flags = response.headers["traceparent"].split("-")
    return Purchase(
        order["id"],
        trace,
        flags == "01",
        [
            body["card"]["number"],
            *body["customer"].values(),
            body["billing_address"]["line1"],
            key,
            order["customer_token"],
        ],
    )


def wait_until_completed(platform, purchase):
    wait_for(
        lambda: (
            json.loads(recovery_shop.http(f"{platform.url}/v1/orders/{purchase.order_id}").body)["status"]
            == "completed"
        ),
        "the order to complete",
    )


def stock(platform):
    (platform.state / "books.csv").write_text(recovery_shop.CATALOGUE.replace(recovery_shop.BOOK, "bk_traces"))
    platform.run("import", platform.state / "books.csv")


def up_with(platform, **variables):
    with pytest.MonkeyPatch.context() as patch:
        for name, value in variables.items():
            patch.setenv(name, str(value))
        platform.up()
    stock(platform)


def log_lines(platform, service, event, order_id):
    lines = (platform.state / "logs" / f"{service}.log").read_text().splitlines()
    return [line for line in lines if f" event={event} " in line and order_id in line]


@pytest.fixture(scope="module")
def decoder():
    python = pinned_packages("deploy/otlp.requirements.txt") / "python"
    with subprocess.Popen(
        [python, "-I", HERE / "otlp_decoder.py"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        yield process


@pytest.fixture(scope="class")
def traced(decoder):
    """A platform that exports every trace over HTTPS, and its collector."""
    for platform in temporary_platform():
        certificate = platform.state / "collector.pem"
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ed25519",
                "-nodes",
                "-subj",
                "/CN=collector",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-out",
                certificate,
                "-keyout",
                certificate.with_suffix(".key"),
            ],
            check=True,
            capture_output=True,
        )
        certificate.chmod(0o644)
        collector = Collector(decoder, certificate)
        up_with(
            platform,
            OTEL_EXPORTER_OTLP_ENDPOINT=f"https://127.0.0.1:{collector.port}",
            OTEL_EXPORTER_OTLP_CERTIFICATE=certificate,
            OTEL_EXPORTER_OTLP_HEADERS="Authorization=Bearer%20test",
            OTEL_RESOURCE_ATTRIBUTES="deployment.environment.name=test",
            OTEL_BSP_SCHEDULE_DELAY=100,
        )
        yield platform, collector


class TestEveryTraceSampled:
    def test_order_is_one_tree_from_the_post_to_the_provider(self, traced):
        platform, collector = traced
        started_ns = time.time_ns()
        purchase = buy(platform)
        spans = collector.wait_for_tree(purchase.trace, SUBMITTED, EXECUTED)
        wait_for(
            lambda: len({branch[0] for branch in branches(collector.spans(purchase.trace))}) == 1,
            "the parents of all spans",
        )
        assert [span["attributes"] for span in spans if not span["parent"]] == [
            {
                "http.request.method": "POST",
                "http.route": "/v1/checkout",
                "url.scheme": "http",
                "http.response.status_code": 202,
            }
        ]
        assert all(started_ns < span["start_ns"] < span["end_ns"] < time.time_ns() for span in spans)
        assert {span["attributes"].get("bookstore.order.id") for span in spans} == {None, purchase.order_id}
        assert {span["resource"]["deployment.environment.name"] for span in spans} == {"test"}
        assert collector.requests == {("/v1/traces", "application/x-protobuf", "Bearer test")}

    def test_orders_of_one_batch_keep_their_own_traces(self, traced):
        platform, collector = traced
        platform.run("breakers", "open", "inventory/execution", "--reason", "test")
        purchases = [buy(platform) for _ in range(4)]
        platform.run("breakers", "release", "inventory/execution")
        sizes = set()
        for purchase in purchases:
            attributes = [span["attributes"] for span in collector.wait_for_tree(purchase.trace, EXECUTED)]
            assert {one.get("bookstore.order.id") for one in attributes} == {None, purchase.order_id}
            sizes |= {one.get("bookstore.batch.size", 0) for one in attributes}
        assert max(sizes) > 1

    def test_log_lines_of_a_request_and_of_its_execution_have_the_trace_id(self, traced):
        platform, collector = traced
        platform.run("breakers", "open", "fraud/checkout", "--reason", "test")
        purchase = buy(platform, card=LOST_AUTHORISATION_CARD)
        platform.run("breakers", "release", "fraud/checkout")
        spans = collector.wait_for_tree(purchase.trace, EXECUTED)
        assert [span["failed"] for span in spans if span["name"] == "provider authorise"] == [True, False]
        for service, event in (("orchestrator", "policy_applied"), ("payment", "provider_timed_out")):
            lines = wait_for(lambda: log_lines(platform, service, event, purchase.order_id), event)
            assert f" trace_id={purchase.trace}" in lines[0]

    def test_export_has_no_private_data_probes_or_raft_messages(self, traced):
        platform, collector = traced
        for path in ("/healthz", "/readyz", "/readyz/local", "/v1/books?q=private-words", "/v1/books/private-path"):
            recovery_shop.http(platform.url + path)
        purchase = buy(platform)
        collector.wait_for_tree(purchase.trace, SUBMITTED, EXECUTED)
        exported = b"".join(collector.bodies)
        assert b"GET /v1/books" in exported
        for text in (*purchase.private, "private-", "/healthz", "/readyz", "Deliver", "grpc.health"):
            assert text.encode() not in exported
        # The allow-list covers values that the test cannot know, such as card tokens.
        documented = set(re.findall(r"`([a-z_]+(?:\.[a-z_]+)+)`", (ROOT / "docs/deploy/observability.md").read_text()))
        assert {key for span in collector.spans() for key in span["attributes"]} <= documented

    def test_new_leader_continues_the_trace_of_an_accepted_order(self, traced):
        platform, collector = traced
        services = platform.json("status")["services"]
        platform.run("breakers", "open", "inventory/execution", "--reason", "test")
        purchase = buy(platform)
        spans = collector.wait_for_tree(purchase.trace, SUBMITTED + "    order_executor client Inventory/Prepare")
        old_term = max(span["attributes"].get("bookstore.raft.term", 0) for span in spans)
        assert not any(span["resource"]["service.name"] == "inventory" for span in spans)
        old = next(
            span["resource"] for span in spans if span["attributes"].get("bookstore.submit.outcome") == "accepted"
        )
        port = old["service.instance.id"].rsplit(":", 1)[1]
        [leader] = [service for service in services if re.search(rf"(:{port}|/{port}/grpc)$", service["address"])]
        os.kill(leader["pid"], signal.SIGKILL)
        release = bookstore_command() + ["breakers", "release", "inventory/execution"]
        wait_for(lambda: subprocess.run([*release, "--state", platform.state]).returncode == 0, "the release")
        spans = collector.wait_for_tree(purchase.trace, SUBMITTED, EXECUTED)
        terms = {span["attributes"]["bookstore.raft.term"] for span in spans if span["name"].endswith("/Commit")}
        assert min(terms) > old_term


def test_guide_samples_a_tenth_whatever_the_client_sends_and_flushes_at_shutdown(platform, decoder, monkeypatch):
    collector = Collector(decoder)
    section = (ROOT / "docs" / "deploy" / "observability.md").read_text().split("\n## Traces\n")[1]
    [block] = code_blocks(section, "sh")
    monkeypatch.setenv("OTEL_BSP_SCHEDULE_DELAY", "3600000")
    block = block.replace(":4318", f":{collector.port}").replace("./bookstore", shlex.join(bookstore_command()))
    subprocess.run(["bash", "-ec", f"{block.strip()} --state {platform.state} --http {platform.port}"], check=True)
    stock(platform)
    purchases = [buy(platform, {"traceparent": f"00-{number:032x}-{1:016x}-01"}) for number in range(1, 201)]
    sampled = {purchase.trace for purchase in purchases if purchase.sampled}
    assert 1 <= len(sampled) <= 50  # Chance violates this in one of a billion runs.
    platform.run("audit", "--wait", 30)
    platform.run("down")
    assert {span["trace"] for span in collector.spans()} & {purchase.trace for purchase in purchases} == sampled
    for trace in sampled:
        collector.wait_for_tree(trace, EXECUTED)


@pytest.mark.parametrize("fault", ["dead", "hanging"])
def test_failed_collector_costs_no_checkout(platform, fault):
    with socket.socket() as collector:
        collector.bind(("127.0.0.1", 0))
        if fault == "hanging":
            collector.listen(64)
        up_with(
            platform,
            OTEL_EXPORTER_OTLP_ENDPOINT=f"http://127.0.0.1:{collector.getsockname()[1]}",
            OTEL_BSP_MAX_QUEUE_SIZE=16,
            OTEL_EXPORTER_OTLP_TIMEOUT=3_600_000,
            OTEL_BSP_EXPORT_TIMEOUT=3_600_000,
        )
        for purchase in [buy(platform) for _ in range(50)]:
            wait_until_completed(platform, purchase)
        status = platform.json("status")
        metrics = recovery_shop.http(status["metrics"]).body
        assert re.search(r'^bookstore_trace_spans_dropped_total\{reason="queue_full"\} [1-9]', metrics, re.MULTILINE)
        assert re.search(r"^bookstore_trace_spans_exported_total 0$", metrics, re.MULTILINE)
        assert status["healthy"] and not any(service.get("restarts") for service in status["services"])
        platform.run("down")


def test_unsupported_protocol_fails_startup_and_names_the_variable():
    result = subprocess.run(
        [BIN / "transaction_verification"],
        capture_output=True,
        text=True,
        timeout=60,
        env={"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:4317", "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"},
    )
    assert result.returncode == 1 and "OTEL_EXPORTER_OTLP_PROTOCOL must be http/protobuf" in result.stderr
