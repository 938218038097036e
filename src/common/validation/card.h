#pragma once

#include <cstdint>
#include <string_view>

#include "base/clock.h"
#include "validation/field_error.h"

namespace bookstore::validation {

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
