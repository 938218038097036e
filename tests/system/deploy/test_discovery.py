"""Callers follow the addresses of dns:/// names. Real processes resolve them from a private /etc/hosts."""

import contextlib
import itertools
import json
import re
import signal
import subprocess
import threading
import time

import pytest

from support.database import sql_rows
from support.paths import BIN
from support.recovery_shop import DatabaseServer, ManualShop, http
from support.waiting import wait_for

SERVICES = tuple(ManualShop.SERVICES)
# The method by which a replica's share of the calls is measured.
METHODS = {
    "verification": ["Init"],
    "fraud": ["Init"],
    "inventory": ["Prepare", "Commit"],
    "payment": ["Tokenise", "Prepare", "Commit"],
}
HOSTS_BYTES = 4096


class ReplicatedShop(ManualShop):
    """A shop whose callers know only names. A replica is (service, number). Suggestions never has an address."""

    def __init__(self, server):
        super().__init__(server)
        self.listed = set()
        self._buyers = itertools.count()
        (self.folder / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
        (self.folder / "hosts").touch()
        self.publish()
        self.private_hosts = [
            "unshare",
            "--mount",
            "sh",
            "-ec",
            'mount --bind "$0/hosts" /etc/hosts; mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf; exec "$@"',
            str(self.folder),
        ]

    def environment(self):
        return {**super().environment(), "RESOLV_MULTI": "on"}

    def name(self, service):
        return f"dns:///{service}.test:{self.PORT}"

    def publish(self):
        """Overwrites the file with one write, because a bind mount does not follow a rename."""
        lines = [f"{self.host(f'{service}-{number}')} {service}.test" for service, number in self.listed]
        lines += [f"{self.host(member)} executor.test" for member in (1, 2, 3)] + ["127.0.0.1 localhost"]
        with open(self.folder / "hosts", "r+") as hosts:
            hosts.write("\n".join(lines).ljust(HOSTS_BYTES) + "\n")

    def command(self, *words):
        return self.private_hosts + super().command(*words)

    def options_for(self, words):
        if words[0] in ("audit", "reconcile"):
            return [
                "--members",
                self.name("executor"),
                "--payment",
                self.name("payment"),
                "--plaintext",
                "--database",
                self.database,
            ]
        return super().options_for(words)

    def _start_caller(self, name, program, listen, services, *options):
        self._launch(
            name,
            [
                *self.private_hosts,
                BIN / program,
                "--listen",
                listen,
                "--plaintext",
                "--metrics-listen",
                f"{self.host(name)}:{self.METRICS_PORT}",
                *options,
                *(word for service in services for word in (f"--{service}", self.name(service))),
            ],
        )

    def start_callers(self):
        members = ",".join(f"{member}={self.address(member)}" for member in (1, 2, 3))
        for member in (1, 2, 3):
            self._start_caller(
                member,
                "order_executor",
                self.address(member),
                ("inventory", "payment"),
                "--member",
                member,
                "--members",
                members,
                "--data",
                self.data(member),
            )
        self._start_caller(
            "orchestrator",
            "orchestrator",
            self.url.removeprefix("http://"),
            ("verification", "fraud", "suggestions", "payment", "executor"),
            "--admin-token-file",
            self.folder / "admin.token",
        )

    def add_replicas(self, number):
        """Starts that replica of every service, and lists it once it is ready."""
        for service, program in self.SERVICES.items():
            name = f"{service}-{number}"
            options = {
                "verification": ["--clock-host", name],
                "fraud": ["--clock-host", name, "--shared-counters", "--key-file", self.folder / "fraud.key"],
            }
            self.start_service(name, program, *options.get(service, []))
        for service in SERVICES:
            wait_for(lambda: self.readyz(f"{service}-{number}").status == 200, f"{service}-{number}")
        self.listed |= {(service, number) for service in SERVICES}
        self.publish()

    def unlist_replicas(self, number):
        self.listed -= {(service, number) for service in SERVICES}
        self.publish()

    def replicas(self, number):
        return [self.processes[f"{service}-{number}"] for service in SERVICES]

    def metric(self, process, series):
        """Returns the sum of the series that match a regular expression."""
        text = http(f"http://{self.host(process)}:{self.METRICS_PORT}/metrics").body
        return sum(map(float, re.findall(rf"^bookstore_{series} (\S+)$", text, re.MULTILINE)))

    def wait_for_instances(self, listed, available, members=(1, 2, 3)):
        callers = {
            "orchestrator": ("verification", "fraud", "payment"),
            **dict.fromkeys(members, ("inventory", "payment")),
        }
        for caller, services in callers.items():
            for service, (gauge, count) in itertools.product(services, (("", listed), ("_available", available))):
                wait_for(
                    lambda: self.metric(caller, f'rpc_instances{gauge}{{service="{service}"}}') == count,
                    f"rpc_instances{gauge} of {service} to be {count} at {caller}",
                )

    def served(self, number):
        return {
            (service, method): self.metric(f"{service}-{number}", f'rpc_served_total{{method="{method}"}}')
            for service, methods in METHODS.items()
            for method in methods
        }

    def checks(self):
        return {check["name"]: check for check in json.loads(self.readyz("orchestrator").body)["checks"]}

    def buy_once(self):
        """Sends a new buyer's checkout without a retry, and returns the buyer and the status."""
        buyer = f"buyer-{next(self._buyers)}"
        return buyer, self.checkout(buyer)

    def sell_without_retry(self, count):
        """Waits for each order, so that every order has its own two-phase commit calls."""
        for _ in range(count):
            buyer, result = self.buy_once()
            assert result == (202, None)
            wait_for(
                lambda: json.loads(http(f"{self.url}/v1/orders/{self.orders[buyer][0]}").body)["status"] == "completed",
                f"the order of {buyer}",
            )

    @contextlib.contextmanager
    def load(self):
        """Sends checkouts from three threads, and yields the growing list of their results."""
        results, stop = [], threading.Event()

        def run():
            while not stop.wait(0.05):
                results.append(self.buy_once()[1])

        threads = [threading.Thread(target=run) for _ in range(3)]
        for thread in threads:
            thread.start()
        try:
            yield results
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def wait_until_cleaned_up(self):
        wait_for(
            lambda: sql_rows(self.database, "SELECT count(*) FROM orders.cleanup_pending") == ["0"], "the cleanup", 90
        )


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    if subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode != 0:
        pytest.skip("a private /etc/hosts needs a mount namespace, and therefore root")
    server = DatabaseServer(tmp_path_factory.mktemp("catalogue"))
    yield server
    server.stop()


@pytest.fixture
def shop(server):
    """One replica of each service. The callers start first, while the names have no addresses."""
    shop = ReplicatedShop(server)
    try:
        shop.start_callers()
        wait_for(lambda: "has no addresses" in shop.readyz("orchestrator").body, "/readyz to report the names")
        shop.add_replicas(1)
        shop.wait_until_formed()
        shop.wait_for_instances(1, 1)
        shop.sell("first")
        yield shop
    finally:
        shop.close()


def test_added_replicas_share_calls_and_removed_replicas_receive_none(shop):
    shop.add_replicas(2)
    shop.wait_for_instances(2, 2)
    wait_for(lambda: {"fraud-1", "fraud-2", "payment-2"} <= shop.checks().keys(), "a check per instance")
    before, orders = shop.served(1), 150  # a fair share is below 30 % with a probability of 1e-6
    shop.sell_without_retry(orders)
    first, second = shop.served(1), shop.served(2)
    shares = {key: second[key] / (second[key] + first[key] - before[key]) for key in second}
    print("share of the second replica:", shares)
    assert all(0.3 <= share <= 0.7 for share in shares.values()), shares

    shop.unlist_replicas(1)
    shop.wait_for_instances(1, 1)
    wait_for(lambda: "fraud-1" not in shop.checks(), "the check of the removed instance to disappear")
    breakers = json.dumps(shop.json("breakers"))
    assert shop.address("fraud-2") in breakers and shop.address("fraud-1") not in breakers
    shop.sell_without_retry(20)
    assert shop.served(1) == first
    shop.wait_until_cleaned_up()
    shop.verify(repeat=False)


def test_rolling_update_fails_no_checkout_although_stopped_replicas_stay_listed(shop):
    with shop.load() as results:
        for old in (1, 2):
            shop.add_replicas(old + 1)
            shop.wait_for_instances(2, 2)
            for process in shop.replicas(old):
                process.terminate()
            assert [process.wait(30) for process in shop.replicas(old)] == [0] * len(SERVICES)
            shop.kill(*(f"{service}-{old}" for service in SERVICES))  # so that verify() does not expect them
            enough = len(results) + 30
            wait_for(lambda: len(results) >= enough, "checkouts while the old addresses refuse connections")
            shop.unlist_replicas(old)
            shop.wait_for_instances(1, 1)
    assert set(results) == {(202, None)}
    shop.wait_until_completed(*shop.orders)
    shop.verify(repeat=False)


def test_frozen_host_with_leader_stops_sales_briefly_and_then_receives_no_orders(shop):
    shop.add_replicas(2)
    shop.wait_for_instances(2, 2)
    leader = shop.wait_until_formed()
    host = [*shop.replicas(1), shop.processes[leader]]
    wasted = ("checker_restarts_total", 'rpc_calls_total{peer="payment-1"}')
    with shop.load() as results:
        wait_for(lambda: len(results) >= 20, "the first checkouts")
        for process in host:
            process.send_signal(signal.SIGSTOP)
        frozen_at = time.monotonic()
        shop.sell("after-freeze")
        resumed_seconds = time.monotonic() - frozen_at
        print(f"an order completed {resumed_seconds:.1f} s after the freeze")
        assert resumed_seconds < 15

        shop.wait_for_instances(2, 1, members={1, 2, 3} - {leader})
        shop.sell_without_retry(5)  # the calls from before the ejection end meanwhile
        before, since = [shop.metric("orchestrator", series) for series in wasted], len(results)
        time.sleep(12)  # longer than the longest ejection, and than an open breaker's wait for a probe
        assert [shop.metric("orchestrator", series) for series in wasted] == before
        assert set(results[since:]) == {(202, None)}
        assert http(f"{shop.url}/readyz").status == 200

    for process in host:
        process.send_signal(signal.SIGCONT)
    shop.wait_for_instances(2, 2)
    served = shop.served(1)
    shop.sell_without_retry(30)
    assert all(count > served[key] for key, count in shop.served(1).items())
    shop.buy(*list(shop.orders))
    shop.wait_until_completed(*shop.orders)
    shop.wait_until_cleaned_up()
    shop.verify(repeat=False)
