#!/usr/bin/python3 -B
"""A Kubernetes cluster on this machine, for tests. It needs root and cgroup v1, and has no link to the host's network.

As a script, it manages a cluster that outlives a test run. The tests use that one if BOOKSTORE_TEST_CLUSTER names its
state folder.
"""

import argparse
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import uuid

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))  # The script needs `support` without pytest.

import credentials
import machine
import pause_image
import programs
import volumes
from waiting import wait_for

HOST_PROGRAMS = ["containerd", "ctr", "runc", "catatonit", "iptables", "ip", "openssl", "/usr/lib/cni/bridge"]


def reason_unavailable():
    """Returns why no cluster can be made on this machine, or None."""
    if os.geteuid() != 0:
        return "a test cluster needs root"
    if "memory" not in machine.own_cgroups():
        return "a test cluster needs cgroup v1"
    if not all(os.access(folder, os.W_OK) for folder in machine.own_cgroups().values()):
        return "a test cluster needs writable cgroups"
    if missing := [name for name in HOST_PROGRAMS if not shutil.which(name, path=machine.SYSTEM_PATH)]:
        return f"a test cluster needs {', '.join(missing)}"
    if subprocess.run(["unshare", "--net", "--mount", "--pid", "--cgroup", "true"], capture_output=True).returncode:
        return "a test cluster needs permission to create namespaces"
    return programs.reason_unavailable()


def is_ready(resource):
    """Returns whether a pod or a node has the condition Ready."""
    return any(
        condition["type"] == "Ready" and condition["status"] == "True"
        for condition in resource["status"].get("conditions", [])
    )


class Cluster:
    """The control plane and the nodes node-1 to node-N, each in a zone of its own."""

    def __init__(self, state, detach=False):
        """With `detach`, the machines that this object starts keep running after this process has ended."""
        self.state = pathlib.Path(state).resolve()
        self.control_plane = machine.Machine(self.state, "control-plane")
        self.nodes = [machine.Machine(self.state, folder.name) for folder in sorted(self.state.glob("node-?"))]
        self._detach = detach

    def up(self, node_count):
        """Creates the cluster in an empty state folder. After a failure, call down()."""
        programs.install()
        self.state.mkdir(mode=0o700, parents=True, exist_ok=True)
        credentials.create(self.state)
        (self.state / "pause.tar").write_bytes(pause_image.archive())
        self.control_plane.boot("control_plane.sh", {}, self._detach)
        self.nodes = [machine.Machine(self.state, f"node-{number + 1}") for number in range(node_count)]
        for node in self.nodes:
            self.start_node(node)
        volumes.restock(self)
        for node in self.nodes:
            wait_for(lambda: self.node_is_ready(node), f"{node.name} to be ready")

    def down(self):
        """Stops the cluster and deletes its state folder."""
        for each in [*self.nodes, self.control_plane]:
            each.power_off()
        shutil.rmtree(volumes.folder_of(self), ignore_errors=True)
        shutil.rmtree(self.state)

    def start_node(self, node):
        variables = {"NUMBER": node.name[-1], "SWITCH_NAMESPACE": f"/proc/{self.control_plane.pid}/ns/net"}
        node.boot("node.sh", variables, self._detach)
        node.set_cpu_weight(4)  # In production, pods do not compete with the control plane and with helm.

    def kill_node(self, node):
        """Simulates a power failure. The link is removed first, so that no peer sees its connections close."""
        self.control_plane.run("ip", "link", "delete", node.name)
        node.power_off()

    def node_is_ready(self, node):
        return any(map(is_ready, self.get(f"/api/v1/nodes?fieldSelector=metadata.name={node.name}")["items"]))

    def load(self, archive):
        """Imports an image archive on every node."""
        for node in self.nodes:
            with open(archive, "rb") as content:
                node.run("ctr", "--namespace=k8s.io", "images", "import", "-", stdin=content)

    def has_image(self, name, image_id):
        """Returns whether the name refers to the image with this id on every node."""

        def is_on(node):
            rows = node.run("ctr", "--namespace=k8s.io", "images", "list", text=True).splitlines()
            digests = {reference: digest for reference, _, digest, *_ in map(str.split, rows)}
            return name in digests and digests[name] == digests.get(f"sha256:{image_id}")

        return all(map(is_on, self.nodes))

    def tag(self, image, new_name):
        """Gives an imported image another name on every node."""
        for node in self.nodes:
            node.run("ctr", "--namespace=k8s.io", "images", "tag", "--force", image, new_name)

    def network(self):
        """Returns a context in which the calling thread can reach the API server, Services and pods."""
        return self.control_plane.network()

    @property
    def environment(self):
        """The variables with which kubectl and helm use this cluster and keep their files in its state folder."""
        inherited = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        return {
            **inherited,
            "PATH": f"{programs.PREFIX / 'bin'}:{os.environ['PATH']}",
            "KUBECONFIG": str(self.state / "kubeconfig"),
            "KUBECACHEDIR": str(self.state / "kubectl"),
            **{f"HELM_{kind}_HOME": str(self.state / "helm") for kind in ("CACHE", "CONFIG", "DATA")},
        }

    def run(self, *command, check=True, env=None, timeout=900, **options):
        """Runs a command on the cluster's network and returns the CompletedProcess. `env` adds variables."""
        with self.network():
            result = subprocess.run(
                list(map(str, command)),
                env={**self.environment, **(env or {})},
                text=True,
                capture_output=True,
                timeout=timeout,
                **options,
            )
        if check and result.returncode != 0:
            raise RuntimeError(f"{' '.join(result.args)} failed:\n{result.stdout}{result.stderr}")
        return result

    def kubectl(self, *arguments, **options):
        return self.run("kubectl", *arguments, **options).stdout

    def helm(self, *arguments, **options):
        return self.run("helm", *arguments, **options).stdout

    def get(self, path):
        """Reads a resource from the API server. For polling, this needs far less CPU time than kubectl."""
        context = ssl.create_default_context(cafile=self.state / "api.crt")
        connection = http.client.HTTPSConnection(
            credentials.API_ADDRESS, credentials.API_PORT, timeout=60, context=context
        )
        with self.network(), contextlib.closing(connection):
            connection.request("GET", path, headers={"Authorization": f"Bearer {credentials.token(self.state)}"})
            response = connection.getresponse()
            if response.status != 200:
                raise RuntimeError(f"GET {path} returned {response.status}: {response.read().decode()}")
            return json.load(response)

    @contextlib.contextmanager
    def namespace(self):
        """Creates a namespace that enforces the Pod Security level `restricted`, and deletes it afterwards."""
        name = f"test-{uuid.uuid4().hex[:6]}"
        volumes.restock(self)
        self.kubectl("create", "namespace", name)
        try:
            self.kubectl("label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted")
            yield name
        finally:
            self.delete_namespace(name)

    def delete_namespace(self, name):
        """Deletes a namespace without waiting for its pods' shutdown delays."""
        self.kubectl("delete", "namespace", name, "--wait=false", "--ignore-not-found")
        self.kubectl("delete", "pods", "--all", "--namespace", name, "--grace-period=1", "--wait=false")


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="action", required=True)

    def command(name, summary):
        subparser = commands.add_parser(name, help=summary)
        subparser.add_argument("state", type=pathlib.Path, help="state folder of the cluster")
        return subparser

    command("up", "create a cluster").add_argument("nodes", type=int, choices=range(1, 10))
    command("run", "run a command, such as kubectl, on its network").add_argument("command", nargs=argparse.REMAINDER)
    command("load", "import an image archive on every node").add_argument("archive")
    command("down", "stop the cluster and delete its state folder")
    return parser.parse_args()


def create_detached(cluster, node_count):
    if reason := reason_unavailable():
        sys.exit(reason)
    if cluster.state.exists():
        sys.exit(f"{cluster.state} exists; run 'down' or choose another folder")
    try:
        cluster.up(node_count)
    except BaseException:
        if cluster.state.exists():
            cluster.down()
        raise


def main():
    arguments = parse_arguments()
    cluster = Cluster(arguments.state, detach=True)
    if arguments.action == "up":
        create_detached(cluster, arguments.nodes)
    elif not cluster.control_plane.folder.is_dir():
        sys.exit(f"{cluster.state} is not the state folder of a cluster; 'up' creates one")
    elif arguments.action == "run":
        with cluster.network():
            os.execvpe(arguments.command[0], arguments.command, cluster.environment)
    elif arguments.action == "load":
        cluster.load(arguments.archive)
    else:
        cluster.down()


if __name__ == "__main__":
    main()
