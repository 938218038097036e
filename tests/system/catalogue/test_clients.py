"""Lints the OpenAPI document that a platform serves, generates clients from it, and runs them."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import urllib.request
import uuid

import pytest

from support.fraud_model import import_model
from support.fulfilment_client import running_shop
from support.installation import pinned_packages
from support.paths import ROOT
from support.shop_client import admin_token
from support.stripe_doubles import localstripe
from support.stripe_shop import WEBHOOK_SECRET, stripe_shop

PINNED = ROOT / "tools" / "pinned.sh"
CLIENTS = pathlib.Path(__file__).parent / "clients"
MODULES = ROOT / "web" / "node_modules"  # Installed when the pages are built.


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    # By default, an order skips fraud detection or goes to review if that is slow.
    policy = json.loads((ROOT / "data/failure_policy.json").read_text())
    policy["calls"]["fraud"]["checkout"]["fallback"] = "refuse"
    file = tmp_path_factory.mktemp("policy") / "policy.json"
    file.write_text(json.dumps(policy))
    with running_shop("--fault-injection", "--failure-policy", file) as platform:
        yield platform


@pytest.fixture
def run(shop, tmp_path):
    """Runs a command in a folder that has the document as openapi.json, and returns its output."""
    urllib.request.urlretrieve(f"{shop.url}/openapi.json", tmp_path / "openapi.json")
    path = os.pathsep.join(
        [str(pinned_packages("clients.requirements.txt")), str(MODULES / ".bin"), os.environ["PATH"]]
    )
    environment = {name: value for name, value in os.environ.items() if name != "GOROOT"} | {
        "PATH": path,
        "PYTHONPATH": f"{tmp_path}:{ROOT / 'tests' / 'system'}",
        "PYTHONDONTWRITEBYTECODE": "1",
    }

    def run_command(*command):
        result = subprocess.run(
            command, cwd=tmp_path, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        if result.returncode == 77:
            pytest.skip(result.stdout)
        assert result.returncode == 0, result.stdout[-4000:]
        return result.stdout

    return run_command


def assert_places_an_order(run, shop, *program):
    document = json.load(urllib.request.urlopen(f"{shop.url}/openapi.json"))
    order = document["components"]["schemas"]["CheckoutRequest"]["examples"][0]
    order["customer"]["email"] = f"{uuid.uuid4().hex[:8]}@example.org"
    order["shipping_address"] = order["billing_address"] | {"name": "Mary Somerville"}
    token = admin_token(shop)
    result = json.loads(run(*program, shop.url, token, json.dumps(order)).splitlines()[-1])
    assert result["total"] == result["price"] > 0
    with urllib.request.urlopen(f"{shop.url}/v1/orders/{result['id']}") as response:
        assert json.load(response)["status"] in ("accepted", "executing", "completed")


def compile_typescript(run, folder, source):
    """Checks the types of a program and of the generated code, and bundles them as client.mjs."""
    shutil.copy(CLIENTS / source, folder / "client.ts")
    (folder / "node_modules").symlink_to(MODULES)
    run(
        "tsc",
        "--strict",
        "--noEmit",
        "--target",
        "es2022",
        "--module",
        "esnext",
        "--moduleResolution",
        "bundler",
        "--types",
        "react",
        "client.ts",
    )
    run("esbuild", "client.ts", "--bundle", "--format=esm", "--outfile=client.mjs")


def test_openapi_python_client_generates_every_schema_and_orders(run, shop):
    output = run("openapi-python-client", "generate", "--path", "openapi.json", "--meta", "none")
    assert "Unable to process schema" not in output and "will not be generated" not in output, output
    assert_places_an_order(run, shop, "python", CLIENTS / "python_client.py")


def test_openapi_generator_python_client_calls_every_operation(run, shop, tmp_path):
    run(
        "openapi-generator-cli",
        "generate",
        "-i",
        "openapi.json",
        "-g",
        "python",
        "--additional-properties",
        "generateSourceCodeOnly=true",
    )
    assert_places_an_order(run, shop, "python", CLIENTS / "generator_client.py")

    import_model(shop, tmp_path, "m1")
    shop.run("fraud", "promote", "m1", "--force")  # The API promotes only a proven model, or the active one.
    with localstripe() as double, stripe_shop(double) as stripe:
        output = run(
            "python",
            CLIENTS / "every_operation.py",
            shop.url,
            admin_token(shop),
            "m1",
            stripe.platform.url,
            WEBHOOK_SECRET,
        )
    paths = json.loads((tmp_path / "openapi.json").read_text())["paths"]
    assert set(json.loads(output.splitlines()[-1])) == {
        re.sub("(?=[A-Z])", "_", operation["operationId"]).lower()
        for operations in paths.values()
        for operation in operations.values()
    }


def test_openapi_generator_go_client_compiles(run):
    run("openapi-generator-cli", "generate", "-i", "openapi.json", "-g", "go")
    run("env", "CGO_ENABLED=0", "GOTOOLCHAIN=local", PINNED, "go", "build", ".")


def test_successful_responses_of_an_operation_have_one_schema(shop):
    """The Go client decodes all of them as the first."""
    for operations in json.load(urllib.request.urlopen(f"{shop.url}/openapi.json"))["paths"].values():
        for operation in operations.values():
            bodies = [
                response.get("content", {}).get("application/json")
                for status, response in operation["responses"].items()
                if status.startswith("2")
            ]
            assert len({json.dumps(body["schema"]) for body in bodies if body}) <= 1, operation["operationId"]


def test_redocly_reports_no_error(run):
    run("cp", CLIENTS / "package.json", CLIENTS / "package-lock.json", ".")
    run("npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
    run(
        "env",
        "REDOCLY_TELEMETRY=off",
        "REDOCLY_SUPPRESS_UPDATE_NOTICE=true",
        PINNED,
        "node",
        "node_modules/.bin/redocly",
        "lint",
        "--format=stylish",
        "openapi.json",
    )


def test_openapi_typescript_client_orders(run, shop, tmp_path):
    run("openapi-typescript", "openapi.json", "--output", "generated.d.ts")
    compile_typescript(run, tmp_path, "fetch_client.ts")
    assert_places_an_order(run, shop, "node", "client.mjs")


def test_openapi_generator_typescript_client_orders(run, shop, tmp_path):
    run("openapi-generator-cli", "generate", "-i", "openapi.json", "-g", "typescript-fetch", "-o", "generated")
    compile_typescript(run, tmp_path, "generator_client.ts")
    assert_places_an_order(run, shop, "node", "client.mjs")
