#!/usr/bin/env python3
"""Writes the small SentencePiece model of the tokenizer's unit tests and fuzzer.

usage: tools/make_test_sentencepiece.py > src/lib/embedding/testdata/tiny_sentencepiece.model
needs: pip install sentencepiece protobuf
"""

import io
import string
import sys
import tempfile

import sentencepiece
from sentencepiece import sentencepiece_model_pb2

# A few rules of nmt_nfkc.
RULES = {
    "\x01": "",
    "\t": " ",
    "\n": " ",
    "\u00a0": " ",
    "\ufffd": " ",
    "\u2581": " ",
    "\u00aa": "a",
    "\uff21": "A",
    "\uff1c": "<",
    "e\u0301": "\u00e9",
    "e\u0323": "\u1eb9",
    "e\u0323\u0302": "\u1ec7",
    "\u304b\u3099": "\u304c",
}
PIECES = [
    "\u2581",
    "\u2581book",
    "\u2581the",
    "shop",
    "666",
    "66",
    *string.ascii_lowercase,
    *"A6</>\u00e9\u1eb9\u1ec7\u0301\u0302\u304b\u304c\u3099",
]


def compile_rules():
    """Only the trainer can compile normalisation rules, so this returns a trained model."""
    model = io.BytesIO()
    with tempfile.NamedTemporaryFile("w") as rules:
        for rule in RULES.items():
            print(*(" ".join(f"{ord(c):X}" for c in side) for side in rule), sep="\t", file=rules, flush=True)
        sentencepiece.SentencePieceTrainer.train(
            sentence_iterator=iter(["a b"]),
            model_writer=model,
            vocab_size=6,
            normalization_rule_tsv=rules.name,
            minloglevel=2,
        )
    return sentencepiece_model_pb2.ModelProto.FromString(model.getvalue())


def main():
    model = compile_rules()
    model.normalizer_spec.ClearField("normalization_rule_tsv")
    del model.pieces[3:]
    for number, piece in enumerate(PIECES):
        model.pieces.add(piece=piece, score=-5 - number / 7)
    sys.stdout.buffer.write(model.SerializeToString())


if __name__ == "__main__":
    main()
