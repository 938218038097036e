#pragma once

#include <array>
#include <string>
#include <string_view>

#include "validation/country.h"
#include "validation/field_error.h"

namespace bookstore::validation {

// Matches the postal code patterns of the address rules (country.h) with RE2, ignoring case. Values
// are normalised codes (see below); those longer than kPostalCodeBytesMax never match. Each
// pattern is compiled on first use and kept, so it must come from our tables. A malformed pattern
// fails a CHECK. Thread-safe.

inline constexpr size_t kPostalCodeBytesMax = 16;

// Returns true if the whole of `value` matches.
bool matches_postal_pattern(std::string_view pattern, std::string_view value);

// Returns true if a prefix of `value` matches.
bool begins_with_postal_pattern(std::string_view pattern, std::string_view value);

// A postal code or country code normalised to upper-case ASCII letters and digits, for matching
// against the per-country address rules (country.h). Removes spaces, hyphens, dots and a leading
// Japanese postal mark 〒, and converts full-width characters. The text is "?", which is no valid
// code, if the input has other characters or more than 16 remain.
class NormalisedCode {
 public:
  explicit NormalisedCode(std::string_view input);
  std::string_view text() const { return {text_.data(), size_}; }

 private:
  void append(std::string_view ascii);

  std::array<char, kPostalCodeBytesMax> text_;
  size_t size_ = 0;
};

// Returns true if a normalised code matches the country's pattern, with or without a country prefix
// ("LV-", "D-").
bool is_postal_code_of(const AddressRule& rule, std::string_view normalised_code);

// Returns the normalised code without such a prefix: "11201" for "US-11201". An invalid code is
// only normalised.
std::string bare_postal_code(std::string_view country, std::string_view input);

// Validates the postal code `input` against the country's pattern and the state or province
// `region`, and appends at most one error. A code of only zeros counts as missing, because shoppers
// enter zeros in forms that require a value. A country without a pattern accepts any text of up to
// 16 characters without control characters.
void check_postal_code(const AddressRule& rule, std::string_view input, std::string_view region,
                       FieldErrors& errors);

}  // namespace bookstore::validation
