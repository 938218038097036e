"""A shop with the default timeouts and one order per second survives processes that are alive but cannot work."""

import contextlib
import os
import re
import shutil
import signal
import socket
import time

import pytest

from support.failover_shop import SERVICES, FailoverShop, send_signal
from support.fault_proxy import FaultProxy
from support.paths import BIN
from support.recovery_shop import copy
from support.shop_client import read_metrics, request
from support.slow_shop import EXECUTORS, SlowShop, process_tree
from support.stripe_doubles import seahaven
from support.stripe_shop import APPROVED, stripe_options
from support.waiting import wait_for

MEMBER_FAULTS = ["frozen", "stuck Raft", "stuck gRPC", "stalled disk"]
MEMBER_FAULTS += [f"without {dependency}" for dependency in ("postgres", "inventory", "payment", "peers")]
INSTANCE_FAULTS = [(service, fault) for service in SERVICES for fault in ("frozen", "stuck gRPC")]
INSTANCE_FAULTS += [(service, "without postgres") for service in SERVICES if service != "verification"]

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs root to read the environment of a service")


@pytest.fixture
def start_shop(platform, monkeypatch, pytestconfig):
    # The services' users may be unable to read the build folder.
    monkeypatch.setenv("LD_PRELOAD", shutil.copy(BIN / "libchaos_process_faults.so", platform.state))
    return lambda *options: FailoverShop(platform, pytestconfig.getoption("seed"), *options)


@pytest.fixture
def shop(start_shop):
    return start_shop()


def check_sales_during_fault(shop, name, fault, diagnosis):
    assert shop.order_every_second(3) == {"accepted": 3}
    pids = shop.pids()
    with shop.fault(name, fault):
        assert shop.order_every_second(51, counted_from=20) == {"accepted": 31}
        wait_for(lambda: shop.completed() >= shop.accepted, "all accepted orders")
        assert re.search(diagnosis, "\n".join(shop.issues()), re.MULTILINE)
        if fault != "frozen":
            assert shop.probe(name, "/healthz") == (503 if fault.startswith("stuck") else 200)
        assert shop.pids() == pids
    shop.wait_until_healthy()
    shop.check_all_orders_complete()


@pytest.mark.parametrize("fault", MEMBER_FAULTS)
@pytest.mark.parametrize("role", ["leader", "follower"])
def test_faulty_member(shop, role, fault):
    leader = shop.leader()
    name = next(each for each in EXECUTORS if (each == leader) == (role == "leader"))
    check_sales_during_fault(shop, name, fault, rf"^member {EXECUTORS.index(name) + 1} \(")


@needs_root
@pytest.mark.parametrize(("service", "fault"), INSTANCE_FAULTS)
def test_faulty_instance_with_a_spare(shop, service, fault):
    with contextlib.ExitStack() as cleanup:
        shop.start_spare(service, cleanup)
        check_sales_during_fault(shop, service, fault, f"^{service} is ")


@needs_root
def test_diagnosis_names_an_inventory_instance_that_the_supervisor_does_not_run(shop):
    with contextlib.ExitStack() as cleanup:
        spare = shop.start_spare("inventory", cleanup)
        spare.send_signal(signal.SIGSTOP)
        assert shop.order_every_second(51, counted_from=20) == {"accepted": 31}
        assert f"inventory at {shop.addresses['inventory'][1]} fails" in "\n".join(shop.issues())
        spare.send_signal(signal.SIGCONT)
        shop.wait_until_healthy()
        shop.check_all_orders_complete()


@needs_root
def test_payment_without_its_provider_beside_a_spare(platform, start_shop):
    with seahaven() as double, FaultProxy(double) as proxy, contextlib.ExitStack() as cleanup:
        cleanup.callback(proxy.shutdown)
        shop = start_shop(*stripe_options(platform, proxy.url))
        shop.payment_method = lambda buyer: double.payment_method(APPROVED)
        shop.addresses["stripe"] = [f"127.0.0.1:{proxy.server_port}"]
        shop.start_spare("payment", cleanup)

        def requests_for_orders():
            return re.findall(r'stripe_requests_total{operation="(?!list).*', read_metrics(platform, "payment"))

        with shop.fault("payment", "without stripe"):
            shop.order_every_second(20)
            assert shop.order_every_second(15) == {"accepted": 15}
            requests = requests_for_orders()  # Those from before the ejection have timed out by now.
            assert shop.order_every_second(16) == {"accepted": 16}
            wait_for(lambda: shop.completed() >= shop.accepted, "all accepted orders")
            assert requests and requests_for_orders() == requests
            assert any(issue.startswith("payment is degraded: stripe") for issue in shop.issues())
            assert shop.probe("payment", "/healthz") == 200
        shop.wait_until_healthy()
        shop.check_all_orders_complete()


@pytest.mark.parametrize("fault", ["refuses connections", "never responds"])
def test_shop_starts_without_its_provider_and_is_not_ready(platform, fault):
    with socket.socket() as stripe:
        stripe.bind(("127.0.0.1", 0))
        if fault == "never responds":
            stripe.listen()
        output = platform.up(*stripe_options(platform, f"http://127.0.0.1:{stripe.getsockname()[1]}"))
    assert "WARNING: payment cannot use Stripe" in output and "ready in" not in output
    wait_for(lambda: request(platform, "GET", "/readyz").status == 503, "an unready shop")
    assert request(platform, "GET", "/readyz/local").status == 200
    assert "payment is degraded: stripe" in platform.run("status", check=False)


@pytest.mark.parametrize("name", ["verification", "inventory", "payment", "orchestrator"])
def test_only_instance_is_restarted(shop, name):
    pids = shop.pids()
    with shop.fault(name, "frozen"):
        shop.order_every_second(45)
        assert shop.pids() == pids
        assert shop.order_every_second(30, counted_from=28) == {"accepted": 2}
        wait_for(lambda: shop.completed() >= shop.accepted, "all accepted orders", seconds=5)
    assert [each for each, pid in shop.pids().items() if pid != pids[each]] == [name]
    assert "hanging_service_killed" in shop.platform.run("logs", "supervisor")
    shop.check_all_orders_complete()


def test_orchestrator_with_a_stuck_http_loop_is_restarted(shop):
    pid = shop.pid("orchestrator")
    with shop.fault("orchestrator", "stuck HTTP"):
        wait_for(lambda: shop.pid("orchestrator") != pid, "a restart", seconds=80, interval_seconds=1)
    shop.wait_until_healthy()
    assert shop.buy() == "accepted"


def test_slow_provider_and_overridden_breakers_cause_no_election(platform, start_shop):
    shop = start_shop()
    (platform.state / "payment.environment").write_text("BOOKSTORE_SANDBOX_LATENCY=10s")
    shop.kill("payment")
    shop.wait_until_healthy()
    term = shop.term()
    shop.order_every_second(45)
    assert shop.completed() < 35, "the provider must be slow"
    assert shop.probe("payment", "/healthz") == 200
    for target in ("inventory/execution", "payment/execution"):
        platform.run("breakers", "open", target, "--reason", "test")
    shop.order_every_second(30)
    assert shop.term() == term


def test_closed_checkout_causes_no_election(platform, pytestconfig):
    shop = SlowShop(platform, pytestconfig.getoption("seed"))
    platform.run("down")
    copy(platform.state / "postgres", platform.state / "old")
    platform.up()
    assert shop.buy() == "accepted"
    wait_for(shop.completed, "the order")
    platform.run("down")
    copy(platform.state / "old", platform.state / "postgres")
    assert "WARNING: checkout is closed" in platform.up()
    wait_for(shop.leader, "a leader")
    sales = shop.sell(rate=1, seconds=45)
    assert sales.responses == {"checkout_closed": 45} and sales.new_terms == 0


@pytest.mark.parametrize("dependency", ["postgres", "inventory"])
def test_shared_outage_of_five_minutes(shop, dependency):
    pids, term, completed = shop.pids(), shop.term(), shop.completed()
    with contextlib.ExitStack() as faults:
        if dependency == "postgres":
            faults.enter_context(shop.fault("postgres", "frozen"))
        else:
            for caller in ("orchestrator", *EXECUTORS):
                faults.enter_context(shop.fault(caller, "without inventory"))
        shop.order_every_second(300)
        assert {shop.probe(name, "/healthz") for name in SERVICES + EXECUTORS} == {200}
    returned_at = time.monotonic()
    wait_for(lambda: shop.buy() == "accepted", "an accepted order", interval_seconds=1)
    shop.accepted += 1
    wait_for(lambda: shop.completed() > completed, "the first completed order")
    first_seconds = time.monotonic() - returned_at
    wait_for(lambda: shop.completed() >= shop.accepted, "the new order and all that have waited")
    seconds, elections = time.monotonic() - returned_at, shop.term() - term
    print(f"sales resumed after {first_seconds:.1f} s and caught up after {seconds:.1f} s; {elections:.0f} elections")
    assert seconds <= 10 and elections <= 5 and shop.pids() == pids
    shop.check_all_orders_complete()


@pytest.mark.parametrize("service", ["verification", "payment"])
def test_breaker_opens_and_admits_a_lone_checkout_after_the_recovery(shop, service):
    with shop.fault(service, "frozen"):
        assert "accepted" not in shop.order_every_second(35)
        # Only a breaker that has opened can be half open.
        assert re.search(rf"{service}.*checkout.* (half.)?open", shop.platform.run("breakers", check=False))
    time.sleep(6)  # The promised time, without any call.
    assert shop.buy() == "accepted"


def test_suspension_of_the_whole_shop_restarts_nothing(shop):
    pids, processes = shop.pids(), list(process_tree(shop.platform.json("status")["pid"]))
    for pid in processes:
        send_signal(pid, signal.SIGSTOP)
    time.sleep(70)
    os.kill(processes[0], signal.SIGCONT)
    time.sleep(8)  # The supervisor resumes first, and its probes fail.
    for pid in processes:
        send_signal(pid, signal.SIGCONT)
    shop.wait_until_healthy()
    assert shop.pids() == pids


def test_stalled_member_is_unready_and_only_it_can_be_removed(shop):
    leader = shop.leader()
    stalled, healthy = (name for name in EXECUTORS if name != leader)
    with shop.fault(stalled, "stalled disk"):
        assert "removed" not in shop.platform.run("cluster", "remove", EXECUTORS.index(healthy) + 1, check=False)
        wait_for(lambda: shop.probe(stalled, "/readyz/local") == 503, "an unready member")
        assert shop.probe(healthy, "/readyz/local") == 200
        with shop.fault(healthy, "stalled disk"):
            assert shop.order_every_second(14, counted_from=12) == {"no_leader": 2}
        wait_for(lambda: shop.probe(healthy, "/readyz/local") == 200, "a ready member")
        shop.platform.run("cluster", "remove", EXECUTORS.index(stalled) + 1)
        assert shop.order_every_second(3) == {"accepted": 3}
        wait_for(lambda: shop.completed() >= shop.accepted, "all accepted orders")


def test_shop_opens_after_each_of_20_resizes(platform, pytestconfig):
    shop = SlowShop(platform, pytestconfig.getoption("seed"))
    size = 3
    for _ in range(20):
        size = shop.random.choice([other for other in (1, 3, 5) if other != size])
        for options in (["--executors", size], []):
            platform.run("down")
            assert "ready in" in platform.up(*options)
        assert len(platform.json("cluster", "status")["members"]) == size
    # Only now, because an order's entries would make the commit index durable.
    assert shop.buy() == "accepted"
