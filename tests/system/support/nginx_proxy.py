"""Runs the nginx configuration of docs/security.md in front of a shop, for tests."""

import contextlib
import http.client
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import uuid

from support.documents import code_blocks
from support.paths import ROOT
from support.ports import free_ports
from support.shop_client import checkout_body
from support.waiting import wait_for


def documented_configuration(replacements):
    (text,) = code_blocks((ROOT / "docs" / "security.md").read_text(), "nginx")
    for old, new in replacements.items():
        assert old in text
        text = text.replace(old, str(new))
    return text


class Proxy:
    def __init__(self, folder, shop, replacements):
        self.folder = folder
        self.certificate = folder / "shop.pem"
        self.http_port, self.port = free_ports(2)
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
                "-days",
                "1",
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=DNS:localhost",
                "-keyout",
                folder / "shop.key",
                "-out",
                self.certificate,
            ],
            check=True,
            capture_output=True,
        )
        # Both listeners move to IPv4 loopback addresses, because a test machine may have no IPv6.
        site = documented_configuration(
            {
                "127.0.0.1:8080": f"127.0.0.1:{shop.port}",
                "listen 80": f"listen 127.0.0.1:{self.http_port}",
                "[::]:80": f"127.0.0.2:{self.http_port}",
                "listen 443": f"listen 127.0.0.1:{self.port}",
                "[::]:443": f"127.0.0.2:{self.port}",
                "/etc/ssl/shop.example.pem": self.certificate,
                "/etc/ssl/private/shop.example.key": folder / "shop.key",
                "shop.example": "localhost",
                **replacements,
            }
        )
        paths = "".join(
            f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        )
        (folder / "nginx.conf").write_text(
            f"daemon off; pid {folder}/nginx.pid; events {{}}\nhttp {{ access_log off; {paths}\n{site}}}\n"
        )

    def connect(self):
        context = ssl.create_default_context(cafile=self.certificate)
        return http.client.HTTPSConnection("localhost", self.port, context=context, timeout=10)

    def send(self, method, path, body=None, headers=None):
        """Returns the response as soon as its headers have arrived."""
        connection = self.connect()
        connection.request(method, path, body, headers or {})
        return connection.getresponse()

    def checkout(self, headers=None):
        response = self.send(
            "POST",
            "/v1/checkout",
            json.dumps(checkout_body()),
            {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4()), **(headers or {})},
        )
        order = json.load(response)
        assert response.status == 202, order
        return order


@contextlib.contextmanager
def running_proxy(shop, replacements=None):
    with tempfile.TemporaryDirectory(prefix="bookstore-nginx-") as folder:
        os.chmod(folder, 0o755)  # for nginx's worker user
        proxy = Proxy(pathlib.Path(folder), shop, replacements or {})
        nginx = subprocess.Popen(
            [shutil.which("nginx") or "/usr/sbin/nginx", "-e", "stderr", "-c", f"{folder}/nginx.conf"]
        )
        try:
            wait_for(lambda: nginx.poll() is not None or (proxy.folder / "nginx.pid").exists(), "nginx")
            assert nginx.poll() is None, "nginx rejected the configuration"
            yield proxy
        finally:
            nginx.terminate()
            nginx.wait()
