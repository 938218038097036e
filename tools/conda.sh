# shellcheck shell=bash
# Installs the conda-forge environment of conda/linux-64.lock.txt, and what conda-forge lacks.

readonly CONDA_LOCK=$ROOT/tools/conda/linux-64.lock.txt
readonly MICROMAMBA_RELEASE=https://github.com/mamba-org/micromamba-releases/releases/download/2.9.0-0/micromamba-linux-64
readonly MICROMAMBA_SHA256=366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3
readonly MUSTACHE_RELEASE=https://raw.githubusercontent.com/kainjow/Mustache/v4.1/mustache.hpp
readonly MUSTACHE_SHA256=6a07bd8c31be6bb3eae6df98b12f89df8931604bd890e8bba59298a68b89ff29
# This form of the release archive is the one in Debian's source package, so both have one hash.
readonly PGVECTOR_RELEASE=https://codeload.github.com/pgvector/pgvector/legacy.tar.gz/refs/tags/v${PINNED_PGVECTOR%-*}

CONDA_FOLDER=''       # downloads, logs and environments, shared by all clones of the user
CONDA_ENVIRONMENT=''  # named after its contents, so that an update does not change a running shop

check_conda_host() {
  local glibc program missing=()
  [[ $(uname -m) == x86_64 ]] || die_with_compose_advice "there is no toolchain for the processor $(uname -m)"
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || glibc=0
  sort --version-sort --check=quiet <<<$'2.28\n'"${glibc#glibc }" 2>/dev/null ||
    die_with_compose_advice "the toolchain needs glibc 2.28 or later"
  for program in awk curl diff find flock grep gzip sed tar; do
    command -v "$program" >/dev/null || missing+=("$program")
  done
  ((${#missing[@]} == 0)) || die "install these programs, then run the command again: ${missing[*]}"
}

locate_conda_environment() {
  local recorded default=${XDG_CACHE_HOME:-${HOME:-$ROOT}/.cache}/bookstore
  # Under root, each service has its own user, who cannot load libraries from root's home folder.
  ((EUID != 0)) || default=/var/cache/bookstore-toolchain
  recorded=$(recorded_toolchain)
  [[ $recorded != /* ]] || default=${recorded%/*}
  CONDA_FOLDER=$(realpath -m -- "${BOOKSTORE_TOOLCHAIN_DIR:-$default}")
  [[ $CONDA_FOLDER != *[[:space:]:,\;]* ]] ||
    die "the compiler cannot run in '$CONDA_FOLDER'; set BOOKSTORE_TOOLCHAIN_DIR to a path without spaces or punctuation"
  CONDA_ENVIRONMENT=$CONDA_FOLDER/$(cat -- "$CONDA_LOCK" "$ROOT"/tools/{conda/toolchain.cmake,pgvector.sha256} | sha256sum | cut -c1-12)
  check_conda_owner "$CONDA_ENVIRONMENT"
}

# check_conda_owner ENVIRONMENT: in a shared folder such as /tmp, another user could supply the
# programs. The owner of the clone can already change this script.
check_conda_owner() {
  local unsafe
  unsafe=$(find -H "${1%/*}" "$1" -maxdepth 0 \( -perm -o=w -o ! -uid 0 ! -uid "$EUID" ! -uid "$(stat -c %u -- "$ROOT")" \) \
    -print -quit 2>/dev/null) || true
  [[ -z $unsafe ]] ||
    die "another user can change the programs in $unsafe; run './bookstore up' with BOOKSTORE_TOOLCHAIN_DIR set to a folder of your own"
}

# Each of these files is written last, so it shows that its step is complete.
has_conda_packages() { [[ -s $CONDA_ENVIRONMENT/toolchain.cmake ]]; }
has_mustache() { has_hash "$CONDA_ENVIRONMENT/include/kainjow/mustache.hpp" "$MUSTACHE_SHA256"; }
has_conda_pgvector() { [[ -s $CONDA_ENVIRONMENT/share/pgvector.LICENSE ]]; }

plan_conda() {
  if ! has_conda_packages; then
    command -v micromamba >/dev/null || plan_download 'micromamba (18 MB)' "$CONDA_FOLDER"
    plan_download "$(grep -vc '^#' "$CONDA_LOCK") conda-forge packages ($(sed -n 's/^# Download: //p' "$CONDA_LOCK"))" \
      "$CONDA_FOLDER (2.5 GB on disk)"
  fi
  has_mustache || plan_download 'Mustache 4.1 (0.1 MB)' "$CONDA_FOLDER"
  [[ $* != *pgvector* ]] || has_conda_pgvector || plan_download "pgvector ${PINNED_PGVECTOR%-*} (0.1 MB)" "$CONDA_FOLDER"
}

ensure_conda_environment() {
  install_unless has_conda_packages install_conda_packages
  install_unless has_mustache download "${BOOKSTORE_MUSTACHE_SOURCE:-$MUSTACHE_RELEASE}" "$MUSTACHE_SHA256" \
    "$CONDA_ENVIRONMENT/include/kainjow/mustache.hpp" "set BOOKSTORE_MUSTACHE_SOURCE to another address or a local file"
}

ensure_conda_pgvector() { install_unless has_conda_pgvector install_conda_pgvector; }

# install_unless CONDITION COMMAND...: runs COMMAND while no other clone installs anything.
install_unless() {
  "$1" && return
  [[ $INSTALL == yes ]] || die "the toolchain in $CONDA_FOLDER is incomplete; run the command without --no-install"
  local mask
  mask=$(umask)
  # Only root's services run as other users.
  umask $((EUID == 0 ? 22 : 77))
  make_folder "$CONDA_FOLDER"
  check_conda_owner "$CONDA_ENVIRONMENT"
  {
    if ! flock --nonblock 9; then
      log "waiting for another installation in $CONDA_FOLDER"
      flock --timeout 3600 9 || die "another process is still installing in $CONDA_FOLDER"
    fi
    "$1" || "${@:2}"
  } 9<"$CONDA_FOLDER"
  umask "$mask"
}

install_conda_packages() {
  local micromamba log=$CONDA_FOLDER/micromamba.log
  if ! micromamba=$(command -v micromamba); then
    micromamba=$CONDA_FOLDER/micromamba
    download "$MICROMAMBA_RELEASE" "$MICROMAMBA_SHA256" "$micromamba" "put micromamba on the PATH"
    chmod +x -- "$micromamba"
  fi
  log "installing the conda-forge packages"
  # An incomplete environment is created again, from the packages that were already downloaded.
  rm -rf -- "$CONDA_ENVIRONMENT"
  with_progress describe_conda_downloads "$CONDA_FOLDER/pkgs" logged "$log" \
    env CONDA_PKGS_DIRS="$CONDA_FOLDER/pkgs" MAMBA_REGISTER_ENVS=false "$micromamba" create --yes --no-pyc \
    --root-prefix "$CONDA_FOLDER" --prefix "$CONDA_ENVIRONMENT" --override-channels --channel conda-forge \
    --file "$CONDA_LOCK" || die_with_conda_error "$log"
  # micromamba ignores the umask.
  chmod -R go-w -- "$CONDA_ENVIRONMENT" "$CONDA_FOLDER/pkgs"
  cp -- "$ROOT/tools/conda/toolchain.cmake" "$CONDA_ENVIRONMENT"
}

# micromamba unpacks each package below the folders of its channel's URL.
describe_conda_downloads() {
  printf '  %d of %d packages\n' "$(find "$1" -name repodata_record.json 2>/dev/null | wc -l)" \
    "$(grep -vc '^#' "$CONDA_LOCK")"
}

die_with_conda_error() {
  local reason='micromamba failed'
  die_if_disk_is_full "$1"
  if grep -qE 'Download error|Transfer finalized, status|not loaded' "$1"; then
    reason='conda-forge cannot be reached; check the network and the proxy settings'
  elif grep -qiE 'SHA256|does not exist' "$1"; then
    reason='a conda-forge package is missing or does not match its pinned hash, and was not used'
  fi
  die "$reason. Run the command again to continue; the details are in $1"
}

install_conda_pgvector() {
  local hash file tree=$CONDA_FOLDER/pgvector log=$CONDA_FOLDER/pgvector.log
  read -r hash file < <(grep '\.orig\.' "$ROOT/tools/pgvector.sha256")
  download "${BOOKSTORE_PGVECTOR_SOURCE:-$PGVECTOR_RELEASE}" "$hash" "$CONDA_FOLDER/$file" \
    "set BOOKSTORE_PGVECTOR_SOURCE to another address or a local file"
  log "building pgvector ${PINNED_PGVECTOR%-*}"
  rm -rf -- "$tree"
  make_folder "$tree"
  quietly "$log" "unpacking pgvector" tar -xzf "$CONDA_FOLDER/$file" --strip-components 1 --no-same-owner -C "$tree"
  # The server was built with an old glibc, whose xlocale.h is now part of locale.h.
  : >"$tree/xlocale.h"
  quietly "$log" "building pgvector" make -s -C "$tree" "-j$(nproc)" CC=gcc OPTFLAGS= with_llvm=no install
  cp -- "$tree/LICENSE" "$CONDA_ENVIRONMENT/share/pgvector.LICENSE"
}
