#!/bin/sh
# Checks that every option of the given service programs has its BOOKSTORE_ variable.
set -eu
for program in "$@"; do
  "$program" --help | awk -v program="${program##*/}" '
    # Descriptions start in column 37, and a wrapped one may begin with the name of an option.
    $1 ~ /^--/ && index($0, $1) < 37 && $1 != "--version" {
      options++
      variable = "BOOKSTORE_" toupper(substr($1, 3))
      gsub("-", "_", variable)
      if (index($0, "(Env:" variable ")") == 0) { print program ": " $1 " does not read " variable; failed = 1 }
    }
    END { print program ": " options " options"; exit failed || options < 10 }'
done
