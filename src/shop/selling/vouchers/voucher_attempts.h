#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "resilience/token_buckets.h"
#include "telemetry/metrics.h"

namespace bookstore::selling {

// Limits the guessing of voucher codes (docs/adr/0089). Quotes and checkouts must share one object.
// It has a fixed size of 3 MiB. Thread-safe.
//
// An unknown code costs a token of the client (an IPv4 address or an IPv6 /64) and one of its
// network (/24 or /48). While the whole shop receives more than kShopRate, it costs the client
// kCostUnderAttack tokens. The shop's rate rejects nothing by itself, so an attacker cannot block
// the clients of other networks.
class VoucherAttempts {
 public:
  static constexpr resilience::Rate kClientRate = {.per_minute = 1, .burst = 10};
  static constexpr resilience::Rate kNetworkRate = {.per_minute = 10, .burst = 100};
  static constexpr resilience::Rate kShopRate = {.per_minute = 60, .burst = 300};
  // Leaves one token, so that a shopper can still correct a typing mistake.
  static constexpr int64_t kCostUnderAttack = kClientRate.burst - 1;

  // `clock` and `metrics` must outlive this object.
  VoucherAttempts(const base::Clock& clock, telemetry::Registry& metrics);

  // Call this after every lookup of a code, and before using its result. `known` is false for a
  // malformed, unknown or disabled code. Returns 0 if the client may learn the result. Otherwise
  // returns the time until it may try again, and the response must not depend on `known`.
  //
  // A known code costs nothing. Callers may therefore pass `known` = true before the lookup, to
  // skip it for a client that is already limited. Malformed addresses count as one client.
  [[nodiscard]] base::DurationMs admit(std::string_view client_ip, bool known);

 private:
  uint64_t key_of(std::string_view client_ip, int ipv4_bits, int ipv6_bits) const;

  const base::Clock& clock_;
  const std::string hash_key_;
  telemetry::Counter& unknown_;  // Admitted tries with an unknown code.
  telemetry::Counter& limited_;  // Tries that were not admitted.
  std::mutex mutex_;             // Guards the members below.
  resilience::TokenBuckets clients_{kClientRate}, networks_{kNetworkRate}, shop_{kShopRate};
};

}  // namespace bookstore::selling
