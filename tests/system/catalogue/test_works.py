"""Works, unfinished queries, phrases, highlights and suggestions for a cart, through the HTTP API."""

import urllib.parse

import pytest

from support.shop_client import checkout, checkout_body, finished_order, request
from support.waiting import wait_for

BOOKS = """id,isbn13,title,authors,binding,condition,price,stock,year,sales_rank,staff_pick,embargo_date,other_titles
hard,9780306406157,The Salt Meadow,Ida Falk,hardcover,new,30,0,2025,,yes,,
paper,9783161484100,The Salt Meadow: A Novel,Ida Falk,paperback,new,12,5,2025,70,,,
copy1,9783161484100,The Salt Meadow,Ida Falk,paperback,good,8,1,2025,,,,
copy2,9783161484100,The Salt Meadow,Ida Falk,paperback,good,9,1,2025,,,,
sold,9783161484100,The Salt Meadow,Ida Falk,paperback,good,2,0,2025,,,,
german,,Die Salzwiese,Ida Falk,paperback,new,14,5,2025,,,,The Salt Meadow
reverse,,Meadow Salt,Ida Falk,paperback,new,10,5,2001,,yes,,
best,,The Things We Canned,Ida Falk,paperback,new,11,5,2002,1,,,
third,,Quiet Harbours,Ida Falk,paperback,new,13,9,2003,,,,
supplier,,Unbought Winters,Ida Falk,paperback,new,10,0,2026,2,,,
embargo,,Secret Summers,Ida Falk,paperback,new,10,5,2026,3,yes,2090-01-01,
"""


@pytest.fixture(scope="module")
def get(shop, tmp_path_factory):
    file = tmp_path_factory.mktemp("works") / "books.csv"
    file.write_text(BOOKS)
    shop.run("import", file, "--currency", "EUR")

    def body(path="/books", **parameters):
        response = request(shop, "GET", f"/v1{path}?{urllib.parse.urlencode(parameters)}")
        assert response.status == 200, response.text
        return response.json

    return body


def ids(books):
    return [book["id"] for book in books if not book.get("related")]


def test_work_has_one_entry_with_its_available_offers(get):
    page = get(q="the salt meadow", group="work")
    assert ids(page["items"]) == ["paper", "reverse"] and page["matches"] == 2
    assert page["items"][0]["work"] == {
        "offers": 5,
        "new": {"count": 2, "from": {"currency": "EUR", "minor": 1200}},
        "used": {"count": 2, "from": {"currency": "EUR", "minor": 800}},
    }
    assert ids(get("/books/hard")["other_offers"]) == ["copy1", "copy2", "paper", "german", "sold"]


@pytest.mark.parametrize(
    "query, first",
    [
        ("9780306406157", "hard"),
        ("unbought winters", "supplier"),
        ("salzwiese", "german"),
        ("the things we ca", "best"),
        ("things we can", "best"),
        ("falk qu", "third"),
    ],
)
def test_grouped_search_finds(get, query, first):
    assert ids(get(q=query, group="work")["items"])[0] == first


@pytest.mark.parametrize(
    "sort, expected",
    [
        ("title", "reverse third paper embargo best supplier"),
        ("-price", "third paper best reverse embargo supplier"),
        ("available", "reverse third paper best embargo supplier"),
        ("featured", "paper third best reverse embargo supplier"),
    ],
)
def test_pages_of_grouped_list_have_each_work_once(get, sort, expected):
    parameters = {"author": "Ida Falk", "group": "work", "sort": sort, "limit": 2}
    pages = [get(**parameters)]
    while cursor := pages[-1]["next_cursor"]:
        pages.append(get(**parameters, cursor=cursor))
    assert [book for page in pages for book in ids(page["items"])] == expected.split()
    assert pages[0]["total"] == 6
    assert pages[0]["counts"]["condition"] == [{"value": "new", "count": 6}, {"value": "used", "count": 1}]


def test_filter_selects_offer_of_work(get):
    assert ids(get(author="Ida Falk", group="work", condition="used")["items"]) == ["copy1"]


@pytest.mark.parametrize(
    "query, expected",
    [('"salt meadow"', ["paper"]), ("falk „meadow salt“", ["reverse"]), ('"?"', [])],
)
def test_phrase_needs_its_words_in_order(get, query, expected):
    assert [book["id"] for book in get(q=query, group="work")["items"]] == expected


def test_phrase_that_no_book_has_finds_its_words(get):
    page = get(q='"salt mead"', group="work")
    assert (ids(page["items"])[0], page["did_you_mean"]) == ("paper", "salt mead")


def test_available_and_popular_books_lead_equal_matches(get):
    found = ids(get(q="ida falk", group="work")["items"])
    assert found[:2] == ["best", "paper"] and found[4:] == ["supplier", "embargo"]


@pytest.mark.parametrize("path, parameters", [("/books/paper/similar", {}), ("/suggestions", {"books": "copy1"})])
def test_suggestions_are_the_other_available_works_with_prices(get, path, parameters):
    prices = {item["book_id"]: item["book"]["price"]["minor"] for item in get(path, **parameters)["items"]}
    assert prices == {"reverse": 1000, "best": 1100, "third": 1300}


def test_highlights_are_available_and_follow_sales(get, shop):
    def listed(name):
        """Omits the sample books, which have picks and ranks too."""
        return [book for book in ids(get("/highlights", limit=12)[name]) if not book.startswith("bk_")]

    assert (listed("picks"), listed("bestsellers"), listed("new_books")[0]) == (["reverse"], ["best", "paper"], "paper")
    orders = [checkout(shop, checkout_body(book="third")) for _ in range(5)]
    assert {finished_order(shop, order)["status"] for order in orders} == {"completed"}
    wait_for(lambda: listed("bestsellers") == ["third", "best", "paper"], "the new bestseller")
    request(shop, "POST", f"/v1/orders/{orders[0].json['id']}/cancel", token=orders[0].json["customer_token"])
    wait_for(lambda: listed("bestsellers") == ["best", "paper"], "the loss of the fifth buyer")
