"""One installation of the chart, and what an operator can do with it."""

import collections
import contextlib
import csv
import http.client
import json
import re
import subprocess

import load
from cluster import is_ready
from support.paths import BIN, ROOT
from waiting import wait_for

NAME = "shop"
CHART = ROOT / "deploy/helm/bookstore"
WAIT = ["--wait", "--wait-for-jobs", "--timeout=8m"]
PORTS = {
    "orchestrator": 8080,
    "verification": 7101,
    "fraud": 7102,
    "suggestions": 7103,
    "inventory": 7104,
    "payment": 7105,
}
STATELESS = list(PORTS)
# For each stateless service, the counter of a call that every checkout makes.
CHECKOUT_CALLS = {
    "orchestrator": 'bookstore_http_requests_total{route="/v1/checkout",status="202"}',
    "verification": 'bookstore_rpc_served_total{method="Init"}',
    "fraud": 'bookstore_rpc_served_total{method="Init"}',
    "suggestions": 'bookstore_rpc_served_total{method="Init"}',
    "inventory": 'bookstore_rpc_served_total{method="Prepare"}',
    "payment": 'bookstore_rpc_served_total{method="Prepare"}',
}

Pod = collections.namedtuple("Pod", "name uid component node address image running ready terminating restarts")


def pod_of(resource):
    metadata, status = resource["metadata"], resource["status"]
    container = (status.get("containerStatuses") or [{}])[0]
    return Pod(
        name=metadata["name"],
        uid=metadata["uid"],
        component=metadata["labels"]["app.kubernetes.io/component"],
        node=resource["spec"].get("nodeName"),
        address=status.get("podIP"),
        image=resource["spec"]["containers"][0]["image"],
        running=container.get("started", False),
        ready=is_ready(resource),
        terminating="deletionTimestamp" in metadata,
        restarts=container.get("restartCount", 0),
    )


def image_values(name):
    repository, tag = name.split(":")
    return {"repository": repository, "tag": tag}


def affordable_books():
    """Returns books that are cheap enough to be sold without a review while fraud detection is unavailable."""
    with open(ROOT / "data/catalogue.csv", encoding="utf-8") as file:
        return [book["id"] for book in csv.DictReader(file) if int(book["price_minor"]) < 3000][:50]


class Release:
    """The chart with the built-in PostgreSQL on the first node, and with the operator's pod."""

    def __init__(self, cluster, namespace, images, folder):
        self.cluster, self.namespace = cluster, namespace
        self.address = None  # Of the shop's Service.
        self.books = affordable_books()
        self._secrets, self._values = folder / "secrets", folder / "values.json"
        self._values.write_text(
            json.dumps(
                {
                    "image": image_values(images.bookstore),
                    "postgres": {
                        "enabled": True,
                        "image": image_values(images.postgres),
                        "nodeSelector": {"kubernetes.io/hostname": cluster.nodes[0].name},
                    },
                    "sampleCatalogue": True,
                    "operator": {"enabled": True},
                    "trustedProxies": ["10.0.0.0/8"],
                }
            )
        )

    def kubectl(self, *arguments, **options):
        return self.cluster.kubectl("--namespace", self.namespace, *arguments, **options)

    def helm(self, *arguments, **options):
        return self.cluster.helm("--namespace", self.namespace, *arguments, **options)

    def operator(self, *command):
        return self.kubectl("exec", f"deployment/{NAME}-operator", "--", *command)

    def create_secrets(self):
        subprocess.run([BIN / "bookstore", "secrets", self._secrets], check=True, stdout=subprocess.DEVNULL)
        for folder in self._secrets.iterdir():
            if folder.is_dir():
                self.kubectl("create", "secret", "generic", f"{NAME}-{folder.name}", f"--from-file={folder}")

    def install(self, *options):
        self.helm("install", NAME, CHART, "--values", self._values, *options, *WAIT)
        self.address = (self._service_address("orchestrator"), PORTS["orchestrator"])

    def upgrade(self, *settings, wait=True, options=()):
        """Applies the values of the installation and `settings`, which have the form KEY=VALUE."""
        self.helm(
            "upgrade",
            NAME,
            CHART,
            "--values",
            self._values,
            *(f"--set={setting}" for setting in settings),
            *options,
            *(WAIT if wait else []),
        )

    def roll_back(self):
        self.helm("rollback", NAME, *WAIT)

    def stock_books(self):
        rows = "".join(f"{book},100000\n" for book in self.books)
        self.admin("POST", "/admin/v1/catalogue/import", f"id,stock\n{rows}", {"Content-Type": "text/csv"})

    def _service_address(self, component):
        return self.cluster.get(f"/api/v1/namespaces/{self.namespace}/services/{NAME}-{component}")["spec"]["clusterIP"]

    def request(self, address, method, path, body=None, headers=None):
        """Returns the body of the response, which must have the status 200."""
        with self.cluster.network(), contextlib.closing(http.client.HTTPConnection(*address, timeout=30)) as connection:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            text = response.read().decode()
        assert response.status == 200, f"{method} {path}: {text}"
        return text

    def admin(self, method, path, body=None, headers=None):
        token = (self._secrets / "operator/admin.token").read_text().strip()
        headers = {"Authorization": f"Bearer {token}", **(headers or {})}
        return json.loads(self.request(self.address, method, path, body, headers))

    def sql(self, query):
        """Runs a query as the database's owner and returns the rows as lists of strings."""
        password = (self._secrets / "database/owner.password").read_text().strip()
        url = f"postgresql://bookstore@{self._service_address('postgres')}/bookstore"
        output = self.cluster.run("psql", url, "-XAt", "-c", query, env={"PGPASSWORD": password}).stdout
        return [row.split("|") for row in output.splitlines()]

    def pods(self, *components, terminating=False):
        """Returns the long-running pods of these components, or of all."""
        pods = map(pod_of, self.cluster.get(f"/api/v1/namespaces/{self.namespace}/pods")["items"])
        return [
            pod
            for pod in pods
            if pod.component in (components or [*STATELESS, "executor", "postgres", "operator"])
            and (terminating or not pod.terminating)
        ]

    def executor(self, member):
        return next((pod for pod in self.pods("executor") if pod.name == f"{NAME}-executor-{member}"), None)

    def checkout_calls(self, pod):
        """Returns how many checkouts a pod of a stateless service has served."""
        metrics = self.request((pod.address, PORTS[pod.component] + 1000), "GET", "/metrics")
        sample = re.search(rf"^{re.escape(CHECKOUT_CALLS[pod.component])} (\S+)$", metrics, re.MULTILINE)
        return float(sample[1]) if sample else 0

    def raft_status(self):
        return json.loads(self.operator("bookstore", "cluster", "status", "--json"))

    def make_leader(self, member):
        if self.raft_status()["leader"] != member:
            self.operator("bookstore", "cluster", "transfer", member)

    def _workloads(self):
        return [
            workload
            for kind in ("deployments", "statefulsets")
            for workload in self.cluster.get(f"/apis/apps/v1/namespaces/{self.namespace}/{kind}")["items"]
        ]

    def is_available(self):
        """Returns whether all pods have been ready for their minReadySeconds, which cover the DNS cache."""
        return all(
            workload["status"].get("availableReplicas") == workload["spec"]["replicas"]
            for workload in self._workloads()
        )

    def wait_until_ready(self):
        """Waits until every workload has as many ready pods as it should, and none that is not ready."""
        count = sum(workload["spec"]["replicas"] for workload in self._workloads())
        wait_for(lambda: [pod.ready for pod in self.pods()] == [True] * count, "all pods to be ready", 300, 2)

    def check_orders(self, checkouts):
        """Checks that each of these checkouts led to exactly one sale and one charge, and runs the audit."""
        assert [checkout for checkout in checkouts if checkout.outcome != "completed"] == []
        self.operator("bookstore", "audit", "--wait", "60")
        orders = self.sql(f"""
            SELECT customer_email, order_id, state, count(capture.key) FROM orders.orders
            LEFT JOIN sandbox.operation capture
              ON split_part(capture.key, ':', 1) = order_id AND kind = 'capture' AND capture.outcome = 'approved'
            WHERE customer_email LIKE '{load.EMAIL_PREFIX}%'
            GROUP BY order_id HAVING state = 'completed' OR count(capture.key) > 0""")
        emails = {checkout.email for checkout in checkouts}
        assert sorted(order for order in orders if order[0] in emails) == sorted(
            [checkout.email, checkout.order_id, "completed", "1"] for checkout in checkouts
        )

    def diagnosis(self):
        """Returns the state of the pods and the end of their logs."""
        return self.kubectl("get", "pods", "--output=wide", check=False) + self.kubectl(
            "logs",
            f"--selector=app.kubernetes.io/instance={NAME}",
            "--prefix",
            "--tail=20",
            "--ignore-errors",
            "--request-timeout=30s",
            check=False,
        )

    @contextlib.contextmanager
    def diagnosed(self):
        """Prints the diagnosis if the block fails."""
        try:
            yield
        except Exception:
            print(self.diagnosis())
            raise
