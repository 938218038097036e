# shellcheck shell=bash
# Implements `./bookstore test`: installs and builds what the selected tests need, then runs CTest.
# A suite is a test preset in CMakePresets.json. Tests are declared with cmake/testing.cmake.

test_usage() {
  cat <<'TEXT'
Usage: ./bookstore test [FILTER] [--suite NAME]... [--list]

Builds and runs the tests. The default suite is 'fast'. A failed run ends with
the failed tests, their last output and the command that repeats each.

  FILTER        Run only the matching tests of the suite. FILTER is a regular
                expression for CTest names (raft_test) or, if none matches, a
                part of a GoogleTest name (Money.Format).
  --suite NAME  Run this suite; may be repeated
  --list        List the suites by group, with typical durations
  --toolchain debian|conda
                Use this toolchain from now on (docs/getting-started.md)

Environment:
  BOOKSTORE_SEED=N                  Seed of the randomized suites
                                    (default: derived from the commit)
  BOOKSTORE_FUZZ_SECONDS=N          Time per fuzz target (default: 60)
  BOOKSTORE_CRASH_ONLY=POINT        One crash point, such as claim.before
  GTEST_FILTER='*payment_slow*'     One case of a parameterized test
TEXT
}

run_tests() {
  local suite suites=() filter=''
  while (($#)); do
    case $1 in
      --help | -h) test_usage && return ;;
      --list)
        command -v python3 >/dev/null || ensure_toolchain
        list_suites
        return
        ;;
      --suite)
        (($# > 1)) || die "--suite needs a name; './bookstore test --list' lists the suites"
        suites+=("$2")
        shift
        ;;
      --suite=*) suites+=("${1#*=}") ;;
      -*) die "test: unknown option $1; see './bookstore test --help'" ;;
      *)
        [[ -z $filter ]] || die "test: only one FILTER is allowed; combine them as 'a|b'"
        filter=$1
        ;;
    esac
    shift
  done
  ((${#suites[@]})) || suites=(fast)
  ensure_toolchain pgvector model
  for suite in "${suites[@]}"; do
    [[ -n $(configure_preset_of "$suite") ]] || die "there is no suite '$suite'; './bookstore test --list' lists the suites"
  done
  RESULTS=$(mktemp -d)
  trap report_failures EXIT # a failed build exits the script
  for suite in "${suites[@]}"; do
    UNBUILT_SUITE=$suite
    prepare_suite "$suite" "$filter"
    UNBUILT_SUITE=''
    run_suite "$suite" || FAILED_SUITES+=("$suite")
  done
  ((${#FAILED_SUITES[@]} == 0)) || exit 1
}

RESULTS=''        # the temporary folder of CTest's results and the report
UNBUILT_SUITE=''  # the suite that is being prepared
FAILED_SUITES=()

report_failures() {
  [[ ! -s $RESULTS/report ]] || cat -- "$RESULTS/report" >&2
  rm -rf -- "$RESULTS"
  ((${#FAILED_SUITES[@]})) || return 0
  log $'\n'"bookstore: failed suites: ${FAILED_SUITES[*]}"
  [[ -z $UNBUILT_SUITE ]] ||
    log "bookstore: a later suite could not be built; its error precedes this report. Repeat: ./bookstore test --suite $UNBUILT_SUITE"
}

list_suites() {
  python3 - "$ROOT/CMakePresets.json" <<'PYTHON'
import itertools, json, signal, sys
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
suites = [suite for suite in json.load(open(sys.argv[1]))["testPresets"] if not suite.get("hidden")]
for group, members in itertools.groupby(suites, lambda suite: suite["vendor"]["group"]):
    print(group)
    for suite in members:
        print(f"  {suite['name']:<14}{suite['vendor']['minutes']:3} min  {suite['displayName']}")
print("\nDurations are estimates for two cores, without the first build of each preset.")
PYTHON
}

# Prints nothing if the suite $1 does not exist.
configure_preset_of() {
  python3 - "$ROOT/CMakePresets.json" "$1" <<'PYTHON'
import json, sys
for suite in json.load(open(sys.argv[1]))["testPresets"]:
    if suite["name"] == sys.argv[2] and not suite.get("hidden"):
        print(suite.get("configurePreset", "release"))
PYTHON
}

SELECTION=()    # the CTest arguments that select the tests to run
CASE_FILTER=''  # the GoogleTest filter, if FILTER names test cases

selected_tests() {
  (cd -- "$ROOT" && ctest -N "${SELECTION[@]}" 2>/dev/null) | sed -n 's/^ *Test *#[0-9]*: //p'
}

# manifest_column MANIFEST COLUMN: prints the words in that column for the selected tests.
manifest_column() {
  awk -F '\t' -v column="$2" 'NR == FNR { selected[$0]; next } $1 in selected { print $column }' \
    <(selected_tests) "$1" | tr ' ' '\n' | sort -u | sed '/^$/d'
}

# Prints the CTest names whose sources define a GoogleTest case that contains the text $2.
tests_with_case() {
  python3 - "$@" <<'PYTHON'
import pathlib, re, sys
for row in open(sys.argv[1]):
    name, _, _, sources = row.rstrip("\n").split("\t")
    text = "".join(pathlib.Path(sys.argv[3], source).read_text() for source in sources.split())
    if any(sys.argv[2] in ".".join(case) for case in re.findall(r"TEST\w*\(\s*(\w+),\s*(\w+)", text)):
        print(name)
PYTHON
}

prepare_suite() {
  local suite=$1 filter=$2 preset manifest targets packages
  preset=$(configure_preset_of "$suite")
  manifest=$ROOT/build/$preset/tests.tsv
  [[ $preset != fuzz ]] || need_tools clang-16 libclang-rt-16-dev
  configure "$preset"
  build "$preset" build.ninja # updates the list of tests
  SELECTION=(--preset "$suite" ${filter:+-R "$filter"}) CASE_FILTER=''
  if [[ -n $filter && -z $(selected_tests) ]]; then
    SELECTION=(--preset "$suite" -R "^($(tests_with_case "$manifest" "$filter" "$ROOT" | paste -sd '|'))\$")
    CASE_FILTER="*$filter*"
  fi
  [[ -n $(selected_tests) ]] || die "no test of the suite '$suite' matches '$filter'; --suite selects another suite"
  mapfile -t targets < <(manifest_column "$manifest" 2)
  mapfile -t packages < <(manifest_column "$manifest" 3)
  need_tools "${packages[@]}"
  ensure_pgvector
  ensure_model
  ((${#targets[@]} == 0)) || build "$preset" "${targets[@]}"
}

run_suite() (
  status=0
  cd -- "$ROOT" || exit
  [[ -z $CASE_FILTER ]] || export GTEST_FILTER=$CASE_FILTER
  BOOKSTORE_MODEL_DIR=$MODEL_DIR BOOKSTORE_ACCEPT_PGVECTOR=$ACCEPT_PGVECTOR BOOKSTORE_INSTALL=$INSTALL \
    ctest "${SELECTION[@]}" -j "$(nproc)" ${CASE_FILTER:+--verbose} \
    --output-junit "$RESULTS/$1.xml" --test-output-size-passed 100000000 --test-output-size-failed 100000000 || status=1
  python3 tools/test_report.py "$1" "$RESULTS/$1.xml" ${MODEL:+--model "$MODEL_DIR"} \
    ${ACCEPT_PGVECTOR:+--accept-pgvector "$ACCEPT_PGVECTOR"} >>"$RESULTS/report"
  exit "$status"
)
