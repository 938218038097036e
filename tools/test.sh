# shellcheck shell=bash
# ./bookstore test: one function a suite. Each builds what it needs and ends in a tally.

suites() {
  cat <<'TABLE'
fast           unit, property, scenario and integration tests, release build (what plain 'test' runs)
asan           the fast tests under AddressSanitizer and UBSan
tsan           the tests of the pure targets under ThreadSanitizer
tsan-services  the tests of the services, with gRPC and PostgreSQL, under ThreadSanitizer
executor-kill  kill -9 of the executor under 20 orders a second loses no accepted order
sequences      10,000 random call sequences at inventory and payment: SQL and pure table agree
races          1,000 requests with one key, 500 buyers of 50 copies: one and two orchestrators, one killed
chaos          kill -9 of every process in turn, three rounds, under 50 orders a second; every order's timeline is exported and checked; then ten minutes of every fault
cluster        the executor's leader killed, frozen and cut off under load, members that come and go; what clients heard is linearizable
failover       the database's first server dies and its standby takes over, under load; other troubles of a database
upgrade        executors replaced one by one by a later version under load, the leader killed in each phase
pages          shop and console in a real browser: buying, refusals, decisions, keyboard alone, accessibility (needs Node)
models         the commit protocol and clean-up, every state of small scopes, over the production cores
sim            2,000 simulated clusters, two minutes of faults each: no promise is broken; 200 run twice
mutants        32 broken rules of the commit protocol, 10 of clean-up, 37 bugs of Raft, 20 of the sale: each is found
clean-up       10,000 orders, a fifth of all messages lost or doubled, checkers and orchestrator killed: all forgotten
faults         each thing that an order needs, down, slow, erring, talking nonsense, dying in the middle: what tests/faults/matrix.txt says; --only WHO/FAULT
crash-points   kill -9 before and after each durable write of an order; --only POINT/SCENARIO for one
fuzz           libFuzzer under ASan and UBSan, 60 s a target; --only TARGET, --seconds N
tokenizer      token ids of a million texts and of every code point are those of the tokenizers library
schemathesis   every operation of the served OpenAPI document, all checks and phases of Schemathesis
canary         marked card numbers through the platform: none in logs, database, dumps, order log, cores
coverage       which lines of src/lib/raft run in its tests: at least 95 %, and the rest explained
readme         the commands of the README, as they stand there, on a platform of their own
headers        every header compiles alone
format         clang-format finds nothing to change, shellcheck nothing to say, and the alerts for Prometheus ring
TABLE
}

PASSED=0
FAILED=0
FUZZ_SECONDS=''  # --seconds

run_tests() {
  local chosen=()
  while (($#)); do
    case $1 in
      --list)
        suites
        return
        ;;
      --suite)
        (($# > 1)) || die "--suite needs a name; './bookstore test --list' has them"
        chosen+=("$2")
        shift
        ;;
      --only)
        (($# > 1)) || die "--only needs POINT or POINT/SCENARIO of crash-points (claim.before/completed), WHO/FAULT of faults (payment/slow), or a fuzz target"
        export BOOKSTORE_CRASH_ONLY=$2
        shift
        ;;
      --seconds)
        [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "--seconds needs a number: how long each fuzz target runs"
        FUZZ_SECONDS=$2
        shift
        ;;
      --suite=*) chosen+=("${1#*=}") ;;
      *) die "test: unknown option $1; it takes --suite NAME, --only CASE, --seconds N and --list" ;;
    esac
    shift
  done
  ((${#chosen[@]})) || chosen=(fast)
  run_suites "${chosen[@]}"
}

run_suites() {
  local suite started
  for suite in "$@"; do
    suites | grep -q "^$suite " || die "there is no suite '$suite'; './bookstore test --list' has them"
  done
  provide_packages
  for suite in "$@"; do
    say "suite $suite"
    started=$SECONDS
    "suite_${suite//-/_}"
    say "suite $suite took $((SECONDS - started)) s, its build included"
  done
  printf '%d passed, %d failed\n' "$PASSED" "$FAILED"
  ((FAILED == 0 && PASSED > 0))
}

suite_fast() {
  build release apps fast_tests
  with_database release -L '^fast$'
}

# Everything: the integration tests start the platform's binaries of the same build. A slice for CI: one
# in four of the pure tests, as a sanitizer's build of everything takes longer than all else together.
suite_asan() {
  if [[ -n ${BOOKSTORE_SLICE:-} ]]; then
    sanitized_slice asan
    return
  fi
  build release bookstore_main
  build asan all
  with_database asan -L '^fast$'
}

# A slice for CI: one in four of them.
suite_tsan() {
  export TSAN_OPTIONS=halt_on_error=1
  if [[ -n ${BOOKSTORE_SLICE:-} ]]; then
    sanitized_slice tsan
    return
  fi
  build_tests_labelled tsan '^pure$'
  run_ctest tsan ctest -L '^pure$'
}

# The distribution's gRPC, libpq and oneDNN are not built with it: tests/tsan.suppressions names them.
suite_tsan_services() {
  local tests
  configure tsan
  mapfile -t tests < <(ctest --test-dir "$ROOT/build/tsan" -N -L '^fast$' -LE '^(pure|integration)$' |
    sed -n 's/^ *Test *#[0-9]*: \(.*_test\)$/\1/p' | grep -v '^integration_')
  build release bookstore_main
  build tsan "${tests[@]}"
  TSAN_OPTIONS="halt_on_error=1 suppressions=$ROOT/tests/tsan.suppressions" \
    with_database tsan -R "^($(IFS='|' && echo "${tests[*]}"))\$"
}

suite_executor_kill() {
  build release apps executor_kill_test
  with_database release -L '^executor-kill$'
}

# A slice for CI: two thousand. The seed is the commit's, or BOOKSTORE_SEED.
suite_sequences() {
  build release inventory_store_test payment_test
  local seed=${BOOKSTORE_SEED:-$((16#$(git -C "$ROOT" rev-parse HEAD 2>/dev/null | cut -c1-8 || echo 1)))}
  say "BOOKSTORE_SEED=$seed replays this run"
  BOOKSTORE_SEED=$seed BOOKSTORE_SEQUENCES=$([[ -n ${BOOKSTORE_SLICE:-} ]] && echo 2000 || echo 10000) GTEST_FILTER='*Sequences*' \
    with_database release -R '^(inventory_store_test|payment_test)$'
}

# A slice for CI: one fault of each.
suite_faults() {
  build release apps faults_test
  local only=${BOOKSTORE_CRASH_ONLY:-}
  GTEST_FILTER="*${only:+/${only/\//_}*}" with_database release -L '^faults$'
}

# A slice for CI: two orchestrators, and one death instead of four.
suite_races() {
  build release apps integration_races_test
  GTEST_FILTER="${BOOKSTORE_SLICE:+TwoOrchestrators.}*" with_database release -L '^races$'
}

# A slice for CI: one round of those that hold most of an order's state.
suite_chaos() {
  build release apps bookstore_chaos
  provide_pgvector
  provide_model
  local options=(--rounds 3)
  [[ -z ${BOOKSTORE_SLICE:-} ]] ||
    options=(--rounds 1 "--processes=executor,orchestrator-1,payment,inventory,postgres,supervisor")
  local timelines
  timelines=$(mktemp /tmp/bookstore-timelines-XXXXXX)
  tally "no order is lost, none is charged twice, causality holds" \
    "$BIN/bookstore_chaos" chaos --rate 50 --timelines "$timelines" "${options[@]}" "${MODEL_OPTIONS[@]}"
  tally "every order's export is one that ShiViz loads" "$BIN/bookstore" check shiviz "$timelines"
  rm -f -- "$timelines"
  [[ -z ${BOOKSTORE_SLICE:-} ]] || return 0
  break_everything "ten minutes of every fault: no order is lost, no client hears what cannot be" \
    --minutes 10 --rate 50 --seed "${BOOKSTORE_SEED:-1}"
}

# break_everything WHAT OPTION…: with a history of what clients hear, which is judged.
break_everything() {
  local history
  history=$(mktemp /tmp/bookstore-history-XXXXXX)
  tally "$1" "$BIN/bookstore_chaos" chaos --history "$history" "${@:2}" "${MODEL_OPTIONS[@]}"
  rm -f -- "$history"
}

# With two PostgreSQL servers of their own.
suite_failover() {
  build release apps failover_test postgres_standby_test timeline_watch_test
  provide_pgvector
  provide_model
  BOOKSTORE_MODEL_DIR=$MODEL_DIR BOOKSTORE_ACCEPT_PGVECTOR=$ACCEPT_PGVECTOR \
    run_ctest release ctest -L '^failover$'
}

suite_upgrade() {
  build release apps order_executor_ahead
  provide_pgvector
  provide_model
  tally "three executors are replaced under load, and none after that by an old one" \
    python3 "$ROOT/tests/upgrade/rolling_upgrade.py" "$BIN" \
    "$ROOT/build/release/tests/upgrade/order_executor_ahead" "${MODEL_OPTIONS[@]}"
}

suite_cluster() {
  build release apps bookstore_chaos
  provide_pgvector
  provide_model
  if [[ -z ${BOOKSTORE_SLICE:-} ]]; then
    break_everything "no order is lost while leaders come and go, and no client hears what cannot be" \
      --rate 100 --rounds 10 --processes leader,leader:freeze --calm 2500
  fi
  break_everything "no order is lost while executors are cut off, restarted, added and removed" \
    --rate 50 --processes leader,leader:minority,leader:mute,executors,executors:guest --rounds 1
  local state
  state=$(mktemp -d /tmp/bookstore-members-XXXXXX)
  chmod 755 "$state"
  tally "a lone executor grows to three and shrinks again, with every order" members_change "$state"
  "$ROOT/bookstore" down --state "$state" 2>/dev/null || true
  rm -rf -- "$state"
}

members_change() {
  local members port=$((20000 + RANDOM % 10000))
  for members in 1 3 1; do
    "$ROOT/bookstore" up --detach --state "$1" --http "$port" --executors "$members" &&
      "$ROOT/bookstore" bench checkout --rate 20 --seconds 3 --state "$1" &&
      "$ROOT/bookstore" audit --wait 20 --state "$1" &&
      "$ROOT/bookstore" cluster status --json --state "$1" |
      python3 -c "import json, sys; sys.exit(len(json.load(sys.stdin)['members']) != $members)" &&
      "$ROOT/bookstore" down --state "$1" || return 1
  done
}

# BOOKSTORE_SLICE: without the largest scope.
suite_models() {
  build release checkout_models clean_up_models models_explorer_test
  tally "models: the explorer itself" "$ROOT/build/release/tests/models/models_explorer_test" --gtest_brief=1
  tally "models: every property in every state" \
    "$ROOT/build/release/tests/models/checkout_models" ${BOOKSTORE_SLICE:+--slice}
  tally "models: clean-up, every property in every state" \
    "$ROOT/build/release/tests/models/clean_up_models" ${BOOKSTORE_SLICE:+--slice}
}

# A slice for CI: 300 seeds that depend on the commit.
suite_sim() {
  build release raft_sim_main
  local options=(--seeds 2000 --twice 200)
  [[ -z ${BOOKSTORE_SLICE:-} ]] ||
    options=(--seeds 300 --twice 30 --seed $((16#${BOOKSTORE_SLICE:0:7})))
  tally "sim: every promise of the group is kept" "$BIN/raft_sim" --minutes 2 "${options[@]}"
  tally "sim: what is accepted is executed once" \
    "$BIN/raft_sim" --shop --minutes 0.5 "${options[@]}"
}

# A slice for CI: one start of the Raft mutants instead of three.
suite_mutants() {
  build release checkout_models clean_up_models raft_sim_mutants
  tally "mutants: each broken rule of clean-up is found" \
    "$ROOT/build/release/tests/models/clean_up_models" --mutants
  tally "mutants: each broken rule is found" \
    "$ROOT/build/release/tests/models/checkout_models" --mutants
  tally "mutants: the simulator finds each bug of Raft and of the sale" \
    "$BIN/raft_sim_mutants" ${BOOKSTORE_SLICE:+--starts 1}
}

# A slice for CI: other lines for each commit, and every sixteenth code point.
suite_tokenizer() {
  build release tokenizer_conformance_main
  provide_model
  provide_reference_tokenizer
  local options=()
  [[ -z ${BOOKSTORE_SLICE:-} ]] ||
    options=(--lines 50000 --code-point-step 16 --seed "$((16#$(printf '%s' "$BOOKSTORE_SLICE" | sha256sum | cut -c1-8)))")
  tally "token ids are those of the tokenizers library" \
    "$BIN/tokenizer_conformance" check tokenizer --model "$MODEL_DIR" --python "$REFERENCE_PYTHON" "${options[@]}"
}

# A slice for CI: a thousand orders. The seed is the commit's, or BOOKSTORE_SEED.
suite_clean_up() {
  build release bookstore_main clean_up_storm
  local seed=${BOOKSTORE_SEED:-$((16#$(git -C "$ROOT" rev-parse HEAD 2>/dev/null | cut -c1-8 || echo 1)))}
  provide_pgvector
  say "BOOKSTORE_SEED=$seed replays what is lost and doubled"
  BOOKSTORE_ACCEPT_PGVECTOR=$ACCEPT_PGVECTOR tally "clean-up: nothing too early, nothing again, nothing left" \
    "$BIN/bookstore" with-database -- "$ROOT/build/release/tests/clean_up/clean_up_storm" \
    --orders "$([[ -n ${BOOKSTORE_SLICE:-} ]] && echo 1000 || echo 10000)" --seed "$seed"
}

# Every crash point needs a build that has them: the sanitizers' does. A whole run writes its results
# into build/crash-points.md. A slice (BOOKSTORE_SLICE: its seed) runs without sanitizers, in a build that
# shares nearly all of its compiled files with release.
suite_crash_points() {
  local preset=asan
  [[ -z ${BOOKSTORE_SLICE:-} ]] || preset=crash-points
  build release bookstore_main
  grep -qs 'BOOKSTORE_CRASH_POINTS:[A-Z]*=ON' "$ROOT/build/$preset/CMakeCache.txt" ||
    rm -f -- "$ROOT/build/$preset/build.ninja" # made before there were any: configure again
  build "$preset" apps crash_points_test
  with_database "$preset" -L '^crash-points$'
  [[ -n ${BOOKSTORE_CRASH_ONLY:-} ]] || clean_up_dies_at_each_write
}

# The writes of the clean-up at the checkers, which the platform of the other points has not all of.
clean_up_dies_at_each_write() {
  build crash-points clean_up_storm
  BOOKSTORE_ACCEPT_PGVECTOR=$ACCEPT_PGVECTOR tally "clean-up: an orchestrator dies at each of its writes" \
    "$BIN/bookstore" with-database -- "$ROOT/build/crash-points/tests/clean_up/clean_up_storm" \
    --orders 400 --tombstone-seconds 5
}

# What the fuzzer finds goes to build/fuzz/findings; what it learns, to build/fuzz/corpus, from where
# tests/fuzz/corpus is renewed with tests/fuzz/minimise.sh. BOOKSTORE_SLICE: a quarter of them, 20 s
# each, and 60 s of what a Raft member reads.
suite_fuzz() {
  local name names seconds=${FUZZ_SECONDS:-$([[ -n ${BOOKSTORE_SLICE:-} ]] && echo 20 || echo 60)}
  local usual=$seconds
  command -v clang++-16 >/dev/null || need_tools clang-16 libclang-rt-16-dev
  configure fuzz
  mapfile -t names <"$ROOT/build/fuzz/fuzz_targets.txt"
  if [[ -n ${BOOKSTORE_CRASH_ONLY:-} ]]; then
    printf '%s\n' "${names[@]}" | grep -qxF -- "$BOOKSTORE_CRASH_ONLY" ||
      die "there is no fuzz target $BOOKSTORE_CRASH_ONLY; there are: ${names[*]}"
    names=("$BOOKSTORE_CRASH_ONLY")
  elif [[ -n ${BOOKSTORE_SLICE:-} ]]; then
    mapfile -t names < <(printf '%s\n' "${names[@]}" | drawn 4 fuzz '^(raft_message|log_recovery)$')
  fi
  build fuzz "${names[@]/#/fuzz_}"
  for name in "${names[@]}"; do
    # What other members and a damaged disk can send is read by code that must never fall.
    [[ -n $FUZZ_SECONDS || ! $name =~ ^(raft_message|log_recovery)$ ]] || seconds=60
    tally "fuzz: $name, $seconds s" fuzz_one "$name" "$seconds"
    seconds=$usual
  done
}

fuzz_one() {
  local name=$1 build=$ROOT/build/fuzz seed
  local learned=$build/corpus/$name findings=$build/findings/$name log=$build/$name.log
  seed=${BOOKSTORE_SEED:-$((16#$(git -C "$ROOT" rev-parse HEAD 2>/dev/null | cut -c1-7 || echo 1) + 1))}
  mkdir -p "$learned" "$findings"
  if "$build/targets/$name" -max_total_time="$2" -seed="$seed" -timeout=10 -rss_limit_mb=2048 \
    -max_len=65536 -print_final_stats=1 -artifact_prefix="$findings/" \
    "$learned" "$ROOT/tests/fuzz/corpus/$name" >"$log" 2>&1; then
    say "  $(sed -n 's/^stat::number_of_executed_units: *//p' "$log") inputs, $(grep -o 'cov: [0-9]*' "$log" | tail -n 1), seed $seed"
  else
    tail -n 40 "$log" >&2
    die "a finding: $findings has the input; $build/targets/$name FILE shows it again"
  fi
}

# Its counters add up over runs, so they begin anew.
suite_coverage() {
  local tests=(raft_test raft_scenarios_test raft_conformance_test raft_sim_test order_executor_core_test)
  build coverage "${tests[@]}"
  find "$ROOT/build/coverage" -name '*.gcda' -delete
  run_ctest coverage ctest -R "^($(IFS='|' && echo "${tests[*]}"))\$"
  tally "coverage: src/lib/raft, 95 % of its lines or more, the others explained" \
    python3 "$ROOT/tools/raft_coverage.py" "$ROOT" "$ROOT/build/coverage"
}

suite_canary() {
  build release apps canary_test
  with_database release -L '^canary$'
}

# Every operation of the served document, all of Schemathesis's checks and phases, at a platform of its
# own. BOOKSTORE_SLICE: its seed, and fewer examples an operation.
suite_schemathesis() {
  build release apps
  provide_pgvector
  provide_model
  provide_schemathesis
  local state port=$((20000 + RANDOM % 10000))
  state=$(mktemp -d /tmp/bookstore-schemathesis-XXXXXX)
  chmod 755 "$state"
  "$ROOT/bookstore" up --detach --state "$state" --http "$port" || die "the platform did not start"
  tally "schemathesis: every answer is as the document says" schemathesis_run "$state" "$port"
  tally "schemathesis: no process ended" no_process_ended "$state"
  "$ROOT/bookstore" down --state "$state" || true
  rm -rf -- "$state"
}

provide_schemathesis() {
  local folder=$ROOT/.cache/schemathesis
  "$folder/bin/schemathesis" --version >/dev/null 2>&1 && return
  python3 -c 'import ensurepip' 2>/dev/null || need_tools python3-venv
  quietly "$ROOT/.cache/schemathesis.log" "making a Python environment" python3 -m venv --clear "$folder"
  quietly "$ROOT/.cache/schemathesis.log" "fetching Schemathesis" "$folder/bin/pip" install \
    --disable-pip-version-check --only-binary :all: -r "$ROOT/tools/schemathesis.requirements.txt"
}

schemathesis_run() {
  local examples=100 seed=${BOOKSTORE_SEED:-1}
  [[ -z ${BOOKSTORE_SLICE:-} ]] || examples=8 seed=$((16#${BOOKSTORE_SLICE:0:7}))
  local customer_token
  cd -- "$ROOT/build" || return # it leaves a folder where it runs
  customer_token=$(customer_token_from "$2") || die "no order was accepted, so there is no customer"
  CUSTOMER_TOKEN=$customer_token OPERATOR_TOKEN=$(cat "$1/admin.token") SCHEMATHESIS_HOOKS=schemathesis_checks PYTHONPATH=$ROOT/tools \
    "$ROOT/.cache/schemathesis/bin/schemathesis" --config-file "$ROOT/tools/schemathesis.toml" \
    run "http://127.0.0.1:$2/openapi.json" --seed "$seed" --max-examples "$examples" --workers 1 \
    --no-color >&2
}

# Of a first order: a customer has come into being.
customer_token_from() {
  python3 - "http://127.0.0.1:$1" <<'PYTHON'
import json, sys, urllib.request, uuid
shop = sys.argv[1]
document = json.load(urllib.request.urlopen(shop + "/openapi.json"))
order = document["paths"]["/v1/checkout"]["post"]["requestBody"]["content"]["application/json"]["example"]
headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
answer = urllib.request.urlopen(urllib.request.Request(shop + "/v1/checkout", json.dumps(order).encode(), headers))
print(json.load(answer)["customer_token"])
PYTHON
}

no_process_ended() {
  "$ROOT/bookstore" status --state "$1" --json | python3 -c '
import json, sys
restarted = [each["name"] for each in json.load(sys.stdin)["services"] if each.get("restarts", 0)]
sys.exit(", ".join(restarted) or 0)'
}

# Runs what the README tells its reader to run. Only the port and the state folder differ, so that a
# platform that runs here is not met.
suite_readme() {
  command -v curl >/dev/null || need_tools curl
  build release apps
  provide_pgvector
  provide_model
  local state port=$((20000 + RANDOM % 10000))
  state=$(mktemp -d /tmp/bookstore-readme-XXXXXX)
  chmod 755 "$state"
  tally "README: ./bookstore up" "$ROOT/bookstore" up --detach --state "$state" --http "$port"
  tally "README: the order is accepted, then completed" readme_order "$port"
  tally "README: ./bookstore demo" "$ROOT/bookstore" demo --state "$state"
  tally "README: ./bookstore orders list" "$ROOT/bookstore" orders list needs_attention --state "$state"
  tally "README: ./bookstore breakers" "$ROOT/bookstore" breakers --state "$state"
  tally "failure model: breakers open" "$ROOT/bookstore" breakers open payment/execution --reason test --state "$state"
  tally "failure model: breakers release" "$ROOT/bookstore" breakers release payment/execution --state "$state"
  tally "failure model: check policy" "$ROOT/bookstore" check policy "$ROOT/data/failure_policy.json"
  tally "README: ./bookstore bench checkout" "$ROOT/bookstore" bench checkout --rate 20 --seconds 3 --state "$state"
  tally "README: ./bookstore audit" "$ROOT/bookstore" audit --state "$state"
  tally "README: ./bookstore status" "$ROOT/bookstore" status --state "$state"
  tally "README: ./bookstore down" "$ROOT/bookstore" down --state "$state"
  tally "README: a failure policy is remembered and followed" readme_policy "$state" "$port"
  tally "failure model: a shop that was switched off comes up so" readme_switched_off "$state" "$port"
  "$ROOT/bookstore" down --state "$state" || true
  rm -rf -- "$state"
}

readme_switched_off() {
  cp -- "$ROOT/data/failure_policy.json" "$1/mine.json"
  "$ROOT/bookstore" breakers open verification/checkout --reason test --state "$1" &&
    "$ROOT/bookstore" down --state "$1" &&
    [[ $("$ROOT/bookstore" up --detach --state "$1" --http "$2") == *'forced open verification/checkout'* ]] &&
    "$ROOT/bookstore" breakers release verification/checkout --state "$1" && readme_order "$2"
}

# Named at one start, it is still watched after the next: a slip in it is told, and the shop sells on.
readme_policy() {
  local up=("$ROOT/bookstore" up --detach --state "$1" --http "$2") deadline
  cp -- "$ROOT/data/failure_policy.json" "$1/mine.json"
  "${up[@]}" --failure-policy "$1/mine.json" && "$ROOT/bookstore" down --state "$1" && "${up[@]}" || return
  echo '{' >"$1/mine.json"
  deadline=$((SECONDS + 30))
  until [[ $("$ROOT/bookstore" status --state "$1") == *'orchestrator is degraded: '*mine.json* ]]; do
    ((SECONDS < deadline)) || return
  done
  readme_order "$2"
}

# The README's curl, with another port; then the order it made, waited for as the README says.
readme_order() {
  local command answer location
  command=$(awk '/^```sh$/ {block = ""; inside = 1; next}
                 /^```$/ {if (inside && block ~ /v1\/checkout/) print block; inside = 0}
                 inside {block = block $0 "\n"}' "$ROOT/README.md")
  [[ -n $command ]] || die "the README has no order any more"
  answer=$(bash -c "${command//localhost:8080/localhost:$1}" 2>/dev/null)
  grep -q '^HTTP/1.1 202' <<<"$answer" || die "the README's order was answered: $answer"
  location=$(sed -n 's/^Location: \(.*\)\r$/\1/p' <<<"$answer")
  curl -fsS -H 'Prefer: wait=10' "http://localhost:$1$location" | grep -q '"status":"completed"'
}

suite_pages() {
  if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
    say "  skipped: there is no Node here, which these tests need (the shop does not)"
    return
  fi
  command -v chromium >/dev/null || need_tools chromium
  build release apps
  build_web
  provide_pgvector
  provide_model
  quietly "$ROOT/build/npm.log" "fetching what the tests of the pages need" npm --prefix "$ROOT/tests/pages" ci --no-audit --no-fund
  tally "pages: their types are right" npm --prefix "$ROOT/tests/pages" run --silent types
  local state story stories=() port=$((20000 + RANDOM % 10000))
  # Every page in every state on three screens takes as long as all stories together.
  if [[ -n ${BOOKSTORE_SLICE:-} ]]; then
    for story in "$ROOT"/tests/pages/*.test.js; do
      [[ $story == */looks.test.js ]] || stories+=("$story")
    done
  fi
  state=$(mktemp -d /tmp/bookstore-pages-XXXXXX)
  chmod 755 "$state"
  "$ROOT/bookstore" up --play --detach --state "$state" --http "$port" || die "the platform did not start"
  BOOKSTORE_URL=http://localhost:$port BOOKSTORE_TOKEN_FILE=$state/admin.token \
    tally "pages: what shoppers and operators do in a real browser" \
    npm --prefix "$ROOT/tests/pages" test --silent -- "${stories[@]}"
  "$ROOT/bookstore" down --state "$state" || true
  rm -rf -- "$state"
}

suite_headers() {
  configure release
  tally "every header compiles alone" build release all_verify_interface_header_sets
}

suite_format() {
  command -v clang-format-16 >/dev/null || need_tools clang-format-16
  command -v shellcheck >/dev/null || need_tools shellcheck
  tally "C++ is formatted" format_check
  # Its package would start a server here, so it is not installed for this.
  if command -v promtool >/dev/null; then
    tally "alerts ring when they should" promtool test rules "$ROOT/data/alerts_test.yml"
  else
    say "the alerts were not played: promtool (package prometheus) is not installed"
  fi
  tally "scripts are sound" shellcheck -x "$ROOT/bookstore" "$ROOT"/tools/*.sh "$ROOT/.ci/run"
}

format_check() {
  (cd -- "$ROOT" && git ls-files -z '*.cc' '*.h' | xargs -0 -r clang-format-16 --dry-run -Werror)
}

need_tools() {
  [[ $INSTALL == yes ]] || die "this suite needs the package $1: apt-get install $1"
  say "installing $1"
  quietly "$ROOT/build/apt-update.log" "apt-get update" as_root apt-get update
  install_packages "$@"
}

# tally WHAT COMMAND…: a check that is not a ctest counts as one test.
tally() {
  local what=$1 started=$SECONDS
  shift
  if ("$@"); then
    PASSED=$((PASSED + 1))
    say "  passed  $what ($((SECONDS - started)) s)"
  else
    FAILED=$((FAILED + 1))
    say "  failed  $what ($((SECONDS - started)) s)"
  fi
}

# Builds the tests of a label alone: a sanitizer build needs no binaries of the platform.
build_tests_labelled() {
  local preset=$1 tests
  mapfile -t tests < <(tests_labelled "$@")
  ((${#tests[@]})) || die "no test carries the label $2"
  build "$preset" "${tests[@]}"
}

tests_labelled() {
  configure "$1"
  ctest --test-dir "$ROOT/build/$1" -N -L "$2" | sed -n 's/^ *Test *#[0-9]*: //p'
}

# drawn N SALT [ALWAYS]: of the names on stdin, those that BOOKSTORE_SLICE draws, one in N, and those that
# match ALWAYS.
drawn() {
  local name
  while read -r name; do
    if [[ -n ${3:-} && $name =~ $3 ]] ||
      (($(cksum <<<"$BOOKSTORE_SLICE $2 $name" | cut -d' ' -f1) % $1 == 0)); then
      printf '%s\n' "$name"
    fi
  done
}

# One in four of the pure tests. Another preset gets others.
sanitized_slice() {
  local preset=$1 tests
  mapfile -t tests < <(tests_labelled "$preset" '^pure$' | drawn 4 "$preset" '^base_test$')
  say "drawn by BOOKSTORE_SLICE=$BOOKSTORE_SLICE: ${tests[*]}"
  build "$preset" "${tests[@]}"
  run_ctest "$preset" ctest -R "^($(IFS='|' && echo "${tests[*]}"))\$"
}

# The tests' databases live in a private PostgreSQL that is made for this run and goes with it. Those
# of the embedding model and of the whole platform find the model in BOOKSTORE_MODEL_DIR.
with_database() {
  local preset=$1
  shift
  provide_pgvector
  provide_model
  BOOKSTORE_MODEL_DIR=$MODEL_DIR BOOKSTORE_ACCEPT_PGVECTOR=$ACCEPT_PGVECTOR \
    run_ctest "$preset" "$BIN/bookstore" with-database -- ctest "$@"
}

# run_ctest PRESET COMMAND… : COMMAND ends in ctest and its filters. Adds to the tally.
run_ctest() {
  local preset=$1 report=$ROOT/build/$1/tests.xml status=0
  shift
  rm -f -- "$report"
  "$@" --test-dir "$ROOT/build/$preset" --output-on-failure --no-tests=error -j "$(nproc)" \
    --output-junit "$report" || status=$?
  [[ -s $report ]] || die "the tests did not run"
  local all failed skipped
  all=$(junit_count tests "$report") failed=$(junit_count failures "$report") skipped=$(junit_count skipped "$report")
  PASSED=$((PASSED + all - failed - skipped)) FAILED=$((FAILED + failed))
  # A test that could not even be started is "not run" in the report, and no success.
  ((status == 0 || failed > 0)) || FAILED=$((FAILED + 1))
}

junit_count() { sed -n "s/.*<testsuite.* $1=\"\([0-9]*\)\".*/\1/p;t;s/^[[:space:]]*$1=\"\([0-9]*\)\".*/\1/p" "$2" | head -n 1; }
