#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "ids/ids.h"
#include "keys/platform_key.h"

namespace bookstore::keys {

// 30 days.
inline constexpr base::DurationMs kCustomerTokenLifetimeMs = 30LL * 24 * 60 * 60 * 1'000;
// 24 hours.
inline constexpr base::DurationMs kOrderLinkLifetimeMs = 24 * 60 * 60 * 1'000;

// Returns true if `text` is "cus_" followed by 26 digits or uppercase letters.
bool valid_customer_id(std::string_view text);

// The subject of an order link. A correction of the order's e-mail address increments the version,
// which revokes the link (docs/protocol.md B11).
struct LinkedOrder {
  ids::OrderId id;
  int64_t email_version = 0;
  friend bool operator==(const LinkedOrder&, const LinkedOrder&) = default;
};

// Issues and verifies the bearer tokens that identify returning customers. A token contains the
// version of the platform key, the customer id and an expiry time in Unix seconds:
//   v1.cus_01J8….1767225600.<hex HMAC-SHA256 of everything before the last dot>
// Tokens are deterministic, so they do not need to be stored. A token authenticates its holder
// until it expires or its version is retired, and must never be logged or stored. Thread-safe.
class CustomerTokens {
 public:
  // `platform_key` must outlive this object.
  explicit CustomerTokens(const KeyRing& platform_key) : platform_key_(platform_key) {}

  // Returns a token that expires kCustomerTokenLifetimeMs after `since_ms`, rounded down to a whole
  // second. CHECK-fails if the id is invalid.
  std::string issue(std::string_view customer_id, base::WallMs since_ms) const;

  // Returns the customer id of an authentic, unexpired token, or nullopt without giving a reason.
  // Compares the HMAC in constant time.
  std::optional<std::string> verify(std::string_view token, base::WallMs now_ms) const;

  // Like issue() and verify(), for the token of an order link (ADR 95). It has an order id in place
  // of the customer id, expires after kOrderLinkLifetimeMs, and is not valid as a customer token.
  std::string issue_link(const LinkedOrder& link, base::WallMs since_ms) const;
  std::optional<LinkedOrder> verify_link(std::string_view token, base::WallMs now_ms) const;

 private:
  const KeyRing& platform_key_;
};

}  // namespace bookstore::keys
