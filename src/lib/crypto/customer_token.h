#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

// 30 days.
inline constexpr base::DurationMs kCustomerTokenLifetimeMs = 30LL * 24 * 60 * 60 * 1'000;

// Returns true if `text` is "cus_" followed by 26 digits or uppercase letters.
bool valid_customer_id(std::string_view text);

// Issues and verifies the bearer tokens that identify returning customers. A token contains the
// customer id and an expiry time in Unix seconds:
//   v1.cus_01J8….1767225600.<hex HMAC-SHA256 of everything before the last dot>
// Tokens are deterministic, so they do not need to be stored. A token authenticates its holder
// until it expires and must never be logged or written to the database. Thread-safe.
class CustomerTokens {
 public:
  // Derives the signing key from `platform_key`, the master secret of the installation
  // (crypto/platform_key.h), which does not need to outlive this object.
  explicit CustomerTokens(const Secret& platform_key);

  // Returns a token that expires kCustomerTokenLifetimeMs after `since_ms`, rounded down to a whole
  // second. CHECK-fails if the id is invalid.
  std::string issue(std::string_view customer_id, base::WallMs since_ms) const;

  // Returns the customer id of an authentic, unexpired token, or nullopt without giving a reason.
  // Compares the HMAC in constant time.
  std::optional<std::string> verify(std::string_view token, base::WallMs now_ms) const;

 private:
  std::string signature(std::string_view signed_part) const;

  Secret key_;
};

}  // namespace bookstore::crypto
