"""Runs the Playwright tests in tests/pages."""

import functools
import os
import shutil
import subprocess

import pytest

from support.paths import ROOT

PAGES = ROOT / "tests" / "pages"


def node_runs_playwright():
    """Debian 12's Node.js 18 builds the pages, but Playwright needs version 20."""
    return bool(shutil.which("npm")) and int(subprocess.check_output(["node", "--version"])[1:].split(b".")[0]) >= 20


needs_playwright = pytest.mark.skipif(not node_runs_playwright(), reason="the browser tests need Node.js 20")


@functools.cache
def _install():
    subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=PAGES, check=True)


def run_browser_tests(platform, *files, **variables):
    """Runs the files against the platform, with further environment variables."""
    _install()
    variables = {"BOOKSTORE_URL": platform.url, "BOOKSTORE_TOKEN_FILE": str(platform.state / "admin.token")} | variables
    subprocess.run(["npm", "test", "--silent", "--", *files], cwd=PAGES, env=os.environ | variables, check=True)
