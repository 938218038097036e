#pragma once

#include <cstdint>
#include <string_view>

#include "base/ip_address.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "fraud_detection/counters.h"

namespace bookstore::fraud_detection {

// Turns what identifies a shopper into keys of counters: the first 64 bits of HMAC-SHA-256 under a
// key of fraud's own, never kNobody. Immutable: any thread.
class SubjectKeys {
 public:
  explicit SubjectKeys(const crypto::Secret& platform_key);

  // Without regard to ASCII case.
  SubjectKey email(std::string_view email) const;
  // Letters and digits of all lines: the rooms of a house and the main streets of two towns differ.
  SubjectKey address(const contracts::common::Address& address) const;
  // The same with a name: colleagues get their parcels at one address.
  SubjectKey recipient(std::string_view name, const contracts::common::Address& address) const;
  // Of the /24 (IPv4) or /48 (IPv6).
  SubjectKey network(const base::IpAddress& address) const;
  uint64_t order(std::string_view order_id) const;

  // Of what comes as an HMAC already (card fingerprint, intent); empty is kNobody.
  static uint64_t shortened(std::string_view hmac);

 private:
  uint64_t key(char kind, std::string_view text) const;

  crypto::Secret key_;
};

}  // namespace bookstore::fraud_detection
