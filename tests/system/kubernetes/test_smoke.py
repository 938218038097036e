"""The chart on a cluster of one node."""

import pytest

from load import Load
from release import NAME, Release
from waiting import wait_for


@pytest.mark.smoke
def test_installed_chart_passes_helm_test_and_sells_books(cluster, namespace, images, tmp_path):
    release = Release(cluster, namespace, images, tmp_path)
    with release.diagnosed():
        release.create_secrets()
        release.install()
        release.helm("test", NAME)
        release.stock_books()
        with Load(release).running() as load:
            wait_for(lambda: load.prompt_since(0) >= 50, "50 orders")
        print(load.summary())
        release.check_orders(load.checkouts)
