#!/usr/bin/env python3
"""Tests a rolling upgrade of the order executor under load, with real processes.

usage: rolling_upgrade.py BINARIES ORDER_EXECUTOR_AHEAD [OPTIONS OF up…]

Replaces three members, one at a time, with a build whose format version is one higher, and kills the leader in each
phase. Checks that the format version rises only after the last member is upgraded, that an old member is rejected
from then on, that all state hashes match, and that the audit passes.
"""

import functools
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import urllib.request

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "system"))
from support import waiting

TIMEOUT_S = 90
ORDERS_PER_SECOND = 20
LOAD_RUN_S = 15  # each run then waits for its orders to finish before the next one starts


def expect(condition, message):
    if not condition:
        raise AssertionError(message)


class Platform:
    def __init__(self, binaries, ahead, options):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="bookstore-upgrade-"))
        self.folder.chmod(0o755)  # the database user must be able to traverse it
        self.bin = self.folder / "bin"
        self.bin.mkdir()
        for name in os.listdir(binaries):
            shutil.copy2(pathlib.Path(binaries, name), self.bin / name)
        self.files = {"this": pathlib.Path(binaries, "order_executor"), "next": pathlib.Path(ahead)}
        self.versions = dict.fromkeys((1, 2, 3), "this")
        self.options = options
        self.state = self.folder / "state"

    def run(self, *arguments, check=True):
        command = [self.bin / "bookstore", *arguments, "--state", self.state]
        done = subprocess.run(command, capture_output=True, text=True, timeout=300)
        expect(done.returncode == 0 or not check, f"{' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def up(self):
        """Starts the platform. Unlike `up --detach`, does not wait for the vectors, which the test does not use."""
        port = 20000 + os.getpid() % 10000
        command = [self.bin / "bookstore", "up", "--http", str(port), "--executors", "3", *self.options]
        with open(self.folder / "up.log", "w") as output:
            subprocess.Popen(
                [*command, "--owner", str(os.getpid()), "--state", self.state], stdout=output, stderr=subprocess.STDOUT
            )

        def is_ready():
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{port}/readyz", timeout=5) as response:
                    return response.status == 200 and all(self.is_healthy_voter(member) for member in (1, 2, 3))
            except OSError:
                return False

        wait_for(is_ready, "the platform to start")

    def install(self, version):
        """Replaces the executor binary for future starts. Running members are unaffected."""
        shutil.copy2(self.files[version], self.bin / "new")
        os.replace(self.bin / "new", self.bin / "order_executor")

    def process(self, member):
        name = "executor" if member == 1 else f"executor-{member}"
        services = json.loads((self.state / "status.json").read_text())["services"]
        return next(service for service in services if service["name"] == name)

    def cluster_status(self):
        return json.loads(self.run("cluster", "status", "--json", check=False) or "{}")

    def row(self, member):
        return next((row for row in self.cluster_status().get("members", ()) if row["id"] == member), {})

    def kill(self, member, version):
        """Kills the member; the supervisor restarts it as `version`."""
        self.install(version)
        self.versions[member] = version
        pid = self.process(member)["pid"]
        os.kill(pid, signal.SIGKILL)
        wait_for(lambda: self.process(member)["pid"] != pid, f"member {member} to restart")

    def replace(self, member, version):
        self.kill(member, version)
        self.wait_healthy(member)

    def is_healthy_voter(self, member):
        row = self.row(member)
        return row.get("role") in ("leader", "follower") and not row["problem"]

    def wait_healthy(self, member):
        wait_for(lambda: self.is_healthy_voter(member), f"member {member} to recover")

    def kill_leader(self):
        wait_for(lambda: self.cluster_status().get("leader"), "a leader")
        leader = self.cluster_status()["leader"]
        print(f"  killing the leader, member {leader}", flush=True)
        self.replace(leader, self.versions[leader])

    def format(self):
        wait_for(lambda: self.cluster_status().get("format"), "a leader")
        return self.cluster_status()["format"]

    def states_are_equal(self):
        """Returns whether all members report the same state hash at the same log index."""
        states = {(row["state_index"], row["state_hash"]) for row in self.cluster_status()["members"]}
        return len(states) == 1 and next(iter(states))[0] > 0


class LoadGenerator(threading.Thread):
    """Runs the checkout benchmark repeatedly until stopped. Each run audits its orders."""

    def __init__(self, platform):
        super().__init__()
        self.platform = platform
        self.stopping = threading.Event()
        self.accepted = 0
        self.error = ""

    def run(self):
        while not self.stopping.is_set() and not self.error:
            result = subprocess.run(
                [
                    self.platform.bin / "bookstore_bench",
                    "bench",
                    "checkout",
                    "--state",
                    self.platform.state,
                    "--rate",
                    str(ORDERS_PER_SECOND),
                    "--seconds",
                    str(LOAD_RUN_S),
                    "--warm-up",
                    "0",
                    "--json",
                ],
                capture_output=True,
                text=True,
            )
            if result.returncode != 0:
                self.error = f"an order was lost or charged incorrectly: {result.stdout}{result.stderr}"
            else:
                self.accepted += json.loads(result.stdout)["accepted"]

    def stop(self):
        self.stopping.set()
        self.join()


wait_for = functools.partial(waiting.wait_for, seconds=TIMEOUT_S)


def upgrade(platform):
    def phase(text):
        print(text, flush=True)

    old = platform.format()
    phase(f"all members run the current version: format {old}")
    platform.kill_leader()
    for member in (3, 2):
        phase(f"upgrading member {member}")
        platform.replace(member, "next")
        platform.kill_leader()
        wait_for(platform.states_are_equal, "equal states of the versions")
        expect(platform.format() == old, "the format rose before member 1 could read it")
    phase("downgrading and upgrading member 3 again")
    platform.replace(3, "this")
    platform.replace(3, "next")
    expect(platform.format() == old, "the format rose before member 1 could read it")

    phase("upgrading member 1")
    platform.replace(1, "next")
    wait_for(lambda: platform.format() == old + 1, "the format to rise")
    phase(f"format {old + 1}")
    platform.kill_leader()
    expect(platform.format() == old + 1, "the format was lowered")

    phase("downgrading member 2, which must be rejected")
    platform.kill(2, "this")
    expected_error = f"reads formats up to {old}, and its cluster writes {old + 1}: install version "
    log = platform.state / "logs"
    wait_for(
        lambda: any(expected_error in file.read_text(errors="replace") for file in log.glob("executor-2*")),
        f"member 2 to log '{expected_error}…'",
    )
    expect(platform.row(2).get("role") != "leader", "the downgraded member became leader")
    platform.install("next")
    if platform.row(2).get("role") != "unreachable":  # still running, but not participating
        platform.kill(2, "next")
    platform.wait_healthy(2)
    wait_for(platform.states_are_equal, "equal states")


def main(binaries, ahead, *options):
    platform = Platform(binaries, ahead, options)
    load = LoadGenerator(platform)
    try:
        platform.up()
        load.start()
        upgrade(platform)
        load.stop()
        expect(not load.error, load.error)
        expect(load.accepted > 100, f"only {load.accepted} orders were accepted")
        print(platform.run("audit", "--wait", str(TIMEOUT_S)), end="")
        wait_for(platform.states_are_equal, "equal states")
        print(f"{load.accepted} orders were accepted during the upgrade, and all reached a final state")
    except AssertionError as failure:
        print(f"rolling_upgrade: {failure}; the folder {platform.folder} stays", file=sys.stderr)
        return 1
    finally:
        if load.is_alive():
            load.stop()
        platform.run("down", check=False)
    shutil.rmtree(platform.folder)
    return 0


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
