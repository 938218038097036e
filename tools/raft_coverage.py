#!/usr/bin/env python3
"""Line coverage of src/lib/raft from gcov's counters, and which lines nobody ran.

usage: raft_coverage.py SOURCE_ROOT BUILD_FOLDER
Fails below 95 %, and for a line that did not run and that tests/coverage/raft.txt does not explain.
"""
import collections
import json
import pathlib
import subprocess
import sys

LEAST_PERCENT = 95.0


def read_counters(root, build):
    """file -> line -> how often it ran. Over all objects: the linker keeps one copy of an inline function,
    and that may be a test's."""
    counts = collections.defaultdict(dict)
    counters = sorted(build.rglob("*.gcda"))
    if not counters:
        sys.exit(f"no counters in {build}: were the tests run?")
    for path in counters:
        output = subprocess.run(
            ["gcov", "--json-format", "--stdout", str(path)],
            cwd=path.parent, check=True, capture_output=True, text=True).stdout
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
    """(file, text of the line) -> why no test runs it."""
    explained = {}
    for line in path.read_text().splitlines():
        if line and not line.startswith("#"):
            file, text, reason = (part.strip() for part in line.split(" | "))
            explained[file, text] = reason
    return explained


def main():
    root, build = (pathlib.Path(argument).resolve() for argument in sys.argv[1:3])
    counts = read_counters(root, build)
    explained = read_explained(root / "tests" / "coverage" / "raft.txt")
    covered = lines = unexplained = 0
    missed = []
    print(f"{'src/lib/raft':<24}{'lines':>7}{'ran':>9}")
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
    print(f"{'all':<24}{lines:>7}{percent:>7.1f} %\nlines that did not run:", *missed, sep="\n")
    sys.exit(percent < LEAST_PERCENT or unexplained > 0)


if __name__ == "__main__":
    main()
