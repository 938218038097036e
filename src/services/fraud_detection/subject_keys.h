#pragma once

#include <cstdint>
#include <string_view>

#include "base/ip_address.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "fraud_detection/counters.h"

namespace bookstore::fraud_detection {

// Derives the keys of the velocity counters from a shopper's identifiers. A key is the first 64
// bits of an HMAC-SHA-256 under a key derived from the platform key, and is kNoSubject only if the
// identifier is empty. Immutable and thread-safe.
class SubjectKeys {
 public:
  explicit SubjectKeys(const crypto::Secret& platform_key);

  // Ignores ASCII case.
  SubjectKey email(std::string_view email) const;
  // Uses the letters and digits of all address fields, so two rooms in one building differ, as do
  // identical streets in two towns.
  SubjectKey address(const contracts::common::Address& address) const;
  // Like address(), but includes the name, because colleagues share a delivery address.
  SubjectKey recipient(std::string_view name, const contracts::common::Address& address) const;
  // Uses the /24 (IPv4) or /48 (IPv6) prefix.
  SubjectKey network(const base::IpAddress& address) const;
  uint64_t order(std::string_view order_id) const;

  // Truncates a value that is already an HMAC (card fingerprint, intent) to a key. Returns
  // kNoSubject if it is shorter than 8 bytes.
  static uint64_t from_hmac(std::string_view hmac);

 private:
  uint64_t key(char kind, std::string_view text) const;

  crypto::Secret key_;
};

}  // namespace bookstore::fraud_detection
