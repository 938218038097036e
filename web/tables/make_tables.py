#!/usr/bin/env python3
"""Generates the pages' address, card and currency tables from the server's sources, so that
pages and server apply the same rules, and the tables of the shop's languages.
Runs at each build: make_tables.py FOLDER."""
import json
import pathlib
import re
import sys

WEB = pathlib.Path(__file__).resolve().parent.parent
RULES = WEB.parent / "src" / "common" / "validation"
CURRENCIES = WEB.parent / "src" / "common" / "money" / "money.cc"
MAX_OPTIONAL_REGIONS = 10
DEFAULT_FORM = "line1 / postal_code city"
FIELDS = ("line1", "line2", "city", "region", "postal_code")


def rows(file):
    """Yields the rows of a C++ table as lists: {"DE", "ACZ", …}, → ["DE", "ACZ", …].

    String literals that continue on the next line are joined.
    """
    text = re.sub(r'"\s*\n\s*"', "", (RULES / file).read_text(encoding="utf-8"))
    for row in re.findall(r"^ *\{(.*)\},$", text, re.M):
        yield [part.strip('"') for part in re.findall(r'"[^"]*"|[^",\s]+', row)]


def mark_optional(form, required, has_postal_code):
    """Returns the form with a "?" after each field that the server does not require.

    `required` holds the letters of the server's rule: C city, S region, Z postal code,
    P city or region. Removes the postal code field if the country has no postal codes.
    """
    optional = {
        "city": "C" not in required and not ("P" in required and "region" not in form),
        "region": "S" not in required and not ("P" in required and "city" not in form),
        "postal_code": "Z" not in required,
    }
    if "P" in required and "city" in form and "region" in form:
        optional["city"] = False  # The server needs one of the two, so require the city.
    names = [[name for name in row.split() if name != "postal_code" or has_postal_code]
             for row in form.split(" / ")]
    return " / ".join(" ".join(name + "?" * optional.get(name, False) for name in row)
                      for row in names if row)


def addresses():
    """Returns the address forms by country code, combined with the server's rules."""
    forms = json.loads((WEB / "tables" / "address_forms.json").read_text(encoding="utf-8"))
    countries = {}
    for row in rows("address_tables.inc"):
        if len(row) != 5:
            continue  # A row of the region or territory table.
        country, required, _, pattern, example = row
        entry = forms[country]
        form = mark_optional(entry.get("form", DEFAULT_FORM), required, bool(pattern))
        entry = entry | {"form": form} | ({"example": example} if pattern else {})
        # A label becomes the name of its message: "ZIP code" → "zip_code".
        entry |= {field: re.sub(r"\W+", "_", entry[field].lower()) for field in FIELDS if field in entry}
        # To keep the table small, an optional region with a long list becomes a text field.
        if "region?" in form and entry.get("regions", "").count("|") >= MAX_OPTIONAL_REGIONS:
            del entry["regions"]
        countries[country] = entry
    return countries


def cards():
    """Returns the server's IIN ranges as [prefix length, from, to, brand], longest prefix first."""
    return [[int(digits), int(first), int(last), brand.removeprefix("&k").lower()]
            for first, last, digits, brand, _ in rows("iin_ranges.inc")]


def currencies():
    """Returns the number of decimals of every accepted currency: {"EUR": 2, "JPY": 0, …}."""
    lists = dict(re.findall(r"string_view (k\w+) =([^;]*);", CURRENCIES.read_text(encoding="utf-8")))
    decimals = {"kNone": 0, "kTwo": 2, "kThree": 3}
    return {code: decimals[name] for name, codes in lists.items() for code in re.findall(r"[A-Z]{3}", codes)}


def shop_messages(language):
    """Returns a language's messages, grouped by key prefix and without those that only the server uses."""
    texts = json.loads((WEB / "shop" / "messages" / f"{language}.json").read_text(encoding="utf-8"))
    return {key: texts[key] for key in sorted(texts, key=lambda key: key.rpartition(".")) if not key.startswith("static.")}


def translations():
    """Returns each language's texts in the order of message_keys(), which makes its script 2 KB smaller."""
    files = {file.stem: shop_messages(file.stem) for file in (WEB / "shop" / "messages").glob("*.json")}
    return [(f"messages/{language}", [texts[key] for key in files["en"]]) for language, texts in files.items()]


def message_keys():
    """Returns the English keys, grouped by the part before their last dot: {"cart": "empty remove …", …}."""
    groups = {}
    for key in shop_messages("en"):
        prefix, _, name = key.rpartition(".")
        groups.setdefault(prefix, []).append(name)
    return {prefix: " ".join(names) for prefix, names in groups.items()}


def main(folder):
    pathlib.Path(folder, "messages").mkdir(exist_ok=True)
    for name, table in (("addresses", addresses()), ("cards", cards()), ("currencies", currencies()),
                        ("message_keys", message_keys()), *translations()):
        if len(table) < (10 if name == "message_keys" else 100):
            sys.exit(f"{name}: only {len(table)} rows; has the format of its source changed?")
        text = json.dumps(table, ensure_ascii=False, separators=(",", ":"))
        pathlib.Path(folder, f"{name}.json").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
