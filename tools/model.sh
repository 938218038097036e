# shellcheck shell=bash
# Downloads the embedding model, all-MiniLM-L6-v2, from Hugging Face. It is pinned by revision and
# by the hash of each file. HF_ENDPOINT selects another host, as it does for Hugging Face's own
# tools.

MODEL_REVISION=sentence-transformers/all-MiniLM-L6-v2/resolve/1110a243fdf4706b3f48f1d95db1a4f5529b4d41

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
  [[ -d $MODEL_DIR ]] || fetch_model
  (cd -- "$MODEL_DIR" && sha256sum --quiet --check "$ROOT/tools/model.sha256" >/dev/null 2>&1) ||
    die "the model in $MODEL_DIR does not match the pinned hashes; remove the folder to fetch it again, or pass another with --model DIR"
}

# Only catches a mistyped path early. The model loader validates the contents.
check_own_model() {
  [[ -r $MODEL_DIR/config.json || -r $MODEL_DIR/modules.json ]] ||
    die "--model $MODEL: not a sentence-transformers folder; it has neither config.json nor modules.json"
}

# Downloads into a temporary folder and renames it once all hashes match, so that an interrupted
# download restarts from scratch.
fetch_model() {
  log "fetching the embedding model (92 MB)"
  local work=$ROOT/.cache/model.part host=${HF_ENDPOINT:-https://huggingface.co} file
  rm -rf -- "$work"
  mkdir -p -- "$work"
  while read -r _ file; do
    quietly "$ROOT/.cache/model.log" "fetching $file of the model from $host (set HF_ENDPOINT for another host, or pass --model DIR)" \
      curl --fail --location --silent --show-error --retry 5 --retry-all-errors \
      --connect-timeout 30 --speed-limit 1000 --speed-time 300 \
      --output "$work/$file" "${host%/}/$MODEL_REVISION/$file"
  done <"$ROOT/tools/model.sha256"
  (cd -- "$work" && sha256sum --quiet --check "$ROOT/tools/model.sha256") >&2 ||
    die "the files from $host do not match the pinned hashes and will not be used"
  mv -- "$work" "$MODEL_DIR"
}
