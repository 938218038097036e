"""Runs the browser tests in tests/pages against a new platform."""
import os
import shutil
import subprocess

import pytest
from conftest import ROOT, temporary_platform

PAGES = ROOT / "tests" / "pages"


def pytest_generate_tests(metafunc):
    """Makes each file a test, so that an interrupted run still shows the results so far."""
    files = sorted(path.name for path in PAGES.glob("*.test.js"))
    if metafunc.config.getoption("slice"):
        files.remove("layout.test.js")  # It takes several times as long as most other files.
        files = files[int(metafunc.config.getoption("seed")) % 4::4]
    metafunc.parametrize("file", files)


@pytest.fixture(scope="module")
def shop():
    subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=PAGES, check=True)
    for platform in temporary_platform():
        platform.up("--fault-injection")
        yield platform


@pytest.mark.skipif(not shutil.which("npm"), reason="the browser tests need Node.js")
def test_storefront_and_console_work_in_a_browser(shop, file):
    environment = {"BOOKSTORE_URL": shop.url, "BOOKSTORE_TOKEN_FILE": str(shop.state / "admin.token")}
    subprocess.run(["npm", "test", "--silent", "--", file], cwd=PAGES, env=os.environ | environment, check=True)
