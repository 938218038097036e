#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

// Authenticated encryption with AES-256-GCM (NIST SP 800-38D), for data stored at rest such as card
// numbers. Sizes are in bytes. A key or nonce of the wrong size fails a CHECK. All functions are
// thread-safe.
inline constexpr size_t kAesKeySize = 32;
inline constexpr size_t kAesNonceSize = 12;
inline constexpr size_t kAesTagSize = 16;

// Encrypts `plaintext` with a random nonce and returns the nonce, ciphertext and tag concatenated.
// `associated_data` is authenticated but not stored, and must be passed to open() unchanged. `key`
// must have kAesKeySize bytes and may be used for at most 2^32 calls.
std::string seal(std::string_view key, std::string_view plaintext,
                 std::string_view associated_data);
// Like seal(), but with a 12-byte nonce from the caller, who must never reuse it with this key.
std::string seal_with_nonce(std::string_view key, std::string_view nonce,
                            std::string_view plaintext, std::string_view associated_data);

// Verifies and decrypts the output of seal(). Returns DATA_LOSS if the key or associated data
// differ or `sealed` was modified.
absl::StatusOr<Secret> open(std::string_view key, std::string_view sealed,
                            std::string_view associated_data);

// Returns `size` cryptographically secure random bytes from OpenSSL.
std::string random_bytes(size_t size);

}  // namespace bookstore::crypto
