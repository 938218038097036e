"""Checks this version against what record_release.py has recorded of each release (docs/adr/0134)."""

import gzip
import json
import shutil
import subprocess

import pytest

from record_release import PINNED, RELEASES, wait_for_state
from support.database import sql
from support.fulfilment_client import Order, buy, call, expect
from support.paths import ROOT
from support.recovery_shop import BOOK, DatabaseServer
from support.waiting import TIMEOUT_SECONDS

# Renamed fields are allowed, because only the binary encoding is sent and stored.
BUF_RULES = {
    "version": "v2",
    "breaking": {"use": ["WIRE", "PACKAGE_NO_DELETE", "PACKAGE_SERVICE_NO_DELETE", "RPC_NO_DELETE"]},
}

pytestmark = pytest.mark.parametrize("release", sorted(RELEASES.iterdir()), ids=lambda folder: folder.name)


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    server = DatabaseServer(tmp_path_factory.mktemp("server"))
    yield server
    server.stop()


def findings(*command):
    """Runs buf or oasdiff, and returns its output if it fails."""
    result = subprocess.run([PINNED, *command], capture_output=True, text=True)
    if result.returncode == 77:
        pytest.skip(result.stderr)
    return f"exit code {result.returncode}\n{result.stdout}{result.stderr}" if result.returncode else ""


def test_protos_have_no_breaking_change(release, tmp_path):
    def breaking_changes(folder):
        return findings(
            "buf", "breaking", folder, "--against", release / "protos.binpb.gz", "--config", json.dumps(BUF_RULES)
        )

    assert breaking_changes(ROOT / "proto") == ""

    broken = shutil.copytree(ROOT / "proto", tmp_path / "proto")
    common = broken / "bookstore/common/v1/common.proto"
    common.write_text(common.read_text().replace(" = 1;", " = 999;"))
    assert "without reserving the number" in breaking_changes(broken)


@pytest.mark.long
def test_http_api_has_no_breaking_change(release, server, platform, tmp_path):
    def breaking_changes(document):
        (tmp_path / "new.json").write_text(json.dumps(document))
        return findings(
            "oasdiff",
            "breaking",
            "--fail-on=WARN",
            "--severity-levels",
            tmp_path / "levels",
            tmp_path / "old.json",
            tmp_path / "new.json",
        )

    (tmp_path / "levels").write_text(
        "response-property-enum-value-added info\nresponse-optional-property-removed err\n"
        "response-property-enum-value-removed err\n"
    )
    (tmp_path / "old.json").write_bytes(gzip.decompress((release / "openapi.json.gz").read_bytes()))
    platform.up("--database", server.create(server.template))
    document = expect(200, call(platform, "GET", "/openapi.json"))
    assert breaking_changes(document) == ""

    schemas = document["components"]["schemas"]
    codes = schemas["Problem"]["properties"]["code"]["enum"]
    codes.append("a_new_code")
    assert breaking_changes(document) == ""

    codes.remove("no_such_book")
    del document["paths"]["/v1/quotes"], schemas["Book"]["properties"]["publisher"]
    report = breaking_changes(document)
    assert [name for name in ("api-path-removed", "publisher", "no_such_book") if name not in report] == []


def test_shop_of_the_release_opens_and_finishes_its_orders(release, server, platform):
    subprocess.run(
        ["tar", "--extract", "--no-same-owner", "--file", release / "state.tar.xz", "-C", platform.state], check=True
    )
    database = server.create()
    subprocess.run(
        [
            "pg_restore",
            "--single-transaction",
            "--no-owner",
            "--no-privileges",
            "--no-comments",
            "--dbname",
            database,
            platform.state / "database.dump",
        ],
        check=True,
    )
    recorded = json.loads((platform.state / "orders.json").read_text())
    orders = {state: Order(platform, *fields) for state, fields in recorded["by_state"].items()}
    platform.up("--database", database, "--moved")

    platform.run("cluster", "settings", "--executing", 64)
    platform.run("orders", "abort", orders["needs_attention"].id, "--reason", "the capture was declined")
    # These two calls are refused once the orders have expired, which rejects them too.
    orders["awaiting_payment"].as_buyer("POST", "/cancel")
    orders["in_review"].as_operator("POST", "/decline", {})
    unsold = {"awaiting_payment": "rejected", "in_review": "rejected", "needs_attention": "failed"}
    for state, order in orders.items():
        wait_for_state(platform, order.id, unsold.get(state, "completed"))

    checkout = recorded["checkout"]
    repeated = call(platform, "POST", "/v1/checkout", checkout["body"], key=checkout["key"])
    assert expect(202, repeated)["id"] == checkout["id"]
    orders["accepted"].ship()
    orders["completed"].wait_for_refund(orders["completed"].refund(all=True))
    buy(platform, {BOOK: 1}, "pm_card_mastercard")
    platform.run("audit", "--wait", TIMEOUT_SECONDS)
    assert sql(platform, "SELECT count(*) FROM orders.orders WHERE state <> 'completed'") == str(len(unsold))
