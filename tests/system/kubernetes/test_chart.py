"""Checks what the Helm chart renders. No pod runs, and only the last test needs an API server."""

import itertools
import json
import re
import subprocess

import pytest
import yaml

from support.paths import BIN, ROOT

CHART = ROOT / "deploy/helm/bookstore"
IMAGE = "--set=image.repository=registry.example:5000/bookstore"
BUILT_IN = [
    IMAGE,
    "--set=postgres.enabled=true,postgres.image.repository=postgres,postgres.image.tag=v1",
    "--set=operator.enabled=true",
]
EXTERNAL = [IMAGE, f"--values={CHART}/examples/cloudnative-pg-values.yaml"]
STATELESS = ["orchestrator", "verification", "fraud", "suggestions", "inventory", "payment"]
CONTROLLER = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "proxy"}}}
OPTIONS = {
    "imagePullSecrets": [{"name": "registry"}],
    "secretPrefix": "other",
    "sampleCatalogue": True,
    "dnsCacheSeconds": 5,
    "failurePolicy": (ROOT / "data/failure_policy.json").read_text(),
    "fraudRules": (ROOT / "data/fraud_rules.json").read_text(),
    "env": {"BOOKSTORE_LOG_LEVEL": "debug", "OTEL_EXPORTER_OTLP_HEADERS": {"secretKeyRef": {"name": "a", "key": "b"}}},
    "podAnnotations": {"team": "shop"},
    "nodeSelector": {"pool": "shop"},
    "tolerations": [{"key": "pool", "operator": "Exists"}],
    "spread": {"zones": "DoNotSchedule"},
    **{component: {"autoscaling": {"enabled": True}} for component in STATELESS},
    "executor": {
        "replicas": 5,
        "storage": {"className": "fast"},
        "image": {"tag": "v2"},
        "env": {"BOOKSTORE_SNAPSHOT_EVERY": 1000000, "BOOKSTORE_LOG_LEVEL": "warning"},
    },
    "operator": {"enabled": True},
    "service": {"type": "LoadBalancer", "annotations": {"internal": "true"}},
    "ingress": {"enabled": True, "host": "shop.example", "className": "proxy", "tlsSecret": "shop-tls"},
    "trustedProxies": ["10.244.0.0/16", "fd00::/8"],
    "networkPolicy": {"shopFrom": [CONTROLLER]},
    "shopSettingsConfigMap": "shop-settings",
    "paymentTimeoutSeconds": 600,
    "tracing": {"endpoint": "http://collector.monitoring:4318"},
}
ALL_OPTIONS = [*EXTERNAL, *(f"--set-json={name}={json.dumps(value)}" for name, value in OPTIONS.items())]
STRIPE = [
    *ALL_OPTIONS,
    "--set=stripe.enabled=true,stripe.publishableKey=pk_live_1,stripe.secretName=keys",
    "--set=networkPolicy.stripeTo[0].ipBlock.cidr=192.0.2.0/24",
]
MAIL = [
    "--set=mail.smtpUrl=smtp://mail.example:587,mail.user=shop,mail.secretName=mail,mail.from=shop@example.org",
    "--set=templatesConfigMap=templates",
]


class Helm:
    def __init__(self, program):
        self._program = program

    def run(self, *arguments):
        return subprocess.run([self._program, *arguments], capture_output=True, text=True)

    def text(self, *options, release="shop"):
        result = self.run("template", release, CHART, *options)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def objects(self, *options):
        return [each for each in yaml.load_all(self.text(*options), yaml.CSafeLoader) if each]

    def pods(self, *options):
        return pods_of(self.objects(*options))


@pytest.fixture(scope="module")
def helm(kubernetes_programs):
    return Helm(kubernetes_programs / "helm")


def of_kind(objects, kind):
    return [each for each in objects if each["kind"] == kind]


def pods_of(objects):
    """Returns the pod or pod template of each component."""
    pods = [each["spec"]["template"] for each in objects if "template" in each.get("spec", {})]
    pods += of_kind(objects, "Pod")
    return {pod["metadata"]["labels"]["app.kubernetes.io/component"]: pod for pod in pods}


def variables(pod):
    return {each["name"]: each.get("value") for each in pod["spec"]["containers"][0].get("env", [])}


def port_numbers(pod):
    return [port["containerPort"] for port in pod["spec"]["containers"][0].get("ports", [])]


def selects(selector, labels):
    assert set(selector) == {"matchLabels"}
    return selector["matchLabels"].items() <= labels.items()


def admits(objects, target, port, labels, namespace=None):
    """Evaluates the network policies for a connection from a pod with `labels`, by default in the same namespace."""

    def peer_matches(peer):
        ((kind, selector),) = peer.items()
        if kind == "podSelector":
            return namespace is None and selects(selector, labels)
        return selects(selector, {"kubernetes.io/metadata.name": namespace})

    policies = [
        each["spec"]
        for each in of_kind(objects, "NetworkPolicy")
        if selects(each["spec"]["podSelector"], target["metadata"]["labels"])
    ]
    rules = [rule for policy in policies for rule in policy.get("ingress", [])]
    return not policies or any(
        (not rule.get("ports") or {"port": port} in rule["ports"])
        and (not rule.get("from") or any(map(peer_matches, rule["from"])))
        for rule in rules
    )


def permitted_calls():
    """Returns the pairs of caller and service in the policies that the services enforce."""
    hosts = {
        "clean_up": ["verification", "fraud", "suggestions"],
        "transaction_verification": ["verification"],
        "fraud_detection": ["fraud"],
        "order_executor": ["executor"],
    }
    calls = set()
    for file in ROOT.glob("proto/bookstore/*/v1/*.proto"):
        package, source = file.parts[-3], file.read_text()
        lists = re.findall(r"callers: \[(.*?)\]", source)
        assert len(lists) == len(re.findall(r"^\s*rpc ", source, re.MULTILINE)), file
        callers = re.findall(r"\w+", " ".join(lists).lower())
        calls.update(itertools.product(callers, hosts.get(package, [package])))
    return calls


@pytest.mark.parametrize("options", [BUILT_IN, ALL_OPTIONS, STRIPE + MAIL], ids=["built_in", "all_options", "selling"])
def test_chart_passes_strict_lint(helm, options):
    result = helm.run("lint", "--strict", CHART, *options)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize(
    "value, url, path",
    [("", "https://shop.example", "/"), ("https://shop.example/books/", "https://shop.example/books", "/books")],
)
def test_public_url_reaches_the_orchestrator_and_the_ingress(helm, value, url, path):
    objects = helm.objects(*ALL_OPTIONS, f"--set=publicUrl={value},shopName=Quill & Co: books")
    settings = variables(pods_of(objects)["orchestrator"])
    assert (settings["BOOKSTORE_PUBLIC_URL"], settings["BOOKSTORE_SHOP_NAME"]) == (url, "Quill & Co: books")
    assert of_kind(objects, "Ingress")[0]["spec"]["rules"][0]["http"]["paths"][0]["path"] == path


def test_app_version_is_the_version_of_the_programs():
    version = re.search(r"project\(bookstore VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
    assert yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"] == version


@pytest.mark.parametrize(
    "mistake, message",
    [
        ("image.repository=", "image.repository is empty"),
        ("image.repository=bookstore:v1", "/image/repository"),
        ("database.host=", "There is no database"),
        ("database.host=postgresql://db/bookstore", "/database/host"),
        ("database.password=secret", "'password' not allowed"),
        ("postgres.enabled=true", "choose one database"),
        ("postgres.enabled=true,database.host=,database.caSecret=", "needs postgres.image.repository"),
        *((f"executor.replicas={count}", "must be one of 3, 5") for count in (0, 1, 4, 7)),
        ("executor.autoscaling.enabled=true", "'autoscaling' not allowed"),
        ("payment.replica=3", "'replica' not allowed"),
        ("payment.resources.limits.memory=512m", "/payment/resources/limits/memory"),
        ("fraud.replicas=9,fraud.autoscaling.enabled=true", "fraud.autoscaling.maxReplicas is below"),
        ("ingress.enabled=true", "needs ingress.host"),
        ("ingress.enabled=true,ingress.host=shop.example", "needs trustedProxies"),
        ("ingress.enabled=true,ingress.host=shop.example,trustedProxies={10.0.0.0/8}", "without TLS"),
        ("trustedProxies={10.0.0.0/99}", "/trustedProxies/0"),
        ("env.BOOKSTORE_LISTEN=0.0.0.0:1", "Remove BOOKSTORE_LISTEN"),
        ("fraud.env.BOOKSTORE_SHUTDOWN_DELAY=5m", "Remove BOOKSTORE_SHUTDOWN_DELAY"),
        ("payment.replicas=0,payment.autoscaling.enabled=true", "needs a minimum"),
        ("failurePolicy=\\{oops", "failurePolicy is not a JSON object"),
        ("trustedProxies={0.0.0.0/0}", "/trustedProxies/0"),
        ("failurePolicy=policy.json", "/failurePolicy"),
        ("mail.user=shop", "set mail.smtpUrl"),
        ("mail.smtpUrl=smtp://shop:secret@mail.example", "the password belongs in a Secret"),
        ("mail.smtpUrl=smtp://mail.example,mail.user=shop", "need each other"),
        ("mail.smtpUrl=smtp://mail.example", "set publicUrl"),
        ("stripe.publishableKey=pk_test_1", "set stripe.enabled=true"),
        ("stripe.enabled=true,stripe.publishableKey=sk_test_1", "must start with pk_test_"),
        ("stripe.enabled=true,stripe.publishableKey=pk_test_1", "needs stripe.secretName"),
        ("stripe.enabled=true,stripe.publishableKey=pk_live_1,stripe.secretName=keys", "set shopSettingsConfigMap"),
        ("tracing.sampleRatio=10", "/tracing/sampleRatio"),
    ],
)
def test_mistake_in_the_values_is_rejected_and_named(helm, mistake, message):
    result = helm.run("template", "shop", CHART, *EXTERNAL, f"--set={mistake}")
    assert result.returncode != 0
    assert message in result.stderr


@pytest.mark.parametrize("release", ["1shop", "my.shop", "s" * 41])
def test_release_name_that_cannot_start_a_service_name_is_rejected(helm, release):
    assert "The release name is part of DNS names" in helm.run("template", release, CHART, *EXTERNAL).stderr


@pytest.mark.parametrize("options", [BUILT_IN, ALL_OPTIONS], ids=["built_in", "all_options"])
def test_rendering_is_deterministic_and_creates_no_secret(helm, options):
    assert len({helm.text(*options) for _ in range(3)}) == 1
    assert not of_kind(helm.objects(*options), "Secret")


def test_new_version_renames_the_migration_and_keeps_the_database_running(helm):
    old = helm.objects(*BUILT_IN)
    new = helm.objects(*BUILT_IN, "--set=image.tag=v2,env.BOOKSTORE_LOG_LEVEL=debug,podAnnotations.team=shop")
    assert of_kind(old, "Job")[0]["metadata"]["name"] != of_kind(new, "Job")[0]["metadata"]["name"]
    assert [name for name, pod in pods_of(old).items() if pod == pods_of(new)[name]] == ["postgres"]


def test_values_of_one_component_override_the_global_ones_only_there(helm):
    pods = helm.pods(*ALL_OPTIONS)
    assert [name for name, pod in pods.items() if pod["spec"]["containers"][0]["image"].endswith(":v2")] == ["executor"]
    assert [name for name, pod in pods.items() if variables(pod)["BOOKSTORE_LOG_LEVEL"] != "debug"] == ["executor"]
    assert variables(pods["executor"])["BOOKSTORE_SNAPSHOT_EVERY"] == "1000000"


def test_service_gets_only_its_own_secret_and_database_role(helm):
    pods = helm.pods(*BUILT_IN)
    assert not any(pod["spec"]["automountServiceAccountToken"] for pod in pods.values())
    for name in [*STATELESS, "executor"]:
        volumes = pods[name]["spec"]["volumes"]
        assert [each["secret"]["secretName"] for each in volumes if "secret" in each] == [f"shop-{name}"]
        if name != "verification":
            assert variables(pods[name])["BOOKSTORE_DATABASE"].startswith(f"postgresql://bookstore_{name}@")


def test_each_stripe_secret_reaches_one_service_and_the_payment_pods_share_the_rate_limit(helm):
    objects = helm.objects(*STRIPE)
    pods = pods_of(objects)
    mounted = {
        name: [item["key"] for item in volume["secret"]["items"]]
        for name, pod in pods.items()
        for volume in pod["spec"]["volumes"]
        if volume.get("secret", {}).get("secretName") == "keys"
    }
    assert mounted == {"payment": ["secret.key"], "orchestrator": ["webhook.secret"]}
    assert variables(pods["payment"])["BOOKSTORE_STRIPE_REQUESTS_PER_SECOND"] == str(80 // 3)
    assert "test" not in pods
    (egress,) = [each["spec"]["egress"] for each in of_kind(objects, "NetworkPolicy") if "egress" in each["spec"]]
    assert egress[0] == {"ports": [{"port": 443}], "to": [{"ipBlock": {"cidr": "192.0.2.0/24"}}]}
    assert {each["port"] for each in egress[1]["ports"]} == {53, 5432, 4318}


def test_smtp_password_and_templates_reach_only_the_orchestrator(helm):
    pods = helm.pods(*STRIPE, *MAIL)
    for wanted in ("mail", "templates"):
        assert [
            name for name, pod in pods.items() if wanted in [volume["name"] for volume in pod["spec"]["volumes"]]
        ] == ["orchestrator"]


def test_every_variable_is_an_option_of_its_service(helm):
    """A service only warns of unknown variables, so a renamed option could go unnoticed."""
    pods = helm.pods(*STRIPE, *MAIL)
    for name in [*STATELESS, "executor"]:
        program = BIN / pods[name]["spec"]["containers"][0]["command"][0]
        known = set(re.findall(r"BOOKSTORE_\w+", subprocess.check_output([program, "--help"], text=True)))
        assert {each for each in variables(pods[name]) if each.startswith("BOOKSTORE_")} <= known


def test_stopped_shop_runs_only_the_database_and_the_operator(helm):
    objects = helm.objects(*BUILT_IN, "--set=stopped=true,payment.autoscaling.enabled=true")
    workloads = [each for kind in ("Deployment", "StatefulSet", "Job") for each in of_kind(objects, kind)]
    running = {each["metadata"]["name"] for each in workloads if each["spec"].get("replicas") != 0}
    assert running == {"shop-postgres", "shop-operator", "shop-prepare-resize"}  # The hook ends before the shop stops.
    assert not of_kind(objects, "HorizontalPodAutoscaler")


def test_pod_monitor_gives_every_service_a_job_that_the_alerts_match(helm):
    objects = helm.objects(*BUILT_IN, "--set=podMonitor.enabled=true,podMonitor.labels.release=prometheus")
    (monitor,) = of_kind(objects, "PodMonitor")
    assert monitor["metadata"]["labels"]["release"] == "prometheus"
    for name in [*STATELESS, "executor"]:
        labels = pods_of(objects)[name]["metadata"]["labels"]
        assert selects(monitor["spec"]["selector"], labels)
        job = labels[monitor["spec"]["jobLabel"]]
        assert job.startswith("bookstore-") and (job == "bookstore-shop") == (name == "orchestrator")


def test_network_policies_admit_exactly_the_permitted_callers(helm):
    objects = helm.objects(*BUILT_IN, f"--set-json=networkPolicy.shopFrom={json.dumps([CONTROLLER])}")
    pods = pods_of(objects)
    pairs = permitted_calls() | {("operator", "orchestrator"), ("test", "orchestrator"), ("resize", "executor")}
    pairs |= {(name, "postgres") for name, pod in pods.items() if "BOOKSTORE_DATABASE" in variables(pod)}
    ports = {port for pod in pods.values() for port in port_numbers(pod)}

    admitted = {
        (caller, target, port)
        for caller, target, port in itertools.product(pods, pods, ports)
        if admits(objects, pods[target], port, pods[caller]["metadata"]["labels"])
    }
    assert admitted == {(caller, target, port_numbers(pods[target])[0]) for caller, target in pairs}


@pytest.mark.parametrize(
    "shop_from, namespace, expected",
    [
        ([], "other", {8080}),
        ([CONTROLLER], "other", set()),
        ([CONTROLLER], None, set()),
        ([CONTROLLER], "proxy", {8080}),
        ([CONTROLLER], "monitoring", {9080, 8101, 8102, 8103, 8104, 8105, 8201}),
    ],
)
def test_network_policies_limit_other_pods_to_the_shop_or_the_metrics(helm, shop_from, namespace, expected):
    objects = helm.objects(*BUILT_IN, f"--set-json=networkPolicy.shopFrom={json.dumps(shop_from)}")
    pods = pods_of(objects)
    other_release = pods["executor"]["metadata"]["labels"] | {"app.kubernetes.io/instance": "other"}
    assert expected == {
        port
        for pod in pods.values()
        for port in port_numbers(pod)
        if admits(objects, pod, port, other_release, namespace)
    }


@pytest.mark.parametrize("options", [BUILT_IN, ALL_OPTIONS], ids=["built_in", "all_options"])
def test_api_server_accepts_the_objects_in_a_restricted_namespace(helm, empty_cluster, namespace, options):
    # Enforcement applies only to pods; a warning also covers pod templates.
    empty_cluster.kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/warn=restricted")
    manifests = helm.text(*options, f"--namespace={namespace}", release="s" * 40)
    empty_cluster.kubectl("apply", "--dry-run=server", "--warnings-as-errors", "--filename=-", input=manifests)
