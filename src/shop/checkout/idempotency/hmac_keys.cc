#include "checkout/idempotency/hmac_keys.h"

#include "base/bytes.h"
#include "checkout/api/card_number.h"
#include "crypto/hash.h"
#include "keys/platform_key.h"

namespace bookstore::checkout {
namespace {

std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

// Encodes two strings unambiguously, with length prefixes.
std::string pair(std::string_view first, std::string_view second) {
  base::ByteWriter writer;
  writer.string(first);
  writer.string(second);
  return writer.take();
}

}  // namespace

HmacKeys::HmacKeys(const keys::KeyRing& platform_key)
    : platform_key_(platform_key),
      customer_(platform_key.lookup_key("orders customer")),
      idempotency_(platform_key.lookup_key("orders idempotency key")),
      fingerprint_(platform_key.lookup_key("orders fingerprint")),
      intent_(platform_key.lookup_key("fraud intent")) {}

std::string HmacKeys::customer(std::string_view email) const {
  return crypto::hmac_sha256(customer_.reveal(), lower(email));
}

std::string HmacKeys::idempotency(std::string_view key) const {
  return crypto::hmac_sha256(idempotency_.reveal(), key);
}

std::string HmacKeys::fingerprint(std::string_view canonical_body) const {
  return crypto::hmac_sha256(fingerprint_.reveal(), canonical_body);
}

std::string HmacKeys::card(std::string_view number) const {
  return platform_key_.hmac("fraud card", number);
}

orders::CardAttemptKeys HmacKeys::card_attempt(std::string_view number, std::string_view email,
                                               std::string_view key,
                                               const base::IpAddress& network) const {
  return card_attempt_of(number, masked_card_number(number), email, key, network);
}

orders::CardAttemptKeys HmacKeys::card_attempt(const CardFacts& card, std::string_view email,
                                               std::string_view key,
                                               const base::IpAddress& network) const {
  return card_attempt_of(card.identity, card.brand + " " + card.last4, email, key, network);
}

orders::CardAttemptKeys HmacKeys::card_attempt_of(std::string_view card, std::string_view masked,
                                                  std::string_view email, std::string_view key,
                                                  const base::IpAddress& network) const {
  // A lookup key, so that a rotation resets neither the budgets nor the known cards.
  const crypto::Secret secret = keys::derive_key(intent_, "card budget");
  const auto hmac = [&](std::string_view text) {
    return crypto::hmac_sha256(secret.reveal(), text);
  };
  const std::string card_hmac = hmac(card);
  return {.client = hmac(std::string(network.bytes().begin(), network.bytes().end())),
          .card = hmac(pair(card_hmac, key)),
          .cardholder = hmac(pair(masked, lower(email))),
          .card_check = (card_hmac[0] & 0xff) << 4 | (card_hmac[1] & 0xf)};
}

std::string HmacKeys::intent(std::string_view key, int32_t rejections) const {
  return crypto::hmac_sha256(intent_.reveal(), pair(key, std::to_string(rejections)));
}

}  // namespace bookstore::checkout
