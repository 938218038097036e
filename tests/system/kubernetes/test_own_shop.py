"""Runs the chart with an owner's settings, templates, Stripe keys and mail server."""

import contextlib
import json
import pathlib
import re

from release import STATELESS, Release
from support import own_shop
from support.paths import ROOT


def process_of(release, component):
    """Returns the host's process id of the component's only pod."""
    (pod,) = release.pods(component)
    for file in pathlib.Path("/proc").glob("[0-9]*/cgroup"):
        with contextlib.suppress(OSError):
            if pod.uid in file.read_text():
                return int(file.parent.name)
    raise LookupError(f"{pod.name} has no process")


def values_for(shop):
    values = {
        **{component: {"replicas": 1} for component in STATELESS},
        "publicUrl": own_shop.PUBLIC_URL,
        "shopSettingsConfigMap": "shop-settings",
        "templatesConfigMap": "shop-templates",
        "stripe": {"enabled": True, "publishableKey": own_shop.PUBLISHABLE_KEY, "secretName": "shop-stripe"},
        "mail": {"smtpUrl": shop.smtp_url, "user": "shop", "secretName": "shop-mail", "from": "orders@quill.example"},
    }
    values["payment"]["env"] = {"BOOKSTORE_STRIPE_API_URL": own_shop.STRIPE_URL}
    values["orchestrator"]["env"] = {"BOOKSTORE_SMTP_CA_FILE": "/etc/bookstore-shop/mail.pem"}
    return values


def test_shop_with_own_settings_sells_through_stripe_and_sends_mail(cluster, namespace, images, tmp_path):
    release, shop = Release(cluster, namespace, images, tmp_path), own_shop.OwnShop(tmp_path)
    (tmp_path / "my-templates").mkdir()
    (tmp_path / "my-templates/subject.txt").write_text("News from Quill")
    (tmp_path / "own.json").write_text(json.dumps(values_for(shop)))
    guide = (ROOT / "docs/deploy/kubernetes.md").read_text()
    with release.diagnosed():
        release.create_secrets()
        for command in re.findall(r"^kubectl (create .* shop-\w+ --from-file .*)", guide, re.MULTILINE):
            release.kubectl(*command.split(), cwd=tmp_path)
        release.install("--values", tmp_path / "own.json")
        orchestrator = process_of(release, "orchestrator")
        mail = shop.check_purchase(orchestrator, process_of(release, "payment"))
        assert (mail["Subject"], mail["From"]["Address"]) == ("News from Quill", "orders@quill.example")

        shop.rename_seller("Quill and Daughters")
        release.kubectl(
            "patch",
            "configmap/shop-settings",
            "--patch",
            json.dumps({"data": {"shop.toml": (shop.settings / "shop.toml").read_text()}}),
        )
        shop.wait_for_seller(orchestrator)
