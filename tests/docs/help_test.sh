#!/usr/bin/env bash
# Tests `./bookstore --help` and `./bookstore COMMAND --help` in a copy that has no build directory.
# Runs from the repository root.
set -euo pipefail

fail() {
  printf 'FAILED: %s\n' "$*" >&2
  exit 1
}

copy=$(mktemp -d)
trap 'rm -rf -- "$copy"' EXIT
cp -r bookstore tools CMakeLists.txt "$copy"
bookstore() { "$copy/bookstore" --no-install "$@"; }

help=$(bookstore --help)
(($(wc -l <<<"$help") <= 24)) || fail "the help has more than 24 lines"
(($(wc -L <<<"$help") <= 80)) || fail "the help is wider than 80 columns"
for option in --no-install --toolchain; do
  [[ $help == *"[$option"* ]] || fail "the help does not list $option"
done

listed=$({
  sed -n '2,$s/^.\{12\}\([a-z][a-z-]*\)  .*/\1/p' <<<"$help"
  sed -n '/^Deploy/,$p' <<<"$help" | cut -c13- | grep -o '[a-z-]\+'
} | sort)
dispatched=$(sed -n '/^run() {/,/^}/s/^ *\([a-z][a-z |-]*\)).*/\1/p' bookstore | grep -o '[a-z-]\+' | sort)
diff <(echo "$listed") <(echo "$dispatched") || fail "the listed (<) and dispatched (>) commands differ"

embedded=$(grep -rhoP --include='*.cc' --exclude='*_test.cc' 'command_summary\("\K[^"]+' src bench tests)
for command in $embedded; do
  grep -qxF -- "$command" <<<"$listed" || fail "a binary uses the summary of the unlisted command $command"
done

for command in $listed; do
  [[ $command != test && $command != package ]] || continue # these print their full help without a build
  summary=$(sed -n "s/^.\{12\}$command  *//p" tools/help.txt)
  [[ $(bookstore "$command" --help) == *": $summary"$'\n'*'./bookstore up'* ]] ||
    fail "'$command --help' does not print the summary and how to get the full help"
done
[[ $(bookstore --version) == [0-9]*.*.* ]] || fail "--version prints no version"
status=0
bookstore no-such-command --help 2>/dev/null || status=$?
((status == 64)) || fail "an unknown command exits with $status"
[[ ! -e $copy/build ]] || fail "the help started a build"
