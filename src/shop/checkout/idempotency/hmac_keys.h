#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/ip_address.h"
#include "checkout/payment/card_facts.h"
#include "keys/platform_key.h"
#include "orders/cards/card_attempts.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Computes the HMAC-SHA256 values (32 bytes each) that a checkout stores or sends in place of
// sensitive data. Each purpose has its own key, derived from the platform key. Only card() changes
// when that key is rotated; the other values are indexes and authenticate nothing. Thread-safe.
class HmacKeys {
 public:
  // `platform_key` must outlive this object.
  explicit HmacKeys(const keys::KeyRing& platform_key);

  // Identifies a shopper by e-mail address, ignoring ASCII case.
  std::string customer(std::string_view email) const;
  // Returns the stored form of an Idempotency-Key.
  std::string idempotency(std::string_view key) const;
  // Identifies a request body, to detect reuse of a key for a different request.
  std::string fingerprint(std::string_view canonical_body) const;
  // Identifies a card number, or CardFacts::identity, in the fraud counters.
  std::string card(std::string_view number) const;
  // Identifies a card, its buyer and the client's network for the card budget. `key` is the
  // Idempotency-Key.
  orders::CardAttemptKeys card_attempt(std::string_view number, std::string_view email,
                                       std::string_view key, const base::IpAddress& network) const;
  orders::CardAttemptKeys card_attempt(const CardFacts& card, std::string_view email,
                                       std::string_view key, const base::IpAddress& network) const;
  // Identifies one purchase in fraud detection's counters. `key` is the Idempotency-Key and
  // `rejections` the number of earlier business rejections (such as a declined card) under it, so a
  // retry after an outage has the same value and a retry after a rejection has a new one.
  std::string intent(std::string_view key, int32_t rejections) const;

 private:
  // `masked` describes the card without identifying it.
  orders::CardAttemptKeys card_attempt_of(std::string_view card, std::string_view masked,
                                          std::string_view email, std::string_view key,
                                          const base::IpAddress& network) const;

  const keys::KeyRing& platform_key_;
  crypto::Secret customer_;
  crypto::Secret idempotency_;
  crypto::Secret fingerprint_;
  crypto::Secret intent_;
};

}  // namespace bookstore::checkout
