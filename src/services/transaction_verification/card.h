#pragma once

#include <cstdint>
#include <string_view>

#include "base/clock.h"
#include "transaction_verification/field_error.h"

namespace bookstore::transaction_verification {

struct Card {
  std::string_view number;  // digits; checkout removed spaces and hyphens
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;  // four digits; two digits mean 20YY
  // The code itself never comes here; zero means that there was none.
  uint32_t cvc_length = 0;
  std::string_view holder_name;  // optional
};

struct CardVerdict {
  FieldErrors errors;      // empty: valid
  std::string_view brand;  // empty when none was recognised, which is no error
};

// Every failed field, each with its first failure, in the order shape, length, check digit,
// expiry, code length, name. A card is good until its printed month has ended everywhere, so until
// it ends at UTC-12; nobody's is good for more than 20 years. Allocates nothing, keeps nothing.
CardVerdict check_card(const Card& card, base::WallMs now_ms);

// `number` is digits. ISO/IEC 7812-1 annex B: catches every wrong digit and every swap of
// neighbours but 09 and 90.
bool luhn_valid(std::string_view number);

// What receipts show of a card number: four digits, whatever its length. Empty for what is none.
std::string_view last_four_digits(std::string_view number);

}  // namespace bookstore::transaction_verification
