# shellcheck shell=bash
# Installs the reference for `./bookstore check tokenizer`: the `tokenizers` library from PyPI,
# pinned by hash, in a virtual environment under .cache.

# shellcheck disable=SC2034  # used by ./bookstore
REFERENCE_PYTHON=''  # output: a Python interpreter with the library installed

ensure_reference_tokenizer() {
  local folder=$ROOT/.cache/reference-tokenizer pinned=$ROOT/tools/reference_tokenizer.requirements.txt
  # shellcheck disable=SC2034
  REFERENCE_PYTHON=$folder/bin/python
  cmp -s -- "$pinned" "$folder/requirements.txt" && return
  log "fetching the reference tokenizer (4 MB)"
  python3 -m pip --version >/dev/null 2>&1 || need_tools python3-pip
  rm -rf -- "$folder"
  # --without-pip, because Debian ships ensurepip in a separate package.
  quietly "$ROOT/.cache/reference-tokenizer.log" "creating a virtual environment" \
    python3 -m venv --without-pip "$folder"
  quietly "$ROOT/.cache/reference-tokenizer.log" "fetching the reference tokenizer" \
    python3 -m pip --python "$folder/bin/python" install --no-deps --require-hashes \
    --only-binary :all: --disable-pip-version-check -r "$pinned"
  cp -- "$pinned" "$folder/requirements.txt"  # written last: marks a complete installation
}
