#!/usr/bin/env bash
# Checks that every Python requirement has a hash, and that pip enforces the hashes.
set -euo pipefail

fail() {
  printf 'FAILED: %s\n' "$*" >&2
  exit 1
}

sources=(tools/*.sh tests/system/*.py tests/system/*/*.py)

for file in tools/*.requirements.txt tests/system/*.requirements.txt tests/system/*/*.requirements.txt; do
  unpinned=$(sed -z 's/\\\n//g' "$file" | grep -vE '^(#|$)|==.*--hash=sha256:' || true)
  [[ -z $unpinned ]] || fail "$file has requirements without a version and hash: $unpinned"
  grep -qF -- "$(basename -- "$file")" "${sources[@]}" || fail "nothing uses $file"
done

installers=$(grep -lE '\bpip\b.*\binstall\b|"pip",' "${sources[@]}") || fail "found no script that runs pip"
for installer in $installers; do
  grep -q -- --require-hashes "$installer" || fail "$installer runs pip without --require-hashes"
done
