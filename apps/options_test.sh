#!/bin/sh
# Checks that every option of the given service programs has its BOOKSTORE_ variable.
set -eu
for program in "$@"; do
  "$program" --help | awk -v program="${program##*/}" '
    $1 ~ /^--/ && $1 != "--version" {
      options++
      variable = "BOOKSTORE_" toupper(substr($1, 3))
      gsub("-", "_", variable)
      if (index($0, "(Env:" variable ")") == 0) { print program ": " $1 " does not read " variable; failed = 1 }
    }
    END { print program ": " options " options"; exit failed || options < 10 }'
done
