"""Options and fixtures for the scenarios that start a whole platform with ./bookstore."""

import pytest

pytest.register_assert_rewrite("support")

from support.platforms import run_bookstore, temporary_platform


def pytest_addoption(parser):
    parser.addoption("--slice", action="store_true", help="run the short version that CI runs")
    parser.addoption("--seed", default="1", help="seed of the randomized scenarios")


def pytest_configure(config):
    config.addinivalue_line("markers", "long: not part of a run with --slice")


def pytest_collection_modifyitems(config, items):
    if config.getoption("slice"):
        config.hook.pytest_deselected(items=[item for item in items if item.get_closest_marker("long")])
        items[:] = [item for item in items if not item.get_closest_marker("long")]


@pytest.fixture
def bookstore():
    return run_bookstore


@pytest.fixture
def platform():
    """A platform that is not started yet. It is stopped and deleted after the test."""
    yield from temporary_platform()


@pytest.fixture(scope="module")
def shop():
    """A platform with default options that runs for all tests of a file."""
    for platform in temporary_platform():
        platform.up()
        yield platform
