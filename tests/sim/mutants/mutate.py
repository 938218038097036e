#!/usr/bin/env python3
"""Writes copies of the production sources with the mutants of the TOML tables, each behind a runtime switch.

usage: mutate.py SOURCE_ROOT [FOLDER]
Without FOLDER, only checks that each mutant's text occurs exactly once in its file.
"""

import json
import pathlib
import re
import sys
import tomllib

TABLES = ("core.toml", "log.toml", "shop.toml", "recovery.toml")


def read_bugs():
    """Returns the mutants in the order of their numbers, which start at 1."""
    bugs = []
    for name in TABLES:
        with open(pathlib.Path(__file__).with_name(name), "rb") as table:
            bugs += [bug | {"table": name} for bug in tomllib.load(table)["bug"]]
    return bugs


def find_span(text, source, bug):
    """Returns the span of the only occurrence of text in source, ignoring line breaks and indentation."""
    found = list(re.finditer(r"\s+".join(map(re.escape, text.split())), source))
    if len(found) != 1:
        sys.exit(
            f'tests/sim/mutants/{bug["table"]}: the text that "{bug["name"]}" replaces occurs in {bug["file"]} '
            f"{len(found)} times instead of once: {text.strip()!r}"
        )
    return found[0].span()


def switchable_code(text, variants):
    """Returns code that selects a variant or the original: an if chain for statements, ?: for an expression."""
    if text.endswith((";", "}")):
        chain = "".join(f"if (bookstore::sim::mutated({number})) {{ {becomes} }} else " for number, becomes in variants)
        return f"{{ {chain}{{ {text} }} }}"
    chain = "".join(f"bookstore::sim::mutated({number}) ? ({becomes}) : " for number, becomes in variants)
    return f"({chain}({text}))"


def mutate(source, spans):
    """Returns the mutated source. spans maps (begin, end) to a list of (mutant number, replacement)."""
    parts = []
    copied = 0
    for (begin, end), variants in sorted(spans.items()):
        if begin < copied:
            numbers = ", ".join(str(number) for number, _ in variants)
            sys.exit(f"tests/sim/mutants: mutant {numbers} overlaps another mutant; give both the same text")
        parts += [source[copied:begin], switchable_code(source[begin:end], variants)]
        copied = end
    return '#include "tests/sim/mutants/mutants.h"\n' + "".join(parts) + source[copied:]


def cases_source(bugs):
    """Returns the C++ source that defines mutant_cases()."""
    rows = "".join(
        "    {%s},\n"
        % ", ".join(json.dumps(bug.get(key, ""), ensure_ascii=False) for key in ("name", "seen", "rare", "table"))
        for bug in bugs
    )
    return (
        '#include "tests/sim/mutants/mutants.h"\n\nnamespace bookstore::sim {\n\n'
        "std::span<const MutantCase> mutant_cases() {\n"
        f"  static constexpr MutantCase kCases[] = {{\n{rows}  }};\n  return kCases;\n}}\n\n"
        "}  // namespace bookstore::sim\n"
    )


def main(root, folder=None):
    bugs = read_bugs()
    sources = {bug["file"]: pathlib.Path(root, bug["file"]).read_text() for bug in bugs}
    spans = {file: {} for file in sources}
    for number, bug in enumerate(bugs, 1):
        for change in (bug, *bug.get("also", ())):
            span = find_span(change["text"], sources[bug["file"]], bug)
            spans[bug["file"]].setdefault(span, []).append((number, change["becomes"].strip()))
    written = {file: mutate(source, spans[file]) for file, source in sources.items()}
    written["cases.cc"] = cases_source(bugs)
    for file, text in written.items() if folder else ():
        path = pathlib.Path(folder, file)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
