"""Fraud backtests on outside data, and the path from a shop's orders and labels to a promoted model."""

import csv
import itertools
import json
import re
import shlex
import subprocess

import pytest

from outside_data import DATA, needs_handbook, needs_retail
from support.database import sql_rows
from support.paths import ROOT
from support.platforms import bookstore_command, read_endpoints
from support.recovery_shop import checkout_request, http
from support.waiting import wait_for

CATALOGUE = (
    "id,title,authors,price_minor,currency,stock\n"
    "bk_cheap,A Paperback,A. Writer,940,EUR,10000\nbk_dear,An Atlas,A. Writer,15000,EUR,10000\n"
)


def run(*words, exit_code=0):
    result = subprocess.run([*bookstore_command(), *map(str, words)], capture_output=True, text=True)
    print("$", *words, "\n" + result.stdout + result.stderr)
    assert result.returncode == exit_code
    return result.stdout if exit_code == 0 else result.stderr


def documented_commands(heading, **placeholders):
    """Returns the arguments of each command in the first block under a heading of docs/fraud.md."""
    section = (ROOT / "docs" / "fraud.md").read_text().split(f"## {heading}\n")[1]
    block = re.search(r"^```sh\n(.*?)^```", section, re.DOTALL | re.MULTILINE)[1].replace("\\\n", "")
    for name, value in placeholders.items():
        block = re.sub(rf"\b{name}\b", str(value), block)
    return [shlex.split(line, comments=True)[1:] for line in block.splitlines()]


@needs_handbook
def test_trained_model_on_the_handbook_protocol_reaches_the_targets(tmp_path):
    _, command = documented_commands("Results on outside data", DATA=DATA)
    report = json.loads(run(*(word.replace("docs/images", str(tmp_path)) for word in command), "--json"))
    assert (report["orders"], report["frauds"]) == (58264, 385)
    assert report["candidate"]["average_precision"] >= 0.60
    assert report["candidate"]["card_precision_at_100"] >= 0.28
    assert report["candidate"]["held"] <= 1000  # The rules on confirmed fraud alone would hold 18,000.
    # The handbook publishes these figures for its logistic regression, so they check the protocol and the measures.
    plain = next(row for row in report["baselines"] if row["name"] == "plain logistic regression")
    assert [plain["auc"], plain["average_precision"], plain["card_precision_at_100"]] == pytest.approx(
        [0.871, 0.606, 0.291], abs=0.005
    )
    assert sorted(file.name for file in tmp_path.iterdir()) == ["fraud-thresholds.svg", "fraud.svg"]


@needs_handbook
def test_trained_model_beats_plain_regression_over_all_weeks():
    command, _ = documented_commands("Results on outside data", DATA=DATA)
    report = json.loads(run(*command, "--json"))
    assert [week["baseline"] for week in report["periods"]] == ["plain logistic regression"] * 19
    assert report["range"]["minimum"]["gain"] >= -0.01
    assert report["range"]["mean"]["gain"] >= 0.04
    assert report["range"]["mean"]["frauds_caught"] >= 275
    assert report["range"]["mean"]["good_held"] <= 1500


@needs_handbook
@pytest.mark.parametrize("first_day, held_without_rules", [("2018-07-21", 1279), ("2018-07-29", 846)])
def test_rules_hold_few_good_orders_when_the_first_labels_pass_30_days(first_day, held_without_rules):
    command, _ = documented_commands("Results on outside data", DATA=DATA)
    report = json.loads(run(*command[: command.index("--every")], "--from", first_day, "--json"))
    assert report["candidate"]["good_held"] <= 1.25 * held_without_rules


@needs_retail
def test_default_rules_hold_few_real_orders():
    report = json.loads(run("fraud", "backtest", "--events", DATA / "retail-orders.csv.gz", "--json"))
    assert report["orders"] == 18402
    assert report["current"]["held"] <= 0.002 * report["orders"]


def test_entry_script_passes_the_model_option_to_a_backtest():
    result = subprocess.run(
        [ROOT / "bookstore", "fraud", "backtest", "--model", "nosuch", "--events", "events.csv"],
        capture_output=True,
        text=True,
    )
    assert "excludes" in result.stderr and "--model" in result.stderr


class FraudShop:
    """A running platform whose frauds buy an expensive book, which the default rules approve."""

    def __init__(self, platform, folder):
        self.platform, self.folder, self.buyers = platform, folder, itertools.count()
        platform.up()
        self.database = read_endpoints(platform)["database"]
        (folder / "books.csv").write_text(CATALOGUE)
        platform.run("import", folder / "books.csv")

    def fraud(self, *words, exit_code=0):
        return run("fraud", *words, "--state", self.platform.state, exit_code=exit_code)

    def documented(self, heading, **placeholders):
        return "".join(self.fraud(*words[1:]) for words in documented_commands(heading, **placeholders))

    def place(self, book):
        buyer = f"fraud-tools-buyer-{next(self.buyers)}"
        body = {**checkout_request(buyer), "items": [{"book_id": book, "quantity": 1}]}
        headers = {"Content-Type": "application/json", "Idempotency-Key": buyer}

        def accepted():
            response = http(f"{self.platform.url}/v1/checkout", body, headers)
            return response.status == 202 and json.loads(response.body)["id"]

        return wait_for(accepted, "the checkout")

    def scoring(self, order, column="active"):
        query = f"SELECT {column} FROM fraud.assessment WHERE order_id = '{order}'"
        return json.loads(wait_for(lambda: sql_rows(self.database, query), "the assessment")[0] or "{}")

    def sell_with_chargebacks(self, frauds):
        """Places two good orders per fraud, and labels the frauds."""
        orders = [self.place(book) for _ in range(frauds) for book in ("bk_cheap", "bk_cheap", "bk_dear")]
        self.scoring(orders[-1])
        with open(self.folder / "labels.csv", "w", newline="") as file:
            csv.writer(file).writerows(
                [("order_id", "label", "source"), *((order, "fraud", "chargeback") for order in orders[2::3])]
            )
        self.fraud("labels", "import", self.folder / "labels.csv")

    def wait_until_scored_by(self, version, column="active"):
        def scored():
            scoring = self.scoring(self.place("bk_cheap"), column)
            return scoring.get("version") == version

        wait_for(scored, f"scores of {version}")

    def is_held(self):
        order = self.place("bk_dear")
        return sql_rows(self.database, f"SELECT state FROM orders.orders WHERE order_id = '{order}'") == ["in_review"]

    def states(self):
        return {model["version"]: model["state"] for model in json.loads(self.fraud("models", "--json"))["items"]}


def test_model_is_trained_shadowed_promoted_and_demoted(platform, tmp_path, monkeypatch):
    monkeypatch.setenv("BOOKSTORE_CLIENT_LIMITS", "off")
    shop = FraudShop(platform, tmp_path)
    shop.sell_with_chargebacks(29)
    assert "at least 30 frauds" in shop.fraud("train", "--label-delay", 0, exit_code=1)
    shop.sell_with_chargebacks(3)
    assert "--label-delay" in shop.fraud("train", exit_code=1)
    assert shop.states() == {}

    rules = json.loads((ROOT / "data" / "fraud_rules.json").read_text())
    default_rules = rules["version"]
    rules.update(version="stricter", rules=[*rules["rules"], {"code": "atlas", "when": {"amount": 100}, "weight": 0.6}])
    (tmp_path / "rules.json").write_text(json.dumps(rules))
    output = shop.documented("Backtesting", RULES=tmp_path / "rules.json", PLOT=tmp_path / "plot.svg")
    assert re.search(r"^approve +review +32 +32 +0$", output, re.MULTILINE)
    assert (tmp_path / "plot.svg").stat().st_size > 0

    sql_rows(shop.database, "UPDATE fraud.assessment SET at_ms = at_ms - 31 * 86400000::bigint")
    shop.documented("Training a model")
    ((version, state),) = shop.states().items()
    assert state == "shadow"
    shop.wait_until_scored_by(version, "shadow")
    assert not shop.is_held()
    assert "cannot be compared" in shop.fraud("promote", exit_code=1)

    shop.sell_with_chargebacks(10)
    assert f"{version} beats {default_rules}" in shop.documented("Promoting a model")
    shop.wait_until_scored_by(version)
    assert shop.is_held()

    model = json.loads(shop.fraud("models", "export", version))
    (tmp_path / "broken.json").write_text(json.dumps({**model, "version": "broken", "intercept": "high"}))
    assert "/intercept" in shop.fraud("models", "import", tmp_path / "broken.json", exit_code=1)
    (tmp_path / "copy.json").write_text(json.dumps({**model, "version": "copy"}))
    shop.fraud("models", "import", tmp_path / "copy.json")
    assert f"does not beat {version}" in shop.fraud("promote", exit_code=1)
    assert shop.states() == {version: "active", "copy": "shadow"}
    shop.fraud("promote", "--force")
    assert shop.states() == {version: "retired", "copy": "active"}

    shop.fraud("demote")
    shop.wait_until_scored_by(default_rules)
    assert not shop.is_held()
    entries = "SELECT action FROM operators.audit_entry WHERE action LIKE 'fraud_model.%' AND result = "
    wait_for(lambda: "fraud_model.demote" in sql_rows(shop.database, entries + "'ok'"), "the audit entry")
    verbs = ("demote", "force_promote", "import", "promote", "train")
    assert sorted(sql_rows(shop.database, entries + "'ok'")) == [f"fraud_model.{verb}" for verb in verbs]
    assert sql_rows(shop.database, entries + "'failed'") == ["fraud_model.promote"] * 2
    assert sql_rows(shop.database, entries + "'ok' AND target = 'copy' ORDER BY action")[0] == "fraud_model.demote"
