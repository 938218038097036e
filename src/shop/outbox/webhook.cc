#include "outbox/webhook.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "base/status.h"
#include "covers/public_address.h"
#include "crypto/aead.h"
#include "crypto/hash.h"

namespace bookstore::outbox {
namespace {

crypto::Secret sealing_key(const keys::PlatformKey::Version& version) {
  return keys::derive_key(version.key, "webhook secret sealing");
}

}  // namespace

std::string webhook_secret_text(const crypto::Secret& secret) {
  return "whsec_" + absl::Base64Escape(base::absl_view(secret.reveal()));
}

http::Headers webhook_headers(const Message& message, const crypto::Secret& secret,
                              base::WallMs now_ms) {
  const std::string timestamp = std::to_string(now_ms / 1'000);
  const std::string signature = crypto::hmac_sha256(
      secret.reveal(), message.reference + "." + timestamp + "." + message.body);
  return {{"webhook-id", message.reference},
          {"webhook-timestamp", timestamp},
          {"webhook-signature", "v1," + absl::Base64Escape(signature)}};
}

SealedSecret seal_secret(const crypto::Secret& secret, const keys::PlatformKey& key) {
  const keys::PlatformKey::Version& newest = key.versions().back();
  return {newest.number, crypto::aead_encrypt(sealing_key(newest), secret)};
}

std::optional<crypto::Secret> unseal_secret(const SealedSecret& sealed,
                                            const keys::PlatformKey& key) {
  const keys::PlatformKey::Version* const version = key.find(sealed.key_version);
  if (version == nullptr) return std::nullopt;
  return crypto::aead_decrypt(sealing_key(*version), sealed.bytes);
}

bool may_receive_webhooks(const base::IpAddress& address, bool uses_tls) {
  if (covers::is_public(address)) return uses_tls;
  const auto is_in = [&](const char* network) {
    return base::IpNetwork::parse(network)->contains(address);
  };
  // The IPv6 metadata services of AWS and Google Cloud have unique local addresses.
  constexpr std::array kMetadata = {"fd00:ec2::/32", "fd20:ce::254"};
  constexpr std::array kPrivate = {"127.0.0.0/8",    "10.0.0.0/8", "172.16.0.0/12",
                                   "192.168.0.0/16", "::1",        "fc00::/7"};
  return std::ranges::any_of(kPrivate, is_in) && std::ranges::none_of(kMetadata, is_in);
}

}  // namespace bookstore::outbox
