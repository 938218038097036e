#pragma once

#include <cstdint>
#include <string>

namespace bookstore::checkout {

// What the payment provider reveals about a card that it holds. There is no number, IIN or security
// code.
struct CardFacts {
  // Equal for equal card numbers if the provider has a fingerprint, and otherwise unique to the
  // payment method. Never equal to a card number.
  std::string identity;
  std::string brand, last4;
  uint32_t expiry_month = 0, expiry_year = 0;
  std::string country;  // Of the issuer. May be empty.
};

}  // namespace bookstore::checkout
