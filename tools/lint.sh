#!/usr/bin/env bash
# Usage: tools/lint.sh format|tidy [FILE...]|tidy_changed|scripts|web|workflows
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

# Prints the lines that changed since the commit $1, in the JSON form of clang-tidy's --line-filter.
changed_lines() {
  git diff -U0 --diff-filter=d "$1" -- '*.cc' '*.h' | awk '
    /^\+\+\+ b\// { file = substr($2, 3) }
    /^@@ / {
      count = split(substr($3, 2), range, ",") == 2 ? range[2] : 1
      if (count > 0) lines[file] = lines[file] sprintf("[%d,%d],", range[1], range[1] + count - 1)
    }
    END { printf "[{name: none}"; for (file in lines) printf ",{name: \"%s\", lines: [%s]}", file, lines[file]; print "]" }'
}

# Analyzes the changed files and fails on findings in their changed lines. A changed header is
# analyzed through its source file, if it has one.
lint_tidy_changed() {
  local base file files
  base=$(base_commit) || { echo "skipped: there is no earlier commit to compare with" && exit 77; }
  mapfile -t files < <(git diff --name-only --diff-filter=d "$base" -- '*.cc' '*.h' | while read -r file; do
    if [[ -e ${file%.*}.cc ]]; then echo "${file%.*}.cc"; else echo "$file"; fi
  done | sort -u)
  echo "clang-tidy: ${#files[@]} changed files"
  ((${#files[@]})) || return 0
  cmake --preset dev >/dev/null
  cmake --build --preset dev --target generated_headers >/dev/null
  # Clang rejects this GCC option.
  mkdir -p build/dev/tidy
  sed 's/ -fno-tree-ter//' build/dev/compile_commands.json >build/dev/tidy/compile_commands.json
  printf '%s\0' "${files[@]}" | xargs -0 -n 1 -P "$(nproc)" \
    clang-tidy-22 --quiet -p build/dev/tidy --extra-arg=-w --line-filter="$(changed_lines "$base")"
}

lint_scripts() {
  git ls-files -z bookstore '*.sh' .ci deploy/debian/control | xargs -0 shellcheck -x
}

lint_web() {
  local ROOT=$PWD INSTALL=${BOOKSTORE_INSTALL:-no}
  source tools/log.sh
  source tools/packages.sh
  source tools/web.sh
  (lock_web; ensure_web_packages)
  npm --prefix web run --silent typecheck
  npm --prefix web test --silent
}

lint_workflows() {
  tools/pinned.sh actionlint
}

"lint_$1" "${@:2}"
