"""The default storage class of the test cluster: a stock of folders, each of which belongs to one node.

The folders are in memory, where they outlive a killed node. On the host's one disk, each pod that starts or ends on any
node would delay the fsync calls of all executors and of PostgreSQL at the same time.
"""

import json
import pathlib
import shutil
import uuid
import zlib

AVAILABLE_PER_NODE = 12
STORAGE_CLASS = {
    "apiVersion": "storage.k8s.io/v1",
    "kind": "StorageClass",
    "metadata": {"name": "node-disk", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
    "provisioner": "kubernetes.io/no-provisioner",
    "volumeBindingMode": "WaitForFirstConsumer",
}


def folder_of(cluster):
    return pathlib.Path(f"/dev/shm/bookstore-volumes-{zlib.crc32(bytes(cluster.state)):08x}")


def create_volume(folder, node):
    """Creates an empty subfolder for the node and returns the manifest of its PersistentVolume."""
    name = f"{node.name}-{uuid.uuid4().hex[:8]}"
    (folder / name).mkdir()
    on_node = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}]}
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolume",
        "metadata": {"name": name},
        "spec": {
            "storageClassName": "node-disk",
            "accessModes": ["ReadWriteOnce"],
            "capacity": {"storage": "100Gi"},
            "local": {"path": str(folder / name)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [on_node]}},
        },
    }


def restock(cluster):
    """Deletes the volumes whose claims were deleted, and adds empty ones."""
    phases = {
        volume["metadata"]["name"]: volume["status"]["phase"]
        for volume in cluster.get("/api/v1/persistentvolumes")["items"]
    }
    if released := [name for name, phase in phases.items() if phase == "Released"]:
        cluster.kubectl("delete", "persistentvolume", "--wait=false", *released)
    folder = folder_of(cluster)
    folder.mkdir(mode=0o700, exist_ok=True)
    manifests = [STORAGE_CLASS]
    for node in cluster.nodes:
        own = [name for name in phases if name.startswith(f"{node.name}-")]
        for name in set(own) & set(released):
            shutil.rmtree(folder / name, ignore_errors=True)
        available = sum(phases[name] == "Available" for name in own)
        manifests += [create_volume(folder, node) for _ in range(AVAILABLE_PER_NODE - available)]
    cluster.kubectl("apply", "--filename=-", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": manifests}))
