"""Leader failures and membership changes in the executor cluster, under load."""

import os
import shutil
import signal
import urllib.request

import pytest

from support.waiting import wait_for


@pytest.mark.long
def test_repeated_leader_failures_are_linearizable(bookstore, pytestconfig, tmp_path):
    bookstore(
        "chaos",
        "--history",
        tmp_path / "history",
        "--rate",
        100,
        "--rounds",
        10,
        "--processes",
        "leader,leader:freeze",
        "--calm",
        2500,
        "--seed",
        pytestconfig.getoption("seed"),
    )


def test_partitions_restarts_and_membership_changes_are_linearizable(bookstore, pytestconfig, tmp_path):
    bookstore(
        "chaos",
        "--history",
        tmp_path / "history",
        "--rate",
        50,
        "--rounds",
        1,
        "--processes",
        "leader,leader:minority,leader:mute,executors,executors:guest",
        "--seed",
        pytestconfig.getoption("seed"),
    )


@pytest.mark.long
def test_growing_to_three_members_and_shrinking_keeps_every_order(platform):
    for members in (1, 3, 1):
        platform.up("--executors", members)
        platform.run("bench", "checkout", "--rate", 20, "--seconds", 3, "--warm-up", 0)
        platform.run("audit", "--wait", 20)
        assert len(platform.json("cluster", "status")["members"]) == members
        assert platform.json("status")["healthy"]
        platform.run("down")


@pytest.mark.long
def test_resize_removes_the_leader_and_adds_members_that_kept_their_logs(platform):
    platform.up("--fault-injection")  # The members then listen on TCP ports.
    with pytest.raises(AssertionError):  # Only `up` can change the number of a platform's processes.
        platform.run("cluster", "resize", 1)
    members = ",".join(member["address"] for member in platform.json("cluster", "status")["members"])

    def resize(*arguments):
        platform.run("cluster", "resize", *arguments, "--members", members)
        return [
            member["id"] for member in platform.json("cluster", "status")["members"] if member["role"] != "non_member"
        ]

    platform.run("cluster", "transfer", 3)
    platform.run("cluster", "remove", 1)
    assert [resize(1), resize(1), resize(3), resize(5, "--prepare")] == [[1], [1], [1, 2, 3], [1, 2, 3]]
    with pytest.raises(AssertionError):  # Members 4 and 5 do not run.
        resize(5, "--wait", 0)


@pytest.mark.long
def test_up_without_quorum_warns_serves_books_and_removes_no_member(platform):
    platform.up()
    platform.run("down")
    for name in ("executor", "executor-2"):
        shutil.rmtree(platform.state / name)
    output = platform.up("--executors", 1)
    assert output.splitlines()[-1].startswith("WARNING: checkout is closed") and "ready in" not in output
    assert urllib.request.urlopen(f"{platform.url}/v1/books").status == 200
    assert (platform.state / "executor-3").exists()


@pytest.mark.long
def test_stopped_supervisor_is_reported_and_can_be_shut_down(platform):
    platform.up()
    metrics = urllib.request.urlopen(platform.json("status")["metrics"]).read()
    assert b"bookstore_supervisor_heartbeat_timestamp_seconds" in metrics
    os.kill(platform.json("status")["pid"], signal.SIGSTOP)
    wait_for(
        lambda: "the supervisor is hanging" in platform.run("status", check=False), "status to report the supervisor"
    )
    platform.run("down")
