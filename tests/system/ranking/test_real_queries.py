"""Search quality on queries that real people wrote, in a catalogue of 3,000 books."""

import gzip

from outside_data import SEARCH_DATA, needs_real_queries


@needs_real_queries
def test_shop_beats_keywords_and_model_on_names_and_plots(shop, tmp_path):
    catalogue = tmp_path / "catalogue.csv"
    catalogue.write_bytes(gzip.decompress((SEARCH_DATA / "catalogue.csv.gz").read_bytes()))
    shop.run("import", catalogue, "--only")
    groups = shop.json("bench", "search", "--queries", SEARCH_DATA / "queries-tune.tsv")["files"][0]["groups"]
    for kind, ndcg_min in {"title": 0.99, "title+author": 0.99, "extra-word": 0.97, "plot": 0.305}.items():
        ndcg = {method: interval["mean"] for method, interval in groups[f"kind {kind}"]["ndcg10"].items()}
        assert ndcg["hybrid"] == max(ndcg.values()) >= ndcg_min, (kind, ndcg)
