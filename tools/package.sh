# shellcheck shell=bash
# Implements `./bookstore package`.

package_usage() {
  cat <<'TEXT'
Usage: ./bookstore package tree DIR [--preset NAME]
       ./bookstore package deb DIR [--preset NAME]

  tree      Install the programs and their data into DIR/usr. The tree can be moved.
  deb       Write the Debian package, its debug symbols and a package of pgvector to DIR.
  --preset  dist (default): -O2 with debug information. release: reuse the build of 'up'.

Builds what is missing.
TEXT
}

# build_for_package PRESET: builds the programs and the pages, and fetches the model.
build_for_package() {
  choose_toolchain
  [[ $TOOLCHAIN == debian ]] || die "packages use Debian's libraries; build them on Debian 12 or 13 with --toolchain debian"
  ensure_toolchain model web
  build_web
  MODEL='' ensure_model
  build "$1" apps
}

# install_component PRESET COMPONENT DIR: installs `runtime` or `debug` into DIR/usr.
install_component() {
  (umask 022 && DESTDIR=$3 quietly "$ROOT/build/install-$1.log" "installing into $3" \
    cmake --install "$ROOT/build/$1" --prefix /usr --component "$2")
}

# package_tree PRESET DIR
package_tree() {
  build_for_package "$1"
  install_component "$1" runtime "$2"
  log "installed into $2/usr"
}

# package_deb PRESET DIR
package_deb() {
  local licence
  build_for_package "$1"
  ensure_pgvector ''
  licence=$(pgvector_licence)
  "$ROOT/deploy/debian/build.sh" "$ROOT/build/$1" "$POSTGRES_VERSION" "$licence" "$2"
}

run_package() {
  local preset=dist words=()
  if wants_help "$@"; then
    package_usage
    return
  fi
  while (($#)); do
    case $1 in
      --preset)
        (($# > 1)) || die "--preset needs a value"
        preset=$2
        shift
        ;;
      --preset=*) preset=${1#*=} ;;
      -*) die "package: unknown option '$1'; see './bookstore package --help'" ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  [[ $preset == dist || $preset == release ]] || die "--preset must be dist or release"
  [[ ${#words[@]} == 2 && (${words[0]} == tree || ${words[0]} == deb) ]] ||
    die "package: expected 'package tree DIR' or 'package deb DIR'"
  "package_${words[0]}" "$preset" "$(realpath -m -- "${words[1]}")"
}
