"""Runs the queries of the Grafana dashboard against Prometheus, and the command of the sizing guide."""

import contextlib
import functools
import json
import math
import re
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request

import pytest
import yaml

from support import waiting
from support.documents import code_blocks
from support.paths import ROOT
from support.platforms import read_endpoints
from support.ports import free_port

DASHBOARD = json.loads((ROOT / "deploy" / "grafana" / "bookstore.json").read_text())
QUERIES = [(panel["title"], target["expr"]) for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]
PROGRAMS = {
    "orchestrator",
    "transaction_verification",
    "fraud_detection",
    "suggestions",
    "inventory",
    "payment",
    "order_executor",
}
# The ports of the static example, which are the defaults.
DEFAULT_PORTS = {
    "9080": "orchestrator",
    "8101": "verification",
    "8102": "fraud",
    "8103": "suggestions",
    "8104": "inventory",
    "8105": "payment",
    "8201": "executor",
    "8202": "executor-2",
    "8203": "executor-3",
}


def documented_jobs(page):
    (block,) = [block for block in code_blocks((ROOT / "docs" / page).read_text(), "yaml") if "scrape_configs" in block]
    return yaml.safe_load(block)["scrape_configs"]


def static_jobs(addresses):
    """Returns the documented static configuration with the platform's addresses."""
    jobs = documented_jobs("operations.md")
    for job in jobs:
        (group,) = job["static_configs"]
        group["targets"] = [addresses[DEFAULT_PORTS[target.split(":")[1]]] for target in group["targets"]]
    return jobs


def kubernetes_jobs(addresses):
    """Returns the documented configuration for Kubernetes, with the labels that discovery would provide."""
    job_names = {
        address: job["job_name"] for job in static_jobs(addresses) for address in job["static_configs"][0]["targets"]
    }
    (job,) = documented_jobs("deploy/observability.md")
    del job["kubernetes_sd_configs"]
    job["static_configs"] = [
        {
            "targets": [address],
            "labels": {
                "__meta_kubernetes_namespace": "shop",
                "__meta_kubernetes_pod_name": f"pod-{name}",
                "__meta_kubernetes_pod_container_port_name": "metrics",
                "__meta_kubernetes_pod_label_prometheus_job": job_names[address],
            },
        }
        for name, address in addresses.items()
    ]
    return [job]


wait_for = functools.partial(waiting.wait_for, seconds=120, interval_seconds=0.2)


class Prometheus:
    """A server that scrapes `jobs` and itself, as an example of an unrelated process, every second."""

    def __init__(self, folder, jobs, cleanup):
        self.started = time.time()
        self.address = f"127.0.0.1:{free_port()}"
        other = {"job_name": "prometheus", "static_configs": [{"targets": [self.address]}]}
        (folder / "config.yml").write_text(
            yaml.safe_dump({"global": {"scrape_interval": "1s"}, "scrape_configs": [*jobs, other]})
        )
        server = subprocess.Popen(
            [
                ROOT / "tools" / "promtool.sh",
                "--server",
                "--config.file=config.yml",
                "--storage.tsdb.path=data",
                "--log.level=warn",
                f"--web.listen-address={self.address}",
            ],
            cwd=folder,
        )
        cleanup.callback(server.wait)
        cleanup.callback(server.kill)
        wait_for(lambda: self._is_ready(server), "Prometheus")

    def _is_ready(self, server):
        assert server.poll() is None, "Prometheus has exited"
        with contextlib.suppress(urllib.error.URLError):
            return urllib.request.urlopen(f"http://{self.address}/-/ready").status == 200

    def get(self, path, **parameters):
        url = f"http://{self.address}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
        return json.load(urllib.request.urlopen(url))["data"]

    def value(self, query):
        """Returns the current value of a query with one series, or None."""
        return next((float(series["value"][1]) for series in self.get("query", query=query)["result"]), None)

    def series(self, query, **variables):
        """Returns the labels of the series of a dashboard query that have had a finite value."""
        result = self.get(
            "query_range", query=interpolate(query, **variables), start=self.started, end=time.time(), step=1
        )["result"]
        return [
            series["metric"] for series in result if any(math.isfinite(float(value)) for _, value in series["values"])
        ]


def interpolate(query, **variables):
    """Replaces the variables as Grafana does. Those that are not given have the value All."""
    defaults = {variable["name"]: variable.get("allValue") for variable in DASHBOARD["templating"]["list"]}
    values = {"__rate_interval": "1m", **defaults, **variables}
    return re.sub(r"\$([a-z_]+)", lambda match: values[match[1]], query)


@pytest.fixture(scope="module")
def servers(shop, tmp_path_factory):
    """One Prometheus for each kind of labels. Both have scraped the shop before, during and after a load."""
    endpoints = read_endpoints(shop)
    addresses = {name: service["metrics"] for name, service in endpoints["services"].items()}
    (addresses["orchestrator"],) = endpoints["orchestrator_metrics"]
    with contextlib.ExitStack() as cleanup:
        servers = {
            name: Prometheus(tmp_path_factory.mktemp(name), jobs(addresses), cleanup)
            for name, jobs in (("static", static_jobs), ("kubernetes", kubernetes_jobs))
        }
        for server in servers.values():
            wait_for(lambda: server.value("sum(up)") == len(addresses) + 1, "all targets")
        report = shop.json("bench", "checkout", "--rate", 20, "--seconds", 5, "--warm-up", 0)
        completed = report["outcomes"]["completed"]
        for server in servers.values():
            wait_for(
                lambda: (
                    completed <= (server.value('sum(bookstore_executor_orders_finished_total{state="completed"})') or 0)
                ),
                f"{completed} completed orders",
            )
        yield servers


@pytest.fixture(params=["static", "kubernetes"])
def prometheus(request, servers):
    return servers[request.param]


# This test comes first, so that it does not share the host with the platform of the others.
def test_sizing_command_reports_every_figure_of_the_guide():
    (command,) = code_blocks((ROOT / "docs/deploy/sizing.md").read_text(), "sh")
    report = subprocess.check_output(["bash", "-ec", command], cwd=ROOT, text=True)
    print(report)
    for row in (
        "orchestrator",
        "postgres",
        "bookstore_payment",
        "PostgreSQL WAL, kB",
        "database growth, kB",
        "executor WAL of all members, kB",
    ):
        assert float(re.search(rf"^\s*{row} +([\d.]+)", report, re.MULTILINE)[1]) > 0, row


def test_every_query_returns_data(prometheus):
    assert all(panel.get("targets") for panel in DASHBOARD["panels"] if panel["type"] != "row")
    assert [(title, query) for title, query in QUERIES if not prometheus.series(query)] == []


def test_every_label_in_a_legend_exists(prometheus):
    for panel in DASHBOARD["panels"]:
        for target in panel.get("targets", []):
            # A build without a git repository has no revision.
            labels = set(re.findall(r"{{(\w+)}}", target["legendFormat"])) - {"revision"}
            assert all(labels <= series.keys() for series in prometheus.series(target["expr"])), panel["title"]


def test_process_panels_show_every_service_and_no_other_process(prometheus):
    for title, query in QUERIES:
        if "process_" in query:
            series = prometheus.series(query)
            assert len(series) == len(DEFAULT_PORTS), title
            assert {labels["program"] for labels in series} == PROGRAMS, title


def test_variables_offer_the_jobs_of_the_alert_rules_and_the_namespace(servers):
    def options(server, name):
        (query,) = [variable["query"] for variable in DASHBOARD["templating"]["list"] if variable["name"] == name]
        selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", interpolate(query)).groups()
        return server.get(f"label/{label}/values", **{"match[]": selector})

    for server in servers.values():
        assert sorted(options(server, "job")) == ["bookstore-checks", "bookstore-execution", "bookstore-shop"]
    assert options(servers["kubernetes"], "namespace") == ["shop"]


def test_variables_filter_every_query(servers):
    prometheus = servers["kubernetes"]
    for title, query in QUERIES:
        assert prometheus.series(query, namespace="shop"), title
        assert not prometheus.series(query, namespace="other"), title
        assert not prometheus.series(query, job="other"), title


def test_instances_are_named_after_their_pods_on_kubernetes(servers):
    names = {labels["instance"] for labels in servers["kubernetes"].series(dict(QUERIES)["CPU"])}
    assert names == {f"pod-{name}" for name in DEFAULT_PORTS.values()}
