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

// Validates the customer of a checkout: the name must have 1 to 200 characters and no control
// characters, and the e-mail must pass plausible_email(). Returns the errors of "/customer/name"
// and "/customer/email", in that order; empty if both are valid. Does not allocate. Thread-safe.
FieldErrors check_customer(std::string_view name, std::string_view email);

// Returns true if `email` has a syntax that mail servers generally accept: local@domain within the
// length limits of RFC 5321, without quoting, and with at least two domain labels, the last of
// which is not numeric. Non-ASCII characters are allowed (RFC 6531).
bool plausible_email(std::string_view email);

}  // namespace bookstore::validation
