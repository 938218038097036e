#pragma once

#include <string_view>

// The pattern language of the address tables:
//   d digit · l letter · c letter or digit
//   [ADX0-9] one of these · (AB|C) one of these patterns · X? the element X or nothing
//   any other character stands for itself; alternatives at the top are separated by '|'.
// Values are plain codes (postal_code.h): no blanks or hyphens. Letters may be small. Patterns come
// from our tables alone; values are short (longer ones than kPostalCodeBytesMax match nothing), and
// the cost is at most the pattern's length times the value's: all ways through a pattern are walked
// at once, nothing is tried twice.
namespace bookstore::transaction_verification {

inline constexpr size_t kPostalCodeBytesMax = 16;

bool matches_postal_pattern(std::string_view pattern, std::string_view value);

// The value's beginning matches.
bool begins_with_postal_pattern(std::string_view pattern, std::string_view value);

}  // namespace bookstore::transaction_verification
