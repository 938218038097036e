#!/usr/bin/env python3
"""Compares the time of book lists in a large and a small catalogue, and of a purchase with and without indexing.

Runs two temporary platforms with generated books, and sends each request to both in turn. A filter's values change with
each request, so that most counts are not cached.
"""

import argparse
import contextlib
import csv
import io
import itertools
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
import types
import urllib.parse
import urllib.request

from history import FOLDER, running, sql

sys.path.insert(0, str(FOLDER.parent / "tests" / "system"))
from support.shop_client import checkout, checkout_body, request

# A parameter without a value gets that of a random book.
LISTS = [
    "sort=title",
    "sort=-title",
    "sort=price",
    "sort=-price",
    "sort=year",
    "sort=newest",
    "sort=featured&group=work",
    "sort=available&group=work",
    "sort=newest&in_stock=true",
    "sort=newest&subject=mystery&in_stock=true",
    "subject",
    "author",
    "language",
    "publisher&sort=price",
    "series",
    "max_price&sort=newest",
    "subject&in_stock=true&sort=newest",
    "binding&max_price",
    "condition=used&max_price",
    "subject&language&sort=-price",
    "subject&language&max_price&in_stock=true",
    "subject&sort=featured&group=work",
    "subject=unknown&max_price",
]


def generate(titles, stocked_every):
    text = subprocess.check_output(
        [FOLDER.parent / "bookstore", "generate-catalogue", "--titles", str(titles)], text=True
    )
    books, choose = list(csv.DictReader(io.StringIO(text))), random.Random(1)
    for number, book in enumerate(books):
        book.update(
            publisher=f"Press {int(choose.paretovariate(0.3)) % 1000}",
            binding=choose.choice(["hardcover", "paperback"]),
            series=f"Cycle {number // 50}" if number % 5 == 0 else "",
            condition="new" if number % 150 else "good",
            stock=0 if number % stocked_every else book["stock"],
        )
    return books


def pause_indexing(state):
    """Takes the indexing lease for 100 seconds."""
    sql(state, "UPDATE suggestions.model SET loading_by = 'bench', loading_until = now() + interval '100 seconds'")


def load(state, books, vectors):
    """Imports the books, and waits until the service has embedded `vectors` books."""
    with tempfile.NamedTemporaryFile("w", suffix=".csv", newline="") as file:
        csv.writer(file).writerows([books[0].keys(), *(book.values() for book in books)])
        file.flush()
        started = time.monotonic()
        # Without the wrapper script, the import has no model and computes no vectors.
        subprocess.run(
            [FOLDER.parent / "build/release/bin/bookstore", "import", file.name, "--state", state],
            stdout=subprocess.DEVNULL,
            check=True,
        )
    print(f"{len(books)} titles: imported after {time.monotonic() - started:.0f} s", flush=True)
    while (embedded := int(sql(state, "SELECT count(*) FROM suggestions.book_embedding"))) < vectors:
        time.sleep(2)
    size = sql(state, "SELECT pg_size_pretty(pg_database_size(current_database()))")
    print(f"{len(books)} titles: {embedded} vectors after {time.monotonic() - started:.0f} s, {size}", flush=True)


def list_path(kind, book, choose):
    values = {
        **book,
        "subject": book["subjects"].split(";")[0],
        "author": book["authors"].split(";")[0],
        "max_price": choose.randrange(600, 6000),
    }
    return "/v1/books?" + "&".join(
        part if "=" in part else urllib.parse.urlencode({part: values[part]}) for part in kind.split("&")
    )


def request_ms(port, path):
    started = time.perf_counter()
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=30) as response:
        response.read()
    return 1000 * (time.perf_counter() - started)


def compare_lists(ports, books, large_state):
    choose = random.Random(2)
    print(f"{'median, ms':<46} small  large  ratio")
    for kind in [*LISTS, "/v1/highlights"]:
        pause_indexing(large_state)
        paths = [kind if kind[0] == "/" else list_path(kind, book, choose) for book in choose.sample(books[::5], 21)]
        small, large = map(statistics.median, zip(*([request_ms(port, path) for port in ports] for path in paths)))
        print(f"{kind:<46}{small:6.1f} {large:6.1f} {large / small:6.1f}", flush=True)


def compare_purchases(state, port, books):
    """Prints the time from the checkout to the completed order. Each purchase is of another book, by another buyer."""
    shop, times_ms = types.SimpleNamespace(port=port), {False: [], True: []}
    stocked = enumerate(book["id"] for book in books if int(book["stock"]) > 9)
    for indexing in (False, True) * 3:
        pause_indexing(state)
        if indexing:
            sql(state, "UPDATE suggestions.model SET loading_until = NULL; NOTIFY catalogue_changed")
        time.sleep(5)  # The indexer notices after its current batch.
        for number, book in itertools.islice(stocked, 20):
            started = time.perf_counter()
            accepted = checkout(shop, checkout_body(book=book), client=f"10.{number}.0.1")
            assert accepted.status == 202 and not accepted.json["degraded"], accepted.text
            order = request(shop, "GET", accepted.headers["Location"], headers={"Prefer": "wait=10"}).json
            assert order["status"] == "completed", order
            times_ms[indexing].append(1000 * (time.perf_counter() - started))
    for indexing, times in times_ms.items():
        print(
            f"purchase {'with' if indexing else 'without'} indexing: median {statistics.median(times):.0f} ms, "
            f"maximum {max(times):.0f} ms"
        )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument(
        "--titles", type=int, default=300_000, help="titles of the large catalogue; the small one has 3,000"
    )
    parser.add_argument("--vectors", type=int, default=20_000, help="titles of the large catalogue that get a vector")
    parser.add_argument("--stocked-every", type=int, default=15, metavar="N", help="only every Nth title has copies")
    parser.add_argument("--http", type=int, default=18480, help="first of two ports for the platforms")
    options = parser.parse_args()
    books, ports = generate(options.titles, options.stocked_every), (options.http, options.http + 1)
    with contextlib.ExitStack() as stack:
        for port, titles, vectors in zip(ports, (3000, options.titles), (3000, options.vectors)):
            state = stack.enter_context(tempfile.TemporaryDirectory(prefix="bookstore-lists-"))
            os.chmod(state, 0o755)  # The PostgreSQL user must be able to enter the folder.
            stack.enter_context(running(state, port))
            load(state, books[:titles], min(titles, vectors))
        compare_lists(ports, books[:3000], state)
        compare_purchases(state, port, books)


if __name__ == "__main__":
    main()
