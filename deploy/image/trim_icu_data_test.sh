#!/usr/bin/env bash
# trim_icu_data_test.sh PROGRAM: runs a test program with the ICU data that the image contains.
set -euo pipefail

root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
"${BASH_SOURCE[0]%/*}/trim_icu_data.sh" "$root"
library=$(find "$root" -type f)
size_bytes=$(stat --format=%s "$library")
echo "size of the library: $size_bytes bytes"
((size_bytes <= 10000000))

export LD_PRELOAD=$library  # unlike LD_LIBRARY_PATH, this takes precedence over the program's RPATH
[[ $(ldd "$1" | grep -F libicudata | awk '{ print $1 }') == "$library" ]]
"$1"
