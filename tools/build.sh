# shellcheck shell=bash
# Builds a CMake preset. Shows one progress line on a terminal, and otherwise a line every 15
# seconds.

# Shares ccache entries between build folders.
export CCACHE_BASEDIR=${CCACHE_BASEDIR:-$ROOT} CCACHE_NOHASHDIR=${CCACHE_NOHASHDIR:-1}
# ccache needs these settings to cache files that use precompiled headers.
export CCACHE_SLOPPINESS=${CCACHE_SLOPPINESS:-pch_defines,time_macros}

# build PRESET TARGET...
build() {
  configure "$1"
  if [[ -t 2 ]]; then
    build_on_terminal "$@"
  else
    build_to_log "$@"
  fi
}

configure() {
  [[ -f $ROOT/build/$1/build.ninja ]] && return
  log "configuring the $1 build"
  # A failed attempt has cached its compiler and flags, which may have caused the failure.
  rm -f -- "$ROOT/build/$1/CMakeCache.txt"
  quietly "$ROOT/build/configure-$1.log" "configuring" cmake -S "$ROOT" --preset "$1"
}

# Prints the number of parallel jobs: one per core, but at most one per 1.5 GB of memory.
build_jobs() {
  awk -v cores="$(nproc)" '/^MemTotal:/ {
    jobs = int($2 / 1500000)
    print (jobs < 1 ? 1 : jobs < cores ? jobs : cores) }' /proc/meminfo
}

build_on_terminal() {
  NINJA_STATUS="building $1 [%f/%t, %es] " ninja -C "$ROOT/build/$1" -j "$(build_jobs)" "${@:2}" >&2 && return
  die_if_disk_is_full "$ROOT/build/$1/.ninja_log"
  die "the build failed"
}

# Writes the build output to a log file, and prints the progress and any errors.
build_to_log() {
  local log=$ROOT/build/build-$1.log
  NINJA_STATUS='[%f/%t %es] ' with_progress describe_build "$1" \
    logged "$log" ninja -C "$ROOT/build/$1" -j "$(build_jobs)" "${@:2}" && return
  die_if_disk_is_full "$log"
  awk '/^\[[0-9]+\/[0-9]+/ { failing = 0 } /^FAILED:/ { failing = 1 } failing || /error:/' "$log" >&2
  die "the build failed; the full output is in $log"
}

# describe_build PRESET: prints a line such as "building release: 120 of 310, about 2 min left".
describe_build() {
  awk -v preset="$1" '
    match($0, /^\[[0-9]+\/[0-9]+ [0-9.]+s\]/) { last = substr($0, 2, RLENGTH - 3) }
    END {
      if (last == "") { print "building " preset ": scanning dependencies"; exit }
      split(last, part, /[\/ ]/)
      left = part[1] > 0 ? part[3] * (part[2] - part[1]) / part[1] : 0
      printf "building %s: %d of %d, about %s left\n", preset, part[1], part[2],
        left < 90 ? sprintf("%d s", left) : sprintf("%d min", left / 60 + 0.5) }' "$ROOT/build/build-$1.log"
}
