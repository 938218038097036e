#pragma once

#include <optional>
#include <string>

#include "base/clock.h"
#include "base/ip_address.h"
#include "http/response.h"
#include "keys/platform_key.h"
#include "outbox/message.h"

// Signatures according to Standard Webhooks (https://www.standardwebhooks.com), their secrets, and
// the addresses that an endpoint may have. All functions are thread-safe.
namespace bookstore::outbox {

inline constexpr size_t kWebhookSecretBytes = 32;

// Returns the secret in the form that receivers use: "whsec_" and Base64.
std::string webhook_secret_text(const crypto::Secret& secret);

// Returns the headers webhook-id, webhook-timestamp and webhook-signature for `message`.
http::Headers webhook_headers(const Message& message, const crypto::Secret& secret,
                              base::WallMs now_ms);

// Encrypts `secret`, which has kWebhookSecretBytes bytes, under the newest version of `key`.
SealedSecret seal_secret(const crypto::Secret& secret, const keys::PlatformKey& key);
// Returns nullopt if `key` lacks the version that sealed the secret, or if authentication fails.
std::optional<crypto::Secret> unseal_secret(const SealedSecret& sealed,
                                            const keys::PlatformKey& key);

// Allows loopback and private addresses, and public ones only with TLS. Never allows link-local and
// other special addresses, at which cloud providers serve credentials.
bool may_receive_webhooks(const base::IpAddress& address, bool uses_tls);

}  // namespace bookstore::outbox
