"""Installs three independent imitations of Stripe into .cache/stripe, and runs them on loopback (docs/adr/0091)."""

import contextlib
import fcntl
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import urllib.parse

from support.browser_tests import node_runs_playwright
from support.installation import install_conda
from support.paths import ROOT
from support.waiting import wait_for

HERE = pathlib.Path(__file__).resolve().parent
CACHE = ROOT / ".cache" / "stripe"
SECRET_KEY = "sk_test_123"
# Debian 12 has none of them. stripe-mock needs Go 1.22, seahaven Python 3.14, and Playwright Node.js 20.
GO = "go-nocgo=1.26.3"
PYTHON = "python=3.14.8"
NODE = "nodejs=22.22.3"
STRIPE_MOCK = "github.com/stripe/stripe-mock@v0.203.0"  # Go verifies it against its checksum database.


def _installed(name, pins, install):
    """Calls install(folder) unless the folder was installed with the same pins, and returns the folder."""
    folder, stamp = CACHE / name, CACHE / name / "pins"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != pins:
            shutil.rmtree(folder, ignore_errors=True)
            install(folder)
            stamp.write_text(pins)
    return folder


def conda_package(name, version):
    """Installs a package from conda-forge unless it is in the cache, and returns its environment's folder."""
    return _installed(name, version, lambda folder: install_conda(folder, f"{name}={version}"))


def _python_with(requirements_name, create_environment):
    name, requirements = requirements_name.split(".")[0], HERE / requirements_name

    def install(folder):
        create_environment(folder)
        subprocess.run(
            [
                folder / "bin" / "python",
                "-m",
                "pip",
                "install",
                "--quiet",
                "--disable-pip-version-check",
                "--require-hashes",
                "-r",
                requirements,
            ],
            check=True,
        )

    return _installed(name, PYTHON + requirements.read_text(), install) / "bin" / "python"


def _build_stripe_mock(folder):
    with tempfile.TemporaryDirectory(dir=CACHE) as work:
        install_conda(f"{work}/compiler", GO)
        environment = {name: value for name, value in os.environ.items() if name != "GOROOT"} | {
            "GOBIN": str(folder),
            "GOPATH": f"{work}/path",
            "GOCACHE": f"{work}/cache",
            "CGO_ENABLED": "0",
        }
        subprocess.run([f"{work}/compiler/bin/go", "install", "-modcacherw", STRIPE_MOCK], env=environment, check=True)


def path_with_npm():
    """Returns a PATH that has npm, and installs Node.js if the current one has none that runs Playwright."""
    if node_runs_playwright():
        return os.environ["PATH"]
    return f"{_installed('node', NODE, lambda folder: install_conda(folder, NODE)) / 'bin'}:{os.environ['PATH']}"


class Double:
    """A client of a running double."""

    def __init__(self, port, prefix=""):
        self.port, self.prefix = port, prefix
        self.url = f"http://127.0.0.1:{port}{prefix}"

    def send(self, method, target, body=b"", headers=None):
        """Returns the status and the parsed body."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)
        with contextlib.closing(connection):
            connection.request(
                method,
                self.prefix + target,
                body,
                headers
                or {"Authorization": f"Bearer {SECRET_KEY}", "Content-Type": "application/x-www-form-urlencoded"},
            )
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "{}")

    def post(self, path, form=None, check=True):
        status, body = self.send("POST", path, urllib.parse.urlencode(form or {}))
        assert status == 200 or not check, body
        return body

    def get(self, target):
        status, body = self.send("GET", target)
        assert status == 200, body
        return body

    def payment_method(self, number):
        """Does what Stripe.js does with a card, and returns the id."""
        return self.post(
            "/v1/payment_methods",
            {"type": "card", "card[number]": number, "card[exp_month]": 12, "card[exp_year]": 2040, "card[cvc]": 123},
        )["id"]

    def all_of(self, kind):
        """Returns all objects of a list, such as payment_intents."""
        page = self.get(f"/v1/{kind}?limit=100")
        objects = page["data"]
        while page["has_more"]:
            page = self.get(f"/v1/{kind}?limit=100&starting_after={objects[-1]['id']}")
            objects += page["data"]
        return objects


@contextlib.contextmanager
def _running(command_for_port, prefix="", port=0):
    with socket.create_server(("127.0.0.1", port)) as probe:
        port = probe.getsockname()[1]

    def is_listening():
        assert process.poll() is None, "the double has exited"
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    with subprocess.Popen(command_for_port(port), stdout=subprocess.DEVNULL) as process:
        try:
            wait_for(is_listening, "the double's port", 120)
            yield Double(port, prefix)
        finally:
            process.kill()


def stripe_mock():
    """Stripe's own mock. It validates requests against Stripe's schema, and has no state."""
    program = _installed("stripe-mock", STRIPE_MOCK, _build_stripe_mock) / "stripe-mock"
    return _running(
        lambda port: [program, "-strict-version-check", "-http-addr", f"127.0.0.1:{port}", "-https-addr", "127.0.0.1:0"]
    )


def seahaven():
    """Has Stripe's state machine, error codes and idempotency keys. It cannot complete a challenge."""
    python = _python_with("seahaven.requirements.txt", lambda folder: install_conda(folder, PYTHON, "pip"))
    main = """
import dataclasses, seahaven.http, seahaven_stripe_world.http_api
def handle(context, request):  # The double does not know this parameter. stripe-mock validates it.
    request = dataclasses.replace(request, body=request.body.replace(b"use_stripe_sdk=true", b""))
    return seahaven_stripe_world.http_api.handle(context, request)
seahaven.http.main(seahaven_stripe_world.world, handle)"""
    return _running(
        lambda port: [
            python,
            "-c",
            main,
            "--host",
            "127.0.0.1",
            "--port",
            str(port),
            "--reset-options",
            '{"startup": {"livemode": false}}',
        ],
        "/worlds/shop",
    )


def localstripe(port=0):
    """Completes challenges and sends signed webhooks. It ignores idempotency keys and captures a canceled intent."""
    python = _python_with(
        "localstripe.requirements.txt",
        lambda folder: subprocess.run([sys.executable, "-m", "venv", folder], check=True),
    )
    # Its own command listens on every address and writes its state to a shared file.
    main = """
import sys
from aiohttp import web
from localstripe import resources, server
resources.Store.dump_to_disk = lambda self: None
async def known_parameters(request, read=server.get_post_data, **options):  # stripe-mock validates the others.
    data = await read(request, **options)
    return {name: data[name] for name in data if name not in ("description", "shipping", "use_stripe_sdk")}
server.get_post_data = known_parameters
web.run_app(server.app, host="127.0.0.1", port=int(sys.argv[1]))"""
    return _running(lambda port: [python, "-c", main, str(port)], port=port)
