#pragma once

#include <string_view>

#include "validation/field_error.h"

namespace bookstore::validation {

// Validates the customer of a checkout: the name must have 1 to 200 characters and no control
// characters, and the e-mail must pass plausible_email(). Returns the errors of "/customer/name"
// and "/customer/email", in that order; empty if both are valid. Does not allocate. Thread-safe.
FieldErrors check_customer(std::string_view name, std::string_view email);

// Returns true if `email` has a syntax that mail servers generally accept: local@domain within the
// length limits of RFC 5321, without quoting, and with at least two domain labels, the last of
// which is not numeric. Non-ASCII characters are allowed (RFC 6531).
bool plausible_email(std::string_view email);

}  // namespace bookstore::validation
