"""Shops for the recovery suite: real processes, a payment provider in a separate database, and the final check."""

import collections
import hashlib
import itertools
import json
import os
import re
import shlex
import shutil
import subprocess
import time
import urllib.error
import urllib.request
from typing import ClassVar

from support.database import sql_rows
from support.paths import BIN, ROOT
from support.platforms import Platform, bookstore_command, read_endpoints
from support.shop_client import with_check_digit
from support.waiting import observed, wait_for

RUNBOOK = ROOT / "docs" / "runbook"
BOOK = "bk_recovery"
CATALOGUE = f"id,title,authors,price_minor,currency,stock\n{BOOK},A Test Book,A. Writer,940,EUR,100000\n"
PROBLEM_EXITS = (0, 1, 2, 3, 5)  # of commands that report a problem

Response = collections.namedtuple("Response", "status body")


def http(url, body=None, headers=None, method=None):
    """Returns the response, with the status 0 if there is none."""
    request = urllib.request.Request(url, body and json.dumps(body).encode(), headers or {}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=10) as response:
            return observed(url, Response(response.status, response.read().decode()))
    except urllib.error.HTTPError as error:
        return observed(url, Response(error.code, error.read().decode()))
    except OSError as error:
        return observed(url, Response(0, str(error)))


def copy(source, target):
    """Replaces `target` by a copy of `source`, with its owners and modes."""
    shutil.rmtree(target, ignore_errors=True)
    subprocess.run(["cp", "-a", "--sparse=always", source, target], check=True)


def runbook_blocks():
    """Returns the commands of every block in the runbook, by page and heading."""
    blocks = {}
    for page in RUNBOOK.glob("*.md"):
        for section in re.split(r"^##+ ", page.read_text(), flags=re.MULTILINE):
            for block in re.findall(r"^```\w*\n(.*?)^```", section, re.DOTALL | re.MULTILINE):
                name = page.stem, section.splitlines()[0]
                assert name not in blocks, f"{name} has two command blocks"
                blocks[name] = [re.sub(r"\s+# .*", "", line) for line in block.splitlines()]
    return blocks


def checkout_request(buyer):
    """Returns the same body for the same buyer. Buyers share nothing that the fraud rules count."""
    number = int(hashlib.sha256(buyer.encode()).hexdigest(), 16) % 10**9
    return {
        "items": [{"book_id": BOOK, "quantity": 1}],
        "customer": {"name": "Test Buyer", "email": f"{buyer}@example.org"},
        "billing_address": {"line1": f"Main {number}", "city": "Tartu", "postal_code": "50090", "country": "EE"},
        "card": {
            "number": with_check_digit(f"424242{number:09}"),
            "expiry_month": 12,
            "expiry_year": time.gmtime().tm_year + 3,
            "cvc": "123",
        },
    }


class DatabaseServer:
    """A temporary PostgreSQL server for the providers and the external databases."""

    def __init__(self, folder):
        self._process = subprocess.Popen(
            [*bookstore_command(), "with-database", "--", "sh", "-c", 'echo "$BOOKSTORE_TEST_DATABASE"; cat'],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self._admin = self._process.stdout.readline().strip()
        self._numbers = itertools.count()
        self.template = self.create()
        subprocess.run(
            [*bookstore_command(), "migrate", "--database", self.template], check=True, stdout=subprocess.DEVNULL
        )
        (folder / "books.csv").write_text(CATALOGUE)
        subprocess.run([*bookstore_command(), "import", folder / "books.csv", "--database", self.template], check=True)

    def stop(self):
        self._process.communicate()

    def drop_databases(self):
        """Drops all databases that were created after the template."""
        for name in sql_rows(self._admin, "SELECT datname FROM pg_database WHERE datname ~ '^recovery_[1-9]'"):
            sql_rows(self._admin, f"DROP DATABASE {name} WITH (FORCE)")

    @staticmethod
    def _name(url):
        return re.search(r"dbname=(\w+)$", url)[1]

    def create(self, template=None):
        """Returns the URL of a new database: an empty one, or a copy of the unused database `template`."""
        name = f"recovery_{next(self._numbers)}"
        sql_rows(self._admin, f"CREATE DATABASE {name}" + (f" TEMPLATE {self._name(template)}" if template else ""))
        return f"{self._admin}{'&' if '?' in self._admin else '?'}dbname={name}"

    def snapshot(self, url):
        """Returns the URL of a copy of a database that is in use."""
        target = self.create()
        subprocess.run(
            ["psql", target, "-Xq1", "-v", "ON_ERROR_STOP=1"],
            check=True,
            stdout=subprocess.DEVNULL,
            input=subprocess.check_output(["pg_dump", url]),
        )
        return target

    def replace(self, url, replacement):
        """Disconnects the clients of `url`, and gives its name to the database `replacement`."""
        name = self._name(url)
        sql_rows(self._admin, f"ALTER DATABASE {name} ALLOW_CONNECTIONS false")
        sql_rows(self._admin, f"DROP DATABASE {name} WITH (FORCE)")
        sql_rows(self._admin, f"ALTER DATABASE {self._name(replacement)} RENAME TO {name}")


class Shop:
    """The operator's commands and the buyers of one shop. A subclass runs the processes."""

    def __init__(self, server):
        self.platform = Platform()
        self.folder = self.platform.state
        self.url = f"http://127.0.0.1:{self.platform.port}"
        self.provider = server.create(server.template)
        self.orders = {}  # by buyer: the ids of all orders that got 202
        self.statuses = {}  # by buyer: the status in the last response
        self.forgotten = set()  # buyers of whose first order the test has destroyed every record

    def options_for(self, words):
        """Returns the options that direct the command `words` to this shop."""
        raise NotImplementedError

    def environment(self):
        return {**os.environ, **({"BOOKSTORE_SANDBOX_DATABASE": self.provider} if self.provider else {})}

    def command(self, *words):
        words = list(map(str, words))
        return [*bookstore_command(), *words, *map(str, self.options_for(words))]

    def _execute(self, command, exits):
        result = subprocess.run(
            command, capture_output=True, text=True, env=self.environment(), timeout=300, stdin=subprocess.DEVNULL
        )
        assert result.returncode in exits, f"{shlex.join(command)}\n{result.stdout}{result.stderr}"
        return observed(shlex.join(command), result)

    def run(self, *words, exits=(0,)):
        """Runs a ./bookstore command and returns its output and errors."""
        result = self._execute(self.command(*words), exits)
        print("$", *words, "\n" + result.stdout + result.stderr)
        return result.stdout + result.stderr

    def json(self, *words):
        return json.loads(self._execute(self.command(*words, "--json"), PROBLEM_EXITS).stdout)

    def runbook(self, page, heading, exits=(0,), **placeholders):
        """Runs the block under a heading of a runbook page, and returns the output of all its commands."""
        output = ""
        for line in runbook_blocks()[page, heading]:
            line = re.sub(r"\bvar/", f"{self.folder}/var/", line)
            line = re.sub(r"\b[A-Z]{3,}\b", lambda word: shlex.quote(str(placeholders.get(word[0], word[0]))), line)
            program, *words = shlex.split(line)
            if program == "./bookstore":
                output += self.run(*words, exits=exits)
            else:
                output += self._execute(["bash", "-c", line], (0,)).stdout
        return output

    def checkout(self, buyer):
        """Sends the buyer's checkout, always with the same idempotency key. Returns the status and the error code."""
        status, body = http(
            f"{self.url}/v1/checkout",
            checkout_request(buyer),
            {"Content-Type": "application/json", "Idempotency-Key": f"recovery-suite-key-{buyer}"},
        )
        ids = self.orders.setdefault(buyer, [])
        reply = json.loads(body) if status else {}
        if status == 202 and reply["id"] not in ids:
            ids.append(reply["id"])
        self.statuses[buyer] = reply.get("status")
        return status, reply.get("code")

    def pay(self, buyer, card):
        """Places an order with the test payment method `card`. Returns its id, and a function that posts to it."""
        headers = {"Content-Type": "application/json", "Idempotency-Key": f"recovery-suite-key-{buyer}"}
        body = checkout_request(buyer)
        quote = http(f"{self.url}/v1/quotes", {"items": body["items"], "shipping_address": {"country": "EE"}}, headers)
        del body["card"]
        body |= {
            "payment": {"method": f"pm_card_{card}_{buyer}"},
            "expected_total": json.loads(quote.body)["totals"]["grand"],
        }
        order = json.loads(
            wait_for(
                lambda: (r := http(f"{self.url}/v1/checkout", body, headers)).status == 202 and r,
                f"the checkout of {buyer}",
            ).body
        )
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {order['customer_token']}"}

        def post(action, body=None):
            return http(f"{self.url}/v1/orders/{order['id']}/{action}", body, headers, method="POST").body

        wait_for(lambda: re.search("authorised|action_required", post("payment")), f"the payment of {buyer}")
        return order["id"], post

    def buy(self, *buyers):
        """Repeats each buyer's checkout until it is accepted."""
        for buyer in buyers:
            wait_for(
                lambda: (
                    self.checkout(buyer)[0] == 202 and self.statuses[buyer] not in ("awaiting_payment", "submitting")
                ),
                f"the checkout of {buyer}",
            )

    def sell(self, *buyers):
        """Like buy(), but also waits until the orders have completed."""
        self.buy(*buyers)
        self.wait_until_completed(*buyers)

    def wait_until_completed(self, *buyers):
        wait_for(lambda: {self.orders[buyer][-1] for buyer in buyers} <= self.completed(), f"the orders of {buyers}")

    def completed(self):
        return set(sql_rows(self.database, "SELECT order_id FROM orders.orders WHERE state = 'completed'"))

    def pause_execution(self):
        """Keeps accepted orders unfinished, as a backlog does."""
        self._set_breaker("open", "--reason", "test")

    def resume_execution(self):
        self._set_breaker("release")

    def _set_breaker(self, action, *options):
        command = self.command("breakers", action, "inventory/execution", *options)
        wait_for(lambda: self._execute(command, (0, 3)).returncode == 0, "the breaker override")

    def cluster(self):
        return self.json("cluster", "status")

    def wait_until_formed(self):
        """Waits until three voters have no problem, and returns the leader's id."""

        def leader():
            cluster = self.cluster()
            roles = sorted(member["role"] for member in cluster["members"] if not member["problem"])
            return roles == ["follower", "follower", "leader"] and cluster["leader"]

        return wait_for(leader, "a leader and two followers")

    def wait_until_closed(self, *codes):
        wait_for(lambda: (self.cluster()["closed"] or {}).get("code") in codes, f"the closure {codes}")
        # Until the orchestrator knows of the closure, a valid order would get 202 and wait (docs/protocol.md A12).
        invalid = checkout_request("probe")
        invalid["card"]["expiry_year"] = 2020
        wait_for(
            lambda: (
                "checkout_closed"
                in http(
                    f"{self.url}/v1/checkout",
                    invalid,
                    {"Content-Type": "application/json", "Idempotency-Key": f"closure-probe-{os.urandom(8).hex()}"},
                ).body
            ),
            "503 checkout_closed",
        )
        assert self.checkout("while-closed") == (503, "checkout_closed")
        assert not self.orders["while-closed"]
        assert http(f"{self.url}/v1/books/{BOOK}").status == 200
        wait_for(lambda: http(f"{self.url}/readyz").status == 503, "/readyz to fail")

    def captures(self):
        """Returns the provider's captures as a map from the order id to the hash of its idempotency key."""
        rows = sql_rows(
            self.provider or self.database,
            "SELECT split_part(c.key, ':', 1), encode(a.key_hash, 'hex') FROM sandbox.operation c "
            "JOIN sandbox.operation a ON a.key = replace(c.key, ':capture', ':authorise') "
            "WHERE c.kind = 'capture' AND c.outcome = 'approved'",
        )
        captures = dict(row.split("|") for row in rows)
        assert len(captures) == len(rows), "an order has two captures"
        return captures

    def verify(self, lost=(), repeat=True):
        """The final check of every test. `lost` has the buyers whose first order must be reported as lost, or is None
        if any may be. Returns the ids of the lost orders.

        Every buyer first repeats the checkout. Then no idempotency key may have two captures, and every accepted order
        must be completed, or be named by both `audit` and `reconcile`."""
        self.buy("after-recovery")
        for buyer in list(self.orders) if repeat else ():
            wait_for(lambda: self.checkout(buyer) in ((202, None), (409, "order_lost")), f"the retry of {buyer}")
        audit = self.json("audit", "--wait", 30)
        plan = self.json("reconcile", "--dry-run")
        named = {order["order_id"] for order in plan["lost_orders"]}
        assert not plan["needed"] and not audit["not_checked"]
        assert {(finding["name"], finding["subject"]) for finding in audit["findings"]} == {("lost", o) for o in named}
        if lost is not None:
            assert named == {self.orders[buyer][0] for buyer in lost}

        captures, completed = self.captures(), self.completed()
        assert all(captures.values()) and len(set(captures.values())) == len(captures), "a key has two captures"
        assert completed <= captures.keys() <= completed | named
        superseded = set(sql_rows(self.database, "SELECT order_id FROM orders.orders WHERE reason = 'superseded'"))
        for buyer, ids in self.orders.items():
            assert len(captures.keys() & ids) == 1, f"{buyer} must be charged exactly once"
            # A retry that is accepted before a rollback is detected fails in favour of the charged first order.
            duplicates = superseded & set(ids[1:]) if named & set(ids[:1]) else set()
            recorded = set(ids[1:] if buyer in self.forgotten else ids)
            assert recorded <= completed | named | duplicates, f"an order of {buyer} has disappeared"
        return named

    def print_logs(self, folder):
        for log in sorted(set(folder.glob("*.log")) - {folder / "platform.log"}):
            print(f"--- {log.name}", *log.read_text(errors="replace").splitlines()[-40:], sep="\n")


class SupervisedShop(Shop):
    """A platform that `./bookstore up` runs. It starts from a copy of the stopped state folder `template`."""

    def __init__(self, server, template=None):
        super().__init__(server)
        self.state = self.folder / "var"
        if template:
            copy(template, self.state)

    def options_for(self, words):
        if words[0] == "certificates":
            return []
        state = [] if "--state" in words else ["--state", self.state]
        return state + (["--http", self.platform.port] if words[0] == "up" or "--take-over" in words else [])

    @property
    def database(self):
        return read_endpoints(self)["database"]

    def up(self, *options, exits=(0,)):
        return self.run("up", "--detach", *options, exits=exits)

    def down(self):
        self.run("down")

    def data(self, member):
        return self.state / ("executor" if member == 1 else f"executor-{member}")

    def service(self, name):
        return next(service for service in self.json("status")["services"] if service["name"] == name)

    def wait_until_healthy(self):
        wait_for(lambda: self.json("status")["healthy"], "a healthy status")
        assert "cluster is healthy" in self.run("cluster", "why")

    def close(self):
        self.down()
        self.print_logs(self.state / "logs")
        shutil.rmtree(self.folder)


class ManualShop(Shop):
    """Services that the test starts one by one, on an external database. Suggestions is optional and never runs."""

    PORT, METRICS_PORT = 17201, 18201
    SERVICES: ClassVar = {
        "verification": "transaction_verification",
        "fraud": "fraud_detection",
        "inventory": "inventory",
        "payment": "payment",
    }

    def __init__(self, server):
        super().__init__(server)
        self.database = server.create(server.template)
        self.processes = {}
        self._hosts = {}
        self.members = [self.address(member) for member in (1, 2, 3)]
        for name in ("platform.key", "fraud.key", "admin.token"):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(os.urandom(32).hex() + "\n")

    def host(self, name):
        """Returns the loopback address of a process. The HTTP port makes it unique on this machine."""
        number = self._hosts.setdefault(name, len(self._hosts) + 1)
        return f"127.{self.platform.port // 256}.{self.platform.port % 256}.{number}"

    def address(self, name):
        return f"{self.host(name)}:{self.PORT}"

    def data(self, member):
        return self.folder / f"data-{member}"

    def log(self, name):
        return (self.folder / f"{name}.log").read_text()

    def readyz(self, name):
        return http(f"http://{self.host(name)}:{self.METRICS_PORT}/readyz")

    def options_for(self, words):
        if words[0] == "breakers":
            return ["--url", self.url, "--token-file", self.folder / "admin.token"]
        options = ["--members", ",".join(self.members)]
        if words[0] != "cluster" or words[1] == "force-new":
            options += ["--database", self.database, "--payment", self.address("payment")]
        return options

    def _launch(self, name, command):
        environment = {
            **self.environment(),
            "BOOKSTORE_DATABASE": self.database,
            "BOOKSTORE_KEY_FILE": str(self.folder / ("fraud.key" if name == "fraud" else "platform.key")),
        }
        with open(self.folder / f"{name}.log", "a") as log:
            self.processes[name] = subprocess.Popen(
                list(map(str, command)), env=environment, stdout=log, stderr=log, stdin=subprocess.DEVNULL
            )

    def start_service(self, name, program, *options):
        self._launch(
            name,
            [
                BIN / program,
                "--listen",
                self.address(name),
                "--metrics-listen",
                f"{self.host(name)}:{self.METRICS_PORT}",
                *options,
            ],
        )

    def start_member(self, member, name=None, options=None):
        """Starts an executor. All members have the same arguments, apart from their id, address and directory."""
        name = name or member
        members = ",".join(f"{number}={self.address(number)}" for number in (1, 2, 3))
        self.start_service(
            name,
            "order_executor",
            "--member",
            member,
            "--data",
            self.data(name),
            "--inventory",
            self.address("inventory"),
            "--payment",
            self.address("payment"),
            *(options or ["--members", members, "--bootstrap-expect", 3]),
        )

    def start_orchestrator(self, verification=None, wrapper=()):
        self._launch(
            "orchestrator",
            [
                *wrapper,
                BIN / "orchestrator",
                "--listen",
                self.url.removeprefix("http://"),
                "--plaintext",
                "--metrics-listen",
                f"{self.host('orchestrator')}:{self.METRICS_PORT}",
                "--admin-token-file",
                self.folder / "admin.token",
                "--executor",
                ",".join(self.members),
                "--verification",
                verification or self.address("verification"),
                *(word for name in ("fraud", "suggestions", "payment") for word in (f"--{name}", self.address(name))),
            ],
        )
        wait_for(lambda: http(f"{self.url}/healthz").status == 200, "the orchestrator")

    def start(self, *names):
        """Starts members, by their ids, and services."""
        for name in names:
            if name in self.SERVICES:
                self.start_service(name, self.SERVICES[name])
            else:
                self.start_member(name)
        for name in self.SERVICES.keys() & names:
            wait_for(lambda: http(f"http://{self.host(name)}:{self.METRICS_PORT}/readyz/local").status == 200, name)

    def up(self, members=(1, 2, 3)):
        self.start(*self.SERVICES, *members)
        self.start_orchestrator()
        if members:
            self.wait_until_formed()

    def kill(self, *names):
        processes = [self.processes.pop(name) for name in names]
        for process in processes:
            process.kill()
        for process in processes:
            process.wait()

    def verify(self, *arguments, **options):
        named = super().verify(*arguments, **options)
        assert [name for name, process in self.processes.items() if process.poll() is not None] == []
        return named

    def close(self):
        self.kill(*self.processes)
        self.print_logs(self.folder)
        shutil.rmtree(self.folder)
