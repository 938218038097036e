"""Checks that apply to the image however it was built. A test file imports them and defines the fixture `image`."""

import json
import re
import tarfile

import pytest

from support.images import VERSION, podman

SERVICES = [
    "orchestrator",
    "order_executor",
    "payment",
    "inventory",
    "fraud_detection",
    "transaction_verification",
    "suggestions",
]
PROGRAMS = {"usr/bin/bookstore"} | {f"usr/libexec/bookstore/{name}" for name in SERVICES}
CONFINED = [
    "--network=none",
    "--read-only",
    "--read-only-tmpfs=false",
    "--cap-drop=all",
    "--security-opt=no-new-privileges",
]


def inspect(image):
    return json.loads(podman("image", "inspect", image).stdout)[0]


def export(image, path):
    """Returns the files of the image as an open archive."""
    container = podman("create", "--network=none", image, "unused").stdout.strip()
    try:
        podman("export", "--output", path, container)
    finally:
        podman("rm", container)
    return tarfile.open(path)


@pytest.fixture(scope="module")
def files(image, tmp_path_factory):
    path = tmp_path_factory.mktemp("image") / "files.tar"
    with export(image, path) as archive:
        yield archive
    path.unlink()


def test_image_is_at_most_230_megabytes(image):
    size_bytes = inspect(image)["Size"]
    print(f"image size: {size_bytes / 1e6:.1f} MB")
    assert size_bytes <= 230e6


def test_image_runs_as_user_10001_and_has_oci_labels(image):
    config = inspect(image)["Config"]
    assert config["User"] == "10001:10001"
    assert not config.get("Entrypoint")
    assert config["Labels"]["org.opencontainers.image.version"] == VERSION
    assert config["Labels"]["org.opencontainers.image.licenses"] == "Apache-2.0"


def test_image_has_no_shell_or_other_foreign_program(files):
    executables = {
        file.name
        for file in files
        if not file.isdir()
        and file.mode & 0o111
        and not re.search(r"\.so(\.|$)", file.name)
        and (not file.issym() or "bin/" in file.name)
    }
    assert executables == PROGRAMS


def test_user_can_write_only_to_mount_points(files):
    writable = {file.name for file in files if not file.issym() and (file.uid != 0 or file.mode & 0o022)}
    assert {name for name in writable if not name.startswith("var/lib/bookstore-secrets")} == {
        "tmp",
        "var/lib/bookstore",
    }
    assert files.getmember("var/lib/bookstore").uid == 10001


@pytest.mark.parametrize("program", ["bookstore", *SERVICES])
def test_program_starts_with_a_read_only_root(image, program):
    assert "Usage: " in podman("run", "--rm", *CONFINED, image, program, "--help").stdout


def test_default_command_prints_the_help(image):
    assert "migrate" in podman("run", "--rm", *CONFINED, image).stdout


def test_packages_have_a_status_record_and_a_licence(files):
    status = files.extractfile("var/lib/dpkg/status").read().decode()
    packages = set(re.findall(r"^Package: (\S+)$", status, re.MULTILINE))
    assert {"libc6", "libpq5", "libjemalloc2", "ca-certificates"} <= packages
    assert b"ID=debian" in files.extractfile("etc/os-release").read()
    licences = {f"usr/share/doc/{package}/copyright" for package in packages}
    licences |= {
        f"usr/share/doc/bookstore/{name}" for name in ("LICENSE", "THIRD_PARTY.md", "bundled/libcli11-dev/copyright")
    }
    licences |= {
        f"usr/share/bookstore/web/licences/{name}/LICENSE" for name in ("fonts", "react", "react-dom", "scheduler")
    }
    assert licences <= set(files.getnames())


def test_image_has_the_model_the_pages_and_ca_certificates(files):
    assert {"usr/share/bookstore/model/model.safetensors", "usr/share/bookstore/web/routes.json"} <= set(
        files.getnames()
    )
    assert files.extractfile("etc/ssl/certs/ca-certificates.crt").read().count(b"BEGIN CERTIFICATE") > 100
