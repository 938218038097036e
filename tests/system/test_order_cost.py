"""Checks what an order costs the database, and that the work does not grow with the number of old orders.

The tests assert counts, not times. bench/README.md describes the measurements.
"""

import contextlib
import datetime
import json
import sys
import urllib.request

import pytest

from support.paths import ROOT
from support.platforms import read_endpoints
from support.shop_client import admin_token
from support.waiting import wait_for

sys.path.append(str(ROOT / "bench"))
import history

# The limits per order at 10 orders per second. docs/performance.md has the measured values.
# Commits and RPCs have the wider margins, because the speed of the host changes the size of batches.
LIMITS = {
    "WAL bytes without page images": 24_500,
    "stored bytes": 10_700,
    "commits": 19,
    "RPCs": 24,
}
# A stall of the host adds elections and retries to a run. A regression exceeds the limits in every run.
RUNS_MAX = 3

OLD_ORDERS = 200_000
# No step may read more entries of one table or index than this. One scan of the old, unshipped orders exceeds it.
ROWS_MAX = 25_000


def costs_per_order(report):
    """Leaves out the system catalogs, which the first automatic ANALYZE of a new database writes."""
    account = report["account"]
    assert "incomplete" not in account, account["incomplete"]
    relations = [relation for name, relation in account["relations"].items() if name != "(system catalogs)"]
    return {
        "WAL bytes without page images": sum(relation["wal_bytes"] - relation["image_bytes"] for relation in relations),
        "stored bytes": account["total"]["stored_bytes"],
        "commits": sum(count for tables, count in account["commits"].items() if tables != "(system catalogs)"),
        "RPCs": sum(account["rpcs"].values()),
    }


def test_costs_per_order_are_within_the_limits(bookstore):
    for _ in range(RUNS_MAX):
        report = json.loads(bookstore("bench", "checkout", "--rate", 10, "--seconds", 15, "--warm-up", 0, "--json"))
        costs = costs_per_order(report)
        print(costs)
        assert min(costs.values()) > 0, "the account is empty"
        excess = {name: cost for name, cost in costs.items() if cost > LIMITS[name]}
        if not excess:
            return
    pytest.fail(f"{excess} exceeds {LIMITS}; './bookstore bench checkout --rate 10' shows the details")


@pytest.mark.long
@pytest.mark.parametrize(
    "options, error",
    [
        (["--rate", 0.1], "no order was sent"),
        (["--rate", 1, "--orchestrators-urls", "http://127.0.0.1:1"], "no order was accepted"),
    ],
)
def test_benchmark_without_an_accepted_order_fails(shop, capfd, options, error):
    with pytest.raises(AssertionError, match="failed"):
        shop.run("bench", "checkout", "--seconds", 1, "--warm-up", 0, *options)
    assert error in capfd.readouterr().err


def sql(shop, statement):
    return history.sql(shop.state, statement)


def wait_until(shop, condition):
    wait_for(lambda: sql(shop, f"SELECT {condition}") == "t", condition, 120, interval_seconds=0.2)


def rows_read(shop):
    """Returns the number of entries read so far, by table and index. Ends the sessions so that they report theirs."""
    # A session that has at most applied its settings has read nothing. Ending it would be a failed connect, after
    # which the pool refuses requests for Pool::kConnectPauseMs.
    ended = sql(
        shop,
        """
        WITH session AS MATERIALIZED (
          SELECT pid FROM pg_stat_activity
          WHERE usename <> 'postgres' AND query <> '' AND query NOT LIKE 'SET statement_timeout = %; SET idle_in%')
        SELECT array_agg(pid) FROM session WHERE pg_terminate_backend(pid)""",
    )
    wait_until(shop, f"NOT EXISTS (SELECT FROM pg_stat_activity WHERE pid = ANY ('{ended or '{}'}'))")
    return json.loads(
        sql(
            shop,
            """
        SELECT json_object_agg(relation, rows) FROM (
          SELECT relid::regclass AS relation, seq_tup_read AS rows FROM pg_stat_user_tables
          UNION ALL SELECT indexrelid::regclass, idx_tup_read FROM pg_stat_user_indexes) counts
        WHERE relation::text !~ '^(catalogue|inventory.stock|suggestions.book_)'  -- These grow with the catalogue.
        """,
        )
    )


@contextlib.contextmanager
def bounded_reads(shop):
    before = rows_read(shop)
    yield
    read = {relation: rows - before[relation] for relation, rows in rows_read(shop).items()}
    excess = {relation: rows for relation, rows in read.items() if rows > ROWS_MAX}
    assert not excess, f"more than {ROWS_MAX} rows were read: {excess}"


def get(shop, url):
    token = admin_token(shop)
    with urllib.request.urlopen(urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"})) as response:
        return response.read()


@pytest.fixture(scope="module")
def old_shop(shop):
    history.add_history(shop.state, OLD_ORDERS)
    return shop


@pytest.mark.long
def test_old_orders_pass_the_full_audit_which_reads_all_of_them(old_shop):
    with pytest.raises(AssertionError, match="payment.ledger"), bounded_reads(old_shop):
        report = old_shop.json("audit")
    assert report["ok"] and report["counts"]["orders completed"] > OLD_ORDERS


@pytest.mark.long
def test_audit_of_recent_orders_reads_few_rows(old_shop):
    with bounded_reads(old_shop):
        report = old_shop.json("audit", "--since", "1d", "--wait", 5)
    assert report["counts"]["orders completed"] > OLD_ORDERS // 1000


@pytest.mark.long
def test_checkout_and_metrics_read_few_rows(old_shop):
    endpoints = read_endpoints(old_shop)
    with bounded_reads(old_shop):
        old_shop.run("bench", "checkout", "--rate", 20, "--seconds", 5)
        for address in endpoints["orchestrator_metrics"] + [each["metrics"] for each in endpoints["services"].values()]:
            get(old_shop, f"http://{address}/metrics")


STATES = [
    "received",
    "awaiting_payment",
    "in_review",
    "submitting",
    "accepted",
    "executing",
    "needs_attention",
    "completed",
    "failed",
    "rejected",
    "canceled",
]
ADMIN_PATHS = [
    "orders",
    "orders?cursor={order}",
    "orders?from={day}&to={day}",
    "orders?state=failed&to={day}",
    *(f"orders?state={state}" for state in STATES),
    *(f"orders?fulfilment={status}" for status in ("unshipped", "partly_shipped", "shipped", "canceled")),
    "orders?q=nomatch",
    "orders?q={order}",
    "orders?q={number}",
    "orders?q={email}",
    "orders/{order}",
    "orders/{order}/fulfilment",
    "orders/{order}/timeline",
    "tasks",
    "packing",
    "packing?cursor={order}",
    "sales/export?from={day}&to={day}",
    "changes",
    "messages",
    "messages?status=failed",
    "messages?channel=webhook",
    "messages?order_id={order}",
    "webhooks",
    "vouchers",
    "fraud/labels",
    "fraud/lists",
    "fraud/models",
    "audit-log",
    "sales/summary",
]


@pytest.mark.long
@pytest.mark.parametrize("path", ADMIN_PATHS)
def test_console_request_reads_few_rows(old_shop, path):
    day = datetime.date.today() - datetime.timedelta(days=500)
    order, email = sql(
        old_shop, "SELECT order_id, customer_email FROM orders.orders ORDER BY 1 OFFSET 1000 LIMIT 1"
    ).split("|")
    with bounded_reads(old_shop):
        get(old_shop, f"{old_shop.url}/admin/v1/" + path.format(day=day, order=order, number=order[-8:], email=email))


@pytest.mark.long
def test_start_sweepers_and_retention_read_few_rows(old_shop, monkeypatch):
    # Each period is shortened by a day, which makes more than one batch of orders due.
    monkeypatch.setenv("BOOKSTORE_RETENTION_INTERVAL", "5s")
    for rule, days in ("HISTORIES", 29), ("CHANGES", 29), ("MESSAGES", 29), ("PERSONAL_DATA", 729):
        monkeypatch.setenv(f"BOOKSTORE_RETAIN_{rule}", f"{days}d")
    with bounded_reads(old_shop):
        old_shop.run("down")
        old_shop.up()
        wait_until(
            old_shop,
            """
            (SELECT min(updated_at) FROM orders.orders WHERE state = 'completed' AND anonymised_at IS NULL)
              > now() - interval '729 days 1 hour'
            AND (SELECT min(updated_at) FROM orders.orders WHERE state = 'completed' AND NOT history_deleted)
              > now() - interval '29 days 1 hour'
            AND (SELECT created_at FROM orders.change WHERE position IS NOT NULL ORDER BY position LIMIT 1)
              > now() - interval '29 days 1 hour'
            AND (SELECT created_at FROM orders.message ORDER BY message_id LIMIT 1)
                > now() - interval '29 days 1 hour'""",
        )
