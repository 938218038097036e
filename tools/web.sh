# shellcheck shell=bash
# Builds the web pages (TypeScript and React) into build/web with the distribution's esbuild.

# Rebuilds the pages if an input has changed, which takes a few seconds. build/web/routes.json maps
# URL paths to the built files.
build_web() (
  local pages=$ROOT/build/web work=$ROOT/build/web-work
  # Two shops of one checkout may start at the same time.
  mkdir -p -- "$work"
  exec 9<"$work"
  flock --timeout 600 9 || die "another process is still building the web pages in $work"
  needs_rebuild "$pages/routes.json" "$ROOT/web" "$ROOT/tools/web.sh" "$ROOT"/src/common/validation/*.inc \
    "$ROOT/src/common/money/money.cc" || return 0
  log "building the web pages"
  rm -rf -- "$pages.part" "$work/tables"
  mkdir -p -- "$work/tables"
  subset_fonts "$work/fonts"
  quietly "$ROOT/build/web.log" "generating the pages' lookup tables" /usr/bin/python3 "$ROOT/web/tables/make_tables.py" "$work/tables"
  quietly "$ROOT/build/web.log" "preparing React" prepare_react_dom "$work/react-dom"
  quietly "$ROOT/build/web.log" "bundling the pages" bundle_pages "$pages.part/assets" "$work"
  quietly "$ROOT/build/web.log" "writing the pages" /usr/bin/python3 "$ROOT/web/publish.py" "$pages.part"
  rm -rf -- "$pages"
  mv -- "$pages.part" "$pages"
)

# needs_rebuild FILE PATH...: succeeds if FILE is missing or anything under the paths is newer.
needs_rebuild() {
  [[ ! -e $1 || -n $(find "${@:2}" -newer "$1" -print -quit) ]]
}

# Subsets the fonts. This takes five seconds, so it is repeated only when make_fonts.py changes.
subset_fonts() {
  needs_rebuild "$1/fonts.css" "$ROOT/web/shared/make_fonts.py" || return 0
  local tools
  tools=$(font_tools "${1%/*}/fonttools") || exit 1
  PYTHONPATH=$tools quietly "$ROOT/build/fonts.log" "subsetting the fonts" /usr/bin/python3 "$ROOT/web/shared/make_fonts.py" "$1"
  grep '^no ' "$ROOT/build/fonts.log" >&2 || true
}

# Prints the Python path of fontTools. Installing its package would pull in twenty others that
# subsetting does not need and take ten seconds, so it is unpacked instead.
font_tools() {
  local modules=usr/lib/python3/dist-packages
  if [[ ! -d /$modules/fontTools && ! -d $1/$modules/fontTools ]]; then
    mkdir -p -- "$1"
    quietly "$ROOT/build/fonts.log" "fetching python3-fonttools" \
      unpack_package python3-fonttools "$1"
  fi
  printf '%s\n' "$1/$modules"
}

# prepare_react_dom FOLDER: writes a copy of Debian's react-dom with its literal constants at the top.
# esbuild inlines only constants that precede all other statements, which saves 900 compressed bytes.
prepare_react_dom() {
  local package=/usr/share/nodejs/react-dom constant='^const [A-Za-z0-9_$]+ = (true|false|-?[0-9e]+);$' code
  # Formatting the minified code puts each constant on one line.
  code=$(esbuild "$package/cjs/react-dom.production.min.js" --minify-whitespace --legal-comments=inline |
    esbuild --legal-comments=inline) || return
  mkdir -p -- "$1"
  cp -- "$package/client.js" "$1"
  { echo '"use strict";'; grep -E "$constant" <<<"$code" || true; grep -vE "$constant" <<<"$code"; } >"$1/index.js"
}

# bundle_pages FOLDER WORK: bundles into FOLDER, using Debian's React and the tables and fonts in
# WORK.
bundle_pages() {
  NODE_PATH=$2:/usr/share/nodejs esbuild "shop=$ROOT/web/shop/main.tsx" "shop=$ROOT/web/shop/shop.css" "icon=$ROOT/web/shop/icon.svg" \
    "console=$ROOT/web/console/main.tsx" "console=$ROOT/web/console/console.css" \
    --bundle --splitting --format=esm --minify --jsx=automatic --target=es2020 --charset=utf8 \
    --define:process.env.NODE_ENV='"production"' --loader:.woff2=file --loader:.svg=copy \
    --entry-names='[name].[hash]' --chunk-names='[name].[hash]' --asset-names='[name].[hash]' \
    --outdir="$1" --log-level=warning
}
