"""Usage: tidy.py BUILD_FOLDER [FILE...]

Runs clang-tidy on the translation units of a unity build: all of them, or one for each FILE.
Exits with 1 if there is any finding.

Parsing the libraries' headers takes most of the time, so a target's sources are checked together. They are
concatenated, because the static analyzer and some checks ignore included files.
"""

import bisect
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[1]
PREPROCESSOR_OPTION = re.compile(r"-(?:[DIUm]|isystem|std=)")


def sources_of(entry, build):
    file = pathlib.Path(entry["file"])
    names = re.findall('#include "(.*)"', file.read_text()) if file.parent.name == "Unity" else [file]
    return [source for source in map(pathlib.Path, names) if not source.is_relative_to(build)]


def select(units, files):
    """Returns one unit per file: that of its source file, or else the first that includes it."""

    def includes(source, header):
        return any(header.match(name) for name in re.findall('#include "(.*)"', source.read_text()))

    selected = set()
    for file in files:
        candidates = [unit for unit in units if file.with_suffix(".cc") in unit] or [
            unit for unit in units if any(includes(source, file) for source in unit)
        ]
        selected.update(candidates[:1])
    return sorted(selected)


def check(sources, command):
    """Returns the findings with their positions in `sources`, or None if there are none."""
    options = [
        *filter(PREPROCESSOR_OPTION.match, shlex.split(command.replace("-isystem ", "-isystem"))),
        f"-iquote{sources[0].parent}",
    ]
    text, offsets = "", []
    for source in sources:
        offsets.append(text.count("\n"))
        text += source.read_text()

    def position(match):
        index = bisect.bisect_left(offsets, int(match[1])) - 1
        return f"{sources[index]}:{int(match[1]) - offsets[index]}"

    # Each assertion doubles the analyzer's paths. The sanitizers check the path that a test takes.
    checks = ["--checks=-clang-analyzer-*"] if any(source.stem.endswith("_test") for source in sources) else []
    with tempfile.NamedTemporaryFile("w", suffix=".cc") as unit:
        print(text, file=unit, flush=True)
        result = subprocess.run(
            ["clang-tidy-22", "--quiet", f"--config-file={ROOT}/.clang-tidy", *checks, unit.name, "--", "-w", *options],
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
    return re.sub(re.escape(unit.name) + r":(\d+)", position, result.stdout) if result.returncode else None


def main(build, *files):
    entries = json.loads((build / "compile_commands.json").read_text())
    commands = {tuple(sources): entry["command"] for entry in entries if (sources := sources_of(entry, build))}
    units = select(commands, files) if files else list(commands)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for index, findings in enumerate(pool.map(lambda unit: check(unit, commands[unit]), units)):
            print(f"[{index + 1}/{len(units)}] {os.path.relpath(os.path.commonpath(units[index]))}", flush=True)
            if findings is not None:
                failed += 1
                print(findings, flush=True)
    print(f"clang-tidy: findings in {failed} of {len(units)} translation units")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*(pathlib.Path(name).resolve() for name in sys.argv[1:])) if sys.argv[1:] else __doc__)
