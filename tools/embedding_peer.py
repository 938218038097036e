#!/usr/bin/env python3
"""Runs the two baseline libraries as a child process of `./bookstore bench embedding --peer`.

usage: embedding_peer.py MODEL_FOLDER WORK_FOLDER THREADS

Reads one JSON request per line from stdin and writes one JSON response per line:
  {"engine": "torch"|"onnxruntime", "texts": ["…"], "show": N}
    -> {"seconds": S, "vectors": [the first N]}
All texts are encoded together: tokenized, padded in batches of 32 of similar length, pooled and
normalised. The first line it prints is {"torch": VERSION, "onnxruntime": VERSION}.
"""

import json
import os
import sys
import time
import warnings

MODEL, WORK, THREADS = sys.argv[1], sys.argv[2], int(sys.argv[3])
os.environ["OMP_NUM_THREADS"] = str(THREADS)
os.environ["TOKENIZERS_PARALLELISM"] = "false" if THREADS == 1 else "true"
os.environ["HF_HUB_OFFLINE"] = os.environ["TRANSFORMERS_OFFLINE"] = "1"

# The ONNX export warns about cases that do not apply here; the benchmark compares the vectors.
warnings.simplefilter("ignore")

import numpy
import onnxruntime
import sentence_transformers
import tokenizers
import torch
import transformers

TOKENS_MAX = 256
BATCH = 32

transformers.logging.set_verbosity_error()
transformers.utils.logging.disable_progress_bar()


class Torch:
    """sentence-transformers with its defaults: fp32, sorted by length, batches of 32."""

    def __init__(self):
        torch.set_num_threads(THREADS)
        torch.set_num_interop_threads(1)
        self.model = sentence_transformers.SentenceTransformer(MODEL, device="cpu")
        self.model.max_seq_length = TOKENS_MAX

    def encode(self, texts):
        return self.model.encode(texts, batch_size=BATCH, normalize_embeddings=True, show_progress_bar=False)


class OnnxRuntime:
    """The same network exported to ONNX, with all graph optimisations and padded batches."""

    def __init__(self):
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = THREADS
        options.inter_op_num_threads = 1
        options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_ENABLE_ALL
        self.session = onnxruntime.InferenceSession(self.export(), options, providers=["CPUExecutionProvider"])
        self.names = [given.name for given in self.session.get_inputs()]
        self.tokenizer = tokenizers.Tokenizer.from_file(os.path.join(MODEL, "tokenizer.json"))
        self.tokenizer.enable_truncation(TOKENS_MAX)
        self.tokenizer.enable_padding()

    def export(self):
        path = os.path.join(WORK, "model.onnx")
        if os.path.exists(path):
            return path
        model = transformers.AutoModel.from_pretrained(MODEL, attn_implementation="eager").eval()
        example = torch.ones(2, 8, dtype=torch.int64)
        dynamic = {0: "batch", 1: "tokens"}

        class LastHidden(torch.nn.Module):
            def __init__(self):
                super().__init__()
                self.model = model

            def forward(self, input_ids, attention_mask, token_type_ids):
                return self.model(
                    input_ids=input_ids, attention_mask=attention_mask, token_type_ids=token_type_ids
                ).last_hidden_state

        names = ["input_ids", "attention_mask", "token_type_ids"]
        torch.onnx.export(
            LastHidden(),
            (example, example, torch.zeros_like(example)),
            path + ".part",
            input_names=names,
            output_names=["last_hidden_state"],
            dynamic_axes=dict.fromkeys(names + ["last_hidden_state"], dynamic),
            opset_version=17,
            dynamo=False,
        )
        os.replace(path + ".part", path)
        return path

    def encode(self, texts):
        vectors = [None] * len(texts)
        order = sorted(range(len(texts)), key=lambda index: -len(texts[index]))
        for first in range(0, len(order), BATCH):
            batch = order[first : first + BATCH]
            encoded = self.tokenizer.encode_batch([texts[index] for index in batch])
            ids = numpy.array([one.ids for one in encoded], dtype=numpy.int64)
            mask = numpy.array([one.attention_mask for one in encoded], dtype=numpy.int64)
            given = {"input_ids": ids, "attention_mask": mask, "token_type_ids": numpy.zeros_like(ids)}
            hidden = self.session.run(None, {name: given[name] for name in self.names})[0]
            weights = mask[:, :, None].astype(numpy.float32)
            mean = (hidden * weights).sum(axis=1) / weights.sum(axis=1)
            mean /= numpy.linalg.norm(mean, axis=1, keepdims=True)
            for index, vector in zip(batch, mean):
                vectors[index] = vector
        return numpy.stack(vectors)


def main():
    # Libraries print to stdout, so redirect it to stderr and keep the original for responses.
    responses = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    engines = {"torch": Torch(), "onnxruntime": OnnxRuntime()}
    print(json.dumps({"torch": torch.__version__, "onnxruntime": onnxruntime.__version__}), file=responses)
    for line in sys.stdin:
        request = json.loads(line)
        started = time.perf_counter()
        with torch.inference_mode():
            vectors = engines[request["engine"]].encode(request["texts"])
        seconds = time.perf_counter() - started
        shown = [[float(x) for x in vector] for vector in vectors[: request["show"]]]
        print(json.dumps({"seconds": seconds, "vectors": shown}), file=responses)


if __name__ == "__main__":
    main()
