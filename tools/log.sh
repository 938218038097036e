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

make_folder() {
  mkdir -p -- "$1" 2>/dev/null && [[ -w $1 ]] && return
  die "cannot write to $1; check its permissions and the free disk space"
}

# die_if_disk_is_full LOG: explains the failure of the command that wrote LOG. On a full disk, the
# error may be missing from the log.
die_if_disk_is_full() {
  local folder=${1%/*} minimum_mb=10
  if grep -qsE 'No space left on device|Disk quota exceeded|enough free space|writing received data to disk' "$1" ||
    (($(df --block-size 1M --output=avail -- "$folder" | tail -n 1) < minimum_mb)); then
    die "the disk is full (working in $folder). Free some space, then run the command again to continue"
  fi
}

# logged LOG COMMAND...
logged() { "${@:2}" >"$1" 2>&1 </dev/null; }

# quietly LOG DESCRIPTION COMMAND...: runs COMMAND with its output in LOG. On failure, prints the
# end of LOG and exits.
quietly() {
  local log=$1 description=$2
  shift 2
  make_folder "${log%/*}"
  logged "$log" "$@" && return
  die_if_disk_is_full "$log"
  tail -n 30 -- "$log" >&2
  die "$description failed; the full output is in $log"
}

# with_progress DESCRIBE ARGUMENT COMMAND...: runs COMMAND, and meanwhile shows the line that
# `DESCRIBE ARGUMENT` prints: in place on a terminal, and otherwise every 15 seconds.
with_progress() {
  local status=0 reporter
  report_progress "$1" "$2" >&2 9<&- &
  reporter=$!
  disown
  "${@:3}" || status=$?
  kill "$reporter" 2>/dev/null || true
  [[ ! -t 2 ]] || printf '\r\e[K' >&2
  return "$status"
}

report_progress() {
  local second=0
  while sleep 1 &>/dev/null && kill -0 $$ 2>/dev/null; do
    if [[ -t 2 ]]; then
      printf '\r%s\e[K' "$("$@")"
    elif ((++second % 15 == 0)); then
      "$@"
    fi
  done
}
