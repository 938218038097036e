#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace bookstore::validation {

// A card brand (network), identified by the issuer identification number (IIN) at the start of a
// card number. Used by check_card(). The tables are immutable and the functions are thread-safe.
struct Brand {
  std::string_view name;  // As shown by the API, for example "visa".
  int cvc_length;         // Digits of the security code.
  // Whether the Luhn check applies. False for UnionPay, which issues numbers without a check digit.
  bool luhn;
};

// Card numbers whose first `digits` digits are in [from, to] belong to `brand`. Bit n of `lengths`
// is set if they can have n digits. The longest matching prefix takes precedence.
struct IinRange {
  uint32_t from;
  uint32_t to;
  uint8_t digits;  // Number of digits in `from` and `to`, 1 to 8.
  const Brand* brand;
  uint32_t lengths;

  bool allows_length(size_t length) const { return length < 32 && (lengths >> length & 1) != 0; }
};

// Returns all ranges, sorted by `digits` in descending order. Ranges with equal `digits` do not
// overlap.
std::span<const IinRange> iin_ranges();

// Returns the most specific range for `number` by binary search, or null if there is none. Reads
// the first eight characters, which must be digits. A shorter number is padded with zeros.
const IinRange* find_iin_range(std::string_view number);

}  // namespace bookstore::validation
