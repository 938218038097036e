# shellcheck shell=bash
# The tokenizer that ours is compared with: the `tokenizers` library from PyPI, pinned by hash, in a
# virtual environment of its own under .cache. Only `./bookstore check tokenizer` uses it.

# shellcheck disable=SC2034  # the script hands it over
REFERENCE_PYTHON=''  # the result: an interpreter that has the library

provide_reference_tokenizer() {
  local folder=$ROOT/.cache/reference-tokenizer pinned=$ROOT/tools/reference_tokenizer.requirements.txt
  # shellcheck disable=SC2034
  REFERENCE_PYTHON=$folder/bin/python
  cmp -s -- "$pinned" "$folder/requirements.txt" && return
  say "fetching the reference tokenizer (4 MB)"
  python3 -m pip --version >/dev/null 2>&1 || need_tools python3-pip
  rm -rf -- "$folder"
  # Without pip inside: Debian keeps the parts that venv would need for it in another package.
  quietly "$ROOT/.cache/reference-tokenizer.log" "making a virtual environment" \
    python3 -m venv --without-pip "$folder"
  quietly "$ROOT/.cache/reference-tokenizer.log" "fetching the reference tokenizer" \
    python3 -m pip --python "$folder/bin/python" install --no-deps --require-hashes \
    --only-binary :all: --disable-pip-version-check -r "$pinned"
  cp -- "$pinned" "$folder/requirements.txt" # last: says that all of it is there
}
