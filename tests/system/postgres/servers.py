"""PostgreSQL servers from conda-forge that resemble a small managed plan, and a shop that uses them."""

import os
import shutil
import subprocess

from support.database import sql_rows
from support.installation import install_conda
from support.paths import BIN, ROOT
from support.ports import free_port
from support.recovery_shop import CATALOGUE, SupervisedShop

PACKAGES = {15: ["postgresql=15.18"], 18: ["postgresql=18.6", "pgvector=0.8.1"]}
ACCEPTED_PGVECTOR = "0.8.1"
SERVER_USER = {"user": "postgres", "group": "postgres"} if os.geteuid() == 0 else {}

# conda-forge has only pgvector 0.5 for PostgreSQL 15, so this builds the pinned source.
BUILD_PGVECTOR = """
source tools/log.sh && source tools/pgvector.sh
mkdir "$ROOT/tools" && cp tools/pgvector.sha256 "$ROOT/tools"
download_pinned_pgvector
unpack_pgvector
make -s -C "$ROOT/build/pgvector/source/tree" install PG_CONFIG="$ROOT/bin/pg_config" CC=cc CFLAGS=-fPIC with_llvm=no
"""


def install(version, prefix):
    """Installs a server with its clients and pgvector, and returns the folder of the programs."""
    install_conda(prefix, *PACKAGES[version])
    if version == 15:
        subprocess.run(["bash", "-ec", BUILD_PGVECTOR], cwd=ROOT, env={**os.environ, "ROOT": str(prefix)}, check=True)
    return prefix / "bin"


class Server:
    """A new, stopped server. Over TCP it requires TLS and a password; the superuser uses the socket."""

    def __init__(self, programs, folder):
        self.programs, self.folder, self.data, self.port = programs, folder, folder / "data", free_port()
        if SERVER_USER:
            shutil.chown(folder, **SERVER_USER)
        self.run(
            "initdb",
            self.data,
            "--username=postgres",
            "--encoding=UTF8",
            "--locale=C.UTF-8",
            "--auth=trust",
            "--data-checksums",
            "--no-sync",
        )
        self.run(
            shutil.which("openssl"),
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=localhost",
            "-keyout",
            "server.key",
            "-out",
            "server.crt",
        )
        (self.data / "pg_hba.conf").write_text("local all,replication all trust\nhostssl all all all scram-sha-256\n")
        with open(self.data / "postgresql.conf", "a") as settings:
            settings.write(
                f"max_connections = 25\nunix_socket_directories = '{folder}'\nssl = on\n"
                f"ssl_key_file = '{folder}/server.key'\nssl_cert_file = '{folder}/server.crt'\n"
                "unix_socket_permissions = 0700\n"
            )

    def run(self, program, *arguments, **options):
        return subprocess.run(
            [self.programs / program, *map(str, arguments)],
            cwd=self.folder,
            check=True,
            timeout=600,
            env={**os.environ, "HOME": str(self.folder)},
            **SERVER_USER,
            **options,
        )

    def start(self):
        self.run("pg_ctl", "start", "-D", self.data, "-l", self.folder / "log", "-o", f"-p {self.port}")
        return self

    def stop(self):
        if (self.data / "postmaster.pid").exists():
            self.run("pg_ctl", "stop", "-D", self.data)

    def admin(self, database="postgres"):
        return f"host={self.folder} port={self.port} user=postgres dbname={database}"

    def url(self, name):
        return (
            f"postgresql://{name}:secret@localhost:{self.port}/{name}"
            f"?sslmode=verify-full&sslrootcert={self.folder}/server.crt"
        )

    def create(self, options=""):
        """Creates a database with pgvector and an owner of the same name, and returns that name."""
        name = "shop" + sql_rows(self.admin(), "SELECT count(*) FROM pg_database WHERE datname ~ '^shop'")[0]
        sql_rows(self.admin(), f"CREATE ROLE {name} LOGIN CREATEROLE PASSWORD 'secret'")
        sql_rows(self.admin(), f"CREATE DATABASE {name} OWNER {name} TEMPLATE template0 {options}")
        sql_rows(self.admin(name), "CREATE EXTENSION vector")
        return name


class ExternalShop(SupervisedShop):
    """Runs the installed form of the commands with the server's clients. The provider is in the shop's database."""

    class NoProvider:
        template = None
        create = staticmethod(lambda template: None)

    def __init__(self, server, options=""):
        super().__init__(self.NoProvider)
        self.server, self.name, self.accepted = server, server.create(options), ACCEPTED_PGVECTOR
        self.programs = None  # replaces the server's
        self.run("secrets", self.folder / "secrets")

    @property
    def database(self):
        return self.server.url(self.name)

    def as_superuser(self, statement):
        return sql_rows(self.server.admin(self.name), statement.format(name=self.name))

    def environment(self):
        return {**os.environ, "BOOKSTORE_POSTGRES_BIN": str(self.programs or self.server.programs)}

    def command(self, *words):
        options = [] if words[0] in ("migrate", "secrets") else self.options_for(words)
        return list(map(str, [BIN / "bookstore", *words, *options, "--accept-pgvector", self.accepted]))

    def migrate(self, url=None, exits=(0,)):
        return self.run(
            "migrate",
            "--database",
            url or self.database,
            "--role-passwords",
            self.folder / "secrets" / "database",
            exits=exits,
        )

    def up(self, url=None, exits=(0,)):
        return super().up("--database", url or self.database, "--model", ROOT / ".cache" / "model", exits=exits)

    def open(self):
        self.migrate()
        (self.folder / "books.csv").write_text(CATALOGUE)
        self.run("import", self.folder / "books.csv", "--database", self.database)
        assert "owner's role" not in self.up()
