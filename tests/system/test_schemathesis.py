"""Runs Schemathesis on every operation of the OpenAPI document that a platform serves."""

import json
import os
import subprocess
import urllib.request
import uuid

import pytest

from support.installation import pinned_packages
from support.paths import ROOT
from support.shop_client import admin_token

HERE = ROOT / "tests" / "system"


@pytest.fixture
def schemathesis():
    """The path of the pinned Schemathesis, which is installed into .cache on first use."""
    return pinned_packages("schemathesis.requirements.txt") / "schemathesis"


def new_customer_token(url):
    """Places the document's example order and returns the token of its customer."""
    document = json.load(urllib.request.urlopen(f"{url}/openapi.json"))
    order = document["components"]["schemas"]["CheckoutRequest"]["examples"][0]
    headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
    request = urllib.request.Request(f"{url}/v1/checkout", json.dumps(order).encode(), headers)
    return json.load(urllib.request.urlopen(request))["customer_token"]


def test_responses_match_the_document_and_no_process_crashes(schemathesis, platform, pytestconfig, tmp_path):
    platform.up()
    url = f"http://127.0.0.1:{platform.port}"
    environment = {
        "CUSTOMER_TOKEN": new_customer_token(url),
        "OPERATOR_TOKEN": admin_token(platform),
        "SCHEMATHESIS_HOOKS": "schemathesis_checks",
        "PYTHONPATH": str(HERE),
        "PYTHONDONTWRITEBYTECODE": "1",
    }
    examples = "8" if pytestconfig.getoption("slice") else "100"
    subprocess.run(
        [
            schemathesis,
            "--config-file",
            HERE / "schemathesis.toml",
            "run",
            f"{url}/openapi.json",
            "--seed",
            pytestconfig.getoption("seed"),
            "--max-examples",
            examples,
            "--workers",
            "1",
            "--no-color",
        ],
        cwd=tmp_path,
        env=os.environ | environment,
        check=True,
    )
    assert [service["name"] for service in platform.json("status")["services"] if service.get("restarts")] == []
