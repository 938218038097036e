"""The TLS connection to Stripe, which a proxy on loopback intercepts."""

import contextlib
import socketserver
import ssl
import subprocess
import threading

from support.stripe_shop import stripe_options
from support.waiting import TIMEOUT_SECONDS, wait_for


def test_https_proxy_is_used_and_an_untrusted_certificate_never_gets_the_key(platform, tmp_path, monkeypatch):
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=api.stripe.invalid",
            "-keyout",
            tmp_path / "key",
            "-out",
            tmp_path / "certificate",
        ],
        check=True,
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "certificate", tmp_path / "key")
    tunnels, decrypted = [], []

    class Interceptor(socketserver.StreamRequestHandler):
        def handle(self):
            tunnels.append(self.rfile.readline())
            while self.rfile.readline().strip():
                pass
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            with contextlib.suppress(OSError):
                decrypted.append(context.wrap_socket(self.request, server_side=True).recv(4096))

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Interceptor) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        monkeypatch.setenv("https_proxy", f"http://127.0.0.1:{proxy.server_address[1]}")
        monkeypatch.setenv("no_proxy", "localhost,127.0.0.1")
        platform.run(
            "up",
            "--detach",
            "--http",
            platform.port,
            *stripe_options(platform, "https://api.stripe.invalid"),
            check=False,
        )
        wait_for(
            lambda: "cannot reach Stripe: SSL peer certificate" in platform.run("status", check=False),
            "the report",
            TIMEOUT_SECONDS,
        )
        proxy.shutdown()
    assert any(line.startswith(b"CONNECT api.stripe.invalid:443 ") for line in tunnels)
    assert not any(decrypted)
