"""Generates clients from the OpenAPI document that a platform serves, and places an order with each."""
import json
import os
import pathlib
import shutil
import subprocess
import urllib.request
import uuid

import pytest
from conftest import ROOT, pinned_packages

CLIENTS = pathlib.Path(__file__).parent / "clients"
MODULES = ROOT / "web" / "node_modules"  # Installed when the pages are built.


@pytest.fixture
def run(shop, tmp_path):
    """Runs a command in a folder that has the document as openapi.json, and returns its output."""
    urllib.request.urlretrieve(f"{shop.url}/openapi.json", tmp_path / "openapi.json")
    path = os.pathsep.join([str(pinned_packages("clients.requirements.txt")), str(MODULES / ".bin"), os.environ["PATH"]])

    def run_command(*command):
        result = subprocess.run(command, cwd=tmp_path, env=os.environ | {"PATH": path, "PYTHONPATH": str(tmp_path)},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert result.returncode == 0, result.stdout[-4000:]
        return result.stdout

    return run_command


def assert_places_an_order(run, shop, *program):
    document = json.load(urllib.request.urlopen(f"{shop.url}/openapi.json"))
    order = document["components"]["schemas"]["CheckoutRequest"]["examples"][0]
    order["customer"]["email"] = f"{uuid.uuid4().hex[:8]}@example.org"
    order["shipping_address"] = order["billing_address"] | {"name": "Mary Somerville"}
    token = (shop.state / "admin.token").read_text().strip()
    result = json.loads(run(*program, shop.url, token, json.dumps(order)).splitlines()[-1])
    assert result["total"] == result["price"] > 0
    with urllib.request.urlopen(f"{shop.url}/v1/orders/{result['id']}") as response:
        assert json.load(response)["status"] in ("accepted", "executing", "completed")


def compile_typescript(run, folder, source):
    """Checks the types of a program and of the generated code, and bundles them as client.mjs."""
    shutil.copy(CLIENTS / source, folder / "client.ts")
    (folder / "node_modules").symlink_to(MODULES)
    run("tsc", "--strict", "--noEmit", "--target", "es2022", "--module", "esnext", "--moduleResolution", "bundler",
        "--types", "react", "client.ts")
    run("esbuild", "client.ts", "--bundle", "--format=esm", "--outfile=client.mjs")


def test_openapi_python_client_generates_every_schema_and_orders(run, shop):
    output = run("openapi-python-client", "generate", "--path", "openapi.json", "--meta", "none")
    assert "Unable to process schema" not in output and "will not be generated" not in output, output
    assert_places_an_order(run, shop, "python", CLIENTS / "python_client.py")


def test_openapi_generator_python_client_orders(run, shop):
    run("openapi-generator-cli", "generate", "-i", "openapi.json", "-g", "python",
        "--additional-properties", "generateSourceCodeOnly=true")
    assert_places_an_order(run, shop, "python", CLIENTS / "generator_client.py")


def test_openapi_typescript_client_orders(run, shop, tmp_path):
    run("openapi-typescript", "openapi.json", "--output", "generated.d.ts")
    compile_typescript(run, tmp_path, "fetch_client.ts")
    assert_places_an_order(run, shop, "node", "client.mjs")


def test_openapi_generator_typescript_client_orders(run, shop, tmp_path):
    run("openapi-generator-cli", "generate", "-i", "openapi.json", "-g", "typescript-fetch", "-o", "generated")
    compile_typescript(run, tmp_path, "generator_client.ts")
    assert_places_an_order(run, shop, "node", "client.mjs")
