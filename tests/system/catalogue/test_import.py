"""The commands `import` and `export` on a running shop."""

import concurrent.futures
import json
import os
import subprocess
import uuid

import pytest

import onix_feed
from support.paths import BIN
from support.platforms import bookstore_command
from support.recovery_shop import BOOK, checkout_request, http
from support.waiting import wait_for


def run(shop, *arguments, **options):
    return subprocess.run(
        [*bookstore_command(), *map(str, arguments), "--state", shop.state], capture_output=True, **options
    )


def book(shop, book_id):
    return json.loads(http(f"{shop.url}/v1/books/{book_id}")[1])


def stock_up(shop, copies):
    table = f"id,title,price,stock\n{BOOK},Paper Kites,9.00 EUR,{copies}\n"
    assert run(shop, "import", "/dev/stdin", "--recount", input=table.encode()).returncode == 0


def buy(shop):
    buyer = uuid.uuid4().hex
    status, body = http(
        f"{shop.url}/v1/checkout",
        checkout_request(buyer),
        {"Content-Type": "application/json", "Idempotency-Key": buyer},
    )
    assert status == 202, body
    order = json.loads(body)
    url, headers = f"{shop.url}/v1/orders/{order['id']}", {"Authorization": f"Bearer {order['customer_token']}"}
    wait_for(lambda: json.loads(http(url, headers=headers)[1]).get("status") == "completed", "the order", 60)


def test_unknown_columns_are_listed_and_can_be_mapped(shop, tmp_path):
    file = tmp_path / "till.csv"
    file.write_text("Alpha;Beta;Gamma\ntill-1;Rope Work;4,50\n")
    unmapped = run(shop, "import", file, text=True)
    assert unmapped.returncode == 1 and "Rope Work" in unmapped.stdout and "--map" in unmapped.stdout
    report = shop.json(
        "import", file, "--currency", "EUR", "--map", "Alpha=id", "--map", "Beta=title", "--map", "Gamma=price"
    )
    assert report["inserted"] == 1
    assert book(shop, "till-1")["price"] == {"currency": "EUR", "minor": 450}


def test_export_imported_after_a_sale_changes_nothing(shop, tmp_path):
    stock_up(shop, 9)
    buy(shop)
    file = tmp_path / "all.csv"
    shop.run("export", file)
    assert run(shop, "export").stdout == file.read_bytes()
    buy(shop)
    file.touch()
    report = shop.json("import", file)
    assert [report[count] for count in ("inserted", "changed", "recounted", "refused", "repaired")] == [0] * 5
    assert book(shop, BOOK)["available"] == 7


def test_truncated_feed_fails_and_removes_nothing(shop, tmp_path):
    stock_up(shop, 9)
    file = tmp_path / "cut.xml"
    onix_feed.write_feed(file, 3)
    os.truncate(file, file.stat().st_size - 500)
    result = run(shop, "import", file, "--currency", "EUR", "--country", "DE", "--only", "--json")
    report = json.loads(result.stdout)
    assert (result.returncode, report["inserted"], report["removed"]) == (1, 2, 0)
    assert report["read_error"]


@pytest.mark.long
def test_large_feed_imports_in_200_mb_while_the_shop_sells(shop, tmp_path):
    products, damaged = 100_000, 61_234
    stock_up(shop, 100_000)
    file = tmp_path / "feed.xml"
    onix_feed.write_feed(file, products, damaged=[damaged])
    # Without --model, the suggestions service computes the vectors afterwards.
    command = [
        BIN / "bookstore",
        "import",
        file,
        "--currency",
        "EUR",
        "--country",
        "DE",
        "--json",
        "--state",
        shop.state,
    ]
    with open(tmp_path / "report.json", "w") as output, concurrent.futures.ThreadPoolExecutor() as pool:
        exited = pool.submit(os.wait4, subprocess.Popen(command, stdout=output).pid, 0)
        orders = 0
        # One order in two seconds stays below the limit for one client address.
        while not concurrent.futures.wait([exited], timeout=2).done:
            buy(shop)
            orders += 1
    file.unlink()
    _, status, usage = exited.result()
    print(
        f"peak memory {usage.ru_maxrss * 1024 / 1e6:.0f} MB, CPU {usage.ru_utime + usage.ru_stime:.0f} s, "
        f"{orders} orders completed"
    )
    report = json.loads((tmp_path / "report.json").read_text())
    assert usage.ru_maxrss * 1024 <= 200e6
    assert orders > 0 and os.waitstatus_to_exitcode(status) == 1
    assert report["inserted"] + report["changed"] + report["unchanged"] == products - 1
    assert [f"product {damaged + 1}" in problem["book"] for problem in report["problems"]] == [True]
    assert book(shop, onix_feed.isbn(products - 1))["price"]["minor"] == onix_feed.price_minor(products - 1)
