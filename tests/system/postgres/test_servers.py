"""The shop on the oldest and the newest supported PostgreSQL, on unusual configurations, and after a move."""

import contextlib
import functools
import pathlib
import re
import shutil
import subprocess
import tempfile

import pytest

from servers import SERVER_USER, ExternalShop, Server, install
from support.database import sql_rows
from support.ports import free_port
from support.recovery_shop import BOOK, http
from support.waiting import wait_for


def public_folder(stack):
    """Returns a temporary folder that the server's user can enter."""
    folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="bookstore-postgres-")))
    folder.chmod(0o755)
    return folder


@pytest.fixture(scope="module")
def programs():
    with contextlib.ExitStack() as stack:
        yield functools.cache(lambda version: install(version, public_folder(stack) / "prefix"))


@pytest.fixture
def stack():
    with contextlib.ExitStack() as stack:
        yield stack


@pytest.fixture
def new_server(programs, stack):
    def create(version):
        server = Server(programs(version), public_folder(stack))
        stack.callback(server.stop)
        return server

    return create


@pytest.fixture
def new_shop(new_server):
    with contextlib.ExitStack() as shops:
        yield lambda version=18, options="": shops.enter_context(
            contextlib.closing(ExternalShop(new_server(version).start(), options))
        )


def sell(shop, buyer):
    shop.sell(buyer)
    counted = f"SELECT 1 FROM suggestions.purchase_cursor WHERE order_id = '{shop.orders[buyer][0]}'"
    wait_for(lambda: sql_rows(shop.database, counted), "suggestions to count the order")
    assert BOOK in http(f"{shop.url}/v1/books?q=WRITER").body
    shop.wait_until_healthy()
    shop.run("audit", "--wait", 30)


def back_up_and_restore(shop, prepare="SELECT"):
    before = shop.completed()
    shop.run("backup", shop.folder / "backup")
    shop.down()
    key, shop.state, shop.name = shop.state / "platform.key", shop.folder / "restored", shop.server.create()
    shop.as_superuser(prepare)
    shop.run(
        "restore",
        shop.folder / "backup",
        "--database",
        shop.database,
        "--key",
        key,
        "--new-cluster",
        "--take-over",
        "--yes",
    )
    shop.up()
    assert shop.completed() == before
    sell(shop, "after-restore")


def refusal(shop, url=None):
    """Returns the error, which `up` and `migrate` must both print without creating anything."""
    count = "SELECT (SELECT count(*) FROM pg_class), (SELECT count(*) FROM pg_roles)"
    before = shop.as_superuser(count)
    error = shop.migrate(url, exits=(1,))
    assert error.splitlines()[-1].strip() in shop.up(url, exits=(1,))
    assert shop.as_superuser(count) == before
    return error


def apply_remedies(shop, output):
    remedies = re.findall(r"as a superuser, run (.*)", output)
    assert remedies
    for remedy in remedies:
        for statement in remedy.split(", then "):
            shop.as_superuser(statement)


def move(shop, new, tool):
    old, shop.server = shop.server, new
    if tool == "pg_upgrade":
        old.stop()
        new.run(tool, "-U", "postgres", "-b", old.programs, "-d", old.data, "-D", new.data, "--no-sync")
        new.start()
    elif tool == "pg_dumpall":
        script = new.start().run(tool, "-d", old.admin(), stdout=subprocess.PIPE).stdout
        new.run("psql", "-Xq", new.admin(), input=script, stdout=subprocess.DEVNULL)
    else:
        new.start().run(tool, "-Fc", "-f", "shop.dump", old.url(shop.name))
        new.run(
            "pg_restore",
            "-1",
            "--no-owner",
            "--no-privileges",
            "--no-comments",
            "-d",
            new.url(new.create()),
            "shop.dump",
        )


@pytest.mark.parametrize("version", [15, 18])
def test_shop_migrates_sells_and_is_restored(new_shop, version):
    shop = new_shop(version)
    shop.open()
    sell(shop, "first")
    back_up_and_restore(shop)


@pytest.mark.parametrize("tool", ["pg_upgrade", "pg_dumpall", "pg_dump"])
def test_shop_continues_after_a_move_from_15_to_18(new_shop, new_server, tool):
    shop = new_shop(15)
    # Unless pg_upgrade copies them, the new server's transaction ids are far lower. So is its timeline.
    shop.server.stop()
    shop.server.run("pg_resetwal", "--epoch=1", "--next-wal-file=000000030000000000000010", shop.server.data)
    shop.server.start()
    shop.open()
    sell(shop, "first")
    shop.down()
    move(shop, new_server(18), tool)
    assert "owner's role" not in shop.up()
    sell(shop, "after-move")
    assert sql_rows(shop.database, "SELECT buyers FROM suggestions.book_buyers") == ["2"]
    back_up_and_restore(shop)


def test_upgraded_roles_need_a_grant_only_for_a_new_password(new_shop, new_server):
    shop = new_shop(15)
    shop.migrate()
    hashes = "SELECT rolpassword FROM pg_authid WHERE rolname ~ '^shop' ORDER BY rolname"
    before = shop.as_superuser(hashes)
    shop.migrate()
    move(shop, new_server(18), "pg_upgrade")
    assert "WITH ADMIN OPTION" in shop.migrate()
    assert shop.as_superuser(hashes) == before
    shop.as_superuser("ALTER ROLE {name}_fraud PASSWORD 'other'")
    apply_remedies(shop, shop.migrate(exits=(1,)))
    assert shop.migrate().count("replacing the password") == 1


UNUSUAL_DEFAULTS = {
    "DateStyle": "German",
    "IntervalStyle": "sql_standard",
    "TimeZone": "Pacific/Chatham",
    "bytea_output": "escape",
    "extra_float_digits": -10,
    "client_encoding": "LATIN1",
    "default_transaction_isolation": "serializable",
    "search_path": "extensions",
    "quote_all_identifiers": "on",
    "synchronous_commit": "off",
    "lock_timeout": "1ms",
    "statement_timeout": "2s",
    "transaction_timeout": "2s",
    "idle_session_timeout": "2s",
    "idle_in_transaction_session_timeout": "1s",
}
MANAGED_DATABASE = """
    CREATE SCHEMA extensions; CREATE EXTENSION pg_stat_statements SCHEMA extensions; CREATE EXTENSION pg_buffercache;
    REVOKE ALL ON SCHEMA public FROM PUBLIC; REVOKE ALL ON DATABASE {name} FROM PUBLIC;
    ALTER DEFAULT PRIVILEGES FOR ROLE {name} REVOKE ALL ON FUNCTIONS FROM PUBLIC;
""" + "".join(f"ALTER DATABASE {{name}} SET {name} = '{value}';" for name, value in UNUSUAL_DEFAULTS.items())


@pytest.mark.parametrize(
    "locale, warns",
    [("LOCALE_PROVIDER icu ICU_LOCALE 'en-u-ka-shifted'", False), ("LOCALE 'C'", True)],
    ids=["icu", "c"],
)
def test_shop_works_with_unusual_defaults(new_shop, locale, warns):
    shop = new_shop(options=locale)
    shop.as_superuser(MANAGED_DATABASE)
    shop.open()
    assert ("only ASCII" in shop.run("status", exits=(0, 1))) == warns
    sell(shop, "first")
    back_up_and_restore(shop, MANAGED_DATABASE)


@pytest.mark.parametrize(
    "options, change, expected",
    [
        ("ENCODING 'LATIN1' LOCALE 'C'", "SELECT", "not UTF8"),
        ("ENCODING 'SQL_ASCII' LOCALE 'C'", "SELECT", "not UTF8"),
        ("LOCALE_PROVIDER icu ICU_LOCALE 'tr'", "SELECT", "I to i"),
        ("LOCALE_PROVIDER icu ICU_LOCALE 'cs'", "SELECT", "does not sort"),
        ("LOCALE_PROVIDER icu ICU_LOCALE 'en-u-kn'", "SELECT", "does not sort"),
        ("CONNECTION LIMIT 10", "SELECT", "only 10"),
        ("", "ALTER ROLE {name} CONNECTION LIMIT 10", "only 10"),
        ("", "CREATE SCHEMA payment", "another application"),
        ("", "DROP SCHEMA public CASCADE", "CREATE SCHEMA public"),
    ],
)
def test_unsuitable_database_is_refused(new_shop, options, change, expected):
    shop = new_shop(options=options)
    shop.as_superuser(change)
    assert expected in refusal(shop)


@pytest.mark.parametrize(
    "change",
    [
        "DROP EXTENSION vector",
        "CREATE SCHEMA other; ALTER EXTENSION vector SET SCHEMA other; CREATE EXTENSION unaccent SCHEMA other",
        "ALTER DATABASE {name} OWNER TO postgres; REVOKE ALL ON SCHEMA public FROM PUBLIC",
        "ALTER SYSTEM SET standard_conforming_strings = off",
        "ALTER SYSTEM SET fsync = off",
    ],
)
def test_printed_remedy_makes_the_database_suitable(new_shop, change):
    shop = new_shop()
    shop.as_superuser(change)
    shop.server.stop()
    shop.server.start()
    apply_remedies(shop, refusal(shop))
    shop.migrate()


def test_old_pgvector_and_read_only_database_are_refused(new_shop):
    shop = new_shop()
    shop.accepted = "0.8.2"
    assert "--accept-pgvector 0.8.1" in refusal(shop)
    shop.as_superuser("ALTER ROLE {name} SET default_transaction_read_only = on")
    assert "turn default_transaction_read_only off" in shop.up(exits=(1,))


def test_up_prints_the_failing_check_of_a_service(new_shop):
    shop = new_shop()
    shop.migrate()
    shop.as_superuser("ALTER ROLE {name}_inventory SET default_transaction_read_only = on")
    assert re.search("failing check .*read-only", shop.up(exits=(1,)))


def test_standby_needs_the_admin_option_for_statistics(new_shop):
    shop = new_shop()
    shop.as_superuser("GRANT pg_read_all_stats TO {name}")
    both = shop.database.replace("@", f"@localhost:{free_port()},")
    apply_remedies(shop, refusal(shop, both))
    assert "one server only" in shop.migrate(both)
    assert shop.as_superuser("SELECT pg_has_role('{name}_fraud', 'pg_read_all_stats', 'USAGE')") == ["t"]


def test_owner_without_createrole_sells_and_later_changes_are_reported(new_shop, programs):
    shop = new_shop()
    shop.as_superuser("ALTER ROLE {name} NOCREATEROLE")
    assert "CREATEROLE" in shop.migrate(exits=(1,))
    assert shop.as_superuser("SELECT to_regnamespace('orders') IS NULL") == ["t"]
    assert "owner's role" in shop.up()
    shop.run("demo", "--smoke")

    shop.programs = programs(15)
    assert "postgresql-18" in shop.run("status", exits=(0, 1))
    assert "postgresql-18" in shop.run("backup", shop.folder / "backup", exits=(1,))
    shop.programs = None

    shop.as_superuser("CREATE SCHEMA other; ALTER EXTENSION vector SET SCHEMA other")
    assert "SET SCHEMA public" in shop.run("status", exits=(1,))
    assert "SET SCHEMA public" in shop.run("backup", "--quick", shop.folder / "backup", exits=(1,))


@pytest.mark.parametrize(
    "mode, round_robin", [("session", 0), ("transaction", 0), ("transaction", 1), ("statement", 0)]
)
def test_pooler_is_accepted_only_in_session_mode(new_shop, stack, mode, round_robin):
    shop, port = new_shop(), free_port()
    settings = shop.server.folder / "pgbouncer.ini"
    settings.write_text(
        f"[databases]\n{shop.name} = host={shop.server.folder} port={shop.server.port} user={shop.name}\n"
        f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nauth_type = any\n"
        f"pool_mode = {mode}\nserver_round_robin = {round_robin}\nmin_pool_size = 2\n"
    )
    pooler = stack.enter_context(
        subprocess.Popen([shutil.which("pgbouncer") or "/usr/sbin/pgbouncer", settings], **SERVER_USER)
    )
    stack.callback(pooler.kill)
    url = f"postgresql://{shop.name}@127.0.0.1:{port}/{shop.name}"
    wait_for(lambda: subprocess.run(["psql", url, "-Xqc", "SELECT"]).returncode == 0, "the pooler")
    if mode == "session":
        shop.migrate(url)
    else:
        assert "pool_mode = session" in refusal(shop, url)
    shop.migrate()
