# shellcheck shell=bash
# Builds the npm project in web/ into build/web (docs/adr/0125).

# Rebuilds the pages if an input has changed, which takes a few seconds.
build_web() (
  lock_web
  web_is_outdated || return 0
  ensure_web_packages
  log "building the web pages"
  quietly "$ROOT/build/web.log" "building the web pages" node "$ROOT/web/scripts/build.js"
)

# Holds a lock until the calling shell exits. Two shops of one checkout may start at the same time.
lock_web() {
  exec 9<"$ROOT/web"
  flock --timeout 900 9 || die "another process is still building the web pages in $ROOT/web"
}

web_is_outdated() {
  local built=$ROOT/build/web/routes.json
  [[ ! -e $built || -n $(find "$ROOT/web" "$ROOT"/src/common/{validation/*.inc,money/money.cc} \
    -name node_modules -prune -o -newer "$built" -print -quit) ]]
}

# Debian's packages conflict with other packages of Node.js, so they are only the fallback.
ensure_node() {
  local version
  if ! command -v node >/dev/null || ! command -v npm >/dev/null; then need_tools nodejs npm; fi
  version=$(node --version 2>/dev/null) || true
  [[ $version =~ ^v([0-9]+) && ${BASH_REMATCH[1]} -ge 18 ]] ||
    die "the web pages need Node.js 18 or later, but $(command -v node || echo node) is ${version:-not working}; put a newer one first on the PATH"
}

# Installs web/node_modules unless it was completely installed from the same lock file. The caller
# holds lock_web.
ensure_web_packages() {
  local lock=$ROOT/web/package-lock.json stamp=$ROOT/web/node_modules/.installed-lock output=$ROOT/build/npm.log
  local npm_record=$ROOT/web/node_modules/.package-lock.json
  ensure_node
  # A developer's own `npm ci` or `npm install` counts too.
  if [[ -e $npm_record && ! $lock -nt $npm_record && $npm_record -nt $stamp ]] && has_web_packages &>/dev/null; then
    cp -- "$lock" "$stamp"
  fi
  [[ ! -e $stamp || $(<"$stamp") != "$(<"$lock")" ]] || return 0
  log "downloading the web pages' npm packages (about 16 MB) into $ROOT/web/node_modules"
  mkdir -p -- "$ROOT/build"
  # On a full disk, npm truncates files with only a warning.
  rm -f -- "$stamp" && install_web_packages >"$output" 2>&1 </dev/null && ! grep -q ENOSPC "$output" &&
    cp -- "$lock" "$stamp" && return
  local status=$?
  rm -f -- "$npm_record" 2>/dev/null || true
  die "the web pages' npm packages were not installed: $(npm_failure "$status" "$output"). The next run continues; the full output is in $output"
}

install_web_packages() (
  cd -- "$ROOT/web" || exit
  npm ci --ignore-scripts --include=dev --include=optional --no-audit --no-fund --no-update-notifier --loglevel=http \
    --fetch-timeout=60000 --fetch-retry-mintimeout=1000 --fetch-retry-maxtimeout=3000 && has_web_packages
)

# npm can succeed after a failed download, for example of esbuild's program, which is an optional package.
has_web_packages() (
  cd -- "$ROOT/web" && npm ls --include=dev --all >/dev/null && node_modules/.bin/esbuild --version
)

# npm_failure STATUS LOG: prints the cause of a failed installation and what to do.
npm_failure() {
  case "$1 $(cat -- "$2" 2>/dev/null)" in
    130\ * | 143\ * | *SIGINT* | *SIGTERM*) echo "npm was interrupted" ;;
    *ENOSPC* | *"No space left"*) echo "the disk is full. Free 200 MB" ;;
    *EINTEGRITY*) echo "a download does not match its hash. Check 'npm config get registry'" ;;
    *EACCES* | *EROFS* | *"Permission denied"*) echo "a folder is not writable. Check web/node_modules and 'npm config get cache'" ;;
    *EUSAGE*) echo "the lock file does not match package.json. Run 'npm install' in web/" ;;
    *CERT* | *UNABLE_TO_VERIFY*) echo "the registry's certificate is not trusted. Set NODE_EXTRA_CA_CERTS" ;;
    *) echo "the download failed. Check the network and 'npm config get registry'" ;;
  esac
}
