#!/usr/bin/env bash
# Usage: minimise.sh TARGET...
# Regenerates tests/fuzz/corpus/TARGET from the inputs found by `./bookstore test --suite fuzz`.
# Keeps a minimal set of inputs, each up to 4 KiB, with the same coverage.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.."

for target in "$@"; do
  merged=$(mktemp -d)
  build/fuzz/targets/"$target" -set_cover_merge=1 -use_counters=0 -max_len=4096 "$merged" tests/fuzz/corpus/"$target" build/fuzz/corpus/"$target" 2>/dev/null
  before=$(find tests/fuzz/corpus/"$target" -type f | wc -l)
  # Keep the hand-written inputs, which have descriptive names instead of hashes.
  find tests/fuzz/corpus/"$target" -type f -regex '.*/[0-9a-f]*' -delete
  named=$(find tests/fuzz/corpus/"$target" -type f -exec sha1sum {} + | cut -c1-12)
  while read -r sum input; do
    grep -qF -- "${sum:0:12}" <<<"$named" || mv -- "$input" tests/fuzz/corpus/"$target/${sum:0:12}"
  done < <(find "$merged" -type f -exec sha1sum {} +)
  rm -rf -- "$merged"
  echo "$target: $before inputs before, $(find tests/fuzz/corpus/"$target" -type f | wc -l) now"
done
