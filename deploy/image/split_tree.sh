#!/usr/bin/env bash
# split_tree.sh OUT: prepares the installed tree OUT/programs for the layers of the image. Moves the
# model to OUT/model, adds licences, lists the shared libraries in OUT/libraries.txt, and writes the
# reduced ICU data to OUT/icu.
set -euo pipefail

readonly OUT=$1
readonly SOURCE=${BASH_SOURCE[0]%/*}/../..
readonly DOC=$OUT/programs/usr/share/doc/bookstore

# Prints "PACKAGE PATH" for each library that the programs load, including the dynamic loader.
list_libraries() {
  local library file package
  # SentencePiece is loaded with dlopen(). Preloading makes ldd list it with its dependencies.
  LD_PRELOAD=libsentencepiece.so.0 ldd "$OUT"/programs/usr/bin/* "$OUT"/programs/usr/libexec/bookstore/* |
    sed -n 's|^\t\(.* => \)\?\(/[^ ]*\) (0x.*|\2|p' | LC_ALL=C sort -u |
    while read -r library; do
      # dpkg records some files under /lib, which is a link to /usr/lib.
      file=$(readlink -f "$library")
      package=$(dpkg-query --search "$file" 2>/dev/null || dpkg-query --search "${file#/usr}")
      printf '%s %s\n' "$(tail -n 1 <<<"$package" | cut -d : -f 1)" "$library"
    done
}

# These packages are compiled into the programs. The pages include their own licences.
copy_licences() {
  local file
  install -D -m 644 -t "$DOC" "$SOURCE/LICENSE" "$SOURCE/THIRD_PARTY.md"
  for file in /usr/share/doc/{libboost1.*-dev,libcli11-dev}/copyright; do
    [[ ! -e $file ]] || install -D -m 644 "$file" "$DOC/bundled/${file#/usr/share/doc/}"
  done
  find "$DOC/bundled" -size +100k -exec gzip --no-name {} + # Boost's file has 2 MB.
}

list_libraries >"$OUT/libraries.txt"
"$SOURCE/deploy/image/trim_icu_data.sh" "$OUT/icu"
copy_licences
mv "$OUT/programs/usr/share/bookstore/model" "$OUT/model"
