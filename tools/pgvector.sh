# shellcheck shell=bash
# Installs pgvector for the embedded PostgreSQL. Uses the distribution's package if it is new
# enough, and otherwise builds the source package that is pinned by hash.

readonly PGVECTOR_MIN_VERSION=0.8.6
readonly PINNED_PGVECTOR=0.8.6-1
readonly LATER_RELEASES='trixie trixie-backports forky sid'

# Prints the fixes that older versions lack, with the version that introduced each.
pgvector_fixes() {
  cat <<'TABLE'
0.8.0  iterative scans: a filtered search may return too few books
0.8.2  a buffer overflow in parallel HNSW builds
0.8.3  corruption of HNSW indexes by a vacuum
0.8.4  loss of HNSW entries inserted during a vacuum
0.8.6  bugs in IVFFlat indexes
TABLE
}

newer_or_equal() { dpkg --compare-versions "$1" ge "$2"; }

POSTGRES_VERSION=''  # the major version to install pgvector for

# choose_postgres_version STATE: selects the version that created this folder's database, or else
# the newest installed one. Mirrors choose_postgres() in src/ops/platform.
choose_postgres_version() {
  local server
  POSTGRES_VERSION=''
  [[ -z $1 ]] || POSTGRES_VERSION=$(cat -- "$1/postgres/data/PG_VERSION" 2>/dev/null || true)
  # otherwise the CLI reports the missing version
  [[ -x /usr/lib/postgresql/$POSTGRES_VERSION/bin/postgres ]] && return
  server=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
  [[ -x $server ]] || die "no PostgreSQL server found under /usr/lib/postgresql"
  POSTGRES_VERSION=$(basename -- "${server%/bin/postgres}")
}

installed_pgvector() {
  sed -n "s/^default_version *= *'\(.*\)'/\1/p" \
    "/usr/share/postgresql/$POSTGRES_VERSION/extension/vector.control" 2>/dev/null || true
}

# ensure_pgvector [STATE]: installs pgvector for the server version of this state folder.
ensure_pgvector() {
  local installed
  if [[ ${TOOLCHAIN:-} == conda ]]; then
    ensure_conda_pgvector
    return
  fi
  choose_postgres_version "${1:-}"
  installed=$(installed_pgvector)
  [[ -n $installed ]] && is_acceptable_pgvector "$installed" && return
  [[ $INSTALL == yes ]] ||
    die "pgvector ${installed:-(none)} is installed and $PGVECTOR_MIN_VERSION or later is required; run without --no-install to install it"
  install_newest_pgvector "$installed"
  installed=$(installed_pgvector)
  newer_or_equal "${installed:-0}" "$PGVECTOR_MIN_VERSION" || check_old_pgvector "${installed:-none}"
}

# Succeeds if version $1 is new enough or was accepted with --accept-pgvector, so that no newer one
# needs to be searched for.
is_acceptable_pgvector() {
  newer_or_equal "$1" "$PGVECTOR_MIN_VERSION" && return
  [[ -n $ACCEPT_PGVECTOR ]] && newer_or_equal "$1" "$ACCEPT_PGVECTOR"
}

# Lists the fixes that version $1 lacks, and exits unless --accept-pgvector allows it.
check_old_pgvector() {
  local installed=$1
  log "the newest available pgvector is $installed; $PGVECTOR_MIN_VERSION or later is required. Missing fixes:"
  local version fix
  while read -r version fix; do
    if [[ $installed != none ]] && newer_or_equal "$installed" "$version"; then continue; fi
    log "  fixed in $version: $fix"
  done < <(pgvector_fixes)
  [[ $installed == none ]] && die "pgvector could not be installed; the logs are in $ROOT/build/pgvector"
  if [[ -n $ACCEPT_PGVECTOR ]] && newer_or_equal "$installed" "$ACCEPT_PGVECTOR"; then
    log "continuing with $installed because of --accept-pgvector $ACCEPT_PGVECTOR"
    return
  fi
  die "to continue anyway, pass --accept-pgvector $installed"
}

# $1 is the installed version, or empty.
install_newest_pgvector() {
  local package=postgresql-$POSTGRES_VERSION-pgvector candidate
  candidate=$(apt-cache policy "$package" 2>/dev/null | sed -n 's/^  Candidate: //p')
  if [[ -n $candidate && $candidate != '(none)' ]] && newer_or_equal "$candidate" "$PGVECTOR_MIN_VERSION"; then
    log "installing $package $candidate"
    install_packages "$package"
  else
    build_pgvector "$1"
  fi
}

# Prints the URL of the Debian mirror that apt is configured to use.
distribution_mirror() {
  # shellcheck disable=SC2016  # apt expands these
  apt-get indextargets --format '$(REPO_URI) $(ORIGIN) $(LABEL)' 'Created-By: Packages' |
    awk '$2 == "Debian" && $3 == "Debian" && !found {print $1; found = 1}'
}

distribution_keyring() {
  local keyring
  for keyring in /usr/share/keyrings/debian-archive-keyring.{pgp,gpg}; do
    [[ -r $keyring ]] && printf '%s\n' "$keyring" && return
  done
  die "the distribution's keyring /usr/share/keyrings/debian-archive-keyring.gpg is missing (package debian-archive-keyring)"
}

# Runs an apt command with separate state, so that later releases never enter the system's package
# lists. apt verifies the archive signature, and through it every downloaded file.
private_apt() {
  local command=$1
  shift
  "$command" -q -o "Dir::State=$APT_DIR/state" -o "Dir::State::status=$APT_DIR/status" \
    -o "Dir::Cache=$APT_DIR/cache" -o "Dir::Etc::sourcelist=$APT_DIR/later.sources" \
    -o Dir::Etc::sourceparts=- -o Dir::Etc::preferences=- -o Dir::Etc::preferencesparts=- \
    -o APT::Sandbox::User="$(id -un)" "$@"
}

prepare_private_apt() {
  local mirror
  mirror=$(distribution_mirror)
  [[ -n $mirror ]] || die "apt has no Debian archive configured, so pgvector's source cannot be fetched"
  APT_DIR=$ROOT/build/pgvector/apt
  mkdir -p -- "$APT_DIR/state/lists/partial" "$APT_DIR/cache/archives/partial"
  : >"$APT_DIR/status"
  printf 'Types: deb-src\nURIs: %s\nSuites: %s\nComponents: main\nSigned-By: %s\n' \
    "$mirror" "$LATER_RELEASES" "$(distribution_keyring)" >"$APT_DIR/later.sources"
  # An unreadable release, such as an expired one on a lagging mirror, is not fatal: the remaining
  # sources are still searched.
  private_apt apt-get update >"$ROOT/build/pgvector/apt-update.log" 2>&1 </dev/null ||
    log "some later releases could not be read; see $ROOT/build/pgvector/apt-update.log"
}

# Builds the pinned source package. Debian removes superseded packages from its archive, so the
# fallback is the newest one that the archive has signed, which the caller then checks. $1 is the
# installed version.
build_pgvector() {
  log "the distribution's pgvector is older than $PGVECTOR_MIN_VERSION"
  download_pinned_pgvector && compile_pgvector "$PINNED_PGVECTOR" && return
  log "searching later Debian releases; their packages are signed by the archive, but not pinned"
  prepare_private_apt
  build_listed_pgvector "${1:-0}" || log "no pgvector source package is available"
}

# Builds the newest listed version that is at least $1 and can be downloaded.
build_listed_pgvector() {
  local version
  while read -r version; do
    newer_or_equal "${version%-*}" "$1" || return 1
    if download_pgvector "$version"; then
      compile_pgvector "$version"
      return
    fi
    log "pgvector $version is listed but cannot be downloaded: $(grep -m 1 '^E: ' "$ROOT/build/pgvector/download.log" | sed 's|[a-z]*://[^ ]*/||')"
  done < <(list_source_versions)
  return 1
}

list_source_versions() {
  private_apt apt-cache madison pgvector | awk -F ' *[|] *' '{print $2}' | sort -Vru
}

# The hashes in tools/pgvector.sha256 were recorded after verifying the uploader's signature with
# dscverify.
download_pinned_pgvector() {
  local source=$ROOT/build/pgvector/source mirror hash file
  mirror=$(distribution_mirror)
  log "fetching pgvector $PINNED_PGVECTOR, which is pinned by hash"
  rm -rf -- "$source"
  mkdir -p -- "$source"
  while read -r hash file; do
    /usr/lib/apt/apt-helper -o "APT::Sandbox::User=$(id -un)" download-file \
      "${mirror%/}/pool/main/p/pgvector/$file" "$source/$file" "SHA256:$hash" \
      >"$ROOT/build/pgvector/download.log" 2>&1 </dev/null ||
      { log "$file cannot be downloaded or does not match its pinned hash"; return 1; }
  done <"$ROOT/tools/pgvector.sha256"
}

download_pgvector() {
  rm -rf -- "$ROOT/build/pgvector/source"
  mkdir -p -- "$ROOT/build/pgvector/source"
  (cd -- "$ROOT/build/pgvector/source" && private_apt apt-get source --download-only "pgvector=$1") \
    >"$ROOT/build/pgvector/download.log" 2>&1 </dev/null
}

# Prints the folder of the server headers. Their package depends on 500 MB of LLVM, which this build
# of pgvector does not use, so it is unpacked instead of installed.
server_headers() {
  local package=postgresql-server-dev-$POSTGRES_VERSION unpacked=$ROOT/build/pgvector/server-dev
  local headers=usr/include/postgresql/$POSTGRES_VERSION/server
  [[ -r /$headers/postgres.h ]] && printf '%s\n' "/$headers" && return
  if [[ ! -r $unpacked/$headers/postgres.h ]]; then
    mkdir -p -- "$unpacked"
    quietly "$ROOT/build/pgvector/headers.log" "fetching the headers of PostgreSQL $POSTGRES_VERSION" \
      unpack_package "$package" "$unpacked"
  fi
  printf '%s\n' "$unpacked/$headers"
}

unpack_pgvector() {
  local source=$ROOT/build/pgvector/source
  quietly "$ROOT/build/pgvector/unpack.log" "unpacking pgvector" \
    dpkg-source -x "$source"/pgvector_*.dsc "$source/tree"
}

# Prints the path of pgvector's licence. `make install` omits it, so the source is fetched again if
# another clone installed pgvector or the build folder was deleted.
pgvector_licence() {
  local licence=/usr/share/doc/postgresql-$POSTGRES_VERSION-pgvector/copyright
  [[ -r $licence ]] || licence=$ROOT/build/pgvector/source/tree/debian/copyright
  if [[ ! -r $licence ]]; then
    download_pinned_pgvector || { prepare_private_apt && download_pgvector "$(list_source_versions | head -n 1)"; } ||
      die "pgvector's licence cannot be fetched; see $ROOT/build/pgvector/download.log"
    unpack_pgvector
  fi
  printf '%s\n' "$licence"
}

compile_pgvector() {
  local headers
  headers=$(server_headers) || exit 1
  log "building pgvector $1 from its source package"
  local source=$ROOT/build/pgvector/source
  unpack_pgvector
  # An empty OPTFLAGS disables -march=native, so that the library also runs on other CPUs.
  local make=(make -s -C "$source/tree" "PG_CONFIG=/usr/lib/postgresql/$POSTGRES_VERSION/bin/pg_config"
    "CPPFLAGS=-I$headers" OPTFLAGS= with_llvm=no)
  quietly "$ROOT/build/pgvector/build.log" "building pgvector" "${make[@]}" "-j$(nproc)"
  quietly "$ROOT/build/pgvector/install.log" "installing pgvector" as_root "${make[@]}" install
}
