"""Failures and maintenance on three nodes. The scenarios share one installation, and each runs under load."""

import contextlib
import json
import time

import pytest

from load import Load, seconds_until_sales_resume
from pause_image import NAME as PAUSE_IMAGE
from release import NAME, STATELESS, Release
from waiting import wait_for

RESUME_SECONDS_MAX = 15
RETRIED_SHARE_MAX = 0.005
REPLICA_SHARE_MIN = 0.3
MEMBERS = (1, 2, 3)


@pytest.fixture(scope="module")
def release(cluster, images, tmp_path_factory):
    with cluster.namespace() as namespace:
        release = Release(cluster, namespace, images, tmp_path_factory.mktemp("release"))
        with release.diagnosed():
            release.create_secrets()
            release.install()
            release.stock_books()
        yield release


@pytest.fixture(scope="module")
def earlier_checkouts():
    """The checkouts of the scenarios that have passed. No later scenario may lose one of their orders."""
    return []


@pytest.fixture
def report(capsys):
    """Prints a figure even if the test passes."""

    def write(text):
        with capsys.disabled():
            print(f"\n    {text}", end=" ", flush=True)

    return write


@pytest.fixture
def under_load(release, earlier_checkouts, report):
    """Runs a block under load. Then the same Raft cluster must be complete, and every order sold exactly once."""

    @contextlib.contextmanager
    def run():
        with release.diagnosed():
            release.wait_until_ready()
            cluster_id = release.raft_status()["cluster_id"]
            with Load(release).running() as load:
                wait_for_sales(load)
                yield load
                release.wait_until_ready()
                wait_for_sales(load)
            report(load.summary())
            status = release.raft_status()
            assert status["cluster_id"] == cluster_id
            assert sorted(member["role"] for member in status["members"]) == ["follower", "follower", "leader"], (
                json.dumps(status)
            )
            release.check_orders(earlier_checkouts + load.checkouts)
        earlier_checkouts.extend(load.checkouts)

    return run


@contextlib.contextmanager
def cordoned(release, *nodes):
    names = [node.name for node in nodes]
    release.kubectl("cordon", *names)
    try:
        yield
    finally:
        release.kubectl("uncordon", *names)


def wait_for_sales(load, count=10):
    start = time.monotonic()
    wait_for(lambda: load.prompt_since(start) >= count, f"{count} prompt sales")


def uids(pods):
    return {pod.uid for pod in pods}


def restarted(pods):
    return [pod.name for pod in pods if pod.restarts]


def assert_token_is_valid(release, checkout):
    """Customer tokens are signed with the platform key, so this fails if that key has changed."""
    order = release.request(
        release.address,
        "GET",
        f"/v1/orders/{checkout.order_id}",
        headers={"Authorization": f"Bearer {checkout.customer_token}"},
    )
    assert json.loads(order)["lines"]


def test_first_installation_sells_without_restarts_or_privileges(release, under_load):
    """The fixture's `helm install --wait` had an empty database and no quorum, and deadlocked on neither.

    The pods read their Secrets as a non-root user through fsGroup, and no database role is a superuser.
    """
    with under_load():
        assert restarted(release.pods()) == []
        release.helm("test", NAME)
        roles = dict(release.sql("SELECT rolname, rolsuper FROM pg_roles WHERE rolname LIKE 'bookstore%'"))
        assert {"bookstore", "bookstore_payment"} <= set(roles) and set(roles.values()) == {"f"}
        connected = release.sql(
            "SELECT DISTINCT usename FROM pg_stat_activity WHERE datname = 'bookstore' AND usename IS NOT NULL"
        )
        assert {name for (name,) in connected} <= set(roles)


def test_two_replicas_each_serve_30_percent_of_the_calls(release, under_load, report):
    with under_load() as load:
        before = {pod: release.checkout_calls(pod) for pod in release.pods(*STATELESS)}
        wait_for_sales(load, 120)  # Of 120 random choices, fewer than 30 % go to one replica once in 100,000 runs.
        served = {pod: release.checkout_calls(pod) - calls for pod, calls in before.items()}
    counts = {component: [served[pod] for pod in served if pod.component == component] for component in STATELESS}
    shares = {component: [count / sum(own) for count in own] for component, own in counts.items()}
    report(", ".join(f"{component} {first:.0%} : {second:.0%}" for component, (first, second) in shares.items()))
    assert min(map(min, shares.values())) >= REPLICA_SHARE_MIN


def test_upgrade_and_rollback_replace_all_pods_with_few_retries(release, cluster, images, under_load, report):
    """Every service gets new addresses while DNS still returns the old ones. The platform key must not change."""
    new_image = images.bookstore.replace(":test", ":next")
    cluster.tag(images.bookstore, new_image)
    steps = [
        ("upgrade", lambda: release.upgrade("image.tag=next"), new_image),
        ("rollback", release.roll_back, images.bookstore),
    ]
    shares = []
    for name, change, image in steps:
        with under_load() as load:
            old = uids(release.pods(*STATELESS, "executor"))
            change()
            wait_for(lambda: not old & uids(release.pods(terminating=True)), "the old pods to end", interval_seconds=2)
            assert {pod.image for pod in release.pods(*STATELESS, "executor")} == {image}
            assert_token_is_valid(release, load.checkouts[0])
        report(f"({name})")
        shares.append(load.retried_share)
    assert max(shares) <= RETRIED_SHARE_MAX


# This must follow the upgrade: for two minutes, connection tracking sends reused client ports to the lost pods.
@pytest.mark.parametrize("node_name, has_leader", [("node-2", True), ("node-3", False)])
def test_sales_resume_within_15_seconds_after_a_node_fails(release, cluster, under_load, report, node_name, has_leader):
    """The node stays off until Kubernetes has noticed the failure and replaced the stateless pods."""
    node = next(node for node in cluster.nodes if node.name == node_name)
    with under_load() as load:
        # Otherwise a replica that the previous scenario started could still be missing from the DNS cache.
        wait_for(release.is_available, "all replicas to be available", interval_seconds=2)
        release.make_leader(
            next(member for member in MEMBERS if (release.executor(member).node == node_name) == has_leader)
        )
        wait_for_sales(load)
        report("lost: " + ", ".join(pod.component for pod in release.pods() if pod.node == node_name))
        failed = time.monotonic()
        try:
            cluster.kill_node(node)
            wait_for(
                lambda: all(pod.ready and pod.node != node_name for pod in release.pods(*STATELESS)),
                "the replacement of the node's pods",
                interval_seconds=2,
            )
        finally:
            returned = time.monotonic()
            cluster.start_node(node)
    seconds = seconds_until_sales_resume(load.checkouts, failed, returned)
    report(f"sales resumed after {seconds:.1f} s; the node was off for {returned - failed:.0f} s")
    assert seconds <= RESUME_SECONDS_MAX


def test_broken_image_replaces_one_executor_at_most_and_is_rolled_back(release, cluster, images, under_load):
    broken_image = images.bookstore.replace(":test", ":broken")
    cluster.tag(PAUSE_IMAGE, broken_image)  # It has none of the shop's programs.
    with under_load() as load:
        others = uids(release.pods()) - {release.executor(3).uid}
        # With image.tag, the hook would fail before any pod is replaced.
        release.upgrade(*(f"{component}.image.tag=broken" for component in [*STATELESS, "executor"]), wait=False)
        try:
            wait_for(
                lambda: any(pod.restarts >= 2 and pod.image == broken_image for pod in release.pods("executor")),
                "the executor's crash loop",
                interval_seconds=2,
            )
            wait_for_sales(load)
            assert others <= uids(release.pods())
        finally:
            release.roll_back()


def test_rolling_restart_waits_until_the_restarted_member_has_caught_up(release, cluster, under_load):
    """The members restart with the arguments of the first installation. The first runs, but receives no messages."""
    with under_load() as load:
        release.make_leader(1)
        old = [release.executor(member) for member in MEMBERS]
        node = next(node for node in cluster.nodes if node.name == old[2].node)
        rule = ["FORWARD", "--out-interface", "cni0", "--protocol", "tcp", "--dport", "7201", "--jump", "DROP"]
        node.run("iptables", "--insert", *rule)
        try:
            release.kubectl("rollout", "restart", f"statefulset/{NAME}-executor")
            wait_for(lambda: (pod := release.executor(3)) and pod.uid != old[2].uid and pod.running, "member 3 to run")
            wait_for_sales(load, 60)  # This takes longer than a readiness probe and minReadySeconds.
            assert not release.executor(3).ready
            assert uids(old[:2]) <= uids(release.pods("executor"))
        finally:
            node.run("iptables", "--delete", *rule)
        release.kubectl("rollout", "status", f"statefulset/{NAME}-executor", "--timeout=5m")
        assert not uids(old) & uids(release.pods("executor"))


def test_each_executor_in_turn_rejoins_with_an_empty_volume(release, under_load, report):
    """Member 1, which bootstrapped the cluster, is the leader when it loses its volume."""

    def volume(member):
        return release.kubectl("get", f"pvc/data-{NAME}-executor-{member}", "--output=jsonpath={.spec.volumeName}")

    with under_load():
        release.make_leader(1)
        for member in MEMBERS:
            old_volume, started = volume(member), time.monotonic()
            release.kubectl("delete", f"pvc/data-{NAME}-executor-{member}", f"pod/{NAME}-executor-{member}", "--now")
            release.wait_until_ready()
            report(f"member {member} was ready after {time.monotonic() - started:.0f} s")
            assert volume(member) != old_volume
            assert restarted([release.executor(member)]) == []


def test_pods_added_by_scaling_receive_calls_from_running_callers(release, under_load, report):
    with under_load():
        old, started = uids(release.pods()), time.monotonic()
        release.upgrade(*(f"{component}.replicas=3" for component in STATELESS), wait=False)
        try:
            release.wait_until_ready()
            added = [pod for pod in release.pods() if pod.uid not in old]
            assert sorted(pod.component for pod in added) == sorted(STATELESS)
            wait_for(lambda: all(release.checkout_calls(pod) >= 5 for pod in added), "calls to the new pods", 90, 2)
            report(f"all new pods served calls after {time.monotonic() - started:.0f} s")
            assert old <= uids(release.pods())
        finally:
            release.upgrade(wait=False)


def assert_executors(release, count):
    """Exactly members 1 to `count` run and vote, and the disruption budget allows one eviction."""
    release.wait_until_ready()
    wait_for(lambda: len(release.pods("executor", terminating=True)) == count, f"{count} executor pods")
    status = release.raft_status()
    assert status["quorum"] == count // 2 + 1
    assert [(member["id"], member["role"] in ("leader", "follower")) for member in status["members"]] == [
        (member + 1, True) for member in range(count)
    ], json.dumps(status)
    wait_for(lambda: allowed_evictions(release) == 1, "the disruption budget")


def allowed_evictions(release):
    budget = release.cluster.get(f"/apis/policy/v1/namespaces/{release.namespace}/poddisruptionbudgets/{NAME}-executor")
    return budget["status"]["disruptionsAllowed"]


def test_executors_grow_to_five_and_shrink_to_three_by_upgrade_and_rollback(release, under_load):
    """Members 4 and 5 first start empty, and later on their old volumes. One of them leads when they are removed."""
    with under_load() as load:
        for grow, leader, shrink in [
            (lambda: release.upgrade("executor.replicas=5"), 5, release.upgrade),
            (release.roll_back, 4, release.roll_back),
        ]:
            grow()
            assert_executors(release, 5)
            release.make_leader(leader)
            wait_for_sales(load)
            shrink()
            assert_executors(release, 3)


def test_executors_keep_their_quorum_despite_mistakes_in_resizing(release, cluster, under_load):
    """A member is down, then an upgrade is interrupted after its hook, then `kubectl scale` deletes two voters."""
    with under_load() as load:
        release.upgrade("executor.replicas=5")
        node = next(node for node in cluster.nodes if node.name == release.executor(2).node)
        with cordoned(release, node):
            release.kubectl("delete", f"pod/{NAME}-executor-2")
            with pytest.raises(RuntimeError, match="pre-upgrade hooks failed"):
                release.upgrade()
            assert "executor-2 does not respond" in release.kubectl("logs", f"job/{NAME}-prepare-resize")
        assert_executors(release, 5)

        release.operator("bookstore", "cluster", "resize", "3", "--prepare")
        assert release.raft_status()["quorum"] == 2
        release.roll_back()
        assert_executors(release, 5)

        release.kubectl("scale", f"statefulset/{NAME}-executor", "--replicas=3")
        wait_for(lambda: len(release.pods("executor", terminating=True)) == 3, "two pods to end")
        wait_for_sales(load)
        assert allowed_evictions(release) == 0
        release.upgrade(options=["--force-conflicts"])
        assert_executors(release, 3)


def test_each_node_can_be_drained_but_not_two_at_once(release, cluster, under_load):
    """The built-in PostgreSQL stays on its node, as an external database would."""

    def drain(node, selector, timeout):
        return cluster.run(
            "kubectl",
            "drain",
            node.name,
            "--delete-emptydir-data",
            f"--timeout={timeout}",
            f"--pod-selector=app.kubernetes.io/instance={NAME},app.kubernetes.io/component{selector}",
            check=False,
        )

    with under_load():
        for node, second in zip(cluster.nodes, cluster.nodes[1:] + cluster.nodes[:1]):
            with cordoned(release, node):
                result = drain(node, "!=postgres", "5m")
                assert result.returncode == 0, result.stderr
                remaining = uids(pod for pod in release.pods("executor") if pod.ready)
                with cordoned(release, second):
                    result = drain(second, "=executor", "2s")
                assert result.returncode != 0 and "disruption budget" in result.stderr
                assert len(remaining) == 2 and remaining <= uids(release.pods("executor"))
            release.wait_until_ready()


def test_pods_start_on_a_slow_node_without_restarts(release, cluster, under_load, report):
    """The whole node, with its kubelet, gets a fifth of one CPU."""
    *others, slow = cluster.nodes
    with under_load() as load:
        victims = [release.pods(component)[0] for component in ("orchestrator", "suggestions")]
        victims += [pod for pod in release.pods("executor") if pod.node == slow.name]
        old, started = uids(release.pods()), time.monotonic()
        with slow.cpu_limit(0.2), cordoned(release, *others):
            release.kubectl("delete", "pods", *(pod.name for pod in victims), "--wait=false")
            release.wait_until_ready()
            report(f"the pods were ready after {time.monotonic() - started:.0f} s")
            wait_for_sales(load, 50)
        new = [pod for pod in release.pods() if pod.uid not in old]
        assert [pod.node for pod in new] == [slow.name] * len(victims)
        assert restarted(pod for pod in release.pods() if pod.node == slow.name) == []


def test_shop_returns_after_all_pods_are_killed_at_once(release, under_load, report):
    """This is a cold start of the executors and PostgreSQL, during which DNS caches old and empty results."""
    with under_load() as load:
        old, failed = release.pods(), time.monotonic()
        release.kubectl("delete", "pods", "--all", "--now")
        release.wait_until_ready()
        wait_for_sales(load, 50)
        new = release.pods()
        assert not {pod.address for pod in old} & {pod.address for pod in new}
        assert restarted(new) == []
    report(f"sales resumed after {seconds_until_sales_resume(load.checkouts, failed):.1f} s")


def test_reinstallation_on_the_kept_volumes_keeps_cluster_and_orders(release, under_load):
    with under_load() as load:
        release.helm("uninstall", NAME, "--wait")
        wait_for(lambda: not release.pods("executor", "postgres", terminating=True), "the volumes to be unused")
        release.install()
        assert_token_is_valid(release, load.checkouts[0])
