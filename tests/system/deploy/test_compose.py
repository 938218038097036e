"""Runs the commands of docs/deploy/compose.md on Podman, with podman-compose and with Docker Compose as the client.

Everything runs in a new network namespace, so port 8080 is free and the host's firewall is not changed. The tests of
one client share a shop and run in order.
"""

import contextlib
import functools
import json
import os
import re
import shutil
import signal
import subprocess
import threading

import pytest

from support import images, own_shop, waiting
from support.documents import code_blocks
from support.images import podman
from support.installation import install_conda, pinned_packages
from support.paths import ROOT

pytestmark = pytest.mark.skipif(bool(images.unavailable_reason()), reason=str(images.unavailable_reason()))

BLOCKS = code_blocks((ROOT / "docs/deploy/compose.md").read_text(), "sh")
(DOCKER_UP, PODMAN_UP, BUY, ARP_NOTIFY, INSPECT, TOKEN_AND_IMPORT, DUMP, RENEW, TRUST_PROXY, DOWN, DELETE) = BLOCKS
PROJECT = "bookstore"
FILES = ["compose.yaml", "compose.settings.yaml", "compose.stripe.yaml", "compose.mail.yaml"]


def podman_compose():
    """Returns the pinned podman-compose, which is installed into .cache on first use."""
    return pinned_packages("deploy/compose.requirements.txt") / "podman-compose"


def docker_compose():
    """Returns Docker Compose from conda-forge, which is installed into .cache on first use."""
    folder = ROOT / ".cache" / "docker-compose"
    if not (folder / "bin" / "docker-compose").exists():
        if not shutil.which("micromamba"):
            pytest.skip("Docker Compose is installed with micromamba, which is missing")
        install_conda(folder, "docker-compose=5.5.1")
    return folder / "bin" / "docker-compose"


wait_for = functools.partial(waiting.wait_for, seconds=300, interval_seconds=0.5)


def containers():
    """Returns the result of `podman inspect` for each service."""
    ids = podman("ps", "--all", "--quiet", f"--filter=label=com.docker.compose.project={PROJECT}").stdout.split()
    found = json.loads(podman("inspect", *ids).stdout) if ids else []
    return {container["Config"]["Labels"]["com.docker.compose.service"]: container for container in found}


class Shop:
    """A copy of the folder `deploy`, and a shell in which `docker compose` runs the given client."""

    def __init__(self, folder, namespace, client):
        self.folder = folder
        self.enter = ["nsenter", f"--net=/proc/{namespace}/ns/net"]
        self.start_block = PODMAN_UP if client.name == "podman-compose" else DOCKER_UP
        self.prelude = f'docker() {{ shift; "{client}" "$@"; }}; podman-compose() {{ "{client}" "$@"; }}\n'
        built = images.Images()
        self.environment = {name: value for name, value in images.environment().items() if "BOOKSTORE_" not in name} | {
            "BOOKSTORE_IMAGE": built.bookstore,
            "BOOKSTORE_POSTGRES_IMAGE": built.postgres,
            "DOCKER_HOST": f"unix://{images.RUN}/api.sock",
        }
        for name in FILES:
            shutil.copy(ROOT / "deploy" / name, folder)
        shutil.copy(ROOT / "Containerfile", folder.parent)

    def _execute(self, script):
        result = subprocess.run(
            [*self.enter, "bash", "-ec", self.prelude + script],
            cwd=self.folder,
            text=True,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            timeout=900,
        )
        print(f"$ {script}\n{result.stdout[-3000:]}")
        return result

    def run(self, script, check=True):
        result = self._execute(script)
        assert not check or result.returncode == 0, script
        return result.stdout

    def inspect_and_audit(self):
        """Retries, because a purchase can succeed before every executor responds."""
        wait_for(lambda: self._execute(INSPECT).returncode == 0, "a complete audit without violations")

    def get(self, path, options=""):
        return self.run(f"curl --silent --max-time 30 {options} 'http://localhost:8080{path}'", check=False)

    def start(self):
        self.run(self.start_block)
        self.run(BUY)

    def query(self, statement):
        return podman("exec", containers()["postgres"]["Id"], "psql", "-At", "--command", statement).stdout.split()

    def completed_orders(self):
        return set(
            re.findall(r"\bord_\w+", self.run("docker compose exec -T operator bookstore orders list completed"))
        )

    def limits_are_per_forwarded_address(self):
        """Exhausts the limit for invalid tokens as one client, and returns whether another is unaffected."""

        def statuses(address, count):
            return self.get(
                f"/admin/v1/breakers?attempt=[1-{count}]",
                "--output /dev/null --write-out '%{http_code} ' "
                f"--header 'Authorization: Bearer invalid' --header 'X-Forwarded-For: {address}'",
            ).split()

        assert "429" in statuses("203.0.113.1", 100)
        return "429" not in statuses("203.0.113.2", 20)


@contextlib.contextmanager
def background(command, **options):
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def docker_api(shop):
    """Serves Docker's API, and runs the health check, which Podman would schedule with systemd."""
    stopped = threading.Event()

    def check_health():
        while not stopped.wait(2):
            podman("healthcheck", "run", f"{PROJECT}-postgres-1", check=False, stderr=subprocess.DEVNULL)

    (images.RUN / "api.sock").unlink(missing_ok=True)
    with background(
        [*shop.enter, "podman", "system", "service", "--time=0", shop.environment["DOCKER_HOST"]], env=shop.environment
    ):
        wait_for((images.RUN / "api.sock").exists, "the API socket")
        threading.Thread(target=check_health, daemon=True).start()
        try:
            yield
        finally:
            stopped.set()


@pytest.fixture(scope="module")
def built():
    return images.build_images()


@pytest.fixture(scope="module", params=[podman_compose, docker_compose])
def compose(request, built, tmp_path_factory):
    client = request.param()
    folder = tmp_path_factory.mktemp("compose") / "deploy"
    folder.mkdir()
    with contextlib.ExitStack() as stack:
        holder = stack.enter_context(
            background(
                ["unshare", "--net", "sh", "-c", "ip link set lo up; echo; exec sleep inf"], stdout=subprocess.PIPE
            )
        )
        holder.stdout.readline()
        shop = Shop(folder, holder.pid, client)
        shop.run(ARP_NOTIFY)
        if request.param is docker_compose:
            stack.enter_context(docker_api(shop))
        shop.run(f"{DELETE.strip()} 2>/dev/null", check=False)  # the remains of an interrupted run
        stack.callback(shop.run, f"{DELETE.strip()} 2>/dev/null", check=False)
        try:
            shop.start()
        except BaseException:
            shop.run("docker compose logs --tail 5 >&2", check=False)
            raise
        yield shop


@pytest.fixture(autouse=True)
def print_container_logs():
    """Pytest shows this output if the test failed. A log includes the container's runs before a restart."""
    yield
    for name, container in containers().items():
        log = podman("logs", "--tail=60", container["Id"], check=False, stderr=subprocess.STDOUT).stdout
        print(f"{name}, restarted {container['RestartCount']} times:\n{log}")


def test_file_is_valid_for_docker_compose_and_publishes_the_configured_address():
    output = subprocess.check_output(
        [docker_compose(), "--file", ROOT / "deploy/compose.yaml", "config", "--format=json"],
        env={"BOOKSTORE_PUBLISH": "192.0.2.7:80"},
    )
    (port,) = json.loads(output)["services"]["orchestrator"]["ports"]
    assert (port["host_ip"], port["published"], port["target"]) == ("192.0.2.7", "80", 8080)


def test_shop_serves_its_pages_and_publishes_only_that_port_on_loopback(compose):
    assert "<!doctype html>" in compose.get("/").lower()
    published = {
        (name, binding["HostIp"], binding["HostPort"])
        for name, container in containers().items()
        for bindings in container["HostConfig"]["PortBindings"].values()
        for binding in bindings or []
    }
    assert published == {("orchestrator", "127.0.0.1", "8080")}


def test_services_are_confined_and_have_only_their_own_secrets_and_database_role(compose):
    running = {name: container for name, container in containers().items() if name not in ("secrets", "migrate")}
    assert len(running) == 11
    for name, container in running.items():
        process = f"/proc/{container['State']['Pid']}"
        with open(f"{process}/status") as file:
            status = dict(line.split()[:2] for line in file if len(line.split()) > 1)
        assert (status["Uid:"], int(status["CapBnd:"], 16), status["NoNewPrivs:"]) == ("10001", 0, "1"), name
        assert os.statvfs(f"{process}/root").f_flag & os.ST_RDONLY, name
        keys = {file for file in os.listdir(f"{process}/root/run/secrets/bookstore") if file.endswith((".pem", ".key"))}
        extra = {"orchestrator": {"platform.key"}, "fraud": {"fraud.key"}}.get(name, set())
        assert keys == (set() if name == "postgres" else {"ca.pem", f"{name.split('-')[0]}.pem"} | extra)
    roles = {
        f"bookstore_{role}" for role in ("orchestrator", "executor", "inventory", "payment", "fraud", "suggestions")
    }
    wait_for(
        lambda: (
            roles == set(compose.query("SELECT DISTINCT usename FROM pg_stat_activity WHERE client_addr IS NOT NULL"))
        ),
        "each service to connect with its own role",
    )


def test_operator_commands_succeed(compose):
    compose.inspect_and_audit()
    # The image needs a separate iconv module for each of these encodings.
    for encoding, title in (("windows-1252", "Šokolaad"), ("utf-16", "Öösel")):
        (compose.folder / "books.csv").write_text(f"id;title;price;currency;qty\nown-1;{title};9,90;EUR;5\n", encoding)
        token, import_books = TOKEN_AND_IMPORT.splitlines()
        compose.run(import_books)
        assert compose.query("SELECT title FROM catalogue.book WHERE book_id = 'own-1'") == [title]
    compose.run(token)
    wait_for(
        lambda: "payment" in compose.get("/admin/v1/breakers", '--header "Authorization: Bearer $(cat ada.token)"'),
        "the orchestrator to accept the new token",
    )

    compose.run(DUMP)
    with open(compose.folder / "shop.dump") as dump:
        restored = podman("exec", "--interactive", containers()["postgres"]["Id"], "pg_restore", "--file=-", stdin=dump)
    assert min(compose.completed_orders()) in restored.stdout


def test_renewal_replaces_the_certificates_of_running_services(compose):
    def certificate():
        with open(f"/proc/{containers()['payment']['State']['Pid']}/root/run/secrets/bookstore/payment.pem") as file:
            return hash(file.read())

    before = certificate()
    compose.run(RENEW)
    assert certificate() != before
    compose.run(BUY)


def test_killed_services_are_restarted_and_sales_resume(compose):
    killed = {name: containers()[name]["State"]["Pid"] for name in ("payment", "executor-1", "postgres")}
    for pid in killed.values():
        os.kill(pid, signal.SIGKILL)
    for name, pid in killed.items():
        wait_for(lambda: containers()[name]["State"]["Pid"] not in (0, pid), f"the restart of {name}")
    compose.run(BUY)


def test_names_resolve_after_the_bridge_gets_a_port_with_a_lower_mac_address(compose):
    """A bridge takes its ports' lowest address. A container can still use that of its own port, so two are added."""
    bridge = podman("network", "inspect", "--format={{.NetworkInterface}}", f"{PROJECT}_default").stdout.strip()
    postgres = containers()["postgres"]["Id"]
    with contextlib.ExitStack() as stack:
        for port in 2, 1:
            compose.run(f"ip link add port{port} address 02:00:00:00:00:0{port} master {bridge} type veth")
            stack.callback(compose.run, f"ip link delete port{port}")
            podman("exec", "--env=RES_OPTIONS=attempts:1", postgres, "getent", "ahostsv4", "payment.")


def test_forwarded_address_is_ignored_by_default(compose):
    assert not compose.limits_are_per_forwarded_address()


def test_down_and_up_keep_the_orders_and_apply_the_trusted_proxies(compose):
    orders = compose.completed_orders()
    compose.run(TRUST_PROXY)
    compose.run(DOWN)
    assert containers() == {}
    compose.start()
    assert orders and orders < compose.completed_orders()
    assert compose.limits_are_per_forwarded_address()
    compose.inspect_and_audit()


def test_shop_with_own_settings_sells_through_stripe_and_sends_mail(compose):
    folder = compose.folder
    shop = own_shop.OwnShop(folder)
    for name in "secret.key", "webhook.secret", "smtp.password":
        shutil.chown(folder / name, 10001)
        (folder / name).chmod(0o400)
    (folder / "doubles.yaml").write_text(
        json.dumps(
            {
                "services": {
                    "payment": {"environment": {"BOOKSTORE_STRIPE_API_URL": own_shop.STRIPE_URL}},
                    "orchestrator": {"environment": {"BOOKSTORE_SMTP_CA_FILE": "/etc/bookstore/shop/mail.pem"}},
                }
            }
        )
    )
    variables = {
        "SETTINGS_FOLDER": shop.settings,
        "PUBLIC_URL": own_shop.PUBLIC_URL,
        "STRIPE_FOLDER": folder,
        "STRIPE_PUBLISHABLE_KEY": own_shop.PUBLISHABLE_KEY,
        "SMTP_URL": shop.smtp_url,
        "SMTP_USER": "shop",
        "SMTP_PASSWORD_FILE": folder / "smtp.password",
    }
    (folder / ".env").write_text("".join(f"BOOKSTORE_{name}={value}\n" for name, value in variables.items()))
    compose.run(DOWN)  # Otherwise a client may remove PostgreSQL and its DNS name while the services still run.
    compose.environment["COMPOSE_FILE"] = ":".join([*FILES, "doubles.yaml"])
    compose.run(compose.start_block)

    orchestrator, payment = (containers()[name]["State"]["Pid"] for name in ("orchestrator", "payment"))
    shop.check_purchase(orchestrator, payment)
    shop.rename_seller("Quill and Daughters")
    shop.wait_for_seller(orchestrator)


def test_down_with_volumes_deletes_all_data(compose):
    compose.run(DELETE)
    assert f"{PROJECT}_" not in podman("volume", "ls", "--quiet").stdout
