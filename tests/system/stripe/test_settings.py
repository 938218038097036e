"""Checks the shop settings, the legal pages and the way of Stripe's options through `up` and Compose."""

import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.request

import pytest
import yaml

from support.paths import BIN, ROOT
from support.platforms import bookstore_command
from support.waiting import wait_for

SECRET_KEY = "sk_live_" + "s" * 24
WEBHOOK_SECRET = "whsec_" + "w" * 32
DOCUMENTED = re.search(r"```toml\n(.*?)```", (ROOT / "docs/selling.md").read_text(), re.DOTALL)[1]


def attempt(*arguments):
    return subprocess.run([*bookstore_command(), *map(str, arguments)], capture_output=True, text=True)


def get(url):
    with urllib.request.urlopen(url, timeout=60) as response:
        return response.read().decode()


@pytest.fixture
def folder():
    """A copy of the example, in a folder that only its owner can reach."""
    with tempfile.TemporaryDirectory() as private:
        assert attempt("settings", "init", f"{private}/shop").returncode == 0
        yield pathlib.Path(private, "shop")


def live_options(folder, public_url="https://quill.example"):
    for name, secret in [("secret.key", SECRET_KEY), ("webhook.secret", WEBHOOK_SECRET)]:
        (folder / name).touch(0o600)
        (folder / name).write_text(secret + "\n")
    return [
        "--payment-provider=stripe",
        "--stripe-publishable-key=pk_live_" + "p" * 24,
        "--shop-name=Quill",
        "--smtp-url=smtp://127.0.0.1:9",
        f"--public-url={public_url}",
        "--stripe-api-url=http://127.0.0.1:9",
        f"--stripe-secret-key-file={folder}/secret.key",
        f"--stripe-webhook-secret-file={folder}/webhook.secret",
    ]


def make_own(folder):
    (folder / "shop.toml").write_text(DOCUMENTED)
    for page in folder.glob("*.en.md"):
        page.write_text("Our own text.\n")


def test_copy_of_the_example_is_valid_but_not_for_live_mode(folder):
    file = folder / "shop.toml"
    report = json.loads(attempt("settings", "check", file, "--json").stdout)
    assert (report["valid"], report["ready_for_live_mode"]) == (True, False)
    assert re.search(r"all +5\.5% +FR\n", attempt("settings", "check", file).stdout)
    assert attempt("settings", "check", file, "--live").returncode == 1
    make_own(folder)
    assert attempt("settings", "init", folder).returncode != 0
    assert attempt("settings", "check", file, "--live").returncode == 0


def test_live_mode_on_the_example_fails_before_anything_starts(platform, folder):
    for settings in ([], ["--shop-settings", folder / "shop.toml"]):
        result = attempt(
            "up", "--detach", "--state", platform.state, "--http", platform.port, *live_options(folder), *settings
        )
        assert result.returncode != 0
        assert "live mode takes real money" in result.stdout + result.stderr
        assert not (platform.state / "postgres").exists()


def test_live_shop_keeps_its_secrets_apart_and_reloads_only_valid_settings(platform, folder):
    make_own(folder)
    output = platform.up(*live_options(folder, f"{platform.url}/books"), "--shop-settings", folder / "shop.toml")
    url = f"{platform.url}/books"
    assert "Stripe, live mode, for Quill & Co GmbH" in output
    assert "bk_0" not in get(f"{url}/v1/books")
    shop = json.loads(get(f"{url}/v1/shop"))
    assert (shop["countries"], shop["payment"]["provider"]) == (["AT", "DE"], "stripe")
    for page in shop["legal_pages"]:
        html = get(platform.url + page["url"])
        assert "Our own text." in html and "Lindenweg 4" in html and "<script" not in html

    texts = [output, platform.run("status", check=False), (platform.state / "bookstore.toml").read_text()]
    texts += [log.read_text() for log in (platform.state / "logs").glob("*.log")]
    copies = {}
    for service in json.loads((platform.state / "status.json").read_text())["services"]:
        process = pathlib.Path("/proc", str(service["pid"]))
        arguments = (process / "cmdline").read_text().split("\0")
        texts += arguments
        for option, value in itertools.pairwise(arguments):
            if re.fullmatch("--stripe-.*-file", option):
                copies[service["name"], option] = pathlib.Path(value)
                user = int(re.search(r"Uid:\s+(\d+)", (process / "status").read_text())[1])
                assert (os.stat(value).st_uid, os.stat(value).st_mode & 0o777) == (user, 0o600)
    assert set(copies) == {("payment", "--stripe-secret-key-file"), ("orchestrator", "--stripe-webhook-secret-file")}
    assert not [text for text in texts if SECRET_KEY in text or WEBHOOK_SECRET in text]
    assert "run as root" not in output

    shutil.copy(ROOT / "data/legal.example/terms.en.md", folder)
    (folder / "shop.toml").write_text(DOCUMENTED.replace("Lindenweg 4", "Eichenweg 5"))
    wait_for(
        lambda: "terms.en.md:3: this is the example's text" in platform.run("status", check=False), "the warning", 120
    )
    assert "Our own text." in get(f"{url}/legal/terms")
    (folder / "terms.en.md").write_text("New terms.\n")
    wait_for(lambda: "New terms." in get(f"{url}/legal/terms"), "the new terms", 120)
    assert "Eichenweg 5" in get(f"{url}/legal/terms")

    platform.run("down")
    assert not any(copy.exists() for copy in copies.values())


def test_live_shop_warns_without_a_backup_until_one_is_declared(platform, folder):
    make_own(folder)
    warning = "real payments without a backup"
    assert warning in platform.up(*live_options(folder), "--shop-settings", folder / "shop.toml")
    assert warning in platform.run("status", check=False)
    platform.run("down")
    output = platform.up("--external-backup") + platform.run("status", check=False)
    assert "backup: declared as external" in output and warning not in output


@pytest.mark.parametrize("supervised", [True, False])
def test_trial_shop_that_goes_live_sells_only_its_own_books(platform, folder, supervised):
    make_own(folder)
    platform.up()
    (folder / "books.csv").write_text("id,title,price,currency,stock\nown_1,Kites,9.00,EUR,3\n")
    platform.run("import", folder / "books.csv")
    assert "bk_0" in get(f"{platform.url}/v1/books")
    settings = f"--shop-settings={folder}/shop.toml"
    if supervised:
        platform.run("down")
        assert "sample books: removed 340" in platform.up(*live_options(folder), settings)
    else:
        role = json.loads((platform.state / "database-roles.json").read_text())["orchestrator"]
        peers = [f"--{name}=127.0.0.1:9" for name in ("verification", "fraud", "suggestions", "payment", "executor")]
        # The port is in use, so this orchestrator exits where it would begin to serve.
        result = subprocess.run(
            [
                BIN / "orchestrator",
                *live_options(folder)[:5],
                settings,
                "--database",
                role,
                "--key-file",
                platform.state / "platform.key",
                f"--listen=127.0.0.1:{platform.port}",
                "--metrics-listen=127.0.0.1:0",
                *peers,
            ],
            capture_output=True,
            text=True,
            timeout=120,
        )
        assert "sample books: removed 340" in result.stdout + result.stderr
    assert re.findall(r"^(?:bk|own)_\d+", platform.run("export"), re.MULTILINE) == ["own_1"]


@pytest.mark.parametrize("file", ["compose.settings.yaml", "compose.stripe.yaml"])
def test_every_variable_of_a_compose_file_is_an_option_of_its_service(file):
    for name, service in yaml.safe_load((ROOT / "deploy" / file).read_text())["services"].items():
        usage = subprocess.check_output([BIN / name, "--help"], text=True)
        assert set(service["environment"]) <= set(re.findall(r"BOOKSTORE_\w+", usage))
