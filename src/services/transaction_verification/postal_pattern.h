#pragma once

#include <string_view>

// Matcher for the postal code patterns of the address rules (country.h). Syntax:
//   d, l, c    a digit, a letter, or either
//   [ADX0-9]   one character of the set
//   (AB|C)     one of the alternatives; '|' also works at the top level
//   X?         the element X, or nothing
// Any other character matches itself. Values are normalised codes (postal_code.h) and are matched
// case-insensitively. Values longer than kPostalCodeBytesMax never match. Patterns must be
// well-formed and come only from our tables.
//
// The matcher advances a set of positions without backtracking, so it takes O(pattern length ×
// value length) time. Thread-safe.
namespace bookstore::transaction_verification {

inline constexpr size_t kPostalCodeBytesMax = 16;

// Returns true if the whole of `value` matches.
bool matches_postal_pattern(std::string_view pattern, std::string_view value);

// Returns true if a prefix of `value` matches.
bool begins_with_postal_pattern(std::string_view pattern, std::string_view value);

}  // namespace bookstore::transaction_verification
