"""The quality of the recommendations on real histories, and the commands of docs/recommendations.md."""

import json
import re
import shlex
import subprocess

import pytest

from outside_data import DATA, needs_goodbooks, needs_retail
from support.database import sql
from support.paths import ROOT
from support.platforms import bookstore_command
from support.shop_client import checkout, checkout_body, finished_order, request
from support.waiting import wait_for


def documented(heading):
    """Returns the arguments of each command under a heading of docs/recommendations.md."""
    section = (ROOT / "docs" / "recommendations.md").read_text().split(f"## {heading}\n")[1]
    block = re.search(r"```sh\n(.*?)```", section, re.DOTALL)[1].replace("\\\n", "")
    return [shlex.split(line, comments=True)[1:] for line in block.splitlines()]


def run(shop, *words):
    return subprocess.run(
        [*bookstore_command(), *map(str, words), "--state", shop.state], capture_output=True, text=True
    )


@pytest.mark.parametrize(
    "command, ndcg_min, coverage_min",
    [
        pytest.param(0, 0.18, 0.25, id="books", marks=needs_goodbooks),
        pytest.param(1, 0.125, 0, id="small", marks=needs_goodbooks),
        pytest.param(2, 0.115, 0, id="retail", marks=needs_retail),
    ],
)
def test_fitted_weights_reach_the_target_and_beat_the_baselines(bookstore, tmp_path, command, ndcg_min, coverage_min):
    words = [
        word.replace("DATA", str(DATA)).replace("docs/images", str(tmp_path))
        for word in documented("Measured quality")[command]
    ]
    methods = json.loads(bookstore(*words, "--json"))["methods"]
    ndcg = {name: method["ndcg_at_20"]["mean"] for name, method in methods.items()}
    assert ndcg["fitted"] >= ndcg_min
    assert ndcg["fitted"] > max(ndcg["recent_popularity"], ndcg["all_time_popularity"], ndcg["item_to_item"])
    assert methods["fitted"]["coverage"] >= coverage_min
    assert ("--plot" in words) == (tmp_path / "recommendations.svg").exists()


def add_orders_of_niche_readers(shop):
    """Copies one order 1,200 times: 300 customers each buy four of the five books of one of 20 groups."""
    order = finished_order(shop, checkout(shop))["id"]
    sql(
        shop,
        f"""
        CREATE TEMP TABLE copy AS
          SELECT 'ord_' || lpad(n::text, 26, '0') AS id, n, n % 300 AS customer, sha256(n::text::bytea) AS hash
          FROM generate_series(0, 1199) n;
        INSERT INTO orders.orders
          SELECT (jsonb_populate_record(o, jsonb_build_object(
            'order_id', id, 'key_hash', hash, 'customer_id', 'cus_' || lpad(customer::text, 26, '0'),
            'customer_key', sha256(customer::text::bytea), 'created_at', now() - (1200 - n) * interval '1 hour',
            'completed_transaction', pg_current_xact_id()::text::bigint))).*
          FROM copy, orders.orders o WHERE o.order_id = '{order}';
        INSERT INTO orders.order_line
          SELECT id, 1, 'bk_' || lpad((1 + customer % 20 * 5 + (customer / 20 + n / 300) % 5)::text, 4, '0'), 'T', 1, 1,
            'new', 0, 0, 1, 0, 0, 0
          FROM copy""",
    )


def test_fit_stores_better_weights_once_and_refuses_a_small_shop(shop):
    dry_run, fit, show = documented("Fitting the weights")
    refused = run(shop, *fit)
    assert refused.returncode == 1 and "too few orders" in refused.stderr

    add_orders_of_niche_readers(shop)
    assert "Omit --dry-run" in shop.run(*dry_run)
    assert shop.json(*show)["source"] == "default"
    report = shop.json(*fit)
    assert report["stored"] and report["purchases"] == 1201
    assert shop.json(*show)["weights"] == report["fitted_weights"]["weights"]
    assert run(shop, *fit).returncode == 2
    assert shop.run("audit-log", "--json").count("weights.fit") == 1


def test_fit_checks_the_history_and_the_plot_path_before_fitting(shop, tmp_path):
    def error(book, *options):
        history = tmp_path / "orders.csv"
        history.write_text(f"customer,book\nada,{book}\n")
        result = run(shop, "suggestions", "fit", "--history", history, *options)
        assert result.returncode == 1
        return result.stderr

    assert "no time column" in error("bk_0001")
    assert "too few orders" in error("bk_0001", "--weeks", 500)
    assert "too few orders" in error("bk_0001", "--dry-run", "--plot", tmp_path / "a.svg")
    assert "1 of 1 book ids are not in the catalogue" in error("other", "--dry-run")
    assert "cannot write" in error("bk_0001", "--dry-run", "--plot", tmp_path / "missing" / "a.svg")
    assert "is a folder" in error("bk_0001", "--dry-run", "--plot", tmp_path)


def test_imported_weights_apply_at_once_and_invalid_files_change_nothing(shop, tmp_path):
    accepted = checkout(shop, checkout_body(book="bk_0150"))
    finished_order(shop, accepted)

    def recommended():
        items = request(shop, "GET", "/v1/customers/me/recommendations", token=accepted.json["customer_token"]).json[
            "items"
        ]
        return [item["book_id"] for item in items if item["because"]["kind"] == "because_you_bought"]

    export, import_file, reset = documented("Changing the weights by hand")
    file = tmp_path / import_file.pop()
    document = json.loads(shop.run(*export[: export.index(">")]))

    def use_only_text(weight):
        document["weights"] = dict.fromkeys(document["weights"], 0) | {"similar_text": weight}
        file.write_text(json.dumps(document))
        return run(shop, *import_file, file)

    assert use_only_text(1).returncode == 0
    nearest = wait_for(recommended, "recommendations based on the order", seconds=120)[0]
    assert use_only_text(-1).returncode == 0
    assert nearest not in recommended()

    invalid = use_only_text("high")
    assert invalid.returncode == 1 and "weights.similar_text" in invalid.stderr
    history = tmp_path / "orders.csv"
    history.write_text("customer,book,time\nada,bk_0001,2020-01-01\nada,bk_0002,yesterday\n")
    invalid = run(shop, "suggestions", "fit", "--history", history)
    assert invalid.returncode == 1 and "line 3, column time" in invalid.stderr
    assert shop.json("suggestions", "weights", "show")["weights"]["similar_text"] == -1
    assert "default weights" in shop.run(*reset)
