"""Runs the browser tests in tests/pages against a new platform."""
import os
import shutil
import subprocess

import pytest
from conftest import ROOT

PAGES = ROOT / "tests" / "pages"


@pytest.mark.skipif(not shutil.which("npm"), reason="the browser tests need Node.js")
def test_storefront_and_console_work_in_a_browser(platform, pytestconfig):
    subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=PAGES, check=True)
    files = sorted(path.name for path in PAGES.glob("*.test.js"))
    if pytestconfig.getoption("slice"):
        files.remove("layout.test.js")  # It takes as long as all other files together.
        files = files[int(pytestconfig.getoption("seed")) % 4::4]
    platform.up("--fault-injection")
    environment = {"BOOKSTORE_URL": platform.url, "BOOKSTORE_TOKEN_FILE": str(platform.state / "admin.token")}
    subprocess.run(["npm", "test", "--silent", "--", *files], cwd=PAGES, env=os.environ | environment, check=True)
