# shellcheck shell=bash
# Lists and installs the Debian packages that the build and the platform need.

# Prints one line per dependency: alternative package names (Debian 12, then 13) and its purpose.
required_packages() {
  cat <<'TABLE'
cmake                                   configures the build
ninja-build                             runs the build
g++                                     C++ compiler (12 or later)
ccache                                  speeds up rebuilds
protobuf-compiler                       generates the messages of proto/
python3                                 generates the method constants of proto/
libprotobuf-dev                         messages between processes
protobuf-compiler-grpc                  gRPC plugin for protoc
libgrpc++-dev                           calls between processes
libabsl-dev                             status values
libsentencepiece-dev                    tokenizer of the multilingual model
liblbfgs-dev                            fits the ranking weights and the fraud model
libboost1.81-dev|libboost1.83-dev       HTTP (Beast), JSON and Describe
zlib1g-dev                              compresses HTTP responses
libexpat1-dev                           parses the XML of ONIX feeds and workbooks
libgumbo-dev                            converts HTML descriptions to text
libcmark-dev                            converts the legal pages from Markdown
libkainjow-mustache-dev                 renders the e-mail and receipt templates
libzip-dev                              unpacks .xlsx workbooks
libcurl4-openssl-dev                    sends HTTP requests and e-mails
libpq-dev                               PostgreSQL client library
postgresql-15|postgresql-17             the database
libxxhash-dev                           checksums of the Raft log
libutf8proc-dev                         decodes and encodes UTF-8
libicu-dev                              time zones, and names of languages and months
libre2-dev                              matches postal codes
libcli11-dev                            command-line parsing
libtomlplusplus-dev                     reads the configuration file
libspdlog-dev                           logs
prometheus-cpp-dev                      metrics
libjemalloc-dev                         allocator that releases memory after load peaks
libssl-dev                              cryptography and certificates
librapidcheck-dev                       property tests
libgtest-dev                            tests
libgmock-dev                            matchers in tests
ca-certificates                         verifies TLS certificates for downloads
dpkg-dev                                unpacks pgvector's source package
curl                                    fetches the embedding model
TABLE
}

is_installed() {
  [[ $(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
}

# Prints those of the given packages that apt can install, one per line. Uses a single call, because
# each takes half a second.
with_candidate() {
  apt-cache policy "$@" 2>/dev/null | sed -n -e '/^[^ ]/h' -e '/^  Candidate: [^(]/{g; s/:$//p}'
}

# Fills MISSING with a line "name|name purpose" for each dependency that is not installed.
find_missing() {
  local installed names reason name
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p')
  MISSING=()
  while read -r names reason; do
    for name in ${names//|/ }; do
      grep -qxF -- "$name" <<<"$installed" && continue 2
    done
    MISSING+=("$names $reason")
  done < <(required_packages)
}

ensure_packages() {
  find_missing
  ((${#MISSING[@]} == 0)) && return
  [[ $INSTALL == yes ]] || die_with_missing_packages
  ((EUID == 0)) || command -v sudo >/dev/null || die_with_missing_packages
  log "${#MISSING[@]} system packages are missing; installing:"
  print_missing
  install_missing
}

print_missing() { printf '%s\n' "${MISSING[@]}" | sed -E 's/^([^ |]*)[^ ]* (.*)/\1 \2/' | awk '{n=$1; $1=""; printf "  %-28s%s\n", n, $0}' >&2; }

die_with_missing_packages() {
  log "these system packages are missing:"
  print_missing
  local names
  names=$(printf '%s\n' "${MISSING[@]}" | sed -E 's/[ |].*//' | tr '\n' ' ')
  die "pass --toolchain conda, or install them as root and run this again: apt-get install $names"
}

install_missing() {
  quietly "$ROOT/build/apt-update.log" "apt-get update" as_root env LC_ALL=C apt-get update
  local line name names=() candidates
  mapfile -t names < <(printf '%s\n' "${MISSING[@]%% *}" | tr '|' '\n')
  candidates=$(with_candidate "${names[@]}")
  names=()
  for line in "${MISSING[@]}"; do
    if ! name=$(first_candidate "${line%% *}" "$candidates"); then
      die_if_apt_cannot_fetch "$ROOT/build/apt-update.log"
      die "package ${line%% *} is not available; Debian 12 and 13 provide it, or pass --toolchain conda"
    fi
    names+=("$name")
  done
  without_default_cluster install_packages "${names[@]}"
}

# first_candidate "a|b" CANDIDATES: prints the first of the names that is in CANDIDATES.
first_candidate() {
  local name
  for name in ${1//|/ }; do
    if grep -qxF -- "$name" <<<"$2"; then
      printf '%s\n' "$name"
      return
    fi
  done
  return 1
}

install_packages() {
  local log=$ROOT/build/apt-install.log unattended=(as_root env DEBIAN_FRONTEND=noninteractive LC_ALL=C)
  make_folder "$ROOT/build"
  # Completes an interrupted installation. apt-get reports whatever remains wrong.
  logged "$log" "${unattended[@]}" dpkg --configure --pending || true
  with_progress describe_installation "$log" logged "$log" \
    "${unattended[@]}" apt-get install -y --no-install-recommends "$@" && return
  die_if_disk_is_full "$log"
  die_if_apt_cannot_fetch "$log"
  tail -n 30 -- "$log" >&2
  die "apt-get install failed; the full output is in $log"
}

# die_if_apt_cannot_fetch LOG
die_if_apt_cannot_fetch() {
  local reason
  reason=$(grep -m 1 'Failed to fetch' "$1") || return 0
  die "Debian's packages cannot be downloaded: ${reason#*  }. Check the network, then run the command again"
}

describe_installation() {
  awk '/ newly installed/ { total = $1 + $3 } /^Get:/ { fetched++ } /^Setting up / { installed++ }
    END { printf "  %d packages: %d downloaded, %d installed\n", total, fetched, installed }' "$1"
}

# need_tools PACKAGE...: installs any of the packages that are missing.
need_tools() {
  local package missing=()
  for package in "$@"; do
    [[ ${TOOLCHAIN:-} == conda ]] && command -v "$package" >/dev/null && continue
    is_installed "$package" || missing+=("$package")
  done
  ((${#missing[@]})) || return 0
  [[ ${TOOLCHAIN:-} != conda ]] ||
    die "this needs programs that the toolchain 'conda' lacks; install them with the system's package manager (Debian's names: ${missing[*]})"
  [[ $INSTALL == yes ]] || die "packages are missing; install them as root: apt-get install ${missing[*]}"
  log "installing ${missing[*]}"
  quietly "$ROOT/build/apt-update.log" "apt-get update" as_root env LC_ALL=C apt-get update
  local had_nginx=no
  ! is_installed nginx-common || had_nginx=yes
  install_packages "${missing[@]}"
  # The tests run their own nginx, but its package starts a server on port 80, also at every boot.
  if [[ $had_nginx == no ]] && is_installed nginx-common; then
    # shellcheck disable=SC2016  # expanded by the inner shell
    quietly "$ROOT/build/nginx.log" "disabling the nginx service" \
      as_root sh -c 'PATH=$PATH:/usr/sbin; update-rc.d nginx disable && service nginx stop'
  fi
}

# unpack_package NAME FOLDER: extracts a package without installing it or its dependencies.
unpack_package() {
  (cd -- "$2" && rm -f -- "$1"_*.deb && apt-get download -o "APT::Sandbox::User=$(id -un)" "$1" && dpkg-deb -x "$1"_*.deb .)
}

# without_default_cluster COMMAND...: runs COMMAND with Debian's create_main_cluster setting off.
# Otherwise, installing PostgreSQL would create and start an unused cluster on port 5432.
without_default_cluster() {
  local config=/etc/postgresql-common/createcluster.d/bookstore.conf
  as_root mkdir -p "${config%/*}"
  as_root sh -c "echo 'create_main_cluster = false' >$config"
  local status=0
  ("$@") || status=$?
  as_root rm -f "$config"
  ((status == 0)) || exit "$status"
}
