#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "resilience/token_buckets.h"

namespace bookstore::shop {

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

  struct Counters {
    std::atomic<uint64_t> unknown{0};  // Admitted tries with an unknown code.
    std::atomic<uint64_t> limited{0};  // Tries that were not admitted.
  };

  // `clock` must outlive this object.
  explicit VoucherAttempts(const base::Clock& clock);

  // Call this after every lookup of a code, and before using its result. `known` is false for a
  // malformed, unknown or disabled code. Returns 0 if the client may learn the result. Otherwise
  // returns the time until it may try again, and the response must not depend on `known`.
  //
  // A known code costs nothing. Callers may therefore pass `known` = true before the lookup, to
  // skip it for a client that is already limited. Malformed addresses count as one client.
  [[nodiscard]] base::DurationMs admit(std::string_view client_ip, bool known);

  const Counters& counters() const { return counters_; }

 private:
  uint64_t key_of(std::string_view client_ip, int ipv4_bits, int ipv6_bits) const;

  const base::Clock& clock_;
  const std::string hash_key_;
  Counters counters_;
  std::mutex mutex_;  // Guards the members below.
  resilience::TokenBuckets clients_{kClientRate}, networks_{kNetworkRate}, shop_{kShopRate};
};

}  // namespace bookstore::shop
