# shellcheck shell=bash
# Downloads the embedding models from Hugging Face: all-MiniLM-L6-v2 and, for multilingual search,
# paraphrase-multilingual-MiniLM-L12-v2. Each is pinned by revision and by the hash of each file.
# HF_ENDPOINT selects another host, as it does for Hugging Face's own tools.

MODEL_REVISION=sentence-transformers/all-MiniLM-L6-v2/resolve/1110a243fdf4706b3f48f1d95db1a4f5529b4d41
MULTILINGUAL_REVISION=sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2/resolve/e8f8c211226b894fcb81acc59f3b34ba3efd5f42
MULTILINGUAL_DIR=$ROOT/.cache/model-multilingual

MODEL_DIR=''  # output: folder with model.safetensors, vocab.txt, tokenizer.json, config.json
# shellcheck disable=SC2034  # used by ./bookstore
MODEL_OPTIONS=()  # output: model arguments for the CLI

ensure_model() {
  if [[ -n $MODEL ]]; then
    MODEL_DIR=$(readlink -f -- "$MODEL") || die "--model $MODEL: no such folder"
    check_own_model
    MODEL_OPTIONS=(--model "$MODEL_DIR" --own-model)
    return
  fi
  MODEL_DIR=$ROOT/.cache/model
  # shellcheck disable=SC2034
  MODEL_OPTIONS=(--model "$MODEL_DIR")
  if [[ ! -d $MODEL_DIR ]]; then
    log "fetching the embedding model (92 MB)"
    fetch_model "$MODEL_REVISION" "$ROOT/tools/model.sha256" "$MODEL_DIR" ", or pass --model DIR"
  fi
  matches_hashes "$MODEL_DIR" "$ROOT/tools/model.sha256" ||
    die "the model in $MODEL_DIR does not match the pinned hashes; remove the folder to fetch it again, or pass another with --model DIR"
}

# Only catches a mistyped path early. The model loader validates the contents.
check_own_model() {
  [[ -r $MODEL_DIR/config.json || -r $MODEL_DIR/modules.json ]] ||
    die "--model $MODEL: not a sentence-transformers folder; it has neither config.json nor modules.json"
}

# Downloads the multilingual model unless MULTILINGUAL_DIR already has it. On failure, prints the
# reason, leaves no MULTILINGUAL_DIR and returns 1.
ensure_multilingual_model() {
  local hashes=$ROOT/tools/multilingual_model.sha256
  if [[ -d $MULTILINGUAL_DIR ]]; then
    matches_hashes "$MULTILINGUAL_DIR" "$hashes" && return
    log "the model in $MULTILINGUAL_DIR does not match the pinned hashes and will be replaced"
    rm -rf -- "$MULTILINGUAL_DIR"
  fi
  log "fetching the multilingual model (485 MB)"
  (fetch_model "$MULTILINGUAL_REVISION" "$hashes" "$MULTILINGUAL_DIR" '')
}

# matches_hashes DIR HASHES
matches_hashes() {
  (cd -- "$1" && sha256sum --quiet --check "$2") >/dev/null 2>&1
}

# fetch_model REVISION HASHES DIR ADVICE: downloads into a temporary folder and renames it to DIR when
# it is complete. Exits on failure.
fetch_model() {
  local host=${HF_ENDPOINT:-https://huggingface.co} hash file
  while read -r hash file; do
    download "${host%/}/$1/$file" "$hash" "$3.part/$file" "set HF_ENDPOINT to another host$4"
  done <"$2"
  mv -T -- "$3.part" "$3"
}
