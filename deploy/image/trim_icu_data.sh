#!/usr/bin/env bash
# trim_icu_data.sh ROOT: writes a copy of libicudata below ROOT, at the path of the system's library.
# The copy lacks the data that src/lib/i18n does not read, which is 24 of 31 MB (docs/adr/0074).
set -euo pipefail

# Text boundaries, collation, currencies, spelled-out numbers, names of regions, transliteration,
# units, names of time zones, and character sets.
readonly UNUSED='^(brkitr|coll|curr|rbnf|region|translit|unit|zone)/|\.cnv$'
readonly ROOT=$1
PATH=$PATH:/usr/sbin # icupkg and genccode

library=$(readlink -f "$(gcc -print-file-name=libicudata.so)")
soname=$(objdump -p "$library" | awk '$1 == "SONAME" { print $2 }')
name=icudt${soname##*.}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The library's only read-only data is an ICU package. The "l" in its name means little-endian.
package=$work/${name}l.dat
objcopy --output-target=binary --only-section=.rodata "$library" "$package"
icupkg --list "$package" | grep -E "$UNUSED" >"$work/unused.txt"
icupkg --remove "$work/unused.txt" "$package"
genccode --assembly gcc --entrypoint "$name" --destdir "$work" "$package" >/dev/null
gcc -shared -Wl,-soname,"$soname",-z,relro,-z,now,-z,noexecstack -o "$work/$soname" "$work"/*.[sS]
install -D "$work/$soname" "$ROOT${library%/*}/$soname"
