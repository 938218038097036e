#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "json/fwd.h"

namespace bookstore::json {

// Limits and options for parse().
struct Limits {
  size_t max_bytes = 64 * 1024;
  size_t max_depth = 16;  // Maximum nesting depth. Zero allows only a scalar.
  // If true, numbers beyond 2^53 are rounded to the nearest double instead of rejected. Needed for
  // third-party files that write "no limit" as 1e30.
  bool round_large_numbers = false;
  // If true, errors give a line number instead of a byte offset. Intended for hand-edited files.
  bool report_line_number = false;
};

// Parses exactly one JSON document. Rejects trailing data, invalid UTF-8, duplicate keys, and
// numbers whose magnitude exceeds 2^53 (the range in which a double holds every integer).
// Returns INVALID_ARGUMENT with the violated rule and its position. The input may contain a card
// number, so errors never quote it and the document's memory is zeroed when it is freed.
// Thread-safe.
absl::StatusOr<Value> parse(std::string_view text, const Limits& limits = {});

// Serialises `value` without whitespace, with object members in insertion order. CHECK-fails on NaN
// and infinity.
std::string write(const Value& value);
// Like write(), but sorts object members by key bytes at every level, so equal documents produce
// equal output. Used for request fingerprints.
std::string write_canonical(const Value& value);

// Zeroes the buffer of `text` in a way that the compiler cannot optimise away, then clears it.
void wipe(std::string& text);

}  // namespace bookstore::json
