"""Each service connects with its own database role, which cannot use the tables of another service."""

import json
import pathlib
import subprocess

import pytest

from support.database import sql
from support.shop_client import checkout, finished_order
from support.waiting import wait_for

SCHEMAS = {
    "orchestrator": {"catalogue", "orders", "operators"},
    "executor": {"executor"},
    "inventory": {"inventory"},
    "payment": {"payment", "sandbox"},
    "suggestions": {"suggestions"},
    "fraud": {"fraud"},
}


def roles(shop):
    return json.loads((shop.state / "database-roles.json").read_text())


def error_codes(conninfo, statements):
    """Runs each statement in a transaction that is rolled back, and returns its SQLSTATE."""
    script = "".join(f"BEGIN;\n{statement};\n\\echo :SQLSTATE\nROLLBACK;\n" for statement in statements)
    result = subprocess.run(
        ["psql", conninfo, "-XAtq", "-o", "/dev/null"], input=script, text=True, capture_output=True
    )
    codes = result.stdout.split()
    assert len(codes) == len(statements), result.stderr
    return dict(zip(statements, codes))


def not_refused(conninfo, statements):
    insufficient_privilege = "42501"
    return [
        statement for statement, code in error_codes(conninfo, statements).items() if code != insufficient_privilege
    ]


# First, because the other tests fill the server's log with refusals.
def test_service_gets_only_its_own_role_and_completes_an_order_with_it(shop):
    assert finished_order(shop, checkout(shop))["status"] == "completed"

    for service in shop.json("status")["services"]:
        if service["name"] != "postgres":
            environment = pathlib.Path(f"/proc/{service['pid']}/environ").read_text().split("\0")
            assert "BOOKSTORE_DATABASE=" + roles(shop).get(service["name"].split("-")[0], "") in environment
    assert "permission denied" not in (shop.state / "logs" / "postgres.log").read_text()


def test_role_is_refused_on_every_table_of_the_other_services(shop):
    tables = [
        line.split("|")
        for line in sql(
            shop,
            """
        SELECT table_schema, table_name, min(column_name) FILTER (WHERE is_generated = 'NEVER')
        FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
        WHERE table_type = 'BASE TABLE' AND table_schema NOT IN ('pg_catalog', 'information_schema')
        GROUP BY 1, 2""",
        ).splitlines()
    ]
    assert {schema for schema, _, _ in tables} == set().union(*SCHEMAS.values(), {"public"})
    assert roles(shop).keys() == SCHEMAS.keys()

    for service, conninfo in roles(shop).items():
        statements = [
            statement.format(table=f"{schema}.{name}", column=column)
            for schema, name, column in tables
            if schema not in SCHEMAS[service]
            for statement in (
                "SELECT FROM {table}",
                "INSERT INTO {table} DEFAULT VALUES",
                "UPDATE {table} SET {column} = DEFAULT",
                "DELETE FROM {table}",
                "TRUNCATE {table}",
                "DROP TABLE {table}",
            )
        ]
        # Every service reads the schema's version at startup.
        assert not_refused(conninfo, statements) == ["SELECT FROM public.schema_migration"], service


def test_role_cannot_gain_privileges_or_rewrite_the_audit_log(shop):
    for service, conninfo in roles(shop).items():
        others = [f"SET ROLE bookstore_{other}" for other in SCHEMAS if other != service]
        assert (
            not_refused(
                conninfo,
                [
                    *others,
                    "SET ROLE bookstore",
                    "SET ROLE postgres",
                    "CREATE ROLE intruder",
                    "CREATE SCHEMA intruder",
                    *(f"CREATE TABLE {schema}.intruder ()" for schema in ("public", *SCHEMAS[service])),
                    "SELECT pg_read_file('PG_VERSION')",
                    "SELECT FROM pg_authid",
                    "DELETE FROM operators.audit_entry",
                    "ALTER TABLE operators.audit_entry DISABLE TRIGGER ALL",
                    "SELECT executor.lower_fencing_tokens(1)",
                ],
            )
            == []
        ), service


def test_role_owns_nothing_and_cannot_take_every_connection(shop):
    assert (
        sql(
            shop,
            """
        SELECT rolname FROM pg_roles r WHERE rolname ~ '^bookstore_' AND (
          rolconnlimit NOT BETWEEN 1 AND 0.7 * current_setting('max_connections')::int
          OR EXISTS (SELECT FROM pg_shdepend WHERE refobjid = r.oid AND deptype = 'o' AND NOT EXISTS (
            SELECT FROM pg_class WHERE oid = objid AND relpersistence = 't')))""",
        )
        == ""
    )


@pytest.mark.long
def test_suggestions_builds_the_vector_index_with_its_own_role(shop):
    sql(
        shop,
        """
        INSERT INTO catalogue.book (book_id, title, authors, language, subjects, description, price_minor, currency,
                                    initial_stock, revision)
        SELECT 'copy_' || i, 'Copy ' || i, '{A}', 'en', '{}', '', 100, 'EUR', 1, nextval('catalogue.book_revision')
        FROM generate_series(1, 1700) i;
        NOTIFY catalogue_changed""",
    )

    wait_for(
        lambda: sql(shop, "SELECT indexname FROM pg_indexes WHERE indexname ~ '^book_near_'"), "the index", seconds=300
    )


def test_security_definer_function_has_a_fixed_search_path_and_is_not_public(shop):
    assert (
        sql(
            shop,
            """
        SELECT oid::regprocedure FROM pg_proc WHERE prosecdef AND (has_function_privilege('public', oid, 'EXECUTE')
          OR NOT coalesce(array_to_string(proconfig, ' ') ~ 'search_path=pg_catalog.*pg_temp', false))""",
        )
        == ""
    )


def test_role_without_its_password_cannot_connect(shop):
    for conninfo in (roles(shop)["payment"] + " password=wrong", roles(shop)["fraud"] + " user=bookstore_payment"):
        assert subprocess.run(["psql", conninfo, "-Xwc", "SELECT"], capture_output=True).returncode == 2
