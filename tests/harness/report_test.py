"""Runs `./bookstore test` and `.ci/nightly` on a small project with failing tests, and checks their reports."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """
cmake_minimum_required(VERSION 3.25)
project(example NONE)
include(cmake/testing.cmake)
add_custom_target(broken COMMAND false)
bookstore_command_test(NAME passes LABELS fast good COMMAND true)
bookstore_command_test(NAME skips LABELS fast good COMMAND sh -c "echo set DATA && exit 77")
bookstore_command_test(NAME partial LABELS good COMMAND cat skips.txt)
bookstore_command_test(NAME seeded LABELS fast COMMAND sh -c "seq 80000 && echo drew {seed} && false")
bookstore_command_test(NAME cases LABELS fast COMMAND sh -c "cat cases.txt && false")
bookstore_command_test(NAME hangs LABELS slow TIMEOUT 1 COMMAND tail -f /dev/null)
bookstore_command_test(NAME unbuilt LABELS later BUILDS broken COMMAND true)
bookstore_command_test(NAME queries LABELS slow database COMMAND true)
bookstore_command_test(NAME database_start COMMAND false)
set_tests_properties(database_start PROPERTIES FIXTURES_SETUP database)
"""
CASES = (
    b"Using configuration: seed=42\n[ RUN      ] A.Bad\nwrong total \xff\x1b<\n[  FAILED  ] A.Bad\n"
    + b"[ RUN      ] A.Good\nlog line\n[       OK ] A.Good\n" * 50
)


class ReportTest(unittest.TestCase):
    def setUp(self):
        self.folder = folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("tools", "cmake", "tests/harness", ".ci"):
            shutil.copytree(ROOT / name, folder / name)
        shutil.copy(ROOT / "bookstore", folder)
        with open(folder / "tools/test.sh", "a") as script:
            script.write("MODEL_DIR=''; ensure_toolchain() { :; }; ensure_pgvector() { :; }; ensure_model() { :; }\n")
        (folder / "CMakeLists.txt").write_text(PROJECT)
        (folder / "cases.txt").write_bytes(CASES)
        (folder / "skips.txt").write_text(
            "output\n" * 500 + "a.cc:3: Skipped\nset CARDS\nSKIPPED [2] b.py:4: set BOOKS\n"
        )
        (folder / "CMakePresets.json").write_text(
            json.dumps(
                {
                    "version": 3,
                    "configurePresets": [{"name": "release", "generator": "Ninja", "binaryDir": "build/release"}],
                    "testPresets": [
                        {
                            "name": name,
                            "configurePreset": "release",
                            "filter": {"include": {"label": name}},
                            "displayName": name,
                            "vendor": {"group": "Examples", "minutes": 1},
                        }
                        for name in ("fast", "good", "slow", "later")
                    ],
                }
            )
        )

    def report_of(self, command, exit_code=1):
        """Returns what `command` prints after the last run of CTest."""
        result = subprocess.run(
            command,
            shell=True,
            cwd=self.folder,
            env={"PATH": os.environ["PATH"]},
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        self.assertEqual(result.returncode, exit_code, result.stdout)
        return result.stdout.rpartition("Total Test time")[2]

    def test_gate_ends_with_failed_tests_and_commands_that_repeat_them(self):
        report = self.report_of(".ci/run")
        self.assertCountEqual(re.findall(r"^FAILED: (\w+)", report, re.MULTILINE), ["seeded", "cases"])
        self.assertRegex(report, r"wrong total.*\n.*A.Bad\n  Repeat: RC_PARAMS=seed=42 ./bookstore test")
        command = "BOOKSTORE_SEED=1 ./bookstore test '^seeded$' --suite fast"
        self.assertIn(f"drew 1\n  Repeat: {command}\n", report)
        self.assertIn("drew 1\n", self.report_of(command))

    def test_failures_are_reported_after_the_failed_build_of_a_later_suite(self):
        report = self.report_of("./bookstore test --suite slow --suite good --suite later")
        for expected in ("FAILED: hangs", "FAILED: database_start", "fixture failed: queries", "test --suite later"):
            self.assertIn(expected, report.partition("the build failed")[2])

    def test_successful_run_has_no_report(self):
        self.assertNotIn("failed", self.report_of("./bookstore test --suite good", exit_code=0).lower())

    def test_skipped_tests_and_cases_are_reported_with_their_reasons(self):
        report = self.report_of("./bookstore test --suite good", exit_code=0)
        self.assertCountEqual(
            re.findall("SKIPPED in (.*)", report),
            ["skips: set DATA", "partial: set CARDS", "partial: b.py:4: set BOOKS"],
        )

    def test_nightly_repeats_only_suites_that_have_not_passed_on_this_commit(self):
        def runs_of_good():
            return (self.folder / "build/nightly/record.tsv").read_text().count("good\t")

        commit = "git add -A && git -c user.name=Test -c user.email=test@example.com commit -m Change"
        self.report_of(f"printf 'build\\nTesting' >.gitignore && git init && {commit} && .ci/nightly good", exit_code=0)
        self.assertRegex(self.report_of(".ci/nightly --status"), r"fast +- +not run.*\ngood +\w{12} +passed +3 ")
        self.assertRegex(self.report_of(".ci/nightly"), r"(?s)\nfast +\w+ +FAILED.*\nlater +\w+ +FAILED")
        self.assertEqual(runs_of_good(), 1)
        self.report_of("touch new && .ci/nightly --status good")
        self.report_of(f"{commit} && .ci/nightly")
        self.assertEqual(runs_of_good(), 2)
        self.assertIn("no suite 'god'", self.report_of(".ci/nightly god", exit_code=64))


if __name__ == "__main__":
    unittest.main()
