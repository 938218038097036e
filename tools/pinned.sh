#!/usr/bin/env bash
# Usage: tools/pinned.sh actionlint|buf|go|helm|node|oasdiff|ruff [ARGUMENT...]
# Runs a program that Debian lacks in this version, and installs it into .cache on first use. Exits with 77, which marks a
# test as skipped, if that needs micromamba and it is missing.
set -euo pipefail
ROOT=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/log.sh
source "$ROOT/tools/log.sh"
readonly GO=go-nocgo=1.26.3

# install_conda PACKAGE FOLDER
install_conda() {
  command -v micromamba >/dev/null || { log "$program is not installed; put micromamba on the PATH" && exit 77; }
  micromamba create --yes --quiet --prefix "$2" --override-channels --channel conda-forge "$1"
}

# install_go MODULE FOLDER. Go verifies the module against its checksum database.
install_go() {
  install_conda "$GO" "$2/go"
  env -u GOROOT GOBIN="$2/bin" GOPATH="$2/go/path" GOCACHE="$2/go/cache" GOTOOLCHAIN=local CGO_ENABLED=0 \
    "$2/go/bin/go" install -modcacherw "$1"
  rm -rf -- "$2/go"
}

# install_pypi REQUIREMENT FOLDER. The hashes are in tools/PROGRAM.requirements.txt.
install_pypi() {
  python3 -m venv "$2"
  "$2/bin/pip" install --quiet --disable-pip-version-check --only-binary :all: --require-hashes \
    -r "$ROOT/tools/$program.requirements.txt"
}

program=${1-}
case $program in
  actionlint) from=conda pin=actionlint=1.7.12 ;;
  buf) from=conda pin=buf=1.66.0 ;;
  go) from=conda pin=$GO ;;
  helm) from=conda pin=kubernetes-helm=4.2.0 ;;
  node) from=conda pin=nodejs=22.22.3 ;;
  oasdiff) from=go pin=github.com/oasdiff/oasdiff@v1.33.0 ;;
  ruff) from=pypi pin=$(grep -o '^ruff==[0-9.]*' "$ROOT/tools/ruff.requirements.txt") ;;
  *) die "expected actionlint, buf, go, helm, node, oasdiff or ruff" ;;
esac
folder=$ROOT/.cache/$program-${pin##*[=@]}
mkdir -p -- "$ROOT/.cache"
{
  flock --timeout 1800 9 || die "another process is still installing $program"
  if [[ ! -e $folder/installed ]]; then
    rm -rf -- "$folder"
    "install_$from" "$pin" "$folder"
    touch -- "$folder/installed"
  fi
} 9>"$folder.lock" >&2 </dev/null
exec "$folder/bin/$program" "${@:2}"
