"""Leader failures and membership changes in the executor cluster, under load."""
import pytest


@pytest.mark.long
def test_repeated_leader_failures_are_linearizable(bookstore, tmp_path):
    bookstore("chaos", "--history", tmp_path / "history", "--rate", 100, "--rounds", 10,
              "--processes", "leader,leader:freeze", "--calm", 2500)


def test_partitions_restarts_and_membership_changes_are_linearizable(bookstore, tmp_path):
    bookstore("chaos", "--history", tmp_path / "history", "--rate", 50, "--rounds", 1,
              "--processes", "leader,leader:minority,leader:mute,executors,executors:guest")


@pytest.mark.long
def test_growing_to_three_members_and_shrinking_keeps_every_order(platform):
    for members in (1, 3, 1):
        platform.up("--executors", members)
        platform.run("bench", "checkout", "--rate", 20, "--seconds", 3)
        platform.run("audit", "--wait", 20)
        assert len(platform.json("cluster", "status")["members"]) == members
        platform.run("down")
