#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

inline constexpr base::DurationMs kCustomerTokenLifetimeMs = 30LL * 24 * 60 * 60 * 1'000;

// "cus_" and 26 digits or capital letters.
bool valid_customer_id(std::string_view text);

// What a shopper shows to be known again: a customer id and an end, under the platform's HMAC.
//   v1.cus_01J8….1767225600.<64 hex digits of HMAC-SHA256 over all before the last dot>
// The same id and time give the same token, so that nothing of it needs to be stored. Whoever has
// one is that customer until it ends: it belongs into no log and no row. Any thread.
class CustomerTokens {
 public:
  // Keeps a key of its own, derived from the platform's.
  explicit CustomerTokens(const Secret& platform_key);

  // Good until kCustomerTokenLifetimeMs after `since_ms`, in whole seconds. The id must be valid.
  std::string issue(std::string_view customer_id, base::WallMs since_ms) const;

  // The customer id of a token that we issued and that has not ended; empty for everything else,
  // without telling which, and as fast whichever digit of the HMAC is wrong.
  std::optional<std::string> customer_of(std::string_view token, base::WallMs now_ms) const;

 private:
  std::string signature(std::string_view signed_part) const;

  Secret key_;
};

}  // namespace bookstore::crypto
