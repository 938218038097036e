"""Multilingual search on a running platform: quality, import, failures and the commands of docs/search.md."""

import json
import math
import shlex
import urllib.parse

import pytest

from outside_data import DATA, needs_queries
from support.database import sql
from support.documents import code_blocks
from support.paths import ROOT
from support.platforms import temporary_platform
from support.shop_client import request
from support.waiting import wait_for

ENGLISH, FOREIGN = (ROOT / "bench" / "search" / name for name in ("queries.tsv", "multilingual.tsv"))
FARM_QUERY, ANIMAL_FARM = "Tiere übernehmen einen Bauernhof", "bk_0132"
GUIDE = code_blocks((ROOT / "docs" / "search.md").read_text(), "sh")
TURN_ON, TURN_OFF, MEASURE = GUIDE
WARNING = "WARNING: search uses only the default model"
# The known exceptions among the queries without a relevant book (docs/search.md). All others must find nothing.
OFF_TOPIC_WITH_RESULTS = {
    "bombillas de bajo consumo",
    "cartucce per stampante",
    "Mietwagen am Flughafen",
    "code promo livraison",
    "lunettes de soleil",
    "zapatillas de correr",
    "factura de la luz",
    "odav lennupilet",
    "доставка пиццы",
}
GIBBERISH_WITH_RESULTS = {"el xkcdq de wprt", "hgfdsq et wxcvb"}


def run_block(platform, block):
    output = ""
    for line in block.replace("\\\n", "").splitlines():
        words = shlex.split(line)[1:]
        output += platform.run(*words, *(["--http", platform.port] if words[0] == "up" else []))
    return output


def search(platform, query):
    """Returns the ids of the first ten results. A response that is degraded by a timeout is retried."""

    def complete_response():
        response = request(platform, "GET", "/v1/books?limit=10&group=work&q=" + urllib.parse.quote(query))
        assert response.status == 200, repr(response)
        return not response.json["degraded"] and response.json

    return [book["id"] for book in wait_for(complete_response, f"the results of {query}", seconds=120)["items"]]


def measure(platform, file):
    return platform.json("bench", "search", "--queries", file)["files"][0]


def means(report, group):
    return {method: interval["mean"] for method, interval in report["groups"][group]["ndcg10"].items()}


def restart(platform, *options):
    platform.run("down")
    return platform.up(*options)


@pytest.fixture(scope="module")
def shop():
    for platform in temporary_platform():
        assert WARNING not in run_block(platform, TURN_ON)
        yield platform


def check_english_queries(shop, ndcg_min):
    report = measure(shop, ENGLISH)
    ndcg = means(report, "all")
    assert ndcg["hybrid"] >= ndcg_min and max(ndcg, key=ndcg.get) == "hybrid"
    # "cheap flights to rome" and "pizza near me" find related books, with either setting.
    assert report["unanswerable"]["with_results"]["hybrid"] <= 2


def test_english_queries_keep_their_quality(shop):
    check_english_queries(shop, 0.95)


def test_benchmark_rejects_unknown_book_with_its_line(shop, tmp_path, capfd):
    queries = tmp_path / "queries.tsv"
    queries.write_text("title\tdune\tbk_0001=3\ntitle\temma\tbk_missing=3\n")
    assert shop.run("bench", "search", "--queries", queries, check=False) == ""
    assert "line 2: book bk_missing" in capfd.readouterr().err


def test_http_api_ranks_foreign_queries_like_the_benchmark_and_rejects_most_nonsense(shop):
    def discounted_gain(grades):
        return sum((2**grade - 1) / math.log2(rank + 2) for rank, grade in enumerate(grades))

    scores, nonsense_with_results = [], set()
    for line in FOREIGN.read_text().splitlines():
        if line.startswith("#"):
            continue
        _, query, labels = line.split("\t")
        if labels == "none":
            if search(shop, query):
                nonsense_with_results.add(query)
            continue
        grades = {label[:-2]: int(label[-1]) for label in labels.split()}
        scores.append(
            discounted_gain(grades.get(book, 0) for book in search(shop, query))
            / discounted_gain(sorted(grades.values(), reverse=True))
        )
    reported = means(measure(shop, FOREIGN), "foreign")["hybrid"]
    assert reported >= 0.74
    assert nonsense_with_results <= OFF_TOPIC_WITH_RESULTS | GIBBERISH_WITH_RESULTS
    assert sum(scores) / len(scores) == pytest.approx(reported)


@needs_queries
def test_outside_foreign_queries_reach_target_with_command_of_guide(shop, tmp_path, monkeypatch):
    monkeypatch.chdir(ROOT)
    command = MEASURE.replace("DATA", str(DATA)).replace("docs/images", str(tmp_path)).rstrip() + " --json"
    report = json.loads(run_block(shop, command))["files"][2]
    assert "multilingual model alone" in (tmp_path / "search.svg").read_text()
    assert means(report, "foreign")["hybrid"] >= 0.70


def test_import_computes_vectors_of_both_models(shop, tmp_path):
    books = tmp_path / "books.csv"
    books.write_text(
        "id,title,authors,description,price_minor,currency,stock\n"
        "bk_bees,Keeping Bees,Ann Moss,A guide to hives and honey for new beekeepers.,900,EUR,5\n"
    )
    assert "multilingual model: " in shop.run("import", books)
    assert sql(shop, "SELECT count(*) FROM suggestions.book_embedding WHERE book_id = 'bk_bees'").strip() == "2"
    assert search(shop, "как разводить пчёл")[0] == "bk_bees"


def test_option_and_vectors_survive_long_downtime(shop):
    newest = "SELECT count(*), max(embedded_at) FROM suggestions.book_embedding"
    before = sql(shop, newest)
    sql(shop, "UPDATE suggestions.model SET used_at = now() - interval '1 day'")
    assert WARNING not in restart(shop)
    assert sql(shop, newest) == before
    assert search(shop, FARM_QUERY)[0] == ANIMAL_FARM


def test_damaged_model_gives_warning_and_leaves_default_model_in_use(shop):
    damaged = shop.state / "damaged-model"
    damaged.mkdir(0o755)
    (damaged / "config.json").write_text("{}")
    assert WARNING in restart(shop, "--multilingual-model", damaged)
    assert "multilingual_index" in shop.run("status", check=False)
    assert search(shop, "farm animals rise against the farmer")[0] == ANIMAL_FARM


def test_turning_option_off_restores_default_search(shop):
    assert WARNING not in run_block(shop, TURN_OFF)
    assert ANIMAL_FARM not in search(shop, FARM_QUERY)
    assert "multilingual_model" not in means(measure(shop, FOREIGN), "all")
    sql(shop, "DELETE FROM catalogue.book WHERE book_id = 'bk_bees'")
    check_english_queries(shop, 0.93)
