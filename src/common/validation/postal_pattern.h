#pragma once

#include <string_view>

// Matches the postal code patterns of the address rules (country.h) with RE2, ignoring case. Values
// are normalised codes (postal_code.h); those longer than kPostalCodeBytesMax never match. Each
// pattern is compiled on first use and kept, so it must come from our tables. A malformed pattern
// fails a CHECK. Thread-safe.
namespace bookstore::validation {

inline constexpr size_t kPostalCodeBytesMax = 16;

// Returns true if the whole of `value` matches.
bool matches_postal_pattern(std::string_view pattern, std::string_view value);

// Returns true if a prefix of `value` matches.
bool begins_with_postal_pattern(std::string_view pattern, std::string_view value);

}  // namespace bookstore::validation
