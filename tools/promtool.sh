#!/usr/bin/env bash
# Runs promtool with the given arguments. If it is not installed, unpacks it into .cache: installing
# Debian 12's package would also start a Prometheus server.
set -euo pipefail
ROOT=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/log.sh
source "$ROOT/tools/log.sh"
# shellcheck source=tools/packages.sh
source "$ROOT/tools/packages.sh"

folder=$ROOT/.cache/promtool
PATH+=:$folder/usr/bin
if ! command -v promtool >/dev/null; then
  package=$(first_candidate 'promtool|prometheus' "$(with_candidate promtool prometheus)") ||
    die "no package provides promtool; run 'apt-get update' as root"
  mkdir -p -- "$folder"
  quietly "$folder/download.log" "downloading promtool" unpack_package "$package" "$folder"
fi
exec promtool "$@"
