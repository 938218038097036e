#!/usr/bin/env python3
"""Writes src/services/fraud_detection/utc_offsets.inc: countries with one standard time everywhere.

usage: tools/make_utc_offsets.py   (reads /usr/share/zoneinfo of the package tzdata, public domain)
"""
import collections
import datetime
import pathlib
import zoneinfo

ROOT = pathlib.Path(__file__).resolve().parent.parent
ZONES = pathlib.Path("/usr/share/zoneinfo")
# Standard time is the smaller offset of the two halves of a year.
MOMENTS = [datetime.datetime(2026, month, 15, tzinfo=datetime.timezone.utc) for month in (1, 7)]


def standard_minutes(zone):
    info = zoneinfo.ZoneInfo(zone)
    return min(int(moment.astimezone(info).utcoffset().total_seconds()) // 60 for moment in MOMENTS)


def main():
    offsets = collections.defaultdict(set)
    for line in (ZONES / "zone.tab").read_text().splitlines():
        if line and not line.startswith("#"):
            country, _, zone = line.split("\t")[:3]
            offsets[country].add(standard_minutes(zone))
    offsets["XK"] = offsets["RS"]  # Kosovo has no zone of its own
    version = (ZONES / "tzdata.zi").read_text().splitlines()[0].split()[-1]
    rows = [f'    {{"{c}", {min(m)}}},' for c, m in sorted(offsets.items()) if len(m) == 1]
    (ROOT / "src/services/fraud_detection/utc_offsets.inc").write_text(
        f"// Made by tools/make_utc_offsets.py from tzdata {version}. Do not edit.\n"
        "// clang-format off\nconstexpr UtcOffset kUtcOffsets[] = {\n" + "\n".join(rows) + "\n};\n")
    print(len(rows), "countries of", len(offsets))


main()
