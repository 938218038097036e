"""Similar books and exclusions on a running platform, with the sample catalogue and with real titles."""

import csv
import gzip
import random
import re
import shlex
import urllib.parse

import pytest

from outside_data import DATA, needs_goodbooks
from support.database import sql
from support.paths import ROOT
from support.shop_client import checkout, checkout_body, request
from support.waiting import wait_for

GOODBOOKS = DATA / "goodbooks-books.csv.gz"
with open(ROOT / "data" / "catalogue.csv", newline="") as sample_file:
    SAMPLE = {book["id"]: book for book in csv.DictReader(sample_file)}


def wait_until_indexed(platform):
    pending = (
        "SELECT count(*) FROM catalogue.book b WHERE NOT EXISTS (SELECT FROM suggestions.book_embedding e "
        "WHERE e.book_id = b.book_id AND e.book_revision = b.revision)"
    )
    wait_for(lambda: sql(platform, pending).strip() == "0", "the embeddings", seconds=600)


def similar(platform, book_id, limit=6):
    def complete_list():
        response = request(platform, "GET", f"/v1/books/{book_id}/similar?limit={limit}")
        return response.status == 200 and not response.json["degraded"] and response.json

    return wait_for(complete_list, f"the list of {book_id}", seconds=120)["items"]


def ids(items):
    return [item["book_id"] for item in items]


def test_most_english_books_have_full_lists_and_all_keep_their_language_and_audience(shop):
    wait_until_indexed(shop)
    lists = {book_id: ids(similar(shop, book_id)) for book_id in SAMPLE}
    # The sample has at most ten books in each other language.
    english = [book_id for book_id, book in SAMPLE.items() if book["language"] == "en"]
    assert sum(len(lists[book_id]) == 6 for book_id in english) >= 0.85 * len(english)
    for book_id, books in lists.items():
        assert {SAMPLE[other]["language"] for other in books} <= {SAMPLE[book_id]["language"]}
        if "children" in SAMPLE[book_id]["subjects"].split(";"):
            for other in books:
                assert {"children", "young adult", "picture book"} & set(SAMPLE[other]["subjects"].split(";"))


def test_documented_commands_exclude_a_book_until_it_is_included(shop):
    wait_until_indexed(shop)
    section = (ROOT / "docs" / "recommendations.md").read_text().split("## Excluding a book")[1]
    exclude, excluded, include = (
        shlex.split(line)[1:] for line in re.search(r"```sh\n(.*?)```", section, re.DOTALL)[1].splitlines()
    )
    book_id = exclude[-1]
    page = next(other for other in ids(similar(shop, book_id)) if book_id in ids(similar(shop, other)))

    shop.run(*exclude)
    assert book_id not in ids(similar(shop, page)), "the cached list has the book"
    shop.run("import", ROOT / "data" / "catalogue.csv")
    assert SAMPLE[book_id]["title"] in shop.run(*excluded)
    assert book_id not in ids(similar(shop, page, 20))
    order = checkout(shop, checkout_body(book=page)).json
    assert book_id not in ids(order["suggestions"])
    recommended = request(shop, "GET", "/v1/customers/me/recommendations?limit=20", token=order["customer_token"])
    assert book_id not in ids(recommended.json["items"])
    assert request(shop, "GET", f"/v1/books/{book_id}").status == 200

    shop.run(*include)
    assert shop.json(*excluded) == {"items": [], "next_cursor": None}
    assert book_id in ids(similar(shop, page, 19))
    wait_for(
        lambda: (
            {"suggestions.exclude", "suggestions.include"}
            <= {entry["action"] for entry in shop.json("audit-log")["items"]}
        ),
        "the audit entries",
    )


@pytest.fixture(scope="module")
def books(shop, tmp_path_factory):
    """Imports the goodbooks titles."""
    tmp_path = tmp_path_factory.mktemp("goodbooks")
    with gzip.open(GOODBOOKS, "rt", newline="") as source:
        books = {"gb_" + book["book"]: book for book in csv.DictReader(source)}
    with open(tmp_path / "books.csv", "w", newline="") as target:
        csv.writer(target).writerows(
            [["id", "title", "authors", "price", "currency", "stock"]]
            + [[book_id, book["title"], book["authors"], "9.00", "EUR", 5] for book_id, book in books.items()]
        )
    shop.run("import", tmp_path / "books.csv")
    wait_until_indexed(shop)
    return books


@needs_goodbooks
def test_half_typed_titles_come_first(shop, books, pytestconfig):
    def words(title):
        return re.sub(r"\W+", " ", title.lower()).strip()

    titles = [title for book in books.values() if len(title := book["title"].split(" (")[0].split()) >= 3]
    missed = {}
    for *start, last in random.Random(pytestconfig.getoption("seed")).sample(titles, 200):
        query = " ".join([*start, last[:2]])
        items = request(shop, "GET", "/v1/books?" + urllib.parse.urlencode({"q": query, "group": "work"})).json["items"]
        if not (items and words(items[0]["title"]).startswith(words(query))):
            missed[query] = items and items[0]["title"]
    print(f"{200 - len(missed)} of 200 first; missed: {missed}")
    assert len(missed) <= 6


@needs_goodbooks
def test_titles_without_subjects_lead_only_to_their_author_or_series_and_not_to_their_sets(shop, books):
    def offered(title):
        book_id = next(key for key, book in books.items() if book["title"].startswith(title))
        return similar(shop, book_id, 20)

    for_1984 = offered("1984")
    assert for_1984 and all("George Orwell" in item["authors"] for item in for_1984)
    assert not any("1984" in item["title"] for item in for_1984)
    for_volume = [item["title"] for item in offered("The Hunger Games (")]
    assert for_volume[0].startswith("Catching Fire") and not any("#1-3" in title for title in for_volume)
    assert not any("(The Hunger Games" in item["title"] for item in offered("The Hunger Games Trilogy"))
