"""Kills processes under load. `./bookstore chaos` checks that no order is lost or charged twice."""

import json

import pytest


def test_killing_each_process_preserves_orders_and_causality(bookstore, pytestconfig, tmp_path):
    rounds = ["--rounds", 3]
    if pytestconfig.getoption("slice"):
        rounds = ["--rounds", 1, "--processes=executor,orchestrator-1,payment,inventory,postgres,supervisor"]
    bookstore(
        "chaos", "--rate", 50, "--timelines", tmp_path / "timelines", *rounds, "--seed", pytestconfig.getoption("seed")
    )
    bookstore("check", "shiviz", tmp_path / "timelines")


@pytest.mark.long
def test_killing_each_process_preserves_orders_with_raw_cards(bookstore):
    bookstore("chaos", "--raw-cards", "--rate", 50, "--rounds", 1, "--check-causality")


@pytest.mark.long
def test_orders_complete_while_every_executor_has_a_slow_disk(bookstore):
    report = json.loads(bookstore("chaos", "--rate", 5, "--rounds", 1, "--processes", "executors:slow-disk", "--json"))
    fault = report["faults"][0]
    assert fault["slowest_order_ms"] > 1_200, "the syncs were not delayed"
    assert max(fault["stalls_ms"]) < 10_000, "no order ended during most of the fault's 15 s"


@pytest.mark.long
def test_ten_minutes_of_mixed_faults_are_linearizable(bookstore, pytestconfig, tmp_path):
    bookstore(
        "chaos",
        "--history",
        tmp_path / "history",
        "--minutes",
        10,
        "--rate",
        50,
        "--seed",
        pytestconfig.getoption("seed"),
    )
