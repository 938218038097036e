#!/usr/bin/env bash
# Usage: database.sh start|stop BUILD_FOLDER
# The CTest fixture `database`: a temporary PostgreSQL server that all tests of a run share. Its URL
# is in BUILD_FOLDER/test-database/url. The server stops when that file is removed or CTest exits.
set -euo pipefail
build=$2 folder=$2/test-database

stop() {
  rm -f -- "$folder/url"
  [[ ! -e $folder/lock ]] || flock --timeout 60 "$folder/lock" true
}

start() {
  stop
  mkdir -p -- "$folder"
  # The launcher is not under test here, so a sanitizer report in it must not stop the server.
  # shellcheck disable=SC2016  # the inner shell expands these
  TSAN_OPTIONS=report_bugs=0 flock --close "$folder/lock" "$build/bin/bookstore" with-database -- sh -c \
    'echo "$BOOKSTORE_TEST_DATABASE" >"$1"; while [ -e "$1" ] && kill -0 "$2"; do sleep 0.1; done; rm -f "$1"' \
    sh "$folder/url" "$PPID" >"$folder/log" 2>&1 </dev/null &
  until [[ -s $folder/url ]]; do
    kill -0 $! 2>/dev/null || { cat -- "$folder/log" && exit 1; }
    sleep 0.1
  done
}

"$1"
