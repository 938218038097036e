"""An HTTP proxy between the payment service and a double of Stripe, which records calls and injects faults."""

import collections
import contextlib
import dataclasses
import http.server
import json
import threading
import urllib.parse

FAULTS = {
    "409": "a conflict; not executed",
    "429": "the rate limit; not executed",
    "503": "an outage; not executed",
    "500": "not executed; the 500 is replayed for the same idempotency key",
    "500_executed": "executed; the 500 is replayed for the same idempotency key",
    "lost_request": "the connection closes; not executed",
    "lost_response": "the connection closes; executed",
    "timeout": "no response; not executed",
    "late": "no response; executed after the client has given up",
}
# Stripe returns a new payment method for each of these test aliases, but seahaven returns 404.
CARD_OF_ALIAS = {
    "pm_card_visa": "4242424242424242",
    "pm_card_chargeDeclined": "4000000000000002",
    "pm_card_chargeDeclinedInsufficientFunds": "4000000000009995",
    "pm_card_threeDSecure2Required": "4000000000003220",
}


@dataclasses.dataclass
class Call:
    method: str
    target: str
    headers: dict
    body: bytes
    operation: str  # read_payment_method, create, read, confirm, capture, cancel, list, refund or list_RESOURCE
    payment_method: str  # Identifies the purchase. Empty for a list of all payments.
    fault: str = None
    status: int = None  # Of the double. None if the call was not executed.

    @property
    def form(self):
        return dict(urllib.parse.parse_qsl(self.body.decode()))


class FaultProxy(http.server.ThreadingHTTPServer):
    """`choose_fault(call)` returns a key of FAULTS, an HTTP status as text, or None. `after_execution(call, body)`
    runs before the response is sent. Both run on the proxy's threads. `live` presents all objects as live mode's."""

    request_queue_size = 256

    def __init__(self, double, live=False):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.double, self.live = double, live
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.calls = []
        self.intent_of = {}  # by payment method
        self.payment_method_of = collections.defaultdict(str)  # by intent
        self.failed_keys = set()
        self.reset()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def reset(self):
        self.choose_fault = lambda call: None
        self.after_execution = lambda call, body: None

    def calls_of(self, payment_method, operation):
        return [call for call in self.calls if (call.payment_method, call.operation) == (payment_method, operation)]

    def record(self, method, target, headers, body):
        _, _, kind, *rest = target.split("?")[0].split("/")
        call = Call(method, target, headers, body, "list", "")
        if kind == "payment_methods":
            call.operation, call.payment_method = "read_payment_method", rest[0]
        elif kind in ("refunds", "disputes"):
            parameters = call.form or dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(target).query))
            call.operation = "refund" if method == "POST" else f"list_{kind}"
            call.payment_method = self.payment_method_of[parameters.get("payment_intent")]
        elif rest:
            call.operation, call.payment_method = (rest + ["read"])[1], self.payment_method_of[rest[0]]
        elif method == "POST":
            call.operation, call.payment_method = "create", call.form["payment_method"]
        self.calls.append(call)
        return call

    def execute(self, call):
        if call.operation == "read_payment_method" and call.payment_method in CARD_OF_ALIAS:
            call.status, method = 200, self.double.payment_method(CARD_OF_ALIAS[call.payment_method])
            return self.double.get(f"/v1/payment_methods/{method}")
        call.status, body = self.double.send(call.method, call.target, call.body, call.headers)
        if call.status == 200 and call.operation == "create":
            self.payment_method_of[body["id"]] = call.payment_method
            self.intent_of[call.payment_method] = body["id"]
        if call.status == 200 and call.operation == "read_payment_method":
            # The doubles have few test numbers, and fraud detection would reject their hundredth use.
            body["card"] |= {"fingerprint": body["id"][3:], "country": "US"}
        self.after_execution(call, body)
        return body


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        proxy, key = self.server, self.headers["Idempotency-Key"]
        headers = {name: value for name, value in self.headers.items() if name != "Host"}
        call = proxy.record(self.command, self.path, headers, self.rfile.read(int(self.headers["Content-Length"] or 0)))
        fault = call.fault = "500" if key in proxy.failed_keys else proxy.choose_fault(call)
        if fault in ("500", "500_executed") and key:
            proxy.failed_keys.add(key)
        if fault in ("timeout", "late"):
            self.rfile.peek()  # Returns when the client closes the connection.
        body = proxy.execute(call) if fault in (None, "500_executed", "lost_response", "late") else None
        if fault is None:
            self.respond(call.status, body)
        elif fault[:3].isdigit():
            self.respond(int(fault[:3]), {"error": {"type": "api_error", "message": f"Injected for {headers}"}})
        else:
            self.close_connection = True

    do_POST = do_GET

    def respond(self, status, body):
        text = json.dumps(body).encode()
        if self.server.live:
            text = text.replace(b'"livemode": false', b'"livemode": true')
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def handle(self):
        with contextlib.suppress(ConnectionError):  # The client's deadline has passed.
            super().handle()

    def log_message(self, *arguments):
        pass
