#!/usr/bin/env python3
"""Compares the CPU time per order of a shop that has many old orders with that of an empty shop.

Creates two platforms, adds the old orders to one of them with history.sql, and measures them in alternating runs of
`./bookstore bench checkout`. Only one platform runs at a time.
"""

import argparse
import contextlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

FOLDER = pathlib.Path(__file__).resolve().parent


def bookstore(state, *words):
    return subprocess.check_output([FOLDER.parent / "bookstore", *map(str, words), "--state", state])


def psql_command(state):
    """Returns the command line of psql for the superuser of the platform's embedded database."""
    url = json.loads((pathlib.Path(state) / "endpoints.json").read_text())["database"]
    return ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", url.replace("//bookstore@", "//postgres@")]


def sql(state, statement):
    return subprocess.check_output([*psql_command(state), "-c", statement], text=True).strip()


def add_history(state, orders):
    """Places a few orders in a new, running shop and clones them into `orders` orders of the last two years."""
    bookstore(state, "bench", "checkout", "--rate", 20, "--seconds", 5, "--warm-up", 0)
    subprocess.run([*psql_command(state), "-v", f"orders={orders}", "-f", FOLDER / "history.sql"], check=True)


@contextlib.contextmanager
def running(state, port):
    try:
        bookstore(state, "up", "--detach", "--http", port)
        yield
    finally:
        bookstore(state, "down")


def cpu_ms_per_order(state, options):
    with running(state, options.http):
        report = json.loads(
            bookstore(state, "bench", "checkout", "--rate", options.rate, "--seconds", options.seconds, "--json")
        )
    return (
        sum(process["cpu_ms"] for name, process in report["processes"].items() if name != "bench") / report["accepted"]
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--orders", type=int, default=2_000_000, help="number of old orders")
    parser.add_argument("--pairs", type=int, default=5, choices=range(1, 101), metavar="N", help="pairs of runs")
    parser.add_argument("--seconds", type=int, default=15, help="duration of the load in each run")
    parser.add_argument("--rate", type=int, default=100, help="orders per second")
    parser.add_argument("--http", type=int, default=18480, help="port of the temporary platforms")
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory(prefix="bookstore-empty-") as empty,
        tempfile.TemporaryDirectory(prefix="bookstore-history-") as old,
    ):
        for state, orders in (empty, 0), (old, options.orders):
            os.chmod(state, 0o755)  # The PostgreSQL user must be able to enter the folder.
            print(f"creating a shop with {orders} old orders", file=sys.stderr)
            with running(state, options.http):
                add_history(state, orders)
        ratios = []
        for pair in range(options.pairs):
            cpu_ms = {state: cpu_ms_per_order(state, options) for state in sorted((empty, old), reverse=pair % 2 == 1)}
            ratios.append(cpu_ms[old] / cpu_ms[empty])
            print(
                f"pair {pair + 1}: {cpu_ms[empty]:.3f} ms per order in the empty shop, {cpu_ms[old]:.3f} ms with "
                f"{options.orders} old orders",
                flush=True,
            )
    print(f"median change of the CPU time per order: {statistics.median(ratios) - 1:+.1%}")


if __name__ == "__main__":
    main()
