"""Installs pinned packages from PyPI and conda-forge."""

import shutil
import subprocess
import sys

from support.paths import ROOT


def pinned_packages(requirements):
    """Installs tests/system/REQUIREMENTS into .cache unless it is there, and returns the environment's bin folder."""
    source = ROOT / "tests" / "system" / requirements
    folder = ROOT / ".cache" / source.name.split(".")[0]
    installed = folder / "requirements.txt"
    if not installed.exists() or installed.read_text() != source.read_text():
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
        subprocess.run(
            [
                folder / "bin" / "pip",
                "install",
                "--quiet",
                "--disable-pip-version-check",
                "--only-binary",
                ":all:",
                "--require-hashes",
                "-r",
                source,
            ],
            check=True,
        )
        shutil.copy(source, installed)
    return folder / "bin"


def install_conda(folder, *packages):
    if not shutil.which("micromamba"):
        raise RuntimeError(f"{packages[0]} is installed from conda-forge; put micromamba on the PATH (tests/README.md)")
    subprocess.run(
        [
            "micromamba",
            "create",
            "--yes",
            "--quiet",
            "--prefix",
            folder,
            "--override-channels",
            "--channel",
            "conda-forge",
            *packages,
        ],
        check=True,
    )
