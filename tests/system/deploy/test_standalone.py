"""Runs "Several hosts" of docs/deployment.md, and every operator command, from an installed tree.

The programs run as an unprivileged user that sees neither the source tree nor a shell. Most see a read-only root.
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile

import pytest

from support.database import sql_rows
from support.paths import ROOT
from support.platforms import run_bookstore
from support.ports import free_port
from support.recovery_shop import http
from support.waiting import wait_for

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root to change the user and the mounts")

NOBODY = 65534
AS_NOBODY = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
NETWORK = f"127.69.{os.getpid() % 256}"
APP, DATABASE_HOST = f"{NETWORK}.10", f"{NETWORK}.11"
OWNER_URL = f"postgresql://bookstore@{DATABASE_HOST}:15432/bookstore"
NEWEST_SCHEMA = max(int(file.name[:4]) for file in (ROOT / "db" / "migrations").glob("*.sql"))
GUIDE = (ROOT / "docs" / "deployment.md").read_text()


def guide_commands(heading, host=APP):
    """Returns the commands under a heading, with this test's addresses."""
    block = re.search(r"```sh\n(.*?)```", GUIDE.split(f"### {heading}\n")[1], re.DOTALL)[1]
    block = re.sub(r"executor-(\d|\$N)\.internal", rf"{NETWORK}.\1", block.replace("\\\n", " "))
    block = block.replace("db1,db2/bookstore?sslmode=verify-full", f"{DATABASE_HOST}:15432/bookstore")
    return block.replace("app.internal", APP).replace("0.0.0.0", host).splitlines()


def exported(commands):
    return dict(word.split("=", 1) for line in commands if line.startswith("export ") for word in shlex.split(line)[1:])


class Installation:
    """An installed tree, a folder for its user, and a PostgreSQL server that is not started yet."""

    def __init__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="bookstore-standalone-"))
        self.folder.chmod(0o755)
        run_bookstore("package", "tree", self.folder / "stage", "--preset", "release")
        self.prefix = (self.folder / "stage" / "usr").rename(self.folder / "moved")
        self.home = self.folder / "home"
        self.home.mkdir()
        os.chown(self.home, NOBODY, NOBODY)
        self.variables = {}
        self.services = {}
        self.postgres = None

    def command(self, words, variables, writable=False, shell=False):
        mounts = [f"mount -t tmpfs none {shlex.quote(str(ROOT))}"]
        mounts += [] if shell else ["mount --bind /dev/null /bin/sh"]
        mounts += [] if writable else [f"mount -o remount,bind,ro $(stat -c %m {self.home})"]
        variables = {"PATH": f"{self.prefix}/bin:{self.prefix}/libexec/bookstore", "HOME": self.home, **variables}
        if version := os.environ.get("BOOKSTORE_ACCEPT_PGVECTOR"):
            variables["BOOKSTORE_ACCEPT_PGVECTOR"] = version
        return [
            "unshare",
            "--mount",
            "sh",
            "-ec",
            "; ".join([*mounts, 'exec "$@"']),
            "sh",
            *AS_NOBODY,
            "env",
            "-i",
            *(f"{name}={value}" for name, value in variables.items()),
            *map(str, words),
        ]

    def run(self, line, exits=0, variables=None, stdin="", **options):
        """Runs a command line and returns its output and its errors."""
        command = self.command(shlex.split(line), self.variables if variables is None else variables, **options)
        result = subprocess.run(command, cwd=self.home, input=stdin, text=True, capture_output=True, timeout=300)
        assert result.returncode == exits, f"{line}\n{result.stdout}{result.stderr}"
        return result.stdout + result.stderr

    def start(self, line, name=None, **variables):
        """Starts a service in its role's folder. Returns its process and the URL of its metrics listener."""
        variables |= exported(guide_commands("3. Set the common variables"))
        line = re.sub(r"\$(N|DB)\b", lambda match: variables[match[1]], line)
        role = re.search(r"--tls-certificate (\w+)", line)[1]
        host, port = re.search(r"--listen (\S+):(\d+)", line).groups()
        variables["BOOKSTORE_METRICS_LISTEN"] = f"{host}:{int(port) + 1000}"
        with open(self.folder / f"{name or role}.log", "w") as log:
            process = subprocess.Popen(
                self.command(shlex.split(line), variables, writable=role == "executor"),
                cwd=self.home / "secrets" / role,
                stdout=log,
                stderr=log,
            )
        self.services[name or role] = process, f"http://{variables['BOOKSTORE_METRICS_LISTEN']}"
        return self.services[name or role]

    def log(self, name):
        return (self.folder / f"{name}.log").read_text()

    def start_postgres(self):
        """Starts a server that requires passwords over TCP, with an owner that is not a superuser."""
        programs = max(
            pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"), key=lambda path: int(path.parts[4])
        ).parent
        data = self.home / "postgres"
        subprocess.run(
            [
                *AS_NOBODY,
                programs / "initdb",
                data,
                "--no-sync",
                "--username=postgres",
                "--encoding=UTF8",
                "--locale=C.UTF-8",
                "--auth-host=scram-sha-256",
                "--auth-local=trust",
            ],
            cwd=self.home,
            check=True,
            capture_output=True,
        )
        self.postgres = subprocess.Popen(
            [
                *AS_NOBODY,
                programs / "postgres",
                "-D",
                data,
                "-h",
                DATABASE_HOST,
                "-p",
                "15432",
                "-k",
                data,
                "-N",
                "200",
            ],
            cwd=self.home,
            stderr=subprocess.DEVNULL,
        )
        wait_for(lambda: subprocess.run(["pg_isready", "-qh", data, "-p", "15432"]).returncode == 0, "PostgreSQL")
        password = (self.home / "secrets" / "database" / "owner.password").read_text()
        self.sql(f"CREATE ROLE bookstore LOGIN CREATEROLE PASSWORD '{password}'", "postgres")
        self.sql("CREATE EXTENSION vector", "template1")
        self.create_database("bookstore")

    def create_database(self, name):
        self.sql(f"CREATE DATABASE {name} OWNER bookstore", "postgres")

    def conninfo(self, database):
        return f"host={self.home}/postgres port=15432 user=postgres dbname={database}"

    def sql(self, statement, database="bookstore"):
        return sql_rows(self.conninfo(database), statement)

    def close(self):
        for name, (process, _) in self.services.items():
            process.kill()
            process.wait()
            print(name, self.log(name)[-2000:])
        if self.postgres:
            self.postgres.terminate()
            self.postgres.wait()
        shutil.rmtree(self.folder)


@pytest.fixture(scope="module")
def installed():
    installation = Installation()
    yield installation
    installation.close()


def migrate_command():
    return guide_commands("2. Create the schema")[0]


def wait_until_waiting(installed, reason):
    for name, (process, url) in installed.services.items():
        if name != "verification":
            wait_for(
                lambda: reason in http(f"{url}/readyz").body or process.poll() is not None, f"{name}: {reason}", 60
            )
            assert (http(f"{url}/healthz").status, http(f"{url}/readyz/local").status) == (200, 503), installed.log(
                name
            )


@pytest.fixture(scope="module")
def remote(installed):
    """A shop whose services start before the database server, the roles and the schema exist."""
    installed.run(*guide_commands("1. Create the secrets"), writable=True)
    for line in guide_commands("4. Start the checkers, inventory and payment") + guide_commands(
        "6. Start the orchestrators"
    ):
        installed.start(line)
    for member in "123":
        (line,) = guide_commands("5. Form the executor cluster", f"{NETWORK}.{member}")
        installed.start(
            line.replace("/var/lib/bookstore-executor", f"{installed.home}/executor-$N"), f"executor-{member}", N=member
        )
    wait_until_waiting(installed, "database: connection to server")

    with concurrent.futures.ThreadPoolExecutor() as threads:
        runs = [threads.submit(installed.run, migrate_command() + " --wait 2m") for _ in range(3)]
        installed.start_postgres()
        installed.migrate_outputs = [run.result() for run in runs]
    for name, (_, url) in installed.services.items():
        wait_for(lambda: http(f"{url}/readyz/local").status == 200, name, 120)
    commands = guide_commands("Administer the deployment")
    installed.variables = exported(commands)
    installed.guide_outputs = [installed.run(line) for line in commands if not line.startswith("export ")]
    installed.order = re.search(r"ord_\w+", installed.guide_outputs[0])[0]
    return installed


def test_services_started_before_the_database_sell_a_book_without_a_restart(remote):
    smoke, cluster, orders, audit = remote.guide_outputs
    assert f"{remote.order} completed" in smoke
    assert "leader" in cluster and cluster.count("follower") == 2
    assert remote.order in orders
    assert "every invariant holds" in audit
    assert [name for name, (process, _) in remote.services.items() if process.poll() is not None] == []


def test_concurrent_migrations_apply_each_file_once_and_a_repeated_one_changes_nothing(remote):
    applied = re.findall(r"^migrated +(\S+)", "".join(remote.migrate_outputs), re.MULTILINE)
    assert applied == sorted(file.name for file in (ROOT / "db" / "migrations").glob("*.sql"))
    stock = "SELECT count(*), sum(free) FROM inventory.published_stock"
    before = remote.sql(stock)
    assert remote.run(migrate_command()) == f"the database has schema version {NEWEST_SCHEMA}\n"
    assert remote.sql(stock) == before
    remote.run("bookstore demo --smoke")


def test_migrate_with_another_shops_passwords_warns_about_each_role(remote):
    remote.create_database("passwords")
    migrate = migrate_command().replace("15432/bookstore", "15432/passwords").removesuffix("--sample-catalogue")
    assert "warning" not in remote.run(migrate)
    remote.run("bookstore secrets other", writable=True)
    output = remote.run(re.sub(r"--role-passwords \S+", "--role-passwords other/database", migrate))
    assert len(re.findall(r"warning: replacing the password of passwords_\w+", output)) == 6


def test_service_waits_for_an_older_schema_stops_on_sigterm_and_accepts_a_newer_one(remote):
    remote.create_database("versions")
    migrate = migrate_command().replace("15432/bookstore", "15432/versions").removesuffix("--sample-catalogue")
    remote.run(migrate)
    line = guide_commands("4. Start the checkers, inventory and payment", f"{NETWORK}.20")[3]
    line = line.replace("bookstore_inventory@$DB", f"versions_inventory@{DATABASE_HOST}:15432/versions")

    remote.sql(
        f"CREATE TABLE newest AS SELECT * FROM schema_migration WHERE version = {NEWEST_SCHEMA};"
        f"DELETE FROM schema_migration WHERE version = {NEWEST_SCHEMA}",
        "versions",
    )
    process, url = remote.start(line, "versions")
    wait_for(lambda: f"needs {NEWEST_SCHEMA}; run 'bookstore migrate'" in http(f"{url}/readyz").body, "the reason")
    process.terminate()
    assert process.wait(30) == 0

    remote.sql(
        "INSERT INTO schema_migration SELECT * FROM newest;"
        "INSERT INTO schema_migration VALUES (9999, '9999_next.sql', ''); CREATE TABLE inventory.next ();"
        "ALTER TABLE inventory.next OWNER TO bookstore; GRANT SELECT ON inventory.next TO versions_inventory",
        "versions",
    )
    assert "newer than this program" in remote.run(migrate)
    assert remote.sql("SELECT has_table_privilege('versions_inventory', 'inventory.next', 'SELECT')", "versions") == [
        "t"
    ]
    process, url = remote.start(line, "versions")
    wait_for(lambda: http(f"{url}/readyz/local").status == 200, "the service")
    assert "schema_newer" in remote.log("versions")


@pytest.mark.parametrize(
    "service, table",
    [("orchestrator", "catalogue.live_mode"), ("payment", "payment.participant"), ("suggestions", "pg_extension")],
)
def test_service_repeats_a_startup_check_that_lost_its_connection(remote, service, table):
    name = f"lost_{service}"
    remote.create_database(name)
    remote.run(migrate_command().replace("15432/bookstore", f"15432/{name}").removesuffix("--sample-catalogue"))
    (line,) = (
        line
        for heading in ("4. Start the checkers, inventory and payment", "6. Start the orchestrators")
        for line in guide_commands(heading, f"{NETWORK}.21")
        if line.startswith(service)
    )
    line = line.replace(f"bookstore_{service}@$DB", f"{name}_{service}@{DATABASE_HOST}:15432/{name}")

    def check_was_interrupted():
        assert process.poll() is None, remote.log(name)
        remote.sql(
            f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}' "
            "AND wait_event_type = 'Lock'"
        )
        return re.search("startup_waiting.*postgresql", remote.log(name))

    with subprocess.Popen(
        ["psql", "-qAt", remote.conninfo(name)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as holder:
        print(f"BEGIN; LOCK {table}; SELECT 'locked';", file=holder.stdin, flush=True)
        assert holder.stdout.readline() == "locked\n"
        process, url = remote.start(line, name)
        wait_for(check_was_interrupted, "the interrupted check", 120)
        assert (http(f"{url}/healthz").status, http(f"{url}/readyz/local").status) == (200, 503)
    wait_for(lambda: http(f"{url}/readyz/local").status == 200, "the service", 120)
    process.terminate()
    assert process.wait(30) == 0


def test_installed_orchestrator_serves_the_pages_and_reports_that_it_has_no_logs(remote):
    url = remote.variables["BOOKSTORE_URL"]
    assert [http(url + path).status for path in ("/", "/console")] == [200, 200]
    token = (remote.home / "secrets" / "operator" / "admin.token").read_text()
    log = http(f"{url}/admin/v1/orders/{remote.order}/log", headers={"Authorization": f"Bearer {token}"})
    assert json.loads(log.body) == {"items": [], "next_cursor": None, "available": False}


@pytest.mark.parametrize(
    "command, exits, expected",
    [
        ("bookstore logs --why ORDER", 0, "logs are not included"),
        ("bookstore demo --check-causality", 0, "causality holds"),
        ("bookstore tokens create ada --scopes read", 0, "ada"),
        ("bookstore audit-log", 0, "action"),
        ("bookstore keys list --key-file secrets/orchestrator/platform.key", 0, "signing"),
        ("bookstore customers export nobody@example.org --json", 4, "no order has this e-mail address"),
        ("bookstore reconcile --dry-run", 0, "nothing"),
        ("bookstore fraud models", 0, "The rules determine verdicts"),
        ("bookstore embed whale", 0, "embedding"),
        ("bookstore orders show ORDER", 0, "completed"),
        ("bookstore cluster", 0, "leader"),
        ("bookstore cluster why", 5, "checked"),
        ("bookstore cluster settings --executing 32", 0, "32"),
        ("bookstore breakers", 0, "payment/"),
        ("bookstore status", 3, "bookstore cluster why --members"),
        ("bookstore logs", 3, "kubectl logs"),
        ("bookstore down", 0, "systemctl stop"),
        ("bookstore keys rotate", 1, "--key-file"),
        ("bookstore up --http PORT", 1, "cannot create the folder"),
    ],
)
def test_operator_command_works_remotely_or_names_the_alternative(remote, command, exits, expected):
    assert expected in remote.run(command.replace("ORDER", remote.order).replace("PORT", str(free_port())), exits)


def test_import_reads_a_file(remote):
    (remote.home / "books.csv").write_text("id,title,price_minor,currency,stock\nbk_new,A Test Book,940,EUR,5\n")
    assert "1 new" in remote.run("bookstore import books.csv")


def test_options_and_state_take_precedence_over_the_variables(remote):
    assert "no platform is running" in remote.run("bookstore tokens list --state missing", 3)
    assert f"{NETWORK}.99" in remote.run(f"bookstore breakers --url http://{NETWORK}.99:1 list", 3)
    assert "pass its --url, --database or --members" in remote.run("bookstore audit", 3, variables={})
    assert "GET /v1/books" in remote.run(f"bookstore demo --smoke --wait 1s --url http://{NETWORK}.99:1", 3)


def test_backup_restores_into_another_database_whose_lost_key_can_be_reset(remote):
    remote.run("bookstore backup backup --quick", writable=True)
    remote.run("bookstore backup backup --verify --quick")
    remote.create_database("restored")
    database = f"--database {OWNER_URL.removesuffix('bookstore')}restored"
    restore = f"bookstore restore backup --take-over --yes {database} --key secrets/orchestrator/platform.key"
    assert "writable --state" in remote.run(restore, 1)
    assert "bookstore migrate" in remote.run(f"{restore} --state restore", writable=True)
    remote.run(f"bookstore migrate {database} --role-passwords secrets/database")
    assert remote.sql(f"SELECT state FROM orders.orders WHERE order_id = '{remote.order}'", "restored") == ["completed"]

    reset = "bookstore keys reset --key-file new.key"
    assert "a shop is running" in remote.run(reset, 1, writable=True)
    assert "was reset" in remote.run(f"{reset} {database}", writable=True)
    assert "nothing was reset" in remote.run(f"{reset} {database}")


def test_key_rotation_replaces_the_fraud_key_in_its_own_folder(installed):
    installed.run("bookstore secrets rotated", writable=True)
    key = installed.home / "rotated" / "fraud" / "fraud.key"
    before = key.read_text()
    installed.run(
        "bookstore keys rotate --fraud --key-file rotated/orchestrator/platform.key", variables={}, writable=True
    )
    assert key.read_text() != before


def test_idle_exits_with_zero_on_sigterm(installed):
    process = subprocess.Popen(installed.command(["bookstore", "idle"], {}), cwd=installed.home)
    wait_for(lambda: "sigtimedwait" in pathlib.Path(f"/proc/{process.pid}/wchan").read_text(), "the command")
    process.terminate()
    assert process.wait(30) == 0


def test_service_account_runs_a_platform_from_the_installed_tree(installed):
    port = free_port()
    options = {"variables": {}, "writable": True, "shell": True}  # initdb uses the shell
    try:
        installed.run(f"bookstore up --detach --executors 1 --http {port}", **options)
        installed.run("bookstore demo --smoke", **options)
        assert http(f"http://localhost:{port}/").status == 200
        assert (installed.home / ".local" / "state" / "bookstore" / "platform.key").exists()
    finally:
        installed.run("bookstore down", **options)


def test_programs_are_stripped_and_their_symbols_are_installed_by_build_id(installed):
    subprocess.run(
        ["cmake", "--install", ROOT / "build" / "release", "--prefix", installed.prefix, "--component", "debug"],
        check=True,
    )
    programs = [*installed.prefix.glob("bin/*"), *installed.prefix.glob("libexec/bookstore/*")]
    assert {f"{program.name}_main.cc" for program in programs} == {main.name for main in ROOT.glob("apps/*_main.cc")}
    for program in programs:
        headers = subprocess.check_output(["readelf", "--notes", "--sections", program], text=True)
        folder, name = re.search(r"Build ID: (\w\w)(\w+)", headers).groups()
        symbols = installed.prefix / "lib" / "debug" / ".build-id" / folder / f"{name}.debug"
        assert ".symtab" not in headers
        assert ".symtab" in subprocess.check_output(["readelf", "--sections", symbols], text=True)
