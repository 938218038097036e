#!/usr/bin/env python3
"""Measures the CPU time that tracing adds to an order.

Restarts one platform in alternating pairs of runs, with tracing off and with sampling, and loads it with
`./bookstore bench checkout`. The collector discards the spans, and its CPU time is not counted. PostgreSQL does the
same work in both runs of a pair, so the corrected figure divides by its CPU time to remove changes in the machine's
speed.
"""

import argparse
import http.server
import json
import os
import pathlib
import statistics
import subprocess
import tempfile
import threading

BOOKSTORE = pathlib.Path(__file__).resolve().parents[1] / "bookstore"


class Collector(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    received_bytes = 0

    def do_POST(self):
        Collector.received_bytes += len(self.rfile.read(int(self.headers["Content-Length"])))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


def measure(options, state, variables):
    """Returns the CPU milliseconds per order of the whole platform and of PostgreSQL."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")} | variables

    def bookstore(*words):
        return subprocess.check_output([BOOKSTORE, *map(str, words), "--state", state], env=environment)

    try:
        bookstore("up", "--detach", "--http", options.http)
        report = json.loads(
            bookstore(
                "bench", "checkout", "--rate", options.rate, "--seconds", options.seconds, "--warm-up", 2, "--json"
            )
        )
    finally:
        bookstore("down")
    cpu_ms = {name: process["cpu_ms"] / report["accepted"] for name, process in report["processes"].items()}
    return sum(cpu_ms.values()) - cpu_ms["bench"], cpu_ms["postgres"]


def summary(ratios):
    error = statistics.stdev(ratios) / len(ratios) ** 0.5
    return f"{statistics.mean(ratios) - 1:+.1%} (standard error {error:.1%})"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--pairs", type=int, default=10, choices=range(2, 101), metavar="N", help="pairs of runs")
    parser.add_argument("--seconds", type=int, default=20, help="duration of the load in each run")
    parser.add_argument("--rate", type=int, default=200, help="orders per second")
    parser.add_argument("--ratio", default="0.1", help="share of the traces that is sampled")
    parser.add_argument("--http", type=int, default=18480, help="port of the temporary platform")
    options = parser.parse_args()
    collector = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Collector)
    threading.Thread(target=collector.serve_forever, daemon=True).start()
    settings = {
        "off": {},
        "on": {
            "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{collector.server_port}",
            "OTEL_TRACES_SAMPLER": "traceidratio",
            "OTEL_TRACES_SAMPLER_ARG": options.ratio,
        },
    }
    measured, corrected = [], []
    with tempfile.TemporaryDirectory(prefix="bookstore-tracing-") as state:
        os.chmod(state, 0o755)  # The PostgreSQL user must be able to enter the folder.
        measure(options, state, {})  # The first start also computes the embeddings.
        for pair in range(options.pairs):
            runs = {name: measure(options, state, settings[name]) for name in sorted(settings, reverse=pair % 2 == 1)}
            (off_ms, off_database_ms), (on_ms, on_database_ms) = runs["off"], runs["on"]
            measured.append(on_ms / off_ms)
            corrected.append(measured[-1] * off_database_ms / on_database_ms)
            print(f"pair {pair + 1}: {off_ms:.3f} ms per order without tracing, {on_ms:.3f} ms with it", flush=True)
    print(f"exported: {Collector.received_bytes / 1e6:.1f} MB")
    print(f"CPU per order: {summary(measured)}; corrected: {summary(corrected)}")


if __name__ == "__main__":
    main()
