#pragma once

#include <string_view>

#include "transaction_verification/field_error.h"

namespace bookstore::transaction_verification {

// Who buys: "/customer/name" and "/customer/email", in this order. Empty: valid. Allocates nothing.
FieldErrors check_customer(std::string_view name, std::string_view email);

// The shape that mail servers agree on: local@domain of RFC 5321's lengths, a domain of at least
// two labels whose last is no number, no quoting. Letters beyond ASCII are welcome (RFC 6531).
bool plausible_email(std::string_view email);

}  // namespace bookstore::transaction_verification
