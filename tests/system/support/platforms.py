"""Runs ./bookstore and temporary platforms."""

import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile

from support.paths import ROOT


def bookstore_command():
    """Returns the command line of ./bookstore with the installation options of this test run."""
    options = ["--no-install"] if os.environ.get("BOOKSTORE_INSTALL") == "no" else []
    if version := os.environ.get("BOOKSTORE_ACCEPT_PGVECTOR"):
        options += ["--accept-pgvector", version]
    return [str(ROOT / "bookstore"), *options]


def run_bookstore(*arguments, check=True):
    """Runs ./bookstore and returns its standard output. With `check`, a non-zero exit code fails the test."""
    result = subprocess.run([*bookstore_command(), *map(str, arguments)], stdout=subprocess.PIPE, text=True)
    print(result.stdout)
    assert not check or result.returncode == 0, f"./bookstore {arguments} failed with exit code {result.returncode}"
    return result.stdout


class Platform:
    """A state folder and an HTTP port that no other platform uses."""

    def __init__(self):
        # pytest's tmp_path is private, but the PostgreSQL user must be able to enter this folder.
        self.state = pathlib.Path(tempfile.mkdtemp(prefix="bookstore-system-"))
        self.state.chmod(0o755)
        # The HTTP and metrics ports of up to two orchestrators.
        self.port = next(
            port
            for port in range(20000 + os.getpid() % 9000, 30000)
            if all(self._claim(port + offset) for offset in (0, 1, 1000, 1001))
        )
        self.url = f"http://localhost:{self.port}"

    @staticmethod
    def _claim(port):
        """Leaves a free port in TIME_WAIT, so that other platforms avoid it (src/ops/platform/os/ports.h)."""
        with socket.socket() as listener:
            try:
                listener.bind(("127.0.0.1", port))
            except OSError:
                return False
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            listener.listen()
            with socket.create_connection(listener.getsockname(), timeout=10):
                listener.accept()[0].close()
            return True

    def run(self, *arguments, check=True):
        return run_bookstore(*arguments, "--state", self.state, check=check)

    def json(self, *arguments):
        return json.loads(self.run(*arguments, "--json"))

    def up(self, *options):
        return self.run("up", "--detach", "--http", self.port, *options)


def temporary_platform():
    platform = Platform()
    try:
        yield platform
    finally:
        subprocess.run([ROOT / "bookstore", "down", "--state", platform.state])
        shutil.rmtree(platform.state)


def read_endpoints(platform):
    return json.loads((platform.state / "endpoints.json").read_text())
