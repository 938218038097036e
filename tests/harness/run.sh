#!/usr/bin/env bash
# Usage: run.sh BUILD_FOLDER PROGRAM [ARGUMENT...]
# Runs a test program with the address of the database fixture and the model in its environment.
# Replaces {seed} in the arguments by BOOKSTORE_SEED, or by a number derived from the commit.
set -euo pipefail
url_file=$1/test-database/url
shift

[[ ! -s $url_file ]] || export BOOKSTORE_TEST_DATABASE=${BOOKSTORE_TEST_DATABASE:-$(<"$url_file")}
[[ ! -d .cache/model ]] || export BOOKSTORE_MODEL_DIR=${BOOKSTORE_MODEL_DIR:-$PWD/.cache/model}
if [[ $* == *'{seed}'* ]]; then
  commit=$(git rev-parse HEAD 2>/dev/null || echo 0)
  seed=${BOOKSTORE_SEED:-$((16#${commit:0:7} + 1))}
  echo "BOOKSTORE_SEED=$seed replays this run"
  set -- "${@//'{seed}'/$seed}"
fi
exec "$@"
