#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "crypto/secret.h"

// Authenticated encryption with AES-256-GCM (NIST SP 800-38D). The functions are thread-safe, and
// CHECK-fail unless `key` has 32 bytes.
namespace bookstore::crypto {

// Returns a random 12-byte nonce, the ciphertext and a 16-byte tag. Because the nonce is random,
// one key must encrypt fewer than 2^32 messages.
std::string aead_encrypt(const Secret& key, const Secret& plaintext);

// Returns nullopt unless `encrypted` is an unmodified result of aead_encrypt() with `key`.
std::optional<Secret> aead_decrypt(const Secret& key, std::string_view encrypted);

}  // namespace bookstore::crypto
