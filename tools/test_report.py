"""Usage: test_report.py SUITE JUNIT_FILE [OPTION...]

Prints each skipped test in CTest's JUnit file with its reason, and each failed test with its last output and the
command that repeats it. The OPTIONs are those of ./bookstore.
"""

import os
import re
import shlex
import sys
from xml.etree import ElementTree

LINES_MAX = 40
LINE_CHARACTERS_MAX = 400
SELECTING_VARIABLES = (
    "BOOKSTORE_SEED",
    "BOOKSTORE_SEQUENCES",
    "BOOKSTORE_CRASH_ONLY",
    "BOOKSTORE_FUZZ_SECONDS",
    "BOOKSTORE_LINT_BASE",
    "GTEST_FILTER",
    "RC_PARAMS",
)
# Passed GoogleTest cases and pytest's durations, which would displace the failure from the last lines.
NOISE = re.compile(
    r"^\[ RUN      \] .*\n(?:(?!\[ RUN      \]).*\n)*?\[ +(?:OK|SKIPPED) \] .*\n"
    r"|^\[-{10}\].*\n|^[\d.]+s (?:setup|call|teardown) .*\n|^\n",
    re.MULTILINE,
)
# A case that GoogleTest or pytest skipped.
SKIP_REASON = re.compile(r"(?:: Skipped\n|^SKIPPED \[\d+\] )(.+)", re.MULTILINE)


def skip_reasons(test):
    output = test.findtext("system-out", "")
    if test.find("skipped[@message='SKIP_RETURN_CODE=77']") is not None:
        return [output.strip().rpartition("\n")[2]]
    return sorted(set(SKIP_REASON.findall(output)))


def last_lines(output):
    lines = NOISE.sub("", output).splitlines()
    # pytest prints its assertions before the captured output.
    assertions = [line for line in lines[:-LINES_MAX] if line.startswith("E   ")][:LINES_MAX]
    return [line[:LINE_CHARACTERS_MAX] for line in assertions + lines[-LINES_MAX:]]


def repeat_command(arguments, output):
    variables = {name: os.environ[name] for name in SELECTING_VARIABLES if name in os.environ}
    if seed := re.search(r"BOOKSTORE_SEED=(\d+) replays this run", output):
        variables["BOOKSTORE_SEED"] = seed[1]
    if rapidcheck := re.search(r"Using configuration: (.*seed=\d+.*)", output):
        variables["RC_PARAMS"] = rapidcheck[1]
    assignments = [f"{name}={shlex.quote(value)}" for name, value in variables.items()]
    return " ".join([*assignments, "./bookstore test", shlex.join(arguments)])


def main(suite, junit_file, *options):
    tests = list(ElementTree.parse(junit_file).iter("testcase"))
    for test in tests:
        for reason in skip_reasons(test):
            print(f"SKIPPED in {test.get('name')}: {reason}")
    blocked = []
    for test in tests:
        name, output = test.get("name"), test.findtext("system-out", "")
        reason = next((child.get("message") for child in test if child.get("message")), "")
        if test.get("status") in ("run", "disabled") or reason.startswith("SKIP_"):
            continue
        if reason == "Fixture dependency failed":
            blocked.append(name)
            continue
        print(f"\nFAILED: {name} (suite {suite}, after {float(test.get('time')):.0f} s) {reason}".rstrip())
        for line in last_lines(output):
            print("    " + line)
        # The fixture belongs to no suite, so a filter cannot select it.
        selection = [] if name in ("database_start", "database_stop") else [f"^{name}$"]
        print("  Repeat: " + repeat_command([*selection, "--suite", suite, *options], output))
    if blocked:
        print("\nNot run, because their fixture failed: " + ", ".join(blocked))


if __name__ == "__main__":
    main(*sys.argv[1:])
