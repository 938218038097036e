#!/usr/bin/python3 -B
"""Records the interfaces and a small shop of this version in tests/system/releases/MAJOR.MINOR (docs/adr/0134).

    protos.binpb.gz  the descriptors of proto/
    openapi.json.gz  the response of /openapi.json
    state.tar.xz     a state folder with throwaway keys, its database.dump, and its orders in orders.json

An existing record is not overwritten.
"""

import argparse
import contextlib
import gzip
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile

from support.database import sql
from support.fulfilment_client import buy, call, expect, place
from support.paths import ROOT
from support.platforms import temporary_platform
from support.recovery_shop import BOOK, DatabaseServer
from support.shop_client import checkout_body
from support.waiting import TIMEOUT_SECONDS, wait_for

RELEASES = ROOT / "tests/system/releases"
PINNED = ROOT / "tools/pinned.sh"
CHALLENGE = "pm_card_threeDSecure2Required"
# Retention is off, so that the orders exist however old they are.
SETTINGS = [
    "executor.snapshot-every=100",
    "orchestrator.retain-personal-data=never",
    "orchestrator.retain-rejected-orders=never",
]


def wait_for_state(shop, order_id, state):
    wait_for(
        lambda: sql(shop, f"SELECT state FROM orders.orders WHERE order_id = '{order_id}'") == state,
        f"the state {state} of {order_id}",
        TIMEOUT_SECONDS,
    )


def place_until(shop, state, method="pm_card_visa", copies=1, **fields):
    order = place(shop, {BOOK: copies}, f"{method}_{os.urandom(4).hex()}", **fields)
    wait_for_state(shop, order.id, state)
    return order


def place_for_review(shop, name):
    return place_until(shop, "in_review", copies=12, customer={"name": "Ada Reader", "email": f"{name}@mailinator.com"})


def place_without_capture(shop):
    """Returns an order whose commit is decided, and whose capture does not reach the provider."""
    order = place_until(shop, "awaiting_payment", CHALLENGE)
    sql(shop, f"INSERT INTO sandbox.fault VALUES ('{order.id}:authorise', 'capture', 'lost_before', 1000000)")
    wait_for(
        lambda: "authorised" in order.as_buyer("POST", "/payment", {"sandbox_challenge": "passed"}).text,
        "the challenge",
        TIMEOUT_SECONDS,
    )
    wait_for(
        lambda: sql(shop, "SELECT 1 FROM sandbox.fault WHERE calls BETWEEN 1000 AND 999999"),
        "a lost capture",
        TIMEOUT_SECONDS,
    )
    wait_for_state(shop, order.id, "executing")
    return order


def place_repeatable(shop):
    """Returns a checkout that a later version must recognise. It has no card, which would expire."""
    body = checkout_body(book=BOOK)
    del body["card"]
    quote = call(shop, "POST", "/v1/quotes", {"items": body["items"], "shipping_address": {"country": "EE"}})
    body |= {"payment": {"method": "pm_card_visa"}, "expected_total": expect(200, quote)["totals"]["grand"]}
    key = os.urandom(16).hex()
    order_id = expect(202, call(shop, "POST", "/v1/checkout", body, key=key))["id"]
    wait_for_state(shop, order_id, "accepted")
    return {"id": order_id, "key": key, "body": body}


def queue_until_snapshot(shop):
    def indexes(name):
        return [member[name] for member in shop.json("cluster", "status")["members"]]

    committed = max(indexes("committed"))
    for _ in range(20):
        if min(indexes("snapshot")) >= committed:
            return
        for _ in range(10):
            place_until(shop, "accepted")
    sys.exit("an executor took no snapshot")


def place_orders(shop):
    """Returns an order for each state. The unfinished ones of the executors are in a snapshot."""
    buy(shop, {BOOK: 1}).ship()
    orders = {
        "completed": buy(shop, {BOOK: 2}),
        "awaiting_payment": place_until(shop, "awaiting_payment", CHALLENGE),
        "in_review": place_for_review(shop, "first"),
        "submitting": place_for_review(shop, "second"),
        "needs_attention": place_until(shop, "needs_attention", "pm_card_captureDeclined"),
        "executing": place_without_capture(shop),
    }
    shop.run("cluster", "settings", "--executing", 1)  # Later orders stay in the queue.
    orders["accepted"] = place_until(shop, "accepted")
    queue_until_snapshot(shop)
    return orders


@contextlib.contextmanager
def frozen_executors(shop):
    pids = [service["pid"] for service in shop.json("status")["services"] if service["name"].startswith("executor")]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def record_state(shop, database, archive):
    orders = place_orders(shop)
    (shop.state / "orders.json").write_text(
        json.dumps(
            {
                "by_state": {state: [order.id, order.token] for state, order in orders.items()},
                "checkout": place_repeatable(shop),
            }
        )
    )  # It is in the log after the snapshot.
    with frozen_executors(shop):
        orders["submitting"].as_operator("POST", "/approve", {})
        for state, order in orders.items():
            wait_for_state(shop, order.id, state)
        subprocess.run(
            [
                "pg_dump",
                "--format=custom",
                "--compress=0",
                "--exclude-table-data=sandbox.fault",
                "--file",
                shop.state / "database.dump",
                database,
            ],
            check=True,
        )
        names = sorted({path.name for path in shop.state.iterdir()} - {"logs", "status.json"})
        subprocess.run(
            ["tar", "--create", "--xz", "--file", archive, "--exclude=lock", "--exclude=wal-reserve", *names],
            cwd=shop.state,
            check=True,
        )


def record_openapi(shop, folder):
    response = call(shop, "GET", "/openapi.json")
    expect(200, response)
    (folder / "openapi.json.gz").write_bytes(gzip.compress(response.text.encode(), mtime=0))


def record_all(shop, folder):
    subprocess.run(
        [PINNED, "buf", "build", ROOT / "proto", "--exclude-source-info", "-o", folder / "protos.binpb.gz"], check=True
    )
    with contextlib.ExitStack() as stack:
        server = DatabaseServer(pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())))
        stack.callback(server.stop)
        stack.callback(shop.run, "down", check=False)
        shop.up("--database", server.template, *(f"--set={setting}" for setting in SETTINGS))
        record_openapi(shop, folder)
        record_state(shop, server.template, folder / "state.tar.xz")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "--candidate-openapi",
        action="store_true",
        help="replace only the OpenAPI document of MAJOR.MINOR-rc, until MAJOR.MINOR is recorded",
    )
    arguments = parser.parse_args()
    version = subprocess.check_output([ROOT / "tools/release.sh", "version"], text=True)
    folder = RELEASES / version.rsplit(".", 1)[0]
    if folder.exists():
        sys.exit(f"{folder} is already recorded; delete it only if that version is unreleased")
    with contextlib.contextmanager(temporary_platform)() as shop:
        if arguments.candidate_openapi:
            shop.up()
            record_openapi(shop, RELEASES / f"{folder.name}-rc")
        else:
            with tempfile.TemporaryDirectory() as scratch:  # A failure leaves no partial record.
                record = pathlib.Path(scratch) / "record"
                record.mkdir()
                record_all(shop, record)
                shutil.move(record, folder)


if __name__ == "__main__":
    main()
