"""Fraud labels, lists and reviews through the admin API and the commands of docs/fraud.md."""

import json
import re
import shlex
import subprocess
import uuid

from support.fraud_model import import_model
from support.paths import ROOT
from support.platforms import bookstore_command
from support.shop_client import admin_token, checkout, checkout_body, finished_order, random_card, request
from support.waiting import wait_for

NO_ORDER = "ord_01J0000000000000000000000A"


def documented(shop, heading, **placeholders):
    """For each command under a heading of docs/fraud.md, returns a function that runs it and returns its output."""
    section = (ROOT / "docs" / "fraud.md").read_text().split(f"## {heading}\n")[1]
    lines = re.search(r"```sh\n(.*?)```", section, re.DOTALL)[1].splitlines()

    def command(line):
        words = shlex.split(line, comments=True)[1:]
        return lambda **more: shop.run(*((placeholders | more).get(word, word) for word in words))

    return [command(line) for line in lines]


def failure(shop, *words):
    result = subprocess.run(
        [*bookstore_command(), *map(str, words), "--state", shop.state], capture_output=True, text=True
    )
    assert result.stdout == ""
    return result.returncode, result.stderr


def fraud_of(shop, order_id):
    """Returns the order's assessment and label, once the assessment is stored."""

    def stored():
        fraud = request(shop, "GET", f"/admin/v1/orders/{order_id}/fraud", token=admin_token(shop)).json
        return fraud.get("assessment") and fraud

    return wait_for(stored, f"the assessment of {order_id}")


def place(shop, body=None, client=None, **order):
    """Places an order and returns its id, its verdict and the codes that forced it or else contributed."""
    response = checkout(shop, body or checkout_body(**order), client=client)
    order_id = response.json.get("id") or response.json["order_id"]
    if response.json["status"] == "accepted":
        finished_order(shop, response)
    scoring = fraud_of(shop, order_id)["assessment"]["active"]
    return order_id, scoring["verdict"], scoring["forced_by"] or [part["code"] for part in scoring["contributions"]]


def test_label_holds_later_orders_of_the_card_until_it_is_withdrawn(shop, tmp_path):
    card, file = random_card(), tmp_path / "labels.csv"
    buyer = checkout_body(card=card)
    order, other = place(shop, buyer)[0], place(shop)[0]
    file.write_text(f"order_id,label,source,known_at\n{other},genuine,refund,\n")
    set_label, dry_run, import_file, list_labels, withdraw = documented(shop, "Labels", ORDER=order, FILE=file)

    set_label()
    assert place(shop, card=card)[1:] == ("review", ["confirmed_fraud_card"])
    assert "1 added" in dry_run()
    assert fraud_of(shop, other)["label"] is None
    assert "1 added" in import_file()
    assert "1 unchanged" in import_file()
    listed = list_labels()
    assert re.search(rf"{order} +fraud +chargeback", listed) and re.search(rf"{other} +genuine +refund", listed)
    withdraw()
    assert place(shop, buyer)[1] == "approve"
    assert failure(shop, "fraud", "labels", "withdraw", order)[0] == 1
    assert failure(shop, "fraud", "labels", "set", NO_ORDER, "fraud", "--source", "refund")[0] == 4


def test_file_with_one_invalid_line_stores_nothing_and_names_the_line(shop, tmp_path):
    order, other, file = place(shop)[0], place(shop)[0], tmp_path / "labels.csv"
    for line, column in [
        (f"{NO_ORDER},fraud,refund,", "order_id"),
        (f"{order},fraud,refund,", "order_id"),
        (f"{other},perhaps,refund,", "label"),
        (f"{other},fraud,refund,2999-01-01", "known_at"),
    ]:
        # UTF-16, as spreadsheets write it, and above the 64 KiB limit of other requests.
        file.write_text(
            f"order_id,label,source,known_at,comment\n{order},fraud,chargeback,,{'x' * 600_000}\n{line},\n",
            encoding="utf-16",
        )
        exit_code, error = failure(shop, "fraud", "labels", "import", file)
        assert exit_code == 1 and f"line 3, column {column}" in error
    assert fraud_of(shop, order)["label"] is None


def test_review_records_a_fraud_label_only_for_an_explicit_finding(shop):
    email = f"{uuid.uuid4().hex}@example.org"
    shop.run("fraud", "labels", "set", place(shop, email=email)[0], "fraud", "--source", "chargeback")
    approved, declined, confirmed = (place(shop, email=email)[0] for _ in range(3))
    show, decline_as_fraud = documented(shop, "Reviewing an order", ORDER=confirmed)

    assert re.search(r"fraud contributions +rules .*review; confirmed_fraud_email 0\.50", show())
    decline_as_fraud()
    shop.run("orders", "review", approved, "--approve")
    shop.run("orders", "review", declined, "--decline")
    assert re.search(r"fraud label +fraud \(review\)", show())
    assert fraud_of(shop, approved)["label"]["label"] == "genuine"
    assert fraud_of(shop, declined)["label"] is None


def test_list_entries_decide_orders_and_are_audited_without_their_values(shop):
    card, trusted_card, email = random_card(), random_card(), f"{uuid.uuid4().hex}@example.org"
    buyer = checkout_body(card=card)
    order, trusted = place(shop, buyer)[0], place(shop, card=trusted_card)[0]
    block_card, block_network, allow_card, lists, remove = documented(
        shop, "Block and allow lists", ORDER=order, TRUSTED_ORDER=trusted
    )

    entry = re.match(r"entry (\d+)", block_card())[1]
    block_network()
    allow_card()
    shop.run("fraud", "block", "email", email.upper())
    assert place(shop, card=card)[1:] == ("reject", ["blocked_card"])
    assert place(shop, client="203.0.113.200")[1:] == ("reject", ["blocked_network"])
    assert place(shop, card=trusted_card)[1:] == ("approve", ["allowed_card"])
    assert place(shop, card=trusted_card, email=email)[1:] == ("reject", ["blocked_email"])
    assert re.search(rf"{entry} +block +card +{order} .* admin +chargeback", lists())
    for weaker in [("allow", "card", order), ("block", "card", order, "--days", 1)]:
        exit_code, error = failure(shop, "fraud", *weaker)
        assert exit_code == 1 and f"entry {entry} blocks this card" in error
    remove(ENTRY=entry)
    assert place(shop, buyer)[1] == "approve"

    audit_log = wait_for(
        lambda: "fraud_list.remove" in (log := shop.run("audit-log", "--json")) and log, "the audit log"
    )
    assert f"block/card {order} entry {entry}" in audit_log
    assert "block/email" in audit_log and "203.0.113.7" not in audit_log and email not in audit_log.lower()


def test_review_label_does_not_replace_a_chargeback(shop, tmp_path):
    email, file = f"{uuid.uuid4().hex}@example.org", tmp_path / "labels.csv"
    shop.run("fraud", "labels", "set", place(shop, email=email)[0], "fraud", "--source", "chargeback")
    held = place(shop, email=email)[0]
    shop.run("fraud", "labels", "set", held, "fraud", "--source", "chargeback")
    approved = request(shop, "POST", f"/admin/v1/orders/{held}/approve", token=admin_token(shop))
    assert approved.status == 200 and "cannot replace" in approved.json["warning"]
    file.write_text(f"order_id,label,source\n{held},genuine,review\n")
    assert re.search("line 2.*withdraw it first", failure(shop, "fraud", "labels", "import", file, "--dry-run")[1])
    assert "withdraw it first" in failure(shop, "fraud", "labels", "set", held, "genuine", "--source", "review")[1]
    assert fraud_of(shop, held)["label"]["source"] == "chargeback"
    wait_for(lambda: "dry run" in shop.run("audit-log", "--json"), "the audit log")


def test_pages_of_entries_have_every_entry_once(shop):
    for number in range(3):
        shop.run("fraud", "block", "network", f"2001:db8:{number}::1", "--days", 1)
    paged, cursor = [], []
    while cursor is not None:
        page = json.loads(shop.run("fraud", "lists", "-n", 2, *cursor, "--json"))
        paged += page["items"]
        cursor = page["next_cursor"] and ["--cursor", page["next_cursor"]]
    assert len(paged) >= 3 and paged == shop.json("fraud", "lists")["items"]


def test_unproven_model_is_refused_and_demotion_returns_to_the_rules(shop, tmp_path):
    def models(method="GET", path=""):
        return request(shop, method, f"/admin/v1/fraud/models{path}", token=admin_token(shop))

    def assessment():
        return fraud_of(shop, place(shop)[0])["assessment"]

    import_model(shop, tmp_path, "m1")
    shadow = wait_for(lambda: assessment()["shadow"], "the shadow model")
    assert (shadow["scorer"], shadow["contributions"][0]["code"]) == ("model", "amount")
    refused = models("POST", "/m1/promote")
    assert (refused.status, refused.json["errors"][0]["code"]) == (409, "model_not_better")

    shop.run("fraud", "promote", "m1", "--force")
    assert [model["state"] for model in models().json["items"]] == ["active"]
    assert models("POST", "/m1/promote").json["version"] == "m1"
    assert assessment()["active"]["scorer"] == "model"
    assert models("POST", "/demote").json == {"previous_version": "m1"}
    assert assessment()["active"]["scorer"] == "rules"


def test_card_number_given_as_a_target_is_not_stored(shop, tmp_path):
    card = "4539148803436467"
    failure(shop, "fraud", "labels", "set", card, "fraud", "--source", "review")
    failure(shop, "fraud", "lists", "remove", card)
    assert request(shop, "POST", f"/admin/v1/fraud/models/{card}/promote", token=admin_token(shop)).status == 404
    import_model(shop, tmp_path, card)
    shop.run("fraud", "promote", "--force")
    shop.run("fraud", "demote")
    wait_for(lambda: shop.run("audit-log", "--json").count("[card number]") == 6, "six masked targets")
    assert card not in shop.run("audit-log", "--json")
    assert card not in (shop.state / "logs" / "orchestrator.log").read_text()
