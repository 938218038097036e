"""Builds the images of the Containerfile with Podman, without a registry and without compiling.

The base image is made with mmdebstrap from the host's Debian release and apt sources. The compile stage is replaced
by an installation of build/release. Podman's storage is in .cache/podman, apart from the host's own images.
In tests/system:

    python3 -m support.images [FOLDER]          builds both images, and saves them as archives in FOLDER if it is given
    python3 -m support.images podman ARGUMENT…  runs Podman on that storage
"""

import contextlib
import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
from typing import NamedTuple

from support import debian_root
from support.paths import ROOT

CACHE = ROOT / ".cache" / "podman"
RUN = pathlib.Path("/run/bookstore-podman") / hashlib.sha256(bytes(ROOT)).hexdigest()[:8]
BASE_IMAGE = "localhost/bookstore-base:test"
VERSION = subprocess.check_output([ROOT / "tools" / "release.sh", "version"], text=True).strip()

# These settings let Podman run where root is confined: without CAP_SYS_RESOURCE or systemd, and with cgroup v1.
CONTAINERS_CONF = f"""
[containers]
default_ulimits = ["nofile=16384:16384", "nproc=8192:8192"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
tmp_dir = "{RUN}/libpod"
[network]
network_backend = "netavark"
network_config_dir = "{CACHE}/networks"
"""
STORAGE_CONF = f"""
[storage]
driver = "overlay"
graphroot = "{CACHE}/storage"
runroot = "{RUN}/storage"
[storage.options.overlay]
skip_mount_home = "true"
"""


class Images(NamedTuple):
    bookstore: str = "localhost/bookstore:test"
    postgres: str = "localhost/bookstore-postgres:test"


def unavailable_reason():
    """Returns why this machine cannot build and run the images, or None."""
    if os.geteuid() != 0:
        return "building the images needs root"
    missing = [program for program in ("podman", "runc", "mmdebstrap") if not shutil.which(program)]
    return f"not installed: {', '.join(missing)}" if missing else None


def environment():
    """Returns the environment in which Podman uses the tests' settings and storage."""
    CACHE.mkdir(parents=True, exist_ok=True)
    variables = dict(os.environ)
    for name, text in (("CONTAINERS_CONF", CONTAINERS_CONF), ("CONTAINERS_STORAGE_CONF", STORAGE_CONF)):
        path = CACHE / name.lower()
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
        variables[name] = str(path)
    return variables


def podman(*arguments, check=True, **options):
    """Runs Podman and returns the completed process, with its standard output as text."""
    options = {"stdout": subprocess.PIPE, "text": True} | options
    return subprocess.run(["podman", *map(str, arguments)], env=environment(), check=check, **options)


def _exists(image):
    return podman("image", "exists", image, check=False).returncode == 0


def _make_base_image():
    """Imports a root like Debian's slim image, with the host's apt sources, apt options and CAs."""
    with tempfile.TemporaryDirectory() as folder:
        archive = f"{folder}/base.tar"
        debian_root.bootstrap(
            debian_root.host_release(),
            archive,
            *(f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "info", "locale", "man")),
            "--dpkgopt=path-include=/usr/share/doc/*/copyright",
        )
        podman(
            "import",
            "--quiet",
            "--change",
            "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            archive,
            BASE_IMAGE,
        )


def local_options():
    """Makes the base image if it is missing, and returns the options with which `podman build` uses it."""
    if not _exists(BASE_IMAGE):
        _make_base_image()
    return ["--layers", "--network=host", "--pull=never", f"--build-arg=BASE_IMAGE={BASE_IMAGE}"]


def build(tag, *options):
    """Builds the Containerfile on the locally made base image, with further options of `podman build`."""
    podman(
        "build",
        *local_options(),
        f"--build-arg=VERSION={VERSION}",
        "--file",
        ROOT / "Containerfile",
        "--tag",
        tag,
        *options,
        ROOT,
        stdout=sys.stderr,
    )


def _build_if_changed(tag, inputs, option):
    """Skips a build with unchanged input files, because Podman needs many seconds to look up all cached layers."""
    digest = hashlib.sha256()
    for source in (ROOT / "Containerfile", *inputs):
        for file in filter(pathlib.Path.is_file, [source, *sorted(source.rglob("*"))]):
            digest.update(bytes(file.relative_to(source)) + file.read_bytes())
    marker = CACHE / f"{tag.split('/')[-1]}.inputs"
    if _exists(tag) and marker.exists() and marker.read_text() == digest.hexdigest():
        return
    build(tag, option)
    marker.write_text(digest.hexdigest())


@contextlib.contextmanager
def _build_lock():
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "build.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@contextlib.contextmanager
def compile_stage():
    """Yields a folder that replaces the stage `compile`. No other build runs meanwhile."""
    with _build_lock(), tempfile.TemporaryDirectory(dir=CACHE) as stage:
        subprocess.run([ROOT / "bookstore", "package", "tree", f"{stage}/out/programs", "--preset=release"], check=True)
        subprocess.run([ROOT / "deploy" / "image" / "split_tree.sh", f"{stage}/out"], check=True)
        yield stage


def build_images():
    """Builds both images and returns their names. Unchanged layers are reused."""
    images = Images()
    with compile_stage() as stage:
        _build_if_changed(
            images.bookstore, [pathlib.Path(stage), ROOT / "deploy" / "image"], f"--build-context=compile={stage}"
        )
        _build_if_changed(
            images.postgres, [ROOT / "deploy" / "postgres", *sorted(ROOT.glob("tools/pgvector.*"))], "--target=postgres"
        )
    return images


def save(image, path):
    """Writes the image to an uncompressed archive that `ctr images import` reads."""
    pathlib.Path(path).unlink(missing_ok=True)
    podman("save", "--quiet", "--format=docker-archive", "--output", path, image)


def main(arguments):
    if reason := unavailable_reason():
        sys.exit(reason)
    if arguments[:1] == ["podman"]:
        os.execvpe("podman", arguments, environment())
    if len(arguments) > 1 or any(argument.startswith("-") for argument in arguments):
        sys.exit(__doc__)
    for name, image in build_images()._asdict().items():
        print(image)
        for folder in arguments:
            os.makedirs(folder, exist_ok=True)
            save(image, f"{folder}/{name}.tar")


if __name__ == "__main__":
    main(sys.argv[1:])
