#include "checkout/idempotency/recovery_secret.h"

#include <set>

#include "crypto/hash.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kSecretDigits = 64;
constexpr size_t kDistinctDigitsMin = 10;

}  // namespace

bool valid_recovery_secret(std::string_view secret, std::string_view idempotency_key) {
  constexpr size_t kNone = std::string_view::npos;
  if (secret.empty()) return true;
  return secret.size() == kSecretDigits && secret.find_first_not_of("0123456789abcdef") == kNone &&
         std::set<char>(secret.begin(), secret.end()).size() >= kDistinctDigitsMin &&
         secret.find(idempotency_key) == kNone && idempotency_key.find(secret) == kNone;
}

std::string recovery_hash(std::string_view secret, std::string_view idempotency_key) {
  return secret.empty() ? "" : crypto::hmac_sha256(secret, idempotency_key);
}

}  // namespace bookstore::checkout
