"""Tests a named shop below a sub-path behind nginx, and the sitemap of a large catalogue."""

import json
import re
import subprocess
from xml.etree import ElementTree

import pytest

from support.browser_tests import needs_playwright, run_browser_tests
from support.database import sql
from support.nginx_proxy import running_proxy
from support.paths import ROOT
from support.platforms import bookstore_command, temporary_platform
from support.shop_client import admin_token, request

NAME = 'Quill & "Söhne"'
PUBLIC_URL = "https://example.com/shop"


@pytest.fixture(scope="module")
def shop():
    for platform in temporary_platform():
        summary = platform.up("--executors", 1, "--shop-name", NAME, "--public-url", PUBLIC_URL + "/")
        assert re.search(r"console +http://\S+:\d+/shop/console\n", summary), summary
        yield platform


@pytest.fixture(scope="module")
def proxy(shop):
    """nginx with the lines that docs/deployment.md gives for a sub-path."""
    rows = re.findall(
        r"^\| `(location .*)` \| `(.*)` \|$",
        (ROOT / "docs" / "deployment.md").read_text().replace("\\|", "|"),
        re.MULTILINE,
    )
    assert len(rows) == 2
    with running_proxy(shop, dict(rows)) as proxy:
        yield proxy


def test_redirects_and_api_document_include_the_sub_path(proxy):
    assert proxy.send("GET", "/shop").headers["Location"].endswith("/shop/")
    assert proxy.send("GET", "/shop/books/bk_0003/").headers["Location"] == "/shop/books/bk_0003"
    assert json.load(proxy.send("GET", "/shop/openapi.json"))["servers"] == [{"url": "/shop"}]
    assert proxy.send("GET", "/v1/books").status == 404


def test_commands_and_large_imports_reach_the_admin_api_below_the_sub_path(shop, proxy):
    subprocess.run(
        [
            *bookstore_command(),
            "orders",
            "list",
            "all",
            "--url",
            f"https://localhost:{proxy.port}/shop",
            "--token-file",
            shop.state / "admin.token",
            "--ca-file",
            proxy.certificate,
        ],
        check=True,
    )
    rows = "".join(f"big_{n},{'Long title ' * 10},5.00,EUR\n" for n in range(1000))
    response = proxy.send(
        "POST",
        "/shop/admin/v1/catalogue/import?dry_run=true",
        "id,title,price,currency\n" + rows,
        {"Authorization": f"Bearer {admin_token(shop)}", "Content-Type": "text/csv"},
    )
    assert response.status == 200, response.read()


def test_commands_give_the_same_results_through_the_proxy_as_locally(shop, proxy, bookstore, tmp_path):
    remote = [
        "--url",
        f"https://localhost:{proxy.port}/shop",
        "--token-file",
        shop.state / "admin.token",
        "--ca-file",
        proxy.certificate,
    ]
    file = tmp_path / "books.csv"
    file.write_text("id,title,price,currency\nbk_0001,Renamed,5.00,EUR\nremote_1,A New Book,6.00,EUR\n")
    for command in (["export"], ["import", file, "--check", "--json"], ["fraud", "models"]):
        assert bookstore(*command, *remote) == shop.run(*command)
    assert "leader" in bookstore("cluster", "status", *remote)
    assert "completed" in bookstore("demo", "--smoke", *remote)


@needs_playwright
def test_shop_and_console_work_in_a_browser_below_the_sub_path(shop, proxy):
    run_browser_tests(
        shop, "site.test.js", BOOKSTORE_URL=f"https://localhost:{proxy.port}/shop", BOOKSTORE_SHOP_NAME=NAME
    )


def locations(shop, url):
    assert url.startswith(PUBLIC_URL)
    response = request(shop, "GET", url.removeprefix("https://example.com"))
    assert response.status == 200, repr(response)
    return [
        each.text
        for each in ElementTree.fromstring(response.text).iter("{http://www.sitemaps.org/schemas/sitemap/0.9}loc")
    ]


def test_robots_file_leads_to_every_book_of_a_large_catalogue(shop, tmp_path):
    books = tmp_path / "books.csv"
    books.write_text("id,title,price,currency\n" + "".join(f"many_{n},Title {n},5.00,EUR\n" for n in range(11_000)))
    shop.run("import", books)
    (index,) = re.findall(r"^Sitemap: (.*)$", request(shop, "GET", "/shop/robots.txt").text, re.MULTILINE)
    sitemaps = [locations(shop, url) for url in locations(shop, index)]
    assert max(map(len, sitemaps)) == 5000
    expected = [f"{PUBLIC_URL}/books/{book_id}" for book_id in sql(shop, "SELECT book_id FROM catalogue.book").split()]
    expected += [f"{PUBLIC_URL}/legal/{page}" for page in ("imprint", "terms", "privacy", "returns")]
    assert sorted(url for sitemap in sitemaps for url in sitemap) == sorted([f"{PUBLIC_URL}/", *expected])
