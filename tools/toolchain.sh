# shellcheck shell=bash
# Chooses between Debian's packages (packages.sh) and a conda-forge environment (conda.sh).
# docs/adr/0124 gives the reasons.

# Contains "debian", or the folder of the conda-forge environment that this clone builds with.
readonly TOOLCHAIN_RECORD=$ROOT/build/toolchain

recorded_toolchain() { cat -- "$TOOLCHAIN_RECORD" 2>/dev/null || true; }

is_supported_debian() {
  command -v apt-get >/dev/null && grep -qsx 'ID=debian' /etc/os-release && grep -qsx 'VERSION_ID="1[23]"' /etc/os-release
}

# Never asks for a password.
can_install_packages() {
  ((EUID == 0)) && return
  command -v sudo >/dev/null && { [[ " $(id -nG) " == *' sudo '* ]] || sudo -n -l apt-get &>/dev/null; }
}

# Sets TOOLCHAIN unless the user did. A clone keeps its toolchain, because a change rebuilds everything.
choose_toolchain() {
  [[ -n $TOOLCHAIN ]] || case $(recorded_toolchain) in
    debian) TOOLCHAIN=debian ;;
    /*) TOOLCHAIN=conda ;;
    *) if is_supported_debian && { [[ $INSTALL == no ]] || can_install_packages; }; then TOOLCHAIN=debian; else TOOLCHAIN=conda; fi ;;
  esac
  if [[ $TOOLCHAIN == conda ]]; then
    check_conda_host
    locate_conda_environment
  elif ! command -v apt-get >/dev/null; then
    die "the toolchain 'debian' needs Debian 12 or 13; pass --toolchain conda"
  fi
}

# plan_download WHAT DESTINATION: prints one row of the plan.
plan_download() { printf '  %-42s %s\n' "$1" "$2"; }

# print_plan PART...: prints what is still to be downloaded for the toolchain and for the given
# parts, which are pgvector, model and web.
print_plan() {
  local plan
  [[ $INSTALL == yes ]] || return 0
  plan=$(
    "plan_$TOOLCHAIN" "$@"
    [[ $* != *model* || -n $MODEL || -d $ROOT/.cache/model ]] || plan_download 'the embedding model (92 MB)' "$ROOT/.cache/model"
    [[ $* != *web* || -d $ROOT/web/node_modules ]] || plan_download "the web pages' npm packages (16 MB)" "$ROOT/web/node_modules"
  )
  [[ -z $plan ]] || log "Using the toolchain '$TOOLCHAIN' (see --toolchain). To be downloaded:"$'\n'"$plan"
}

plan_debian() {
  find_missing
  ((${#MISSING[@]} == 0)) || plan_download "${#MISSING[@]} Debian packages and their dependencies" 'system-wide, with apt-get'
  [[ $* != *web* ]] || command -v npm >/dev/null || plan_download "Debian's Node.js and npm" 'system-wide, with apt-get'
  [[ $* != *pgvector* ]] || compgen -G '/usr/share/postgresql/*/extension/vector.control' >/dev/null ||
    plan_download "pgvector $PGVECTOR_MIN_VERSION (0.1 MB)" 'system-wide, in /usr/lib/postgresql'
}

# ensure_toolchain [PART...]: prints the plan, and installs the compiler, the libraries and PostgreSQL.
ensure_toolchain() {
  local record=debian
  choose_toolchain
  print_plan "$@"
  if [[ $TOOLCHAIN == debian ]]; then
    ensure_packages
  else
    ensure_conda_environment
    record=$CONDA_ENVIRONMENT
  fi
  if [[ $(recorded_toolchain) != "$record" ]]; then
    # CMake caches the paths of the previous compiler and libraries.
    [[ ! -e $TOOLCHAIN_RECORD && $record == debian ]] || rm -f -- "$ROOT"/build/*/{CMakeCache.txt,build.ninja}
    make_folder "$ROOT/build"
    printf '%s\n' "$record" >"$TOOLCHAIN_RECORD"
  fi
  activate_toolchain
}

# Sets the environment for the toolchain that the programs were built with.
activate_toolchain() {
  local folder
  folder=$(recorded_toolchain)
  [[ $folder == /* ]] || return 0
  [[ -d $folder ]] || die "the toolchain in $folder was removed; './bookstore up' installs it again"
  check_conda_owner "$folder"
  [[ $PATH == "$folder/bin:"* ]] || PATH=$folder/bin:$PATH
  export BOOKSTORE_POSTGRES_BIN=${BOOKSTORE_POSTGRES_BIN:-$folder/bin}
  export CMAKE_TOOLCHAIN_FILE=$folder/toolchain.cmake
}
