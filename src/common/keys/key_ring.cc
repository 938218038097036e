#include "keys/key_ring.h"

#include <utility>

#include "base/bytes.h"
#include "crypto/hash.h"

namespace bookstore::keys {
namespace {

std::string hmac_under(const PlatformKey::Version& version, std::string_view purpose,
                       std::string_view message) {
  return crypto::hmac_sha256(derive_key(version.key, purpose).reveal(), message);
}

std::string token_prefix(const PlatformKey::Version& version) {
  return "v" + std::to_string(version.number) + ".";
}

}  // namespace

KeyRing::KeyRing(PlatformKey key, const base::Clock& clock)
    : clock_(clock), key_(std::make_shared<const PlatformKey>(std::move(key))) {}

std::shared_ptr<const PlatformKey> KeyRing::current() const {
  const std::lock_guard lock(mutex_);
  return key_;
}

absl::Status KeyRing::replace(PlatformKey key) {
  if (key_check_value(key) != key_check_value(*current()))
    return absl::FailedPreconditionError("the key file holds the platform key of another shop");
  auto replacement = std::make_shared<const PlatformKey>(std::move(key));
  const std::lock_guard lock(mutex_);
  key_.swap(replacement);
  return absl::OkStatus();
}

std::string KeyRing::hmac(std::string_view purpose, std::string_view message) const {
  const auto key = current();
  return hmac_under(key->signing_version(clock_.wall_ms()), purpose, message);
}

std::string KeyRing::sign(std::string_view purpose, std::string_view fields) const {
  const auto key = current();
  const PlatformKey::Version& version = key->signing_version(clock_.wall_ms());
  const std::string signed_part = token_prefix(version).append(fields);
  return signed_part + "." + base::to_hex(hmac_under(version, purpose, signed_part));
}

std::optional<std::string_view> KeyRing::verify(std::string_view purpose,
                                                std::string_view token) const {
  const size_t last_dot = token.rfind('.');
  if (last_dot == std::string_view::npos) return std::nullopt;
  const std::string_view signed_part = token.substr(0, last_dot);
  const auto key = current();
  for (const PlatformKey::Version& version : key->versions()) {
    const std::string prefix = token_prefix(version);
    if (signed_part.starts_with(prefix) &&
        crypto::equal_constant_time(base::to_hex(hmac_under(version, purpose, signed_part)),
                                    token.substr(last_dot + 1))) {
      return signed_part.substr(prefix.size());
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::keys
