"""Runs the commands of docs/deploy/kubernetes.md as written, in the order of the page."""

import contextlib
import json
import os
import re
import signal
import subprocess
import tempfile
import time
import uuid

import pytest

import volumes
from release import CHART, PORTS, STATELESS, Release
from support.documents import code_blocks
from support.paths import ROOT
from waiting import wait_for

PAGE = ROOT / "docs/deploy/kubernetes.md"
VARIABLES = {"SOURCE": str(ROOT), "REGISTRY": "registry.example/shop", "TAG": "1", "NEW_TAG": "2"}


class Guide:
    """A workstation with an empty folder, its own kubeconfig, and a `podman` that only records its arguments."""

    def __init__(self, cluster, images, folder, namespace):
        self.release = Release(cluster, namespace, images, folder)
        self.folder = folder / "work"
        sections = re.split(r"^##+ ", PAGE.read_text(), flags=re.MULTILINE)
        self.remaining = [(text.splitlines()[0], block) for text in sections for block in code_blocks(text, "sh")]

        self.folder.mkdir()
        (folder / "kubeconfig").write_text(cluster.kubectl("config", "view", "--flatten"))
        (folder / "podman").write_text('#!/bin/sh\necho "$@"\n')
        (folder / "podman").chmod(0o755)
        self._environment = {
            **cluster.environment,
            **VARIABLES,
            "NAMESPACE": namespace,
            "KUBECONFIG": str(folder / "kubeconfig"),
            "PATH": f"{folder}:{ROOT / 'build/release/bin'}:{cluster.environment['PATH']}",
        }

    def run(self, heading):
        """Runs the next block, which must be under `heading`, and returns its output. Ends its background jobs."""
        actual, block = self.remaining.pop(0)
        assert actual == heading
        started = time.monotonic()
        with tempfile.TemporaryFile("w+") as log, self.release.cluster.network():
            shell = subprocess.Popen(
                ["bash", "-euo", "pipefail", "-c", block],
                cwd=self.folder,
                env=self._environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
            try:
                shell.wait(timeout=900)
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGKILL)
                log.seek(0)
                output = log.read()
                print(f"--- {heading} ({time.monotonic() - started:.0f} s)\n{output}", flush=True)
        assert shell.returncode == 0, self.release.diagnosis()
        return output

    def completed_orders(self):
        """Runs the audit and returns the IDs of the completed orders."""
        self.release.operator("bookstore", "audit", "--wait", "60")
        return set(re.findall(r"ord_\w+", self.release.operator("bookstore", "orders", "list", "completed")))

    def certificate_expiry(self, pod):
        metrics = self.release.request((pod.address, PORTS[pod.component] + 1000), "GET", "/metrics")
        return float(re.search(r"^bookstore_certificate_expiry_timestamp_seconds\S* (\S+)", metrics, re.MULTILINE)[1])


@pytest.fixture
def guide(cluster, images, tmp_path):
    namespace = f"chart-{uuid.uuid4().hex[:6]}"
    volumes.restock(cluster)
    yield Guide(cluster, images, tmp_path, namespace)
    cluster.delete_namespace(namespace)


def push_images(guide, images):
    """Gives the prebuilt images the names that the guide builds and pushes."""
    commands = guide.run("Build and push the images")
    by_target = {"": images.bookstore, "postgres": images.postgres}
    built = {name: by_target[target] for name, target in re.findall(r"build --tag (\S+)(?: --target (\S+))?", commands)}
    for name in re.findall(r"push (\S+)", commands):
        guide.release.cluster.tag(built[name], name)
    guide.release.cluster.tag(images.bookstore, "{REGISTRY}/bookstore:{NEW_TAG}".format(**VARIABLES))


def install(guide):
    guide.run("Create the secrets")
    guide.run("Choose the values")
    # Every further replica would lengthen each rolling update by the time of the DNS cache.
    with open(guide.folder / "values.yaml", "a") as values:
        values.writelines(f"{component}: {{replicas: 1}}\n" for component in STATELESS)
    assert "Succeeded" in guide.run("Install and test")
    assert '"title"' in guide.run("Open the shop and the console")


def is_accepted(release, address, token):
    try:
        return release.request(address, "GET", "/admin/v1/policy", headers={"Authorization": f"Bearer {token}"})
    except AssertionError as error:
        if "token_wrong" not in str(error):
            raise
        return False


def operate(guide):
    guide.run("Run operator commands")
    (pod,) = guide.release.pods("orchestrator")
    address = pod.address, PORTS["orchestrator"]
    assert json.loads(guide.release.request(address, "GET", "/v1/books/b-18"))["title"] == "Two Rivers"
    token = (guide.folder / "ada.token").read_text().strip()
    wait_for(lambda: is_accepted(guide.release, address, token), "the orchestrator to read the new token", 5)

    expiry = guide.certificate_expiry(pod)
    guide.run("Renew the certificates")
    guide.run("Replace a lost volume")
    guide.run("Back up")
    wait_for(lambda: guide.certificate_expiry(pod) > expiry, "the renewed certificate", 300, 2)
    assert guide.release.pods("orchestrator") == [pod]


def test_commands_of_the_guide_install_operate_restore_and_remove_a_shop(guide, images):
    release = guide.release
    push_images(guide, images)
    install(guide)
    (order,) = guide.completed_orders()
    operate(guide)

    guide.run("Upgrade and roll back")
    assert {pod.image.split(":")[1] for pod in release.pods()} == {VARIABLES["TAG"]}

    guide.run("Restore")
    release.helm("test", "shop")
    assert guide.completed_orders() > {order}

    guide.run("Scale")
    assert [pod.ready for pod in release.pods("payment")] == [True] * 3

    for quorum in 3, 2:
        guide.run("Change the number of executors")
        assert release.raft_status()["quorum"] == quorum

    guide.run("Uninstall")
    claims = release.kubectl("get", "persistentvolumeclaims", "--output=jsonpath={.items[*].metadata.name}").split()
    assert claims == ["data-shop-executor-1", "data-shop-executor-2", "data-shop-executor-3", "data-shop-postgres-0"]

    assert "bookstore-db-rw" in guide.run("External PostgreSQL")
    assert guide.remaining == []


def test_ingress_values_of_the_guide_render_an_ingress(kubernetes_programs):
    values = "\n".join(code_blocks(PAGE.read_text(), "yaml")).replace("pk_test_...", "pk_test_1")
    command = [kubernetes_programs / "helm", "template", CHART, "--set=image.repository=a,database.host=b", "-f-"]
    assert "kind: Ingress" in subprocess.check_output(command, input=values, text=True)
