#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "base/clock.h"
#include "validation/field_error.h"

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

// The card fields of a checkout, as validated before payment. The fields do not own their data. The
// functions in this file are thread-safe.
struct Card {
  std::string_view number;  // Digits. Checkout has removed spaces and hyphens.
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;  // Four digits, or two digits meaning 20YY.
  // Length of the security code, or 0 if it is missing. This service never receives the code.
  uint32_t cvc_length = 0;
  std::string_view holder_name;  // Optional.
  // The provider has the number and the security code, so only the expiry date is checked.
  bool held_by_provider = false;
};

struct CardVerdict {
  FieldErrors errors;      // Empty if the card is valid.
  std::string_view brand;  // Empty if the brand is unknown, which is not an error.
};

// Validates a card. Returns the first error of each invalid field, in the order number (format,
// length, Luhn check), expiry, security code length, name. A card is valid until its expiry month
// has ended in every time zone, that is at UTC-12, and may expire at most 20 years ahead. Does not
// allocate or retain any input.
CardVerdict check_card(const Card& card, base::WallMs now_ms);

// Returns true if `number`, which must contain only digits, passes the Luhn check (ISO/IEC 7812-1
// annex B). The check detects every single-digit error and every transposition of adjacent digits
// except 09 and 90.
bool luhn_valid(std::string_view number);

// Returns the last four digits, as shown on receipts, or an empty string unless `number` consists
// of 12 to 19 digits.
std::string_view last_four_digits(std::string_view number);

}  // namespace bookstore::validation
