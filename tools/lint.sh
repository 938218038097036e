#!/usr/bin/env bash
# Usage: tools/lint.sh format|tidy [FILE...]|tidy_changed|python|javascript|scripts|web|workflows
# Runs one static check; `./bookstore test --suite lint` runs them all. Exits with 77 if the check
# was skipped because an optional tool is missing.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

lint_format() {
  git ls-files -z '*.cc' '*.h' | xargs -0 clang-format-16 --dry-run -Werror
}

# Prints the commit that changes are compared with: BOOKSTORE_LINT_BASE, or else the parent commit.
base_commit() {
  git rev-parse --quiet --verify "${BOOKSTORE_LINT_BASE:-HEAD~1}^{commit}" || git rev-parse --quiet --verify HEAD~1
}

# Checks the given files, or all. This preset is the unity build that has the crash points and their tests.
lint_tidy() {
  cmake --preset crash-points >/dev/null
  cmake --build --preset crash-points --target generated_headers >/dev/null
  python3 tools/tidy.py build/crash-points "$@"
}

lint_tidy_changed() {
  local base files
  base=$(base_commit) || { echo "skipped: there is no earlier commit to compare with" && exit 77; }
  mapfile -t files < <(git diff --name-only --diff-filter=d "$base" -- '*.cc' '*.h')
  echo "clang-tidy: ${#files[@]} changed files"
  ((${#files[@]} == 0)) || lint_tidy "${files[@]}"
}

lint_python() {
  git ls-files -z '*.py' | xargs -0 tools/pinned.sh ruff format --diff
  git ls-files -z '*.py' | xargs -0 tools/pinned.sh ruff check
}

# The linters have their own npm project, so that `./bookstore up` does not download them.
lint_javascript() {
  local modules=tools/linters/node_modules lock=tools/linters/package-lock.json files
  load_web_tools
  if ! cmp -s "$lock" "$modules/.installed-lock"; then
    npm --prefix tools/linters ci --include=dev --no-audit --no-fund
    cp -- "$lock" "$modules/.installed-lock"
  fi
  mapfile -t files < <(git ls-files '*.js' '*.ts' '*.tsx')
  "$modules/.bin/prettier" --check "${files[@]}"
  "$modules/.bin/eslint" --config tools/linters/eslint.config.js --max-warnings 0 "${files[@]}"
}

lint_scripts() {
  git ls-files -z bookstore '*.sh' .ci deploy/debian/control | xargs -0 shellcheck -x
}

load_web_tools() {
  ROOT=$PWD INSTALL=${BOOKSTORE_INSTALL:-no}
  source tools/log.sh
  source tools/packages.sh
  source tools/web.sh
  ensure_node
}

lint_web() {
  load_web_tools
  (lock_web; ensure_web_packages)
  npm --prefix web run --silent typecheck
  npm --prefix web test --silent
}

lint_workflows() {
  tools/pinned.sh actionlint
}

declare -F "lint_${1:-}" >/dev/null || { sed -n '2s/^# //p' tools/lint.sh >&2 && exit 64; }
"lint_$1" "${@:2}"
