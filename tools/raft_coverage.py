#!/usr/bin/env python3
"""Reports the line coverage of src/lib/raft from gcov's counters and lists the uncovered lines.

usage: raft_coverage.py SOURCE_ROOT BUILD_FOLDER TEST_PROGRAM...
Fails below 95 %, or if an uncovered line is not explained in tests/coverage/raft.txt.
"""

import collections
import json
import pathlib
import subprocess
import sys

MIN_PERCENT = 95.0


def read_counters(root, build):
    """Returns {file: {line: execution count}}. Reads all objects, because the linker keeps one copy
    of an inline function, which may be a test's."""
    counts = collections.defaultdict(dict)
    counters = sorted(build.rglob("*.gcda"))
    if not counters:
        sys.exit(f"no counters in {build}: were the tests run?")
    for path in counters:
        output = subprocess.run(
            ["gcov", "--json-format", "--stdout", str(path)],
            cwd=path.parent,
            check=True,
            capture_output=True,
            text=True,
        ).stdout
        for document in output.splitlines():
            report = json.loads(document)
            for file in report["files"]:
                name = pathlib.Path(report["current_working_directory"], file["file"]).resolve()
                if root / "src" / "lib" / "raft" not in name.parents or name.name.endswith("_test.cc"):
                    continue
                for line in file["lines"]:
                    seen = counts[name].get(line["line_number"], 0)
                    counts[name][line["line_number"]] = max(seen, line["count"])
    return counts


def read_explained(path):
    """Returns {(file, line text): reason why no test covers it}."""
    explained = {}
    for line in path.read_text().splitlines():
        if line and not line.startswith("#"):
            file, text, reason = (part.strip() for part in line.split(" | "))
            explained[file, text] = reason
    return explained


def main():
    root, build = (pathlib.Path(argument).resolve() for argument in sys.argv[1:3])
    for stale in build.rglob("*.gcda"):  # Counters accumulate across runs.
        stale.unlink()
    for program in sys.argv[3:]:
        subprocess.run([program, "--gtest_brief=1"], check=True)
    counts = read_counters(root, build)
    explained = read_explained(root / "tests" / "coverage" / "raft.txt")
    covered = lines = unexplained = 0
    missed = []
    print(f"{'src/lib/raft':<24}{'lines':>7}{'covered':>9}")
    for file in sorted(counts):
        ran = sum(count > 0 for count in counts[file].values())
        covered, lines = covered + ran, lines + len(counts[file])
        print(f"{file.name:<24}{len(counts[file]):>7}{100 * ran / len(counts[file]):>7.1f} %")
        source = file.read_text().splitlines()
        for number in sorted(number for number, count in counts[file].items() if count == 0):
            text = source[number - 1].strip()
            reason = explained.get((file.name, text)) or explained.get(("*", text))
            unexplained += reason is None
            missed.append(f"  {file.name}:{number}: {text}\n      {reason or 'NOT EXPLAINED'}")
    percent = 100 * covered / lines
    print(f"{'all':<24}{lines:>7}{percent:>7.1f} %\nuncovered lines:", *missed, sep="\n")
    sys.exit(percent < MIN_PERCENT or unexplained > 0)


if __name__ == "__main__":
    main()
