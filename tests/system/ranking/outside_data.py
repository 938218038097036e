"""The data sets that are not part of this repository."""

import os
import pathlib

import pytest

from support.paths import ROOT

DATA = pathlib.Path(os.environ.get("BOOKSTORE_RANKING_DATA") or ROOT.parent / "shared" / "ranking" / "data").resolve()

SEARCH_DATA = DATA.parent / "search"


def _needs(source, *files):
    return pytest.mark.skipif(
        not all((DATA / file).exists() for file in files),
        reason=(
            f"set BOOKSTORE_RANKING_DATA to a folder with {' and '.join(files)}, made from {source}; "
            "see tests/README.md#outside-data"
        ),
    )


needs_goodbooks = _needs(
    "https://github.com/zygmuntz/goodbooks-10k", "goodbooks-books.csv.gz", "goodbooks-events.csv.gz"
)
needs_retail = _needs("https://doi.org/10.24432/C5BW33", "retail-items.csv.gz", "retail-orders.csv.gz")
needs_handbook = _needs("https://github.com/Fraud-Detection-Handbook/simulated-data-raw", "handbook.csv.gz")
needs_real_queries = _needs(
    "the sources in docs/search.md#real-queries", "../search/catalogue.csv.gz", "../search/queries-tune.tsv"
)
needs_queries = _needs("your own queries in the format of bench/search/multilingual.tsv", "queries.tsv")
