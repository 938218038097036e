"""Runs Mailpit on loopback."""

import contextlib
import json
import socket
import subprocess
import urllib.request

from support.ports import free_port
from support.stripe_doubles import conda_package
from support.waiting import TIMEOUT_SECONDS, wait_for

PASSWORD = "smtp-secret-5521"


@contextlib.contextmanager
def serving(port, command, **options):
    def is_listening():
        assert process.poll() is None, f"{command[0]} has exited"
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    with subprocess.Popen(command, **options) as process:
        try:
            wait_for(is_listening, f"port {port}")
            yield
        finally:
            process.kill()


class Mailpit:
    def __init__(self, folder):
        self.folder, self.smtp_port, self.http_port = folder, free_port(), free_port()
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=mail",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                "mail.key",
                "-out",
                "mail.pem",
            ],
            cwd=folder,
            check=True,
            capture_output=True,
        )
        (folder / "password").write_text(PASSWORD + "\n")
        (folder / "password").chmod(0o600)
        self.shop_options = [
            "--smtp-url",
            f"smtp://127.0.0.1:{self.smtp_port}",
            "--smtp-user",
            "shop",
            "--smtp-password-file",
            folder / "password",
            "--smtp-ca-file",
            folder / "mail.pem",
            "--mail-from",
            "orders@shop.example",
            "--shop-name",
            "Bücher & Co",
        ]

    def running(self, tls=True, password=PASSWORD):
        security = (
            ["--smtp-tls-cert", "mail.pem", "--smtp-tls-key", "mail.key", "--smtp-require-starttls"]
            if tls
            else ["--smtp-auth-allow-insecure"]
        )
        return serving(
            self.http_port,
            [
                conda_package("mailpit", "1.30.1") / "bin" / "mailpit",
                "--smtp",
                f"127.0.0.1:{self.smtp_port}",
                "--listen",
                f"127.0.0.1:{self.http_port}",
                "--max",
                "0",
                "--quiet",
                "--disable-version-check",
                "--smtp-disable-rdns",
                "--enable-chaos",
                *security,
            ],
            cwd=self.folder,
            env={"MP_SMTP_AUTH": f"shop:{password}", "TMPDIR": str(self.folder)},
        )

    def api(self, path, body=None):
        data = None if body is None else json.dumps(body).encode()
        query = urllib.request.Request(
            f"http://127.0.0.1:{self.http_port}/api/v1{path}", data, method="PUT" if data else "GET"
        )
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(query) as response:
            return json.load(response)

    def refuse_recipients(self, code, percent=100):
        self.api("/chaos", {"Recipient": {"ErrorCode": code, "Probability": percent}})

    def wait_for_mails(self, order, count):
        def found():
            mails = self.api(f"/search?query=to:{order.email}")["messages"]
            return len(mails) >= count and mails

        return [self.api(f"/message/{mail['ID']}") for mail in wait_for(found, "the e-mails", TIMEOUT_SECONDS)]
