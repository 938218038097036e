#!/usr/bin/env python3
"""Generates the pages' address, card and currency tables from the server's sources, so that
pages and server never disagree. Runs at each build: make_tables.py FOLDER."""
import json
import pathlib
import re
import sys

WEB = pathlib.Path(__file__).resolve().parent.parent
RULES = WEB.parent / "src" / "services" / "transaction_verification"
CURRENCIES = WEB.parent / "src" / "lib" / "base" / "currency.cc"
SHORT_LIST = 10
USUAL = "line1 / postal_code city"


def rows(file):
    """{"DE", "ACZ", "D", "ddddd", "26133"}, → ["DE", …], a string in pieces being one."""
    text = re.sub(r'"\s*\n\s*"', "", (RULES / file).read_text(encoding="utf-8"))
    for row in re.findall(r"^ *\{(.*)\},$", text, re.M):
        yield [part.strip('"') for part in re.findall(r'"[^"]*"|[^",\s]+', row)]


def marked(form, needs, has_code):
    """The form with a "?" behind what may stay empty, as the server sees it."""
    optional = {
        "city": "C" not in needs and not ("P" in needs and "region" not in form),
        "region": "S" not in needs and not ("P" in needs and "city" not in form),
        "postal_code": "Z" not in needs,
    }
    if "P" in needs and "city" in form and "region" in form:
        optional["city"] = False  # one of the two
    names = [[name for name in row.split() if name != "postal_code" or has_code]
             for row in form.split(" / ")]
    return " / ".join(" ".join(name + "?" * optional.get(name, False) for name in row)
                      for row in names if row)


def addresses():
    forms = json.loads((WEB / "tables" / "address_forms.json").read_text(encoding="utf-8"))
    countries = {}
    for row in rows("address_tables.inc"):
        if len(row) != 5:
            continue  # regions and territories
        country, needs, _, pattern, example = row
        entry = forms[country]
        form = marked(entry.get("form", USUAL), needs, bool(pattern))
        entry = entry | {"form": form} | ({"like": example} if pattern else {})
        # A long list is worth its weight where the region is needed; elsewhere people type it, or nothing.
        if "region?" in form and entry.get("regions", "").count("|") >= SHORT_LIST:
            del entry["regions"]
        countries[country] = entry
    return countries


def cards():
    """Brands by the first digits: [digits, from, to, brand], the longest first, as the server has them."""
    return [[int(digits), int(first), int(last), brand.removeprefix("&k").lower()]
            for first, last, digits, brand, _ in rows("iin_ranges.inc")]


def currencies():
    """Returns the number of decimals of every accepted currency: {"EUR": 2, "JPY": 0, …}."""
    lists = dict(re.findall(r"string_view (k\w+) =([^;]*);", CURRENCIES.read_text(encoding="utf-8")))
    decimals = {"kNone": 0, "kTwo": 2, "kThree": 3}
    return {code: decimals[name] for name, codes in lists.items() for code in re.findall(r"[A-Z]{3}", codes)}


def main(folder):
    for name, table in (("addresses", addresses()), ("cards", cards()), ("currencies", currencies())):
        if len(table) < 100:
            sys.exit(f"{name}: only {len(table)} rows; has the format of its source changed?")
        text = json.dumps(table, ensure_ascii=False, separators=(",", ":"))
        pathlib.Path(folder, f"{name}.json").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
