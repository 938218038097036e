"""A shop on an external server with 25 connections during migrations, backups, write failures and a failover."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time

import pytest

from support.database import sql_rows
from support.paths import BIN, ROOT
from support.platforms import Platform, read_endpoints
from support.recovery_shop import BOOK, CATALOGUE, DatabaseServer, SupervisedShop, http
from support.waiting import wait_for

PROGRAMS = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent
ROOT_USER = os.geteuid() == 0


class SmallServer:
    """A PostgreSQL server with the database `shop`, or a standby of `primary`."""

    def __init__(self, primary=None):
        place = Platform()
        self.folder, self.address = place.state, f"127.0.0.1:{place.port}"
        self.admin = f"postgresql://postgres@{self.address}/shop"
        if ROOT_USER:
            shutil.chown(self.folder, "postgres")
        if primary:
            self.run("pg_basebackup", "-d", primary.admin, "-R", "--checkpoint=fast", "--no-sync")
        else:
            self.run("initdb", "--no-sync", "--encoding=UTF8", "--locale=C.UTF-8", "--auth=trust", "-U", "postgres")
        self.run("pg_ctl", "start", "-l", "log", "-o", f"-c max_connections=25 -p {place.port} -k {self.folder}")
        if not primary:
            for statement in (
                "CREATE ROLE shop LOGIN CREATEROLE CREATEDB",
                "CREATE DATABASE shop OWNER shop",
                "GRANT pg_read_all_stats TO shop WITH ADMIN OPTION",
            ):
                sql_rows(self.admin.removesuffix("shop"), statement)
            sql_rows(self.admin, "CREATE EXTENSION vector")

    def run(self, program, *arguments, check=True):
        subprocess.run(
            [PROGRAMS / program, "-D", "data", *arguments],
            user="postgres" if ROOT_USER else None,
            cwd=self.folder,
            check=check,
            stdout=subprocess.DEVNULL,
        )

    def set(self, name, value):
        sql_rows(self.admin, f"ALTER SYSTEM SET {name} = '{value}'")
        self.run("pg_ctl", "reload")

    def close(self):
        self.run("pg_ctl", "stop", "-m", "immediate", check=False)
        shutil.rmtree(self.folder)


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    """A running shop on `shop.primary`, with the synchronous standby `shop.standby`."""
    with contextlib.ExitStack() as stack:
        providers = DatabaseServer(tmp_path_factory.mktemp("providers"))
        stack.callback(providers.stop)
        primary = stack.enter_context(contextlib.closing(SmallServer()))
        standby = stack.enter_context(contextlib.closing(SmallServer(primary)))
        primary.set("synchronous_standby_names", "*")
        wait_for(
            lambda: sql_rows(primary.admin, "SELECT sync_state FROM pg_stat_replication") == ["sync"], "the standby"
        )
        shop = stack.enter_context(contextlib.closing(SupervisedShop(providers)))
        shop.primary, shop.standby = primary, standby
        shop.provider = None  # The sandbox's connections count too.
        shop.up("--database", f"postgresql://shop@{primary.address},{standby.address}/shop")
        (shop.folder / "books.csv").write_text(CATALOGUE)
        shop.run("import", shop.folder / "books.csv")
        shop.sell("first")
        yield shop


def monitoring(shop, path):
    address = read_endpoints(shop)["orchestrator_metrics"][0]
    return http(f"http://{address}/{path}")


@contextlib.contextmanager
def selling(shop, name):
    """Five buyers per second browse and check out, without retries. Every order must complete."""

    def visit(buyer):
        assert http(f"{shop.url}/v1/books/{BOOK}").status == 200
        started = time.monotonic()
        assert shop.checkout(buyer) == (202, None)
        return time.monotonic() - started

    def arrive():
        while not stop.wait(0.2):
            buyer = f"{name}{len(visits)}"
            visits[buyer] = threads.submit(visit, buyer)

    stop, visits = threading.Event(), {}
    with concurrent.futures.ThreadPoolExecutor(64) as threads:
        arrivals = threads.submit(arrive)
        try:
            yield visits
        finally:
            stop.set()
            arrivals.result()
    print(f"{len(visits)} checkouts; the slowest took {max(each.result() for each in visits.values()):.2f} s")
    shop.wait_until_completed(*visits)


def test_backup_status_and_migrate_fit_beside_the_selling_shop(shop):
    def repeat(command):
        while len(visits) < 50:
            command()

    def status():
        assert "connection slots" not in json.dumps(shop.json("status"))

    numbers = itertools.count()
    migrate = [BIN / "bookstore", "migrate", "--database", shop.database]
    with selling(shop, "beside") as visits, concurrent.futures.ThreadPoolExecutor() as threads:
        list(
            threads.map(
                repeat,
                [
                    lambda: shop.run("backup", shop.folder / f"backup-{next(numbers)}"),
                    status,
                    lambda: subprocess.run(migrate, check=True),
                ],
            )
        )
    assert not re.search("connection slots|too many c", (shop.primary.folder / "log").read_text())
    assert int(*sql_rows(shop.primary.admin, "SELECT count(*) FROM pg_stat_activity WHERE usename ~ '^shop_'")) <= 15


def test_migration_behind_a_25_second_dump_fails_no_checkout(shop, tmp_path):
    shutil.copytree(ROOT / "db", tmp_path / "db")
    (tmp_path / "db/migrations/9000_note.sql").write_text("ALTER TABLE orders.orders ADD COLUMN note text")
    # The dump keeps its locks until its output is read.
    with selling(shop, "dump") as visits, subprocess.Popen(["pg_dump", shop.database], stdout=subprocess.PIPE) as dump:
        dump.stdout.read(1)
        migrate = subprocess.Popen(
            [BIN / "bookstore", "migrate", "--database", shop.database],
            text=True,
            stdout=subprocess.PIPE,
            env={**os.environ, "BOOKSTORE_ROOT": str(tmp_path)},
        )
        end = len(visits) + 125
        wait_for(lambda: len(visits) >= end, "25 s of checkouts", seconds=120)
        assert migrate.poll() is None and http(f"{shop.url}/readyz").status == 200
        dump.stdout.read()
        output = migrate.communicate(timeout=120)[0]
        shop.sell("migrated")
    sql_rows(shop.database, "DELETE FROM schema_migration WHERE version = 9000")
    print(output)
    assert migrate.returncode == 0 and "(pg_dump, role shop)" in output and "9000_note.sql" in output


def expect_report(shop, words, checkout_fails=True):
    started = time.monotonic()
    if checkout_fails:
        wait_for(lambda: (r := monitoring(shop, "readyz")).status == 503 and words in r.body, f"/readyz: {words}")
        assert "\nbookstore_database_usable 0" in monitoring(shop, "metrics").body
    wait_for(lambda: not (status := shop.json("status"))["healthy"] and words in json.dumps(status), f"status: {words}")
    print(f"reported after {time.monotonic() - started:.1f} s")


def expect_recovery(shop):
    wait_for(lambda: all(service["ready"] for service in shop.json("status")["services"]), "readiness", seconds=60)
    shop.sell(f"recovered{len(shop.orders)}")


@pytest.mark.parametrize("table", ["orders.orders", "payment.vault", "inventory.stock"])
def test_health_names_a_table_lock(shop, table):
    with subprocess.Popen(["psql", "-Xq", shop.primary.admin], stdin=subprocess.PIPE, text=True) as blocker:
        print(f"BEGIN; LOCK {table};", file=blocker.stdin, flush=True)
        expect_report(shop, f"(psql, role postgres) has locked {table}")
    expect_recovery(shop)


@pytest.mark.parametrize(
    "service, privilege",
    [
        ("orchestrator", "INSERT ON orders.order_line"),
        ("payment", "UPDATE ON payment.ledger"),
        ("inventory", "UPDATE ON inventory.stock"),
        ("executor", "UPDATE (state) ON orders.published_executions"),
    ],
)
def test_health_shows_a_revoked_privilege(shop, service, privilege):
    sql_rows(shop.database, f"REVOKE {privilege} FROM shop_{service}")
    expect_report(shop, "permission denied", checkout_fails=service == "orchestrator")
    sql_rows(shop.database, f"GRANT {privilege} TO shop_{service}")
    expect_recovery(shop)


def test_health_shows_a_failing_trigger_and_the_shop_still_starts(shop):
    sql_rows(
        shop.database,
        "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'on purpose'; END $$;"
        "CREATE TRIGGER fail BEFORE INSERT ON orders.orders FOR EACH ROW EXECUTE FUNCTION fail()",
    )
    expect_report(shop, "on purpose")
    shop.down()
    assert "orders cannot be written" in shop.up()
    assert http(f"{shop.url}/v1/books/{BOOK}").status == 200
    sql_rows(shop.database, "DROP FUNCTION fail CASCADE")
    expect_recovery(shop)


@pytest.mark.parametrize(
    "setting, bad, good, words",
    [
        ("default_transaction_read_only", "on", "off", "read-only"),
        ("synchronous_standby_names", "absent", "*", "every commit waits"),
        ("synchronous_standby_names", "ANY 2 (*)", "*", "every commit waits"),
    ],
)
def test_health_shows_a_setting_that_stops_writes(shop, setting, bad, good, words):
    shop.primary.set(setting, bad)
    expect_report(shop, words)
    assert "promote" not in monitoring(shop, "readyz").body
    shop.primary.set(setting, good)
    expect_recovery(shop)


def test_shop_is_ready_and_restarts_after_a_failover(shop):
    """Must be the last test, because it stops the primary."""
    shop.primary.run("pg_ctl", "stop", "-m", "immediate")
    shop.standby.run("pg_ctl", "promote")
    expect_recovery(shop)
    shop.down()
    assert "one server only" in shop.up()
    shop.sell("restarted")
    wait_for(lambda: (r := monitoring(shop, "readyz")).status == 200 and "one_server" in r.body, "the warning")
    assert "\nbookstore_database_one_server 1" in monitoring(shop, "metrics").body
    shop.run("audit", "--wait", 30)
