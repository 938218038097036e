"""Installs the Kubernetes programs, which Debian does not package, from conda-forge into .cache/kubernetes."""

import fcntl
import shutil

from support.installation import install_conda
from support.paths import ROOT

PREFIX = ROOT / ".cache/kubernetes"
PACKAGES = [
    "kubernetes-server=1.34.3",
    "kubernetes-node=1.34.3",
    "kubernetes-client=1.34.3",
    "kubernetes-helm=4.2.0",
    "etcd=3.4.16",
    "coredns=1.8.4",
]
STAMP = PREFIX / "installed-packages"


def is_installed():
    return STAMP.exists() and STAMP.read_text().split() == PACKAGES


def reason_unavailable():
    """Returns why install() cannot work on this machine, or None."""
    if not is_installed() and not shutil.which("micromamba"):
        return "micromamba is needed to install Kubernetes and Helm from conda-forge"
    return None


def install():
    """Installs the pinned versions unless they are present, and returns the folder of the programs."""
    PREFIX.parent.mkdir(exist_ok=True)
    with open(PREFIX.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_installed():
            shutil.rmtree(PREFIX, ignore_errors=True)
            install_conda(PREFIX, *PACKAGES)
            STAMP.write_text("\n".join(PACKAGES))
    return PREFIX / "bin"
