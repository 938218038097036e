"""The multilingual model: its download, token ids, vectors and resident memory."""

import hashlib
import json
import math
import os
import pathlib
import random
import re
import subprocess

import pytest

from support.paths import ROOT
from support.platforms import bookstore_command

# Written by tools/reference_vectors.py.
GOLDEN = ROOT / "src/lib/embedding/testdata/multilingual_vectors.jsonl"


def ensure_model(root, **environment):
    script = "source tools/log.sh; source tools/download.sh; source tools/model.sh; ensure_multilingual_model"
    return subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script],
        cwd=ROOT,
        text=True,
        stderr=subprocess.PIPE,
        env={**os.environ, "ROOT": str(root), **environment},
    )


@pytest.fixture(scope="module")
def model():
    result = ensure_model(ROOT)
    assert result.returncode == 0, result.stderr
    return ROOT / ".cache/model-multilingual"


class Hub:
    """A project root that pins one small file, and a folder that serves it."""

    def __init__(self, root):
        self.root = root
        revision = re.search(r"^MULTILINGUAL_REVISION=(.*)", (ROOT / "tools/model.sh").read_text(), re.MULTILINE)[1]
        self.served = root / "hub" / revision / "folder/weights"
        self.served.parent.mkdir(parents=True)
        self.served.write_text("pinned")
        (root / "tools").mkdir()
        (root / "tools/multilingual_model.sha256").write_text(
            f"{hashlib.sha256(b'pinned').hexdigest()}  folder/weights\n"
        )
        self.downloaded = root / ".cache/model-multilingual/folder/weights"

    def download(self):
        return ensure_model(self.root, HF_ENDPOINT=(self.root / "hub").as_uri())


def test_download_with_wrong_checksum_fails_and_leaves_no_file(tmp_path):
    hub = Hub(tmp_path)
    hub.served.write_text("altered")
    result = hub.download()
    assert result.returncode == 1
    assert "does not match the pinned SHA-256" in result.stderr
    assert not [path for path in (tmp_path / ".cache").rglob("*") if path.is_file()]
    assert not (tmp_path / ".cache/model-multilingual").exists()


def test_damaged_model_is_downloaded_again_and_intact_model_is_not(tmp_path):
    hub = Hub(tmp_path)
    assert hub.download().returncode == 0
    hub.downloaded.write_text("damaged")
    assert hub.download().returncode == 0
    assert hub.downloaded.read_text() == "pinned"
    hub.served.unlink()
    assert hub.download().returncode == 0


def test_token_ids_equal_reference_on_100000_lines(bookstore):
    report = json.loads(
        bookstore("check", "tokenizer", "--multilingual", "--lines", 100_000, "--code-point-step", 16, "--json")
    )
    assert report["kinds"][0]["compared"] == 100_000
    assert report["different"] == 0


def cosine(a, b):
    return sum(x * y for x, y in zip(a, b, strict=True)) / math.hypot(*a) / math.hypot(*b)


@pytest.mark.parametrize("precision, cosine_min", [("fp32", 0.99999), ("int8", 0.99)])
def test_ids_and_vectors_match_sentence_transformers(bookstore, model, precision, cosine_min):
    output = bookstore("embed", "--model", model, "--precision", precision, "--input", GOLDEN)
    for line, expected_line in zip(output.splitlines(), GOLDEN.read_text().splitlines(), strict=True):
        actual, expected = json.loads(line), json.loads(expected_line)
        assert actual["ids"] == expected["ids"], expected["text"]
        assert cosine(actual["embedding"], expected["embedding"]) >= cosine_min, expected["text"]


def test_process_stays_below_250_megabytes_after_queries_from_the_whole_vocabulary(model):
    vocabulary = json.loads((model / "tokenizer.json").read_text())["model"]["vocab"]
    words = [piece[1:] for piece, _ in vocabulary if piece.startswith("\u2581")]
    generator = random.Random(1)
    with subprocess.Popen(
        [*bookstore_command(), "embed", "--model", model], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        for _ in range(300):
            print(json.dumps({"text": " ".join(generator.sample(words, 20))}), file=process.stdin, flush=True)
            assert process.stdout.readline()
        status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    resident_bytes = int(re.search(r"VmRSS:\s*(\d+) kB", status)[1]) * 1024
    print(f"resident: {resident_bytes / 1e6:.0f} MB")
    assert 80e6 < resident_bytes <= 250e6  # The layer weights alone take 85 MB.
