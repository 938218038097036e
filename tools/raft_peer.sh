# shellcheck shell=bash
# Builds the Raft benchmark baselines from Go modules into .cache: etcd/raft (bench/etcd_raft) for
# `bench raft --peer`, and etcd (bench/etcd) for `bench cluster`.

# Outputs: extra arguments for the benchmarks.
# shellcheck disable=SC2034  # used by ./bookstore
RAFT_PEER_OPTIONS=() ETCD_OPTIONS=()

find_go() {
  command -v go || command -v /usr/local/go/bin/go
}

ensure_raft_peer() {
  local go program=$ROOT/.cache/raft-peer/etcd_raft
  go=$(find_go) ||
    die "--peer needs Go 1.21 or later (https://go.dev/dl); Go then downloads the toolchain that etcd/raft requires"
  mkdir -p -- "${program%/*}"
  quietly "$ROOT/.cache/raft-peer/build.log" "building etcd/raft's benchmark" \
    "$go" -C "$ROOT/bench/etcd_raft" build -o "$program" .
  # shellcheck disable=SC2034
  RAFT_PEER_OPTIONS=(--peer-program "$program")
}

# Builds etcd unless --etcd is given. If that is not possible, the benchmark runs without it.
ensure_etcd() {
  local go program=$ROOT/.cache/etcd/etcd log=$ROOT/.cache/etcd/build.log
  [[ " $* " != *' --etcd'[\ =]* ]] || return 0
  if ! go=$(find_go); then
    log "building etcd needs Go 1.21 or later (https://go.dev/dl); running without etcd"
    return 0
  fi
  mkdir -p -- "${program%/*}"
  [[ -x $program ]] || log "building etcd (a few minutes, first run only)"
  if "$go" -C "$ROOT/bench/etcd" build -o "$program" . >"$log" 2>&1 </dev/null; then
    # shellcheck disable=SC2034
    ETCD_OPTIONS=(--etcd "$program")
  else
    log "building etcd failed (see $log); running without etcd"
  fi
}
