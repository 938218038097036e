"""Kills processes under load. `./bookstore chaos` checks that no order is lost or charged twice."""
import pytest


def test_killing_each_process_preserves_orders_and_causality(bookstore, pytestconfig, tmp_path):
    rounds = ["--rounds", 3]
    if pytestconfig.getoption("slice"):
        rounds = ["--rounds", 1, "--processes=executor,orchestrator-1,payment,inventory,postgres,supervisor"]
    bookstore("chaos", "--rate", 50, "--timelines", tmp_path / "timelines", *rounds,
              "--seed", pytestconfig.getoption("seed"))
    bookstore("check", "shiviz", tmp_path / "timelines")


@pytest.mark.long
def test_ten_minutes_of_mixed_faults_are_linearizable(bookstore, pytestconfig, tmp_path):
    bookstore("chaos", "--history", tmp_path / "history", "--minutes", 10, "--rate", 50,
              "--seed", pytestconfig.getoption("seed"))
