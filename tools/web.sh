# shellcheck shell=bash
# The web pages: TypeScript and React from the distribution, bundled by its esbuild into build/web.

# Takes a second, and nothing when nothing has changed. What the server answers to which path is in
# build/web/routes.json.
build_web() {
  local pages=$ROOT/build/web work=$ROOT/build/web-work
  is_newer_than "$pages/routes.json" "$ROOT/web" "$ROOT/tools/web.sh" "$ROOT"/src/services/transaction_verification/*.inc \
    "$ROOT/src/lib/base/currency.cc" || return 0
  say "building the web pages"
  rm -rf -- "$pages.part" "$work/tables"
  mkdir -p -- "$work/tables"
  cut_fonts "$work/fonts"
  quietly "$ROOT/build/web.log" "making the pages' tables" /usr/bin/python3 "$ROOT/web/tables/make_tables.py" "$work/tables"
  quietly "$ROOT/build/web.log" "bundling the pages" bundle_pages "$pages.part/assets" "$work"
  quietly "$ROOT/build/web.log" "writing the pages" /usr/bin/python3 "$ROOT/web/publish.py" "$pages.part"
  rm -rf -- "$pages"
  mv -- "$pages.part" "$pages"
}

# is_newer_than FILE PATH…: is anything below the paths newer, or the file missing?
is_newer_than() {
  [[ ! -e $1 || -n $(find "${@:2}" -newer "$1" -print -quit) ]]
}

# This takes five seconds, so it is done anew only for other letters.
cut_fonts() {
  is_newer_than "$1/fonts.css" "$ROOT/web/shared/make_fonts.py" || return 0
  local tools
  tools=$(font_tools "${1%/*}/fonttools") || exit 1
  PYTHONPATH=$tools quietly "$ROOT/build/fonts.log" "cutting the fonts" /usr/bin/python3 "$ROOT/web/shared/make_fonts.py" "$1"
  grep '^no ' "$ROOT/build/fonts.log" >&2 || true
}

# What cuts them is one package of Python modules that cutting does not need twenty others for, though it asks
# for them (and for ten seconds): so it is unpacked here instead of installed.
font_tools() {
  local modules=usr/lib/python3/dist-packages
  if [[ ! -d /$modules/fontTools && ! -d $1/$modules/fontTools ]]; then
    mkdir -p -- "$1"
    quietly "$ROOT/build/fonts.log" "fetching what cuts the fonts (the package python3-fonttools)" \
      unpack_package python3-fonttools "$1"
  fi
  printf '%s\n' "$1/$modules"
}

# bundle_pages FOLDER WORK: esbuild finds React at Debian's place, and tables and fonts in WORK.
bundle_pages() {
  NODE_PATH=/usr/share/nodejs:$2 esbuild "shop=$ROOT/web/shop/main.tsx" "shop=$ROOT/web/shop/shop.css" "icon=$ROOT/web/shop/icon.svg" \
    "console=$ROOT/web/console/main.tsx" "console=$ROOT/web/console/console.css" \
    --bundle --splitting --format=esm --minify --jsx=automatic --target=es2020 --charset=utf8 \
    --define:process.env.NODE_ENV='"production"' --loader:.woff2=file --loader:.svg=copy --public-path=/assets \
    --entry-names='[name].[hash]' --chunk-names='[name].[hash]' --asset-names='[name].[hash]' \
    --outdir="$1" --log-level=warning
}
