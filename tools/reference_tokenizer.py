#!/usr/bin/env python3
"""Converts texts to token ids with the reference tokenizer, for `./bookstore check tokenizer`.

usage: reference_tokenizer.py MODEL_FOLDER        (stdin and stdout carry frames, see below)
       reference_tokenizer.py MODEL_FOLDER --cases  (adds "ids" to JSON lines that have a "text")
needs: tools/reference_tokenizer.requirements.txt

A request is little-endian: u32 flags, u32 maximum ids per text, u32 number of texts, then each text
as u32 length and UTF-8. The response has, per text, a u32 id count and the ids as i32. Flags:
  1  treat special tokens in a text as plain text
  2  configure the normaliser from the flags below instead of from the model
  4, 8, 16  lower case, strip accents, space Chinese characters
"""

import array
import json
import os
import struct
import sys

os.environ.setdefault("TOKENIZERS_PARALLELISM", "true")

from tokenizers import Tokenizer
from tokenizers.models import WordPiece
from tokenizers.normalizers import BertNormalizer
from tokenizers.pre_tokenizers import BertPreTokenizer
from tokenizers.processors import TemplateProcessing

SPECIALS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"]


def hide_special_pieces(description):
    """A unigram vocabulary contains the special tokens and would match them in plain text. No word has a space."""
    specials = {token["content"] for token in description["added_tokens"]}
    for entry in description["model"]["vocab"]:
        if entry[0] in specials:
            entry[0] = " " + entry[0]


def load(folder, specials_as_text):
    path = os.path.join(folder, "tokenizer.json")
    if os.path.exists(path):
        with open(path, encoding="utf-8") as file:
            description = json.load(file)
        if not specials_as_text or description["model"].get("type") != "Unigram":
            return Tokenizer.from_file(path)
        hide_special_pieces(description)
        return Tokenizer.from_str(json.dumps(description))
    with open(os.path.join(folder, "vocab.txt"), encoding="utf-8", newline="\n") as file:
        vocabulary = {line.rstrip("\r\n"): number for number, line in enumerate(file)}
    tokenizer = Tokenizer(WordPiece(vocabulary, unk_token="[UNK]"))
    tokenizer.normalizer = BertNormalizer()
    tokenizer.pre_tokenizer = BertPreTokenizer()
    tokenizer.add_special_tokens(SPECIALS)
    tokenizer.post_processor = TemplateProcessing(
        single="[CLS] $A [SEP]", special_tokens=[(name, vocabulary[name]) for name in ("[CLS]", "[SEP]")]
    )
    return tokenizer


class Reference:
    """Caches one tokenizer per combination of flags."""

    def __init__(self, folder):
        self.folder = folder
        self.by_flags = {}

    def get(self, flags, length):
        if flags not in self.by_flags:
            tokenizer = load(self.folder, bool(flags & 1))
            tokenizer.no_padding()
            tokenizer.encode_special_tokens = bool(flags & 1)
            if flags & 2:
                tokenizer.normalizer = BertNormalizer(
                    clean_text=True,
                    lowercase=bool(flags & 4),
                    strip_accents=bool(flags & 8),
                    handle_chinese_chars=bool(flags & 16),
                )
            self.by_flags[flags] = tokenizer
        tokenizer = self.by_flags[flags]
        tokenizer.enable_truncation(length)
        return tokenizer


def read(count):
    data = sys.stdin.buffer.read(count)
    if len(data) < count:
        sys.exit(0 if not data else "truncated request")
    return data


def serve(reference):
    while True:
        flags, length, count = struct.unpack("<3I", read(12))
        texts = [read(struct.unpack("<I", read(4))[0]).decode() for _ in range(count)]
        for encoding in reference.get(flags, length).encode_batch_fast(texts):
            ids = array.array("i", encoding.ids)
            sys.stdout.buffer.write(struct.pack("<I", len(ids)) + ids.tobytes())
        sys.stdout.buffer.flush()


def fill_cases(reference):
    for line in sys.stdin:
        case = json.loads(line)
        for name, flags in (("ids", 0), ("ids_as_text", 1)):
            ids = reference.get(flags, 256).encode(case["text"]).ids
            if name == "ids" or ids != case["ids"]:
                case[name] = ids
        print(json.dumps(case))


def main():
    reference = Reference(sys.argv[1])
    if sys.argv[2:] == ["--cases"]:
        fill_cases(reference)
    else:
        serve(reference)


if __name__ == "__main__":
    main()
