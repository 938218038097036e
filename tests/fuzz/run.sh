#!/usr/bin/env bash
# Usage: run.sh BUILD_FOLDER TARGET SEED
# Runs one libFuzzer target. New inputs go to BUILD_FOLDER/corpus (see minimise.sh) and failing
# inputs to BUILD_FOLDER/findings. `BUILD_FOLDER/targets/TARGET FILE` reproduces a failure.
set -euo pipefail
build=$1 target=$2

mkdir -p -- "$build/corpus/$target" "$build/findings/$target"
"$build/targets/$target" -max_total_time="${BOOKSTORE_FUZZ_SECONDS:-60}" -seed="$3" -timeout=10 \
  -rss_limit_mb=2048 -max_len=65536 -print_final_stats=1 -artifact_prefix="$build/findings/$target/" \
  "$build/corpus/$target" "tests/fuzz/corpus/$target" 2>&1 | tail -n 60
