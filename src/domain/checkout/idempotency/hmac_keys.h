#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crypto/secret.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Computes the HMAC-SHA256 values (32 bytes each) that a checkout stores or sends in place of
// sensitive data. Each purpose has its own key, derived from `platform_key`, the secret that the
// platform's processes share. Thread-safe.
class HmacKeys {
 public:
  explicit HmacKeys(const crypto::Secret& platform_key);

  // Identifies a shopper by e-mail address, ignoring ASCII case.
  std::string customer(std::string_view email) const;
  // Returns the stored form of an Idempotency-Key. `email` is only used to find records written by
  // earlier versions.
  orders::Key idempotency(std::string_view key, std::string_view email) const;
  // Identifies a request body, to detect reuse of a key for a different request.
  std::string fingerprint(std::string_view canonical_body) const;
  // Identifies a card number in the fraud counters.
  std::string card(std::string_view number) const;
  // Identifies one purchase in fraud detection's counters. `key` is the Idempotency-Key and
  // `rejections` the number of earlier business rejections (such as a declined card) under it, so a
  // retry after an outage has the same value and a retry after a rejection has a new one.
  std::string intent(std::string_view key, int32_t rejections) const;

 private:
  crypto::Secret customer_;
  crypto::Secret scope_;
  crypto::Secret idempotency_;
  crypto::Secret fingerprint_;
  crypto::Secret card_;
  crypto::Secret intent_;
};

}  // namespace bookstore::checkout
