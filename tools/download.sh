# shellcheck shell=bash
# Downloads a file that is pinned by hash.

has_hash() { [[ -f $1 && $(sha256sum <"$1") == "$2  -" ]]; }

# download SOURCE SHA256 FILE ADVICE: fetches SOURCE, an address or a local file, unless FILE has the
# hash already. FILE appears only after it was verified, and the next call resumes an interrupted
# transfer. On failure, exits with the reason and ADVICE, which says how to name another source.
download() {
  local source=$1 hash=$2 file=$3 advice=$4 shown=${1/:\/\/*@/://}  # hides a password
  has_hash "$file" "$hash" && return
  make_folder "${file%/*}"
  # The remainder of an earlier transfer may be damaged, or come from another source.
  if [[ -s $file.part ]] && transfer "$source" "$file" && ! has_hash "$file.part" "$hash"; then rm -f -- "$file.part"; fi
  if ! has_hash "$file.part" "$hash" && ! transfer "$source" "$file"; then
    die_if_disk_is_full "$file.log"
    die "cannot fetch $shown: $(sed -n '$s/.*curl: ([0-9]*) //; $p' "$file.log"). Run the command again when it is reachable, or $advice"
  fi
  rm -f -- "$file.log"
  if ! has_hash "$file.part" "$hash"; then
    rm -f -- "$file.part"
    die "$shown does not match the pinned SHA-256 $hash and was not used. Run the command again, or $advice"
  fi
  mv -- "$file.part" "$file"
}

# transfer SOURCE FILE: completes FILE.part, with errors in FILE.log.
transfer() {
  local status=0 range_error=33
  if [[ $1 != *://* ]]; then
    cat -- "$1" >"$2.part" 2>"$2.log"
    return
  fi
  with_progress describe_transfer "$2" \
    curl --fail --location --silent --show-error --stderr "$2.log" --retry 3 --continue-at - \
    --connect-timeout 30 --speed-limit 1000 --speed-time 300 --output "$2.part" --url "$1" || status=$?
  ((status != range_error)) || rm -f -- "$2.part"
  return "$status"
}

describe_transfer() {
  printf '  %s: %d MB\n' "${1##*/}" $(($(stat -c %s -- "$1.part" 2>/dev/null || echo 0) / 1000000))
}
