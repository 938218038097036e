#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crypto/secret.h"
#include "orders/store.h"

namespace bookstore::checkout {

// The HMACs of a checkout, each under a key of its own derived from the platform's. 32 bytes each.
class Keys {
 public:
  explicit Keys(const crypto::Secret& platform_key);

  // Of a shopper: the e-mail, without regard to ASCII case.
  std::string customer(std::string_view email) const;
  // An Idempotency-Key as the database knows it. The e-mail finds the records of earlier versions.
  orders::Key idempotency(std::string_view key, std::string_view email) const;
  std::string fingerprint(std::string_view canonical_body) const;
  // Of a card number, for fraud's counters.
  std::string card(std::string_view number) const;
  // One try of a shopper, for fraud's counters: after `refusals` verdicts under the key.
  std::string intent(std::string_view key, int32_t refusals) const;

 private:
  crypto::Secret customer_;
  crypto::Secret scope_;
  crypto::Secret idempotency_;
  crypto::Secret fingerprint_;
  crypto::Secret card_;
  crypto::Secret intent_;
};

}  // namespace bookstore::checkout
