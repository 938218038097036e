"""Fixtures that provide a Kubernetes cluster with the shop's images."""

import os
import signal
import tempfile

import pytest

pytest.register_assert_rewrite("release")

import programs
from cluster import Cluster, reason_unavailable
from support import images as container_images


def pytest_configure(config):
    config.addinivalue_line("markers", "smoke: runs on a cluster of one node")


def skip_for(reason):
    if reason:
        pytest.skip(reason)


@pytest.fixture(scope="session")
def kubernetes_programs():
    """The folder of helm and kubectl."""
    skip_for(programs.reason_unavailable())
    return programs.install()


@pytest.fixture(scope="session")
def empty_cluster(request):
    """A cluster without images. It has three nodes, or one if only smoke tests are selected."""
    if state := os.environ.get("BOOKSTORE_TEST_CLUSTER"):
        yield Cluster(state, detach=True)
        return
    skip_for(reason_unavailable())
    # pytest runs the code after `yield` for Ctrl-C, but not for these signals.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    cluster = Cluster(tempfile.mkdtemp(prefix="bookstore-kubernetes-"))
    try:
        cluster.up(1 if all(test.get_closest_marker("smoke") for test in request.session.items) else 3)
        yield cluster
    finally:
        cluster.down()


@pytest.fixture(scope="session")
def images(empty_cluster):
    """The names of the shop's two images, which every node has."""
    skip_for(container_images.unavailable_reason())
    names = container_images.build_images()
    for name in names:
        image_id = container_images.podman("image", "inspect", "--format={{.Id}}", name).stdout.strip()
        if not empty_cluster.has_image(name, image_id):
            with tempfile.TemporaryDirectory() as folder:
                container_images.save(name, f"{folder}/image.tar")
                empty_cluster.load(f"{folder}/image.tar")
    return names


@pytest.fixture(scope="session")
def cluster(empty_cluster, images):
    """A cluster with the images."""
    return empty_cluster


@pytest.fixture
def namespace(empty_cluster):
    """The name of a new namespace that enforces the Pod Security level `restricted`."""
    with empty_cluster.namespace() as name:
        yield name
