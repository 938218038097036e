"""Runs the browser tests in tests/pages against a new platform."""

import pytest

from support.browser_tests import PAGES, needs_playwright, run_browser_tests
from support.platforms import temporary_platform


def pytest_generate_tests(metafunc):
    """Makes each file a test, so that an interrupted run still shows the results so far."""
    files = sorted(path.name for path in PAGES.glob("*.test.js"))
    if metafunc.config.getoption("slice"):
        files.remove("layout.test.js")  # It takes several times as long as most other files.
        files.remove("browsers.test.js")  # It needs Firefox.
        files = files[int(metafunc.config.getoption("seed")) % 4 :: 4]
    metafunc.parametrize("file", files)


# All the files together would sell out the sample books. The few of a slice share a shop, to save time.
@pytest.fixture(scope=lambda fixture_name, config: "module" if config.getoption("slice") else "function")
def shop():
    for platform in temporary_platform():
        platform.up("--fault-injection")
        yield platform


@needs_playwright
def test_storefront_and_console_work_in_a_browser(shop, file):
    run_browser_tests(shop, file)
