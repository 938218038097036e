"""Series and scanned codes through the HTTP API, where the semantic results are fused with the keyword results."""

import json
import urllib.parse
import urllib.request

import pytest

BOOKS = """id,isbn13,title,authors,description,price_minor,currency,stock
film,,The Salt Road: Film Companion,Ole Berg,All about the Salt Road and part 3 of the Salt Road.,900,EUR,5
set,,"Salt Road Books 1-3 (The Salt Road, #1-3)",Ida Falk,The Salt Road in one box.,900,EUR,5
first,,"Caravan (The Salt Road, #1)",Ida Falk,A girl leaves home.,900,EUR,5
third,9780306406157,"A Long Winter Among Strangers (The Salt Road, #3)",Ida Falk,A woman returns.,900,EUR,5
"""


@pytest.fixture(scope="module")
def search(shop, tmp_path_factory):
    file = tmp_path_factory.mktemp("series") / "books.csv"
    file.write_text(BOOKS)
    shop.run("import", file)

    def ids(query, mode="hybrid"):
        parameters = urllib.parse.urlencode({"q": query, "mode": mode})
        with urllib.request.urlopen(f"http://localhost:{shop.port}/v1/books?{parameters}", timeout=60) as response:
            return [book["id"] for book in json.load(response)["items"]]

    return ids


@pytest.mark.parametrize("mode", ["hybrid", "keyword"])
def test_volumes_precede_sets_and_companions(search, mode):
    assert search("salt road", mode)[:4] == ["first", "third", "set", "film"]
    assert search("salt road vol. III", mode)[:2] == ["third", "set"]


@pytest.mark.parametrize("code", ["]E3978030640615751299", "]d2010978030640615710AB\x1d2117"])
def test_scanned_code_finds_only_its_book(search, code):
    assert search(code) == ["third"]
