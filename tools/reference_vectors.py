#!/usr/bin/env python3
"""Sets "ids" and "embedding" in JSON lines that have a "text", using sentence-transformers.

usage: tools/reference_vectors.py MODEL_FOLDER < cases.jsonl
needs: tools/embedding_peer.requirements.txt
"""

import json
import sys

from sentence_transformers import SentenceTransformer


def main():
    model = SentenceTransformer(sys.argv[1], device="cpu")
    for line in sys.stdin:
        text = json.loads(line)["text"]
        ids = model.tokenizer(text, truncation=True, max_length=model.max_seq_length)["input_ids"]
        embedding = [round(float(value), 4) for value in model.encode(text)]
        print(json.dumps({"text": text, "ids": ids, "embedding": embedding}, separators=(",", ":")))


if __name__ == "__main__":
    main()
