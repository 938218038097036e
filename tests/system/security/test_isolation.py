"""Other local users cannot reach the services, and each service has only its own user's privileges."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile

import pytest

from support.paths import ROOT
from support.platforms import bookstore_command, read_endpoints, temporary_platform
from support.shop_client import checkout, finished_order, request
from support.waiting import wait_for

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="requires root")

CONNECT = "socket.socket(socket.AF_UNIX).connect(argument)"
READ = "open(argument).close()"
CREATE = "open(argument, 'x')"
BIND = (
    "s = socket.socket(); [s.setsockopt(socket.SOL_SOCKET, o, 1) for o in (socket.SO_REUSEADDR, "
    "socket.SO_REUSEPORT)]; s.bind(('127.0.0.1', int(argument))); s.listen()"
)


def error_as(user, statement, argument):
    """Runs a Python statement with the identity of `user`. Returns the name of its errno, or None."""
    account = pwd.getpwnam(user)
    groups = [] if user == "nobody" else ["bookstore-services"]
    script = (
        f"import errno, os, socket, sys\nargument = sys.argv[1]\ntry:\n  {statement}\n"
        "except OSError as error:\n  print(errno.errorcode[error.errno])"
    )
    return (
        subprocess.check_output(
            ["/usr/bin/python3", "-IS", "-c", script, str(argument)],
            user=account.pw_uid,
            group=account.pw_gid,
            extra_groups=groups,
            cwd="/",
            text=True,
        ).strip()
        or None
    )


def services(platform):
    rows = json.loads(platform.run("status", "--json", check=False))["services"]
    return {row["name"]: row for row in rows if row["name"] != "postgres"}


def process_status(pid):
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return {name: value.split() for name, _, value in (line.partition(":") for line in lines)}


def assert_sells(platform):
    accepted = checkout(platform)
    assert accepted.status == 202, accepted.text
    assert finished_order(platform, accepted)["status"] == "completed"


def assert_own_users(platform):
    for name, row in services(platform).items():
        assert row["user"] == "bookstore-" + name.split("-")[0]


def restart(platform, name):
    pid = services(platform)[name]["pid"]
    os.kill(pid, signal.SIGKILL)
    wait_for(lambda: (row := services(platform)[name])["ready"] and row["pid"] != pid, f"the restart of {name}")


def test_services_run_as_own_users_without_privileges(shop):
    assert_own_users(shop)
    for name, row in services(shop).items():
        status = process_status(row["pid"])
        assert status["Uid"] == [str(pwd.getpwnam(row["user"]).pw_uid)] * 4, name
        assert "0" not in status["Gid"] + status["Groups"] and len(status["Groups"]) == 1, name
        assert [int(status[field][0], 16) for field in ("CapPrm", "CapEff", "CapAmb")] == [0, 0, 0], name
        assert status["NoNewPrivs"] == ["1"] and status["Umask"] == ["0077"], name
    assert_sells(shop)


def test_other_user_cannot_call_or_replace_a_service(shop):
    rows = services(shop)
    for name, addresses in read_endpoints(shop)["services"].items():
        host, port = addresses["grpc"].split(":")
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection((host, int(port)))
        path = rows[name]["address"].removeprefix("unix:")
        assert error_as("bookstore-orchestrator", CONNECT, path) is None
        assert error_as("nobody", CONNECT, path) == "EACCES"
        for user in ("nobody", "bookstore-orchestrator"):
            assert error_as(user, CREATE, path + ".new") == "EACCES"
    assert "@bookstore" not in pathlib.Path("/proc/net/unix").read_text()
    database = read_endpoints(shop)["database"].partition("host=")[2] + "/.s.PGSQL.5432"
    assert error_as("nobody", CONNECT, database) == "EACCES"


def test_each_file_is_readable_only_by_its_service(shop):
    readers = {
        "platform.key": "orchestrator",
        "fraud.key": "fraud",
        "logs/payment.log": "orchestrator",
        "executor/identity": "executor",
        "endpoints.json": None,
        "bookstore.toml": None,
    }
    for user in {row["user"] for row in services(shop).values()} | {"nobody"}:
        for file, reader in readers.items():
            assert error_as(user, READ, shop.state / file) == (None if user == f"bookstore-{reader}" else "EACCES"), (
                user,
                file,
            )
        assert error_as(user, CREATE, shop.state / "new") == "EACCES"


def test_other_user_cannot_bind_http_ports_while_orchestrator_is_down(shop):
    supervisor, pid = shop.json("status")["pid"], services(shop)["orchestrator"]["pid"]
    metrics_port = read_endpoints(shop)["orchestrator_metrics"][0].split(":")[1]

    def refused():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", shop.port)) != 0

    os.kill(supervisor, signal.SIGSTOP)  # delays the restart
    try:
        os.kill(pid, signal.SIGKILL)
        wait_for(refused, "the end of the orchestrator")
        for port in (shop.port, metrics_port):
            assert error_as("nobody", BIND, port) == "EADDRINUSE"
    finally:
        os.kill(supervisor, signal.SIGCONT)
    wait_for(lambda: not refused(), "the restart of the orchestrator")


@pytest.mark.long
def test_only_one_of_two_platforms_that_start_together_gets_the_http_port(platform):
    def start(state):
        command = [*bookstore_command(), "up", "--detach", "--http", str(platform.port), "--state", state]
        return subprocess.run(command, stderr=subprocess.PIPE, text=True)

    with contextlib.contextmanager(temporary_platform)() as other, concurrent.futures.ThreadPoolExecutor() as pool:
        (refused,) = (result for result in pool.map(start, (platform.state, other.state)) if result.returncode)
        assert str(platform.port) in refused.stderr and "--http PORT" in refused.stderr
        assert_sells(platform)


@pytest.mark.long
def test_start_reports_new_ports_if_a_previous_one_is_in_use(platform):
    platform.up()
    host, port = read_endpoints(platform)["services"]["payment"]["grpc"].split(":")
    platform.run("down")
    with socket.create_server((host, int(port))):
        assert "a port of the previous run is in use" in platform.up()
    assert_sells(platform)


@pytest.mark.long
def test_restart_takes_over_files_of_root_but_not_link_targets(shop, tmp_path):
    (tmp_path / "secret").touch()
    folder = shop.state / "executor-3"
    (folder / "link").symlink_to(tmp_path / "secret")
    subprocess.run(["chown", "-hR", "root:", folder], check=True)
    restart(shop, "executor-3")
    assert (folder / "identity").owner() == "bookstore-executor"
    assert (tmp_path / "secret").owner() == "root"


@pytest.mark.long
def test_services_do_not_inherit_variables_of_one_process_or_of_the_tools(platform, monkeypatch):
    withheld = {
        "BOOKSTORE_LISTEN": "127.0.0.1:1",
        "BOOKSTORE_CONFIG": "/nonexistent.toml",
        "BOOKSTORE_ADDRESS": "127.0.0.1:1",
        "BOOKSTORE_MEMBERS": "127.0.0.1:1",
        "BOOKSTORE_SMTP_USER": "shop",
        "BOOKSTORE_STRIPE_KEY": "unknown",
    }
    with monkeypatch.context() as patch:
        for name, value in {**withheld, "BOOKSTORE_LOG_LEVEL": "info"}.items():
            patch.setenv(name, value)
        platform.up()
    assert_sells(platform)
    environment = pathlib.Path(f"/proc/{services(platform)['executor']['pid']}/environ").read_text()
    names = {entry.partition("=")[0] for entry in environment.split("\0")}
    assert "BOOKSTORE_LOG_LEVEL" in names and not names & set(withheld)


@pytest.mark.long
def test_tls_platform_runs_below_private_folder_with_strict_umask(platform):
    """The state folder, the programs, the model and the policy are all below a folder with mode 0700."""
    private = pathlib.Path(tempfile.mkdtemp(prefix="bookstore-private-"))
    for name in ("build/release/bin", ".cache/model"):
        shutil.copytree(ROOT / name, private / "clone" / name)
    policy = pathlib.Path(shutil.copy(ROOT / "data/failure_policy.json", private / "clone"))
    subprocess.run(["chmod", "-R", "a+rX", private / "clone"], check=True)
    original, platform.state = platform.state, private / "state"
    try:
        subprocess.run(
            [
                private / "clone/build/release/bin/bookstore",
                "up",
                "--detach",
                "--tls",
                "--http",
                str(platform.port),
                "--state",
                platform.state,
                "--model",
                private / "clone/.cache/model",
                "--failure-policy",
                policy,
            ],
            env={**os.environ, "BOOKSTORE_ROOT": str(ROOT)},
            umask=0o077,
            check=True,
        )
        assert_own_users(platform)
        assert_sells(platform)
        assert private.stat().st_mode & 0o777 == 0o700
        subprocess.run([ROOT / "bookstore", "certificates", platform.state / "certificates"], check=True)
        owners = {file.name: file.owner() for file in (platform.state / "certificates").iterdir()}
        assert (owners["payment.pem"], owners["operator.pem"], owners["ca.key"]) == (
            "bookstore-payment",
            "root",
            "root",
        )
        policy.write_text("{")
        wait_for(lambda: "failure policy" in services(platform)["orchestrator"]["degraded"], "the policy's reload")
        restart(platform, "orchestrator")
        assert request(platform, "GET", "/healthz").status == 200
    finally:
        platform.run("down", check=False)
        if (platform.state / "postgres").is_symlink():
            shutil.rmtree((platform.state / "postgres").resolve())
        shutil.rmtree(private)
        platform.state = original


@pytest.mark.long
def test_service_with_unreadable_input_runs_as_root_with_warning(platform):
    policy = pathlib.Path(shutil.copy(ROOT / "data/failure_policy.json", platform.state))
    policy.chmod(0o600)
    output = platform.up("--failure-policy", policy)
    assert "WARNING: these services run as root: executor" in output and str(policy) in output
    rows = services(platform)
    assert (rows["orchestrator"]["user"], rows["payment"]["user"]) == ("root", "bookstore-payment")
    assert int(process_status(rows["orchestrator"]["pid"])["CapPrm"][0], 16) == 1 << 1  # CAP_DAC_OVERRIDE
    assert_sells(platform)
