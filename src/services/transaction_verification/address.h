#pragma once

#include <string_view>

#include "transaction_verification/field_error.h"

namespace bookstore::transaction_verification {

// Where a bill or a parcel goes, as it was typed.
struct Address {
  std::string_view line1;
  std::string_view line2;  // optional
  std::string_view city;
  std::string_view region;
  std::string_view postal_code;
  std::string_view country;
};

// Every failed field, each with its first failure, in the order country, postal code, region, city,
// lines. Empty: valid. Pointers begin at the address ("/city"): the caller knows which one it is.
// No true address is refused: where a country's rules are unsure, it passes. Allocates nothing for
// what is typed in ASCII.
FieldErrors check_address(const Address& address);

}  // namespace bookstore::transaction_verification
