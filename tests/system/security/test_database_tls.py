"""With an external database that offers TLS, the services use it and still run as their own users."""

import os
import pathlib
import shutil
import subprocess

import pytest

from support.database import sql
from support.platforms import Platform
from test_isolation import assert_own_users, assert_sells

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="requires root")


@pytest.fixture
def server(tmp_path, monkeypatch):
    """Yields the URL of a server that also accepts plaintext. Its certificate is ca.crt in a private HOME."""
    place = Platform()
    shutil.chown(place.state, "postgres")
    programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent

    def run(*command):
        subprocess.run(command, user="postgres", cwd=place.state, check=True)

    run(programs / "initdb", "--no-sync", "--encoding=UTF8", "--locale=C.UTF-8", "--auth-host=scram-sha-256", "data")
    run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=localhost",
        "-keyout",
        "data/server.key",
        "-out",
        "data/server.crt",
    )
    run(programs / "pg_ctl", "start", "-D", "data", "-l", "log", "-o", f"-c ssl=on -p {place.port} -k {place.state}")
    try:
        run(
            "psql",
            "-h",
            place.state,
            "-p",
            str(place.port),
            "-c",
            "ALTER ROLE postgres PASSWORD 'secret'",
            "-c",
            "CREATE DATABASE shop",
        )
        shutil.copy(place.state / "data/server.crt", tmp_path / "ca.crt")
        monkeypatch.setenv("HOME", str(tmp_path))
        yield f"postgresql://postgres:secret@localhost:{place.port}/shop"
    finally:
        run(programs / "pg_ctl", "stop", "-D", "data", "-m", "immediate")
        shutil.rmtree(place.state)


def assert_encrypted(platform):
    assert_sells(platform)
    assert (
        sql(
            platform,
            "SELECT count(DISTINCT usename), bool_and(ssl) FROM pg_stat_ssl "
            "JOIN pg_stat_activity USING (pid) WHERE usename LIKE 'shop%'",
        )
        == "6|t"
    )


@pytest.mark.parametrize(
    "options, ca_file",
    [
        ("", "unused.crt"),
        pytest.param("?sslmode=verify-full&sslrootcert={home}/ca.crt", "ca.crt", marks=pytest.mark.long),
        pytest.param("?sslmode=verify-full", ".postgresql/root.crt", marks=pytest.mark.long),
    ],
)
def test_services_connect_with_tls_as_their_own_users(server, platform, tmp_path, options, ca_file):
    os.renames(tmp_path / "ca.crt", tmp_path / ca_file)
    platform.up("--database", server + options.format(home=tmp_path))
    assert_own_users(platform)
    assert_encrypted(platform)


@pytest.mark.long
def test_unreachable_client_certificate_causes_a_warning_and_no_plaintext(server, platform, tmp_path):
    output = platform.up("--database", f"{server}?sslcert={tmp_path}/client.crt")
    assert "client.crt" in output.partition("WARNING: these services run as root")[2]
    assert_encrypted(platform)
