"""Tests when web.sh installs packages and how it fails, with fakes of node and npm."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parent
SCRIPT = """
source "$0/log.sh"; source "$0/web.sh"
need_tools() { die "need_tools $*"; }
node() { echo "${FAKE_VERSION:-v18.0.0}"; }
npm() {
  [[ $1 == ci ]] || return 0
  echo "$1 $2" >>"$ROOT/calls"
  [[ -z ${FAKE_ERROR:-} ]] || { echo "npm error code $FAKE_ERROR"; return 1; }
  echo "${FAKE_WARNING:-}"
  mkdir -p node_modules/.bin
  echo "exit ${FAKE_ESBUILD_STATUS:-0}" >node_modules/.bin/esbuild
  chmod +x node_modules/.bin/esbuild
  touch node_modules/.package-lock.json
}
"""


class BuildWebTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "web").mkdir()
        self.lock = self.root / "web" / "package-lock.json"
        self.lock.write_text("first")

    def build(self, error=None, command="build_web", **variables):
        """Expects success or the given error, and returns whether packages were installed."""
        (self.root / "calls").write_text("")
        result = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", SCRIPT + command, TOOLS],
            capture_output=True,
            text=True,
            env=os.environ | {"ROOT": str(self.root)} | variables,
        )
        self.assertEqual(result.returncode, 1 if error else 0, result.stderr)
        self.assertIn(error or "building the web pages", result.stderr.splitlines()[-1])
        return (self.root / "calls").read_text() == "ci --ignore-scripts\n"

    def test_installs_only_when_the_content_of_the_lock_changes(self):
        self.assertTrue(self.build())
        self.lock.touch()
        self.assertFalse(self.build())
        self.lock.write_text("second")
        self.assertTrue(self.build())

    def test_failed_installation_is_explained_and_repeated_even_for_the_previous_lock(self):
        self.build()
        for code, error in (
            ("ENOTFOUND", "network"),
            ("ENOSPC", "disk is full"),
            ("EINTEGRITY", "hash"),
            ("SIGINT", "interrupted"),
        ):
            self.lock.write_text("second")
            self.build(error, FAKE_ERROR=code)
            self.lock.write_text("first")
            self.assertTrue(self.build())

    def test_incomplete_installation_is_repeated_although_npm_succeeds(self):
        self.build("disk is full", FAKE_WARNING="npm warn tar TAR_ENTRY_ERROR ENOSPC")
        self.build("download failed", FAKE_ESBUILD_STATUS="1")
        self.assertTrue(self.build())

    def test_installation_by_a_developer_is_kept_until_the_lock_changes(self):
        self.assertFalse(self.build(command='(cd "$ROOT/web"; npm ci --ignore-scripts); : >"$ROOT/calls"; build_web'))
        self.lock.write_text("second")
        self.assertTrue(self.build())

    def test_old_node_is_rejected_before_a_download(self):
        self.assertFalse(self.build("Node.js 18 or later", FAKE_VERSION="v16.20.2"))

    def test_node_is_installed_if_either_program_is_absent(self):
        for program in ("node", "npm"):
            self.build("need_tools nodejs npm", f"unset -f {program}; PATH=$ROOT; ensure_node")


if __name__ == "__main__":
    unittest.main()
