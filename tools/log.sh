# shellcheck shell=bash
# Logging and command helpers shared by the scripts. All messages go to stderr.

log() { printf '%s\n' "$*" >&2; }

die() {
  printf 'bookstore: %s\n' "$*" >&2
  exit 1
}

as_root() {
  if ((EUID == 0)); then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    die "root privileges are required: run as root, or install sudo ($*)"
  fi
}

# quietly LOG DESCRIPTION COMMAND...: runs COMMAND with its output in LOG. On failure, prints the
# end of LOG and exits.
quietly() {
  local log=$1 description=$2
  shift 2
  mkdir -p -- "$(dirname -- "$log")" || die "cannot write to $(dirname -- "$log")"
  "$@" >"$log" 2>&1 </dev/null && return
  tail -n 30 -- "$log" >&2
  die "$description failed; the full output is in $log"
}
