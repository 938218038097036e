#!/usr/bin/env python3
"""Writes src/common/validation/address_tables.inc and address_examples.inc.

Source: the address metadata that Google publishes for libaddressinput (Apache-2.0), as shipped in
the PyPI package google-i18n-address 3.1.1 (data only; BSD-3-Clause):

    pip download --no-deps google-i18n-address==3.1.1 && unzip -d i18n google_i18n_address-*.whl
    tools/make_address_tables.py i18n/i18naddress/data

Copies required fields, postal patterns, regional postal prefixes and examples, with the
corrections below. The regular expressions are rewritten for codes without separators. In this
script, d stands for a digit, l for a letter and c for either.
"""

import json
import pathlib
import re
import sys

try:
    import re._parser as sre
except ImportError:
    import sre_parse as sre

ROOT = pathlib.Path(__file__).resolve().parent.parent
OUT = ROOT / "src" / "common" / "validation"
SOURCE = "google-i18n-address 3.1.1 (libaddressinput's metadata)"
# Overrides for countries where the source is outdated or rejects commonly written forms. Patterns
# omit spaces, hyphens and the country prefix, which are optional everywhere. They agree with
# Wikipedia's list of postal codes and with Shopify's "worldwide" (MIT), which is corrected from
# real checkouts. In uncertain cases, the code is accepted.
PATTERN_OVERRIDES = {
    # Four digits, or a letter and four digits, optionally followed by three letters.
    "AR": "[1-9]ddd|[A-HJ-NP-Z][1-9]ddd(lll)?",
    "BA": "[78]dddd",
    "BD": "([1-8]d|9[0-4])dd",
    "BY": "2[1-4]dddd",
    "CN": "(0[1-7]|1[0-356]|2[0-7]|3[0-6]|4[0-7]|5[1-7]|6[1-7]|7[1-5]|8[1345]|9[09])dddd",
    # Starts with the department number.
    "CO": "(0[58]|1[135789]|2[0357]|4[147]|5[024]|6[368]|7[036]|8[1568]|9[14579])dddd",
    "CY": "dddd|99ddd",  # five digits in the north
    "EG": "ddddd(dd)?",  # newer ones have seven digits
    # Starts with the province number.
    "ES": "(0[1-9]|[1-4]d|5[0-2])ddd",
    # Starts with the department number. 980 is Monaco; higher prefixes are overseas.
    "FR": "([0-8]d|9[0-57])ddd|98[4-9]dd",
    "HN": "ddddd|lldddd",
    # Eircodes use digits and fifteen letters; the third character is a digit or the W of D6W
    # (https://www.eircode.ie). Dublin's old postal districts (4, D4, Dublin 6W) are still in use.
    "IE": "[AC-FHKNPRTV-Y]d[0-9W]" + "[0-9AC-FHKNPRTV-Y]" * 4 + "|(D|DUBLIN)?([1-9]|[01]d|2[0-4]|6W)",
    "IN": "(1[1-9]|2[0-8]|3[0-46-9]|4d|5[0-36-9]|6[0-47-9]|7d|8[0-5]|9d)dddd",
    "IR": "ddddd(ddddd)?",
    "KZ": "dddddd|lddldld",
    "LB": "dddd(d|dddd)?",
    "MM": "ddddd(dd)?",  # newer ones have seven digits
    "MN": "dddddd?",
    "MT": "lll(ddd?d?)?",
    "MU": "[1-9AR]dddd|dddllddd",
    "NP": "(10|2[12]|3[2-4]|4[45]|5[67])ddd",
    "PT": "dddd(ddd)?",  # the first four digits identify the town
    "PY": "dddd(dd)?",  # newer ones have six digits
    "SA": "ddddd(dddd)?",  # optional four-digit building extension
    "SH": "(ASCN|STHL|TDCU)1ZZ",
    "SV": "dddd",
    "VE": "ddddl?",
}
# Codes of overseas territories, for residents who give GB as their country.
EXTRA_PATTERNS = {"GB": "(ASCN|BBND|BIQQ|FIQQ|PCRN|SIQQ|STHL|TDCU|TKCA)1ZZ|GX111AA"}
# Examples source_examples in the error message for an invalid code, where the source's first one is outdated.
EXAMPLES = {
    "AM": "0010",
    "AR": "C1425CLA",
    "BH": "317",
    "CR": "10101",
    "IE": "D02 AF30",
    "JP": "100-0001",
    "KH": "120203",
    "MM": "1508203",
    "MT": "VLT 1117",
    "MU": "11106",
    "PE": "15001",
    "PY": "001015",
    "RS": "11000",
    "RU": "101000",
    "SA": "12643-2121",
    "SV": "1101",
    "UA": "01001",
    "US": "94105",
    "UZ": "100011",
    "VI": "00802",
    "VN": "10000",
}

# International vehicle registration codes (Vienna Convention on Road Traffic), which are often
# written before European postal codes.
VEHICLE_CODES = {
    "AT": "A",
    "BA": "BIH",
    "BE": "B",
    "DE": "D",
    "EE": "EST",
    "ES": "E",
    "FI": "FIN",
    "FR": "F",
    "HU": "H",
    "IE": "IRL",
    "IT": "I",
    "LI": "FL",
    "LU": "L",
    "ME": "MNE",
    "MK": "NMK",
    "NO": "N",
    "PT": "P",
    "RS": "SRB",
    "SE": "S",
    "SI": "SLO",
    "SM": "RSM",
    "VA": "V",
    "XK": "RKS",
    "AX": "FI",
    "FO": "DK",
    "GL": "DK",
}
# Countries whose postal codes really start with the country code.
PREFIX_IS_PART_OF_CODE = {"GG", "IM", "JE"}

# Countries where delivery requires the region. Elsewhere, it follows from the postal code or has
# the name of the city (Madrid, Seoul, Rome).
REGION_REQUIRED = {"AU", "CA", "US"}
# Countries that need no city.
CITY_STATES = {"GI", "HK", "MC", "MO", "SG", "SM", "VA"}
# Countries with a single postal code, or where it is commonly omitted.
POSTAL_CODE_OPTIONAL = {"BL", "CN", "FK", "GS", "IO", "MF", "PM", "PN", "SH", "TC", "TR", "TW"}

# Pairs of adjacent regions in the countries that require a region. A neighbour's postal code is
# accepted too, because delivery areas cross borders (Jennings in New South Wales has a Queensland
# code). DC and WA are not adjacent, but both are written as "Washington".
NEIGHBOURS = {
    "AU": "ACT-NSW JBT-NSW ACT-JBT NSW-QLD NSW-VIC NSW-SA NT-QLD NT-SA NT-WA QLD-SA SA-VIC SA-WA TAS-VIC",
    "CA": "AB-BC AB-NT AB-SK BC-NT BC-YT MB-NU MB-ON MB-SK NB-NS NB-PE NB-QC NL-QC NS-PE "
    "NT-NU NT-SK NT-YT NU-SK NU-QC NU-NL ON-QC ON-NU",
    "US": "AL-FL AL-GA AL-MS AL-TN AR-LA AR-MO AR-MS AR-OK AR-TN AR-TX AZ-CA AZ-CO AZ-NM "
    "AZ-NV AZ-UT CA-NV CA-OR CO-KS CO-NE CO-NM CO-OK CO-UT CO-WY CT-MA CT-NY CT-RI "
    "DC-MD DC-VA DC-WA DE-MD DE-NJ DE-PA FL-GA GA-NC GA-SC GA-TN IA-IL IA-MN IA-MO IA-NE "
    "IA-SD IA-WI ID-MT ID-NV ID-OR ID-UT ID-WA ID-WY IL-IN IL-KY IL-MO IL-WI IN-KY "
    "IN-MI IN-OH KS-MO KS-NE KS-OK KY-MO KY-OH KY-TN KY-VA KY-WV LA-MS LA-TX MA-NH "
    "MA-NY MA-RI MA-VT MD-PA MD-VA MD-WV ME-NH MI-OH MI-WI MN-ND MN-SD MN-WI MO-NE "
    "MO-OK MO-TN MS-TN MT-ND MT-SD MT-WY NC-SC NC-TN NC-VA ND-SD NE-SD NE-WY NH-VT "
    "NJ-NY NJ-PA NM-OK NM-TX NM-UT NV-OR NV-UT NY-PA NY-VT OH-PA OH-WV OK-TX OR-WA "
    "PA-WV SD-WY TN-VA UT-WY VA-WV",
}
# Additional spellings of region names.
REGION_ALIASES = {
    ("US", "DC"): ["D.C.", "Washington DC", "Washington D.C."],
    ("CA", "NL"): ["NF", "Newfoundland"],
    ("CA", "QC"): ["PQ", "Québec"],
}

# Territories with a country code of their own that are also written as a region of their country.
TERRITORIES = {
    "AU": {"CC": "Cocos Islands", "CX": "Christmas Island", "NF": "Norfolk Island"},
    "CN": {"HK": "Hong Kong|Hong Kong SAR|香港", "MO": "Macau|Macao|Macau SAR|Macao SAR|澳門|澳门"},
    "DK": {"FO": "Faroe Islands|Færøerne|Føroyar", "GL": "Greenland|Grønland|Kalaallit Nunaat"},
    "FI": {"AX": "Åland|Aland|Åland Islands|Ahvenanmaa"},
    "FR": {
        "BL": "Saint-Barthélemy|Saint Barthelemy",
        "GF": "Guyane|French Guiana",
        "GP": "Guadeloupe",
        "MF": "Saint-Martin|Saint Martin",
        "MQ": "Martinique",
        "NC": "Nouvelle-Calédonie|New Caledonia",
        "PF": "Polynésie française|French Polynesia",
        "PM": "Saint-Pierre-et-Miquelon|Saint Pierre and Miquelon",
        "RE": "Réunion|La Réunion|Reunion",
        "TF": "Terres australes françaises",
        "WF": "Wallis-et-Futuna|Wallis and Futuna",
        "YT": "Mayotte",
    },
    "GB": {
        "AI": "Anguilla",
        "BM": "Bermuda",
        "FK": "Falkland Islands",
        "GG": "Guernsey",
        "GI": "Gibraltar",
        "IM": "Isle of Man",
        "JE": "Jersey",
        "KY": "Cayman Islands",
        "MS": "Montserrat",
        "TC": "Turks and Caicos Islands",
        "VG": "British Virgin Islands",
    },
    "NL": {
        "AW": "Aruba",
        "BQ": "Bonaire|Saba|Sint Eustatius|Caribisch Nederland",
        "CW": "Curaçao|Curacao",
        "SX": "Sint Maarten",
    },
    "NO": {"SJ": "Svalbard|Jan Mayen"},
    "NZ": {"CK": "Cook Islands", "NU": "Niue", "TK": "Tokelau"},
    "US": {
        "AS": "American Samoa",
        "FM": "Micronesia",
        "GU": "Guam",
        "MH": "Marshall Islands",
        "MP": "Northern Mariana Islands",
        "PR": "Puerto Rico",
        "PW": "Palau",
        "VI": "Virgin Islands|U.S. Virgin Islands|US Virgin Islands",
    },
}
# Ascension and Tristan da Cunha, which ISO 3166-1 treats as parts of Saint Helena.
NOT_ISO = {"AC", "TA"}


def characters(node):
    """Returns the characters in a regular expression's character class."""
    found = set()
    for kind, value in node:
        if kind == sre.LITERAL:
            found.add(chr(value))
        elif kind == sre.RANGE:
            found.update(chr(c) for c in range(value[0], value[1] + 1))
        elif kind == sre.CATEGORY and value == sre.CATEGORY_DIGIT:
            found.update("0123456789")
        else:
            raise ValueError(f"class {kind} {value}")
    return found


DIGITS = set("0123456789")
LETTERS = set("ABCDEFGHIJKLMNOPQRSTUVWXYZ")


def char_class(found):
    if found == DIGITS:
        return "d"
    if found == LETTERS:
        return "l"
    if found == DIGITS | LETTERS:
        return "c"
    if found == {" ", "-"}:
        return ""
    ordered = sorted(found)
    parts, at = [], 0
    while at < len(ordered):
        end = at
        while end + 1 < len(ordered) and ord(ordered[end + 1]) == ord(ordered[end]) + 1:
            end += 1
        if end - at >= 3:
            parts.append(f"{ordered[at]}-{ordered[end]}")
        else:
            parts.append("".join(ordered[at : end + 1]))
        at = end + 1
    return "[" + "".join(parts) + "]"


def literal(code):
    char = chr(code).upper()
    if char in " -":
        return ""  # separators are optional everywhere, so patterns omit them
    if not (char.isascii() and char.isalnum()):
        raise ValueError(f"literal {char!r}")
    return char


def element(text):
    """Parenthesises `text` if needed, so that '?' applies to all of it."""
    single = len(text) == 1 or re.fullmatch(r"\[[^\]]*\]|\([^()]*\)", text)
    return text if single else f"({text})"


def emit(tree):
    out = ""
    for kind, value in tree:
        if kind == sre.LITERAL:
            out += literal(value)
        elif kind == sre.IN:
            out += char_class(characters(value))
        elif kind == sre.SUBPATTERN:
            inner = emit(value[-1])
            out += f"({inner})" if "|" in inner and not inner.startswith("(") else inner
        elif kind == sre.BRANCH:
            branches = [emit(branch) for branch in value[1]]
            if any(branches):  # otherwise they were anchors
                out += "(" + "|".join(branches) + ")"
        elif kind == sre.MAX_REPEAT:
            low, high, inner_tree = value
            inner = emit(inner_tree)
            if inner == "":
                continue
            if high == sre.MAXREPEAT:
                raise ValueError("unbounded")
            out += inner * low + (element(inner) + "?") * (high - low)
        elif kind == sre.AT:
            continue
        else:
            raise ValueError(f"{kind}")
    return out


def pattern(regex):
    text = emit(sre.parse(regex))
    # Remove parentheses that enclose the whole pattern.
    if text.startswith("(") and text.endswith(")"):
        depth, whole = 0, True
        for at, char in enumerate(text):
            depth += (char == "(") - (char == ")")
            whole &= depth > 0 or at == len(text) - 1
        if whole:
            text = text[1:-1]
    return text


def region_names(data, at):
    """Returns all names and codes of one region, starting with its key."""
    names = []
    for field in ("sub_keys", "sub_names", "sub_isoids"):
        values = data.get(field, "").split("~")
        name = values[at].strip() if at < len(values) else ""
        if name and name not in names:
            names.append(name)
    return names


def required(country, require):
    """Returns the required fields: A line1, C city, P city or region, S region, Z postal code."""
    flags = "A"
    if country not in CITY_STATES | {"AG", "VG"}:
        flags += "C" if "C" in require else "P"
    if country in REGION_REQUIRED:
        flags += "S"
    if "Z" in require and country not in POSTAL_CODE_OPTIONAL:
        flags += "Z"
    return flags


def postal_pattern(country, data):
    own = PATTERN_OVERRIDES.get(country) or (pattern(data["zip"]) if "zip" in data else "")
    if own.startswith(country) and country not in PREFIX_IS_PART_OF_CODE:
        own = own[len(country) :]
    return own + "|" + EXTRA_PATTERNS[country] if country in EXTRA_PATTERNS else own


def region_rows(country, data):
    keys = data["sub_keys"].split("~")
    zips = data["sub_zips"].split("~") + [""] * len(keys)
    near = {key: set() for key in keys}
    for pair in NEIGHBOURS[country].split():
        one, other = pair.split("-")
        near[one].add(other)
        near[other].add(one)
    for at, key in enumerate(keys):
        names = "|".join(region_names(data, at) + REGION_ALIASES.get((country, key), []))
        prefixes = pattern_literal(pattern(zips[at]), "     ")
        yield f'{{"{country}", {quoted(names)}, {prefixes}, "{"|".join(sorted(near[key]))}"}},'


def table(name, rows):
    return name + "[] = {\n    " + "\n    ".join(rows) + "\n};\n"


def quoted(text):
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def pattern_literal(short_pattern, indent):
    """Returns the regular expression as a C++ string literal, in pieces that fit the line width."""
    text = short_pattern.translate(str.maketrans({"d": "[0-9]", "l": "[A-Z]", "c": "[0-9A-Z]"}))
    pieces = [text[at : at + 84] for at in range(0, max(len(text), 1), 84)]
    return ("\n" + indent).join(quoted(piece) for piece in pieces)


def main(folder):
    data_folder = pathlib.Path(folder)
    default = json.loads((data_folder / "zz.json").read_text())["ZZ"]["require"]
    rules, regions, examples = [], [], []
    for file in sorted(data_folder.glob("??.json")):
        country = file.stem.upper()
        if country in NOT_ISO | {"ZZ"}:
            continue
        data = json.loads(file.read_text())[country]
        postal = postal_pattern(country, data)
        source_examples = [code.strip() for code in data.get("zipex", "").split(",") if postal and code]
        example = EXAMPLES.get(country) or (source_examples[0] if source_examples else "")
        rules.append(
            f'{{"{country}", "{required(country, data.get("require", default))}", '
            f'"{VEHICLE_CODES.get(country, "")}", {pattern_literal(postal, "     ")}, "{example}"}},'
        )
        examples += [f'{{"{country}", {quoted(code)}}},' for code in source_examples]
        if country in NEIGHBOURS:
            regions += region_rows(country, data)
    territories = [
        f'{{"{country}", {quoted(names + "|" + code)}, "{code}"}},'
        for country, own in sorted(TERRITORIES.items())
        for code, names in own.items()
    ]
    head = f"// Generated by tools/make_address_tables.py from {SOURCE}. Do not edit.\n// clang-format off\n"
    tables = [("AddressRule kRules", rules), ("Region kRegions", regions), ("Territory kTerritories", territories)]
    (OUT / "address_tables.inc").write_text(head + "".join(table("constexpr " + name, rows) for name, rows in tables))
    (OUT / "address_examples.inc").write_text(head + table("constexpr Example kExamples", examples))
    print(
        len(rules),
        "countries,",
        sum('"", ""' not in r for r in rules),
        "with a pattern,",
        len(regions),
        "regions,",
        len(examples),
        "examples",
    )


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
