#!/usr/bin/env bash
# Usage: tools/docs.sh build|serve [OPTION...]
# Runs MkDocs with pinned tools. `build` writes the site to build/site and fails on a broken link or anchor.
# Needs Python's venv module and npm.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

[[ ${1:---help} != --help ]] || exec sed -n '2,4s/^# //p' tools/docs.sh

folder=.cache/docs
pins=$(cat tools/docs.requirements.txt tools/docs/package-lock.json | sha256sum)
if [[ ! -f $folder/pins || $(<"$folder/pins") != "$pins" ]]; then
  python3 -m venv --clear "$folder"
  "$folder/bin/pip" install --quiet --disable-pip-version-check --only-binary :all: --require-hashes \
    -r tools/docs.requirements.txt
  cp tools/docs/package*.json "$folder"
  (cd "$folder" && npm ci --no-audit --no-fund --ignore-scripts)
  echo "$pins" >"$folder/pins"  # written last: marks a complete installation
fi
NO_MKDOCS_2_WARNING=1 exec "$folder/bin/python" -B -m mkdocs "$@"
