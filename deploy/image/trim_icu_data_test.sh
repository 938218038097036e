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

export LD_LIBRARY_PATH=${library%/*}
ldd "$1" | grep -F "$library"
"$1"
