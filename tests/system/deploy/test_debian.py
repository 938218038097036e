"""Installs the Debian package in a booted, minimal Debian and runs the commands of docs/deploy/debian.md.

The tests share one machine and run in order. It has no network: its packages are downloaded before it boots.
"""

import functools
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

import pytest

from support import debian_root, waiting
from support.documents import code_blocks
from support.paths import ROOT

CACHE = ROOT / ".cache" / "debian"
ROLES = ["orchestrator", "verification", "fraud", "suggestions", "inventory", "payment", "executor"]
UNITS = [f"bookstore-{role}.service" for role in ROLES]
SECRETS = "/etc/bookstore/secrets"
OPERATOR = ". /etc/bookstore/operator.sh; "
# Tenths on the scale of `systemd-analyze security`, from 0 (best) to 10. A unit without a sandbox has 9.6.
EXPOSURE_MAX = 15

BUILD, INSTALL, START, BUY, INSPECT, CONFIGURE, BACK_UP, RESTORE, PURGE = code_blocks(
    (ROOT / "docs/deploy/debian.md").read_text(), "sh"
)


def output(*command):
    return subprocess.check_output(list(map(str, command)), text=True)


wait_for = functools.partial(waiting.wait_for, seconds=180, interval_seconds=0.3)


def clean_root():
    """Returns a cached minimal root with systemd, made from the host's apt sources and options."""
    release = debian_root.host_release()
    root, partial = CACHE / release, CACHE / "partial"
    if not root.exists():
        shutil.rmtree(partial, ignore_errors=True)
        (CACHE / "archives" / "partial").mkdir(parents=True, exist_ok=True)
        debian_root.bootstrap(release, partial, "--include=systemd-sysv,dbus")
        partial.rename(root)
    return root


class Machine:
    """A copy of the clean root that systemd-nspawn boots."""

    def __init__(self, folder):
        self.folder, self.root, self.process, self.init = folder, folder / "root", None, None
        subprocess.run(["cp", "-a", "--reflink=auto", clean_root(), self.root], check=True)
        self.nspawn = [
            "systemd-nspawn",
            "--quiet",
            "--register=no",
            "--keep-unit",
            "--link-journal=no",
            f"--directory={self.root}",
            f"--machine={folder.name.replace('_', '0')}",
            f"--bind={CACHE}/archives:/var/cache/apt/archives",
            f"--bind-ro={folder}/packages:/srv/packages",
        ]

    def download_dependencies(self):
        subprocess.run(
            [
                *self.nspawn,
                "--pipe",
                "--chdir=/srv",
                "sh",
                "-ec",
                f"apt-get update -qq; {INSTALL.strip()} pgbackrest -qq --download-only",
            ],
            check=True,
        )

    def boot(self):
        self.process = subprocess.Popen(
            [*self.nspawn, "--boot", "--private-network", "--console=passive"],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
        )
        wait_for(self._has_booted, "the boot")

    def _has_booted(self):
        assert self.process.poll() is None, "systemd-nspawn has exited"
        children = subprocess.run(["pgrep", "-xP", str(self.process.pid), "systemd"], capture_output=True, text=True)
        self.init = children.stdout.strip()
        return self.init and self.run("systemctl is-system-running", check=False).strip() in ("running", "degraded")

    def shut_down(self):
        if self.process is None:
            return
        self.process.send_signal(signal.SIGTERM)
        try:
            self.process.wait(120)
        except subprocess.TimeoutExpired:
            os.kill(int(self.init), signal.SIGKILL)
            raise

    def run(self, script, check=True):
        """Runs a shell script as root in the machine and returns its output."""
        environment = {"PATH": "/usr/sbin:/usr/bin", "DEBIAN_FRONTEND": "noninteractive", "LANG": "C.UTF-8"}
        result = subprocess.run(
            ["nsenter", "--all", "--target", self.init, "bash", "-ec", f"cd /srv\n{script}"],
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=900,
        )
        if check and result.returncode != 0:
            journal = self.run("journalctl --no-pager --lines 80 --unit '*bookstore*'", check=False)
            pytest.fail(f"{script}\n{result.stdout}\n{journal}", pytrace=False)
        return result.stdout

    def show(self, name, units=UNITS):
        return self.run(f"systemctl show --value --property {name} {' '.join(units)}").split()

    def get(self, port, path):
        """Returns the response to an HTTP request, with its header. The machine has no HTTP client."""
        return output(
            "nsenter",
            "--net",
            "--target",
            self.init,
            "curl",
            "--silent",
            "--include",
            "--noproxy",
            "*",
            "--max-time",
            "60",
            f"http://127.0.0.1:{port}{path}",
        )

    def status(self, port, path):
        return int(self.get(port, path).split()[1])

    def buy(self):
        wait_for(lambda: self.show("ActiveState") == ["active"] * len(UNITS), "the services")
        wait_for(lambda: self.status(8080, "/readyz") == 200, "/readyz")
        self.run(OPERATOR + "bookstore demo --smoke")

    def fingerprint(self):
        """Returns the shop's identity: its keys and passwords, and the ids of its orders."""
        return self.run(
            f"(cd {SECRETS}; sha256sum ca.key */*.key */*.token */*.password); "
            "runuser -u postgres -- psql -At bookstore -c 'SELECT order_id FROM orders.orders ORDER BY 1'"
        )


@pytest.fixture(scope="module")
def machine():
    if os.geteuid() != 0 or not all(map(shutil.which, ("mmdebstrap", "systemd-nspawn"))):
        pytest.skip("needs root, mmdebstrap and systemd-nspawn")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="bookstore-deb-"))
    (folder / "bookstore").symlink_to(ROOT / "bookstore")
    booted = None
    try:
        subprocess.run(
            ["bash", "-ec", f"{BUILD.strip()} --preset release"],
            cwd=folder,
            check=True,
            env={**os.environ, "DPKG_DEB_COMPRESSOR_TYPE": "none"},
        )
        booted = Machine(folder)
        booted.download_dependencies()
        booted.boot()
        yield booted
    finally:
        if booted:
            booted.shut_down()
        shutil.rmtree(folder)


def test_installation_starts_nothing_and_gives_each_user_only_its_own_secrets(machine):
    machine.run(INSTALL)
    assert set(machine.show("ActiveState")) == {"inactive"}
    for user, folder in [*zip(ROLES, ROLES), ("migrate", "database")]:
        readable = machine.run(
            f"for file in $(find {SECRETS} -type f ! -name ca.pem); do "
            f"if runuser -u bookstore-{user} -- test -r $file; then echo $file; fi; done"
        )
        own = machine.run(f"find {SECRETS}/{folder} -type f ! -name ca.pem")
        assert own and sorted(readable.split()) == sorted(own.split())


def test_units_are_valid_and_hardened(machine):
    assert machine.show("MemoryDenyWriteExecute") == ["yes"] * len(UNITS)
    assert machine.run("cd /usr/lib/systemd/system; systemd-analyze verify *bookstore*.{service,target,timer}") == ""
    for unit in [*UNITS, "bookstore-migrate.service"]:
        report = machine.run(f"systemd-analyze security --offline=true --threshold={EXPOSURE_MAX} {unit}")
        print(report.splitlines()[-1])


def test_service_without_database_waits_with_a_status_and_stops_cleanly(machine):
    unit = ["bookstore-payment.service"]
    machine.run("systemctl start --no-block bookstore-payment")
    wait_for(lambda: machine.show("StatusText", unit)[:2] == ["waiting", "for"], "the status")
    assert machine.show("ActiveState", unit) == ["activating"]
    assert (machine.status(8105, "/healthz"), machine.status(8105, "/readyz/local")) == (200, 503)
    machine.run("systemctl stop bookstore-payment")
    assert machine.show("Result", unit) == ["success"]


def test_guide_sells_a_book_with_sandboxed_services(machine):
    for script in (START, BUY, INSPECT, CONFIGURE):
        print(machine.run(script))
    assert machine.show("NRestarts") == ["0"] * len(UNITS)
    for role, pid in zip(ROLES, machine.show("MainPID")):
        assert machine.run(f"stat -c %U /proc/{pid}").strip() == f"bookstore-{role}"
        assert re.search(
            r"CapEff:\s0{16}\n.*NoNewPrivs:\s1\nSeccomp:\s2", machine.run(f"cat /proc/{pid}/status"), re.DOTALL
        )
    assert re.search(r" /proc/sys proc ro,", machine.run("cat /proc/mounts")), "the host's settings must be protected"
    assert [machine.status(8080, path) for path in ("/", "/console")] == [200, 200]
    machine.run("dpkg --install packages/bookstore-dbgsym_*.deb; dpkg --purge bookstore-dbgsym")


def test_certificate_renewal_and_hangup_signal_restart_nothing(machine):
    processes, certificate = machine.show("MainPID"), machine.run(f"cat {SECRETS}/payment/payment.pem")
    owners = f"find {SECRETS} -printf '%p %u %g %m\\n' | sort"
    before = machine.run(owners)
    machine.run("systemctl start renew-bookstore-certificates; systemctl kill --signal HUP " + " ".join(UNITS))
    assert machine.run(f"cat {SECRETS}/payment/payment.pem") != certificate
    assert machine.run(owners) == before
    machine.buy()
    assert machine.show("MainPID") == processes


def test_watchdog_restarts_only_the_frozen_service(machine):
    def restarted():
        return [role for role, old, new in zip(ROLES, processes, machine.show("MainPID")) if new != old]

    processes = machine.show("MainPID")
    machine.run("systemctl kill --signal STOP bookstore-verification")
    wait_for(restarted, "a restart", seconds=90, interval_seconds=1)
    machine.buy()
    assert restarted() == ["verification"]


def test_secrets_in_the_layout_of_a_kubernetes_volume_are_reloaded_after_a_swap(machine):
    """The files belong to root, have mode 0440, and are reached through a symbolic link that is replaced."""
    publish = """
        cp -r {source} /run/volume/{version}; chown -R root:bookstore-{role} /run/volume/{version}
        chmod 440 /run/volume/{version}/*; chmod 750 /run/volume/{version}
        ln -s {version} /run/volume/next; mv -T /run/volume/next /run/volume/{role}"""
    variables = {
        "orchestrator": "ADMIN_TOKEN_FILE=/run/volume/orchestrator/admin.token",
        "payment": "TLS_CERTIFICATE=/run/volume/payment/payment.pem",
    }
    machine.run(
        f"mkdir -m 755 /run/volume; cp -a /etc/bookstore /run/original; cp -r {SECRETS} /run/new; cd /run/new\n"
        "rm */admin.token; bookstore secrets --renew ."
    )
    for role, variable in variables.items():
        machine.run(publish.format(source=f"{SECRETS}/{role}", role=role, version=f"{role}.1"))
        machine.run(f"echo BOOKSTORE_{variable} >>/etc/bookstore/{role}.env; systemctl restart bookstore-{role}")
    processes = machine.show("MainPID")
    for role in variables:
        machine.run(publish.format(source=f"/run/new/{role}", role=role, version=f"{role}.2"))

    certificate = machine.run("openssl x509 -in /run/new/payment/payment.pem")
    wait_for(
        lambda: certificate in machine.run("openssl s_client -alpn h2 -connect 127.0.0.1:7105", check=False),
        "the new certificate",
    )
    accepts_token = OPERATOR + "if bookstore orders list --token-file {}/operator/admin.token; then echo accepted; fi"
    wait_for(lambda: machine.run(accepts_token.format("/run/new")).endswith("accepted\n"), "the new token")
    assert not machine.run(accepts_token.format(SECRETS)).endswith("accepted\n")
    assert machine.show("MainPID") == processes

    machine.run(
        f"for role in orchestrator operator; do cp /run/new/$role/admin.token {SECRETS}/$role; done\n"
        "cp /run/original/orchestrator.env /etc/bookstore; rm /etc/bookstore/payment.env"
    )


def test_database_outage_fails_readiness_but_not_local_readiness(machine):
    ports = [8080, 8101, 8102, 8103, 8104, 8105, 8201]
    machine.run("systemctl stop 'postgresql@*'")
    wait_for(lambda: all(machine.status(port, "/readyz") == 503 for port in (8080, 8105, 8201)), "/readyz to fail")
    assert [machine.status(port, "/readyz/local") for port in ports] == [200] * len(ports)
    machine.run("systemctl restart postgresql")
    machine.buy()


def test_shutdown_delay_keeps_serving_and_closes_connections(machine):
    machine.run(
        "echo BOOKSTORE_SHUTDOWN_DELAY=80s >>/etc/bookstore/orchestrator.env;"
        "systemctl restart bookstore-orchestrator; sed -i '$d' /etc/bookstore/orchestrator.env"
    )
    assert "Connection: keep-alive" in machine.get(8080, "/v1/books")
    machine.run("systemctl restart --no-block bookstore-orchestrator")
    wait_for(lambda: "Connection: close" in machine.get(8080, "/v1/books"), "the end of keep-alive")
    assert (machine.status(8080, "/readyz/local"), machine.status(8080, "/v1/books")) == (503, 200)
    machine.run("systemctl kill bookstore-orchestrator")  # A second SIGTERM ends the delay.
    machine.buy()


def test_backup_option_starts_and_ends_archiving(machine):
    def sql(statement):
        return machine.run(f'runuser -u postgres -- psql -At bookstore -c "{statement}"').strip()

    def wait_until_recoverable():
        query = f"SELECT 1 FROM operators.backup_state WHERE problem = '' AND recoverable_at > '{sql('SELECT now()')}'"
        wait_for(lambda: sql(query), "a recoverable point")

    # The next test expects this file to keep its mode and owner, which its name does not suggest.
    machine.run("echo secret | install -m 640 -o bookstore-payment /dev/stdin '/etc/bookstore/my stripe.txt'")
    machine.run("test ! -e /usr/bin/pgbackrest\n" + BACK_UP)
    wait_until_recoverable()
    machine.run("sed -i '$d' /etc/bookstore/backup.env; systemctl restart bookstore-backup")
    assert (sql("SHOW archive_mode"), sql("TABLE operators.backup_state")) == ("off", "")
    machine.run(BACK_UP)

    history = "$(echo /mnt/bookstore/archive/shop/*-1)/00000002.history"
    machine.run(f"echo take-over >{history}; systemctl restart bookstore-backup")
    wait_for(lambda: set(machine.show("ActiveState")) == {"inactive"}, "the replaced shop to stop")
    machine.run(f"rm {history}; systemctl start bookstore.target")
    wait_until_recoverable()
    machine.buy()


def test_repository_and_passphrase_restore_the_shop_as_a_drill_and_on_a_new_installation(machine):
    owners = "find /etc/bookstore ! -name backup.passphrase -printf '%p %u %g %m\\n' | sort"
    fingerprint, permissions = machine.fingerprint(), machine.run(owners).splitlines()
    machine.run(f"install -m 600 {SECRETS}/backup.passphrase passphrase")
    drill = machine.run(RESTORE.replace("--take-over", "--state /srv/drill") + "bookstore down --state /srv/drill")
    assert "The drill succeeded" in drill

    machine.run("systemctl stop 'bookstore*'; systemctl stop 'postgresql@*'")
    assert "is not empty" in machine.run(RESTORE, check=False)
    machine.run(
        PURGE + "rm -r /etc/bookstore /var/lib/bookstore; version=$(ls /etc/postgresql)\n"
        "pg_dropcluster --stop $version main; rm -rf /var/lib/postgresql/$version\n"
        "pg_createcluster --start $version main\n" + INSTALL
    )
    assert "has taken over" in machine.run(RESTORE)
    assert machine.fingerprint() == fingerprint
    assert machine.run(owners).splitlines() == permissions
    machine.run("rm '/etc/bookstore/my stripe.txt'")
    machine.buy()
    wait_for(lambda: machine.run("find /mnt/bookstore -name '00000002*.backup'"), "a base backup of the new timeline")


def test_killed_executor_restarts_and_shop_starts_at_boot(machine):
    machine.run("systemctl kill --signal KILL bookstore-executor")
    wait_for(lambda: machine.show("NRestarts", ["bookstore-executor"]) == ["1"], "the restart")
    machine.buy()
    machine.shut_down()
    machine.boot()
    machine.buy()


def test_upgrade_restarts_services_and_keeps_secrets_orders_and_options(machine):
    fingerprint, starts = machine.fingerprint(), machine.show("InvocationID", [*UNITS, "bookstore-migrate"])
    machine.run("dpkg --install packages/bookstore_*.deb")
    assert machine.fingerprint() == fingerprint
    machine.buy()
    assert not set(machine.show("InvocationID", [*UNITS, "bookstore-migrate"])) & set(starts)
    assert "BOOKSTORE_REQUEST_TIME" in machine.run("cat /etc/bookstore/orchestrator.env")


def test_purge_stops_services_and_new_installation_continues_the_same_shop(machine):
    fingerprint = machine.fingerprint()
    assert "data was kept" in machine.run(PURGE)
    assert "libexec/bookstore" not in machine.run("cat /proc/[0-9]*/cmdline", check=False)
    assert machine.run("ls /etc/bookstore").split() == ["secrets"]
    machine.run(INSTALL + "systemctl start bookstore.target")
    assert machine.fingerprint() == fingerprint
    machine.buy()
    machine.run(OPERATOR + "bookstore audit")
