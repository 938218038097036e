"""A minimal fraud model."""

import json


def import_model(shop, tmp_path, version):
    file = tmp_path / "model.json"
    file.write_text(
        json.dumps(
            {
                "version": version,
                "review_from": 0.5,
                "reject_from": 0.9,
                "intercept": -9,
                "calibration": {"slope": 1, "intercept": 0},
                "trained_on": {"first_ms": 0, "last_ms": 1, "orders": 9000, "frauds": 40},
                "terms": [
                    {"feature": "amount", "transform": "log", "minimum": 0, "maximum": 500, "centre": 0, "weight": 0.5}
                ],
            }
        )
    )
    shop.run("fraud", "models", "import", file)
