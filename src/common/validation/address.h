#pragma once

#include <string_view>

#include "validation/field_error.h"

namespace bookstore::validation {

// A billing or shipping address as the shopper entered it. The fields do not own their data.
struct Address {
  std::string_view line1;
  std::string_view line2;  // Optional.
  std::string_view city;
  std::string_view region;
  std::string_view postal_code;
  std::string_view country;  // ISO 3166-1 alpha-2, in either case.
};

// Validates an address by the rules of its country. Returns the first error of each invalid field,
// in the order country, postal code, region, city, lines; empty if the address is valid. JSON
// pointers are relative to the address ("/city"). Where a country's rules are uncertain, the
// address passes, to avoid rejecting real addresses. For ASCII input, it allocates only while RE2
// builds the automaton of a postal pattern.
// Thread-safe.
FieldErrors check_address(const Address& address);

}  // namespace bookstore::validation
