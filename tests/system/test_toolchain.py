"""Runs the README's commands in a fresh clone of HEAD, in minimal root file systems.

The roots get the host's resolver, proxy, registry and certificate settings. The two downloads from GitHub are supplied
from Debian's identical files.
"""

import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time

import pytest

from support import debian_root
from support.documents import readme_order_command
from support.paths import ROOT
from support.ports import free_port

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="creating a root file system needs root")

HOST_SETTINGS = re.compile(
    r".*_proxy|.*_CA_BUNDLE|SSL_CERT_.*|NODE_EXTRA_CA_CERTS|npm_config_.*|HF_ENDPOINT", re.IGNORECASE
)
ENTER = (
    'for folder in dev sys; do mount --rbind /$folder "$0/$folder"; done; '
    'mount -t proc proc "$0/proc"; exec chroot "$@"'
)


class System:
    """A root file system with git, curl and a clone in the home folder of `user`."""

    def __init__(self, folder, release, user):
        self.folder, self.user = folder, user
        debian_root.bootstrap(release, folder, "--include=git,curl,ca-certificates")
        folder.chmod(0o755)
        shutil.copy("/etc/hosts", folder / "etc")
        home = "/root" if user == "root" else f"/home/{user}"
        self.home = folder / home[1:]
        if user != "root":
            subprocess.run(["chroot", folder, "useradd", "--create-home", user], check=True)
        for settings in (pathlib.Path.home() / ".condarc", pathlib.Path.home() / ".npmrc"):
            if settings.exists():
                shutil.copy(settings, self.home)
        subprocess.run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, self.home / "bookstore"], check=True)
        subprocess.run(["chroot", folder, "chown", "-R", f"{user}:", home], check=True)
        self.environment = {name: value for name, value in os.environ.items() if HOST_SETTINGS.fullmatch(name)}
        self.environment.update(HOME=home, PATH="/usr/local/bin:/usr/bin:/usr/sbin", BOOKSTORE_WERROR="ON")

    def start(self, script, *namespaces):
        """Starts `script` in the clone. All its processes end with it."""
        return subprocess.Popen(
            [
                "unshare",
                "--mount",
                "--pid",
                "--fork",
                "--kill-child",
                *namespaces,
                "sh",
                "-ec",
                ENTER,
                self.folder,
                f"--userspec={self.user}:{self.user}",
                self.folder,
                "bash",
                "-ec",
                f"cd ~/bookstore; {script}; exit",
            ],
            env=self.environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )

    def run(self, script, *namespaces, status=0):
        started, process = time.monotonic(), self.start(script, *namespaces)
        output = process.communicate()[0]
        print(f"{output}({time.monotonic() - started:.0f} s)")
        assert process.returncode == status
        return output

    def fails_with(self, reason, *namespaces):
        (message,) = re.findall("^bookstore: .*", self.run("./bookstore up", *namespaces, status=1), re.MULTILINE)
        assert reason in message

    def sell_a_book(self):
        port = free_port()
        url = f"http://localhost:{port}"
        output = self.run(f"""./bookstore up --detach --http {port}
            order=$({readme_order_command(url).strip()} | sed -n 's/^Location: \\(.*\\)\\r/\\1/p')
            curl -sS -H 'Prefer: wait=10' {url}$order
            ./bookstore status
            ./bookstore down""")
        assert '"status":"completed"' in output
        assert "warning" not in output.lower() and " 0 B" not in output
        return output


@pytest.fixture
def folder():
    with tempfile.TemporaryDirectory(prefix="bookstore-root-", dir="/var/tmp") as name:
        yield pathlib.Path(name) / "root"


@pytest.fixture
def plain_linux(folder):
    """An unprivileged user on a system with micromamba, and without apt, dpkg, a compiler or Python."""
    micromamba = shutil.which("micromamba") or pytest.fail("put micromamba on the PATH (tests/README.md)", False)
    system = System(folder, debian_root.host_release(), "reader")
    subprocess.run("rm -r usr/bin/apt* usr/bin/dpkg* usr/bin/perl* usr/lib/apt", shell=True, cwd=folder, check=True)
    (folder / "usr/lib/os-release").write_text("ID=linux\n")
    shutil.copy(micromamba, folder / "usr/local/bin")
    subprocess.run(
        ["bash", "-ec", "source tools/log.sh; source tools/pgvector.sh; download_pinned_pgvector"],
        cwd=ROOT,
        env={**os.environ, "ROOT": str(ROOT)},
        check=True,
    )
    (archive,) = (ROOT / "build/pgvector/source").glob("*.orig.tar.gz")
    for name, source in {"PGVECTOR": archive, "MUSTACHE": "/usr/include/kainjow/mustache.hpp"}.items():
        shutil.copy(source, folder / "opt" / name)
        system.environment[f"BOOKSTORE_{name}_SOURCE"] = f"/opt/{name}"
    return system


def test_installation_failures(plain_linux):
    system = plain_linux
    system.fails_with("cannot be reached", "--net")

    for size in ("20M", "400M"):  # full while fetching the index, and while unpacking
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", system.home / ".cache"], check=True)
        try:
            system.fails_with("the disk is full")
        finally:
            subprocess.run(["umount", system.home / ".cache"], check=True)

    system.run(f"sed -i '/^zstd=/s/sha256=.*]/sha256={'0' * 64}]/' tools/conda/linux-64.lock.txt")
    system.fails_with("pinned hash")
    system.run("git checkout tools")

    process = system.start("./bookstore up")
    while not list(system.home.glob(".cache/bookstore/*/lib")):
        assert process.poll() is None, process.stdout.read()
        time.sleep(0.05)
    os.killpg(process.pid, signal.SIGINT)
    assert re.findall("^bookstore: (\\w+)", process.communicate()[0], re.MULTILINE) == ["interrupted"]

    system.run("./bookstore test script_help")
    assert "download" not in system.run("./bookstore test script_help", "--net")
    assert system.run("find ~/.cache/bookstore ! -type l -perm /go=w") == ""
    progress = system.run("ROOT=$PWD; source tools/conda.sh; describe_conda_downloads ~/.cache/bookstore/pkgs")
    assert re.fullmatch(r"  (\d+) of \1 packages\n", progress)


def test_conda_without_root(plain_linux):
    assert "toolchain 'conda'" in plain_linux.sell_a_book()
    plain_linux.run("./bookstore test")


def test_debian_12(folder):
    system = System(folder, "bookworm", "root")
    system.fails_with("cannot be downloaded", "--net")
    assert "toolchain 'debian'" in system.sell_a_book()
    system.run("./bookstore test")


def test_debian_13(folder):
    assert "toolchain 'debian'" in System(folder, "trixie", "root").sell_a_book()
