#!/usr/bin/env bash
# Tests that cmake/layers.cmake rejects each kind of forbidden dependency. Configures a small project
# with the real rules: lib/low and services/high. Runs from the repository root.
set -euo pipefail

project=$(mktemp -d)
trap 'rm -rf -- "$project"' EXIT
low=$project/src/lib/low high=$project/src/services/high
mkdir -p "$low/part" "$high/part"
cat >"$project/CMakeLists.txt" <<CMAKE
cmake_minimum_required(VERSION 3.25)
project(layers_test LANGUAGES CXX)
include("$PWD/cmake/layers.cmake")
set_property(GLOBAL PROPERTY bookstore_external_owners_pq low)
add_subdirectory(src/lib/low)
add_subdirectory(src/services/high)
bookstore_check_includes()
CMAKE
touch "$low/part/low.h" "$low/unlisted.h" "$high/part/high.h"

# configure LOW_INCLUDE HIGH_INCLUDE HIGH_OPTIONS
configure() {
  echo "#include $1" >"$low/part/low.cc"
  echo "#include $2" >"$high/high.cc"
  echo "bookstore_library(NAME low HDRS part/low.h SRCS part/low.cc)" >"$low/CMakeLists.txt"
  echo "bookstore_library(NAME high HDRS part/high.h SRCS high.cc $3)" >"$high/CMakeLists.txt"
  cmake -S "$project" -B "$project/build" -G Ninja 2>&1 | tr -s ' \n' ' '
}

# expect_error MESSAGE LOW_INCLUDE HIGH_INCLUDE HIGH_OPTIONS
expect_error() {
  local output
  if output=$(configure "${@:2}") || [[ $output != *"$1"* ]]; then
    printf 'FAILED: expected the error "%s" for %s\n%s\n' "$1" "${*:2}" "$output"
    exit 1
  fi
}

own='"low/part/low.h"' allowed='DEPS low'
configure "$own" "$own" "$allowed"
expect_error "of 'high', which 'low' does not link" '"high/part/high.h"' "$own" "$allowed"
expect_error "of 'high', which 'low' does not link" '<high/part/high.h>' "$own" "$allowed"
expect_error "of 'high', which 'low' does not link" '"../../../services/high/part/high.h"' "$own" "$allowed"
expect_error "of 'low', which 'high' does not link" "$own" "$own" ''
expect_error "which no library lists in HDRS" "$own" '"low/unlisted.h"' "$allowed"
expect_error "src/ may not include that folder" "$own" '"tests/fakes/clock.h"' "$allowed"
expect_error "'pq' may be linked in low only" "$own" "$own" "$allowed EXTERNAL pq"
expect_error "'later' is not a library declared before it" "$own" "$own" "$allowed later"

for io in http http_user_agent postgres rpc; do
  libraries="$allowed)
    bookstore_library(NAME $io)
    bookstore_library(NAME store DEPS $io)
    bookstore_library(NAME rules_core DEPS"
  expect_error "may not depend on the I/O library '$io'" "$own" "$own" "$libraries store"
done
expect_error "may not depend on the I/O library 'rpc'" "$own" "$own" "$libraries rpc"
configure "$own" "$own" "$libraries low"

# expect_link MESSAGE FOLDER DEPENDENCY_FOLDER
# An empty MESSAGE means that the link is allowed.
expect_link() {
  cat >"$project/CMakeLists.txt" <<CMAKE
cmake_minimum_required(VERSION 3.25)
project(layers_test LANGUAGES CXX)
include("$PWD/cmake/layers.cmake")
add_subdirectory($3/used)
add_subdirectory($2/user)
CMAKE
  mkdir -p "$project/$3/used" "$project/$2/user"
  echo "bookstore_library(NAME used)" >"$project/$3/used/CMakeLists.txt"
  echo "bookstore_library(NAME user DEPS used)" >"$project/$2/user/CMakeLists.txt"
  if [[ -z $1 ]]; then configure "$own" "$own" ''; else expect_error "$1" "$own" "$own" ''; fi
}

expect_link "" src/lib src/lib
expect_link "is in none of the groups" src/other src/lib
lower=src/lib
for higher in src/common src/shop src/services src/ops; do
  expect_link "" "$higher" "$lower"
  expect_link "may not link a higher group" "$lower" "$higher"
  lower=$higher
done
