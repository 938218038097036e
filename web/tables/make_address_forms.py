#!/usr/bin/env python3
"""Generates address_forms.json in this folder: for each country, the order of the address fields,
their labels, and the list of regions.

Source: Google's address metadata for libaddressinput (Apache-2.0), taken from the PyPI package
google-i18n-address 3.1.1 (data only; BSD-3-Clause). The server's rules have the same source.

    pip download --no-deps google-i18n-address==3.1.1 && unzip -d i18n google_i18n_address-*.whl
    web/tables/make_address_forms.py i18n/i18naddress/data

The server's rules define which fields are required; make_tables.js adds that at each build.
"""

import json
import pathlib
import re
import sys

OUT = pathlib.Path(__file__).resolve().parent / "address_forms.json"

FIELDS = {"A": "line1", "C": "city", "S": "region", "Z": "postal_code"}
DEFAULT_FORM = "line1 / postal_code city"
# Overrides for countries whose postal format makes an awkward form or omits a customary field.
FORMS = {
    "CN": "line1 / city region / postal_code",
    "GB": "line1 / city postal_code",
    "HK": "line1 / city region",
    "IE": "line1 / city region / postal_code",
    "JP": "postal_code region / line1",
    "KR": "region city / line1 / postal_code",
    "TW": "region city / line1 / postal_code",
}
LABELS = {
    "region": {"do_si": "province or city"},
    "city": {"post_town": "town or city"},
    "postal_code": {"zip": "ZIP code", "pin": "PIN code", "eircode": "Eircode"},
}
COUNTRY_LABELS = {
    "AU": {"city": "suburb", "postal_code": "postcode"},
    "BR": {"postal_code": "CEP"},
    "ES": {"region": "province"},
    "GB": {"postal_code": "postcode"},
    "IE": {"city": "town or city"},
    "IT": {"region": "province"},
    "JP": {"line1": "city, ward, block and number", "line2": "building and room"},
    "NZ": {"postal_code": "postcode"},
    "ZA": {"region": "province"},
}
REGIONS = {"HK": "Hong Kong Island|Kowloon|New Territories"}
NOT_ISO = {"AC", "TA", "ZZ"}


def form_of(country, pattern, has_region):
    """Converts a libaddressinput format to a form: the street first, then two fields per row.

    Example: "%N%n%O%n%A%n%Z %C" → "line1 / postal_code city".
    """
    if country in FORMS:
        return FORMS[country]
    names = [FIELDS[c] for c in re.findall("%([ACSZ])", pattern) if c != "S" or has_region]
    rows = [["line1"]]
    for name in filter(lambda name: name != "line1", names):
        if len(rows[-1]) == 2 or rows[-1] == ["line1"]:
            rows.append([])
        rows[-1].append(name)
    if len(rows) == 3 and len(rows[2]) == 1:  # Regroup as "city / region postal_code".
        rows = [rows[0], rows[1][:1], [rows[1][1], *rows[2]]]
    return " / ".join(" ".join(row) for row in rows)


def labels_of(country, data):
    names = {}
    for field, kind in (("region", "state"), ("city", "locality"), ("postal_code", "zip")):
        word = data.get(f"{kind}_name_type")
        if word and word not in ("postal", "city"):
            names[field] = LABELS[field].get(word, word.replace("_", " "))
    return names | COUNTRY_LABELS.get(country, {})


def regions_of(country, data):
    """Returns the "|"-separated region names, in Latin script if available."""
    if country in REGIONS:
        return REGIONS[country]
    for field in ("sub_lnames", "sub_names", "sub_keys"):
        if data.get(field):
            return "|".join(name.strip() for name in data[field].split("~"))
    return ""


def main(folder):
    lines = []
    for file in sorted(pathlib.Path(folder).glob("??.json")):
        country = file.stem.upper()
        if country in NOT_ISO:
            continue
        data = json.loads(file.read_text())[country]
        # Omit the region field if the data has neither a list of regions nor a label for it.
        has_region = bool(regions_of(country, data) or data.get("state_name_type"))
        form = form_of(country, data.get("lfmt") or data.get("fmt") or "%A%n%Z %C", has_region)
        entry = {"form": form} if form != DEFAULT_FORM else {}
        entry |= labels_of(country, data)
        if "region" in form and regions_of(country, data):
            entry["regions"] = regions_of(country, data)
        elif "region" not in form:
            entry.pop("region", None)
        lines.append(f'  "{country}": {json.dumps(entry, ensure_ascii=False)}')
    OUT.write_text("{\n" + ",\n".join(lines) + "\n}\n")
    print(len(lines), "countries")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
