#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "crypto/secret.h"

extern "C" {
struct evp_md_ctx_st;
}

namespace bookstore::crypto {

// SHA-256 (FIPS 180-4) and the HMAC and HKDF constructions, implemented with OpenSSL. The free
// functions are thread-safe.
inline constexpr size_t kSha256Size = 32;

// Returns the digest as 32 raw bytes. Use base::to_hex() to print it.
std::string sha256(std::string_view message);

// Computes a SHA-256 digest incrementally. Not thread-safe.
class Sha256 {
 public:
  Sha256();
  void update(std::string_view data);
  // Returns the digest as 32 raw bytes. Must be called only once, after the last update().
  std::string finish();

 private:
  struct Free {
    void operator()(evp_md_ctx_st* context) const;
  };
  std::unique_ptr<evp_md_ctx_st, Free> context_;
};

// Returns the HMAC-SHA256 (RFC 2104) of `message` as 32 raw bytes.
std::string hmac_sha256(std::string_view key, std::string_view message);

// Derives a key of `size` bytes with HKDF-SHA256 (RFC 5869). `info` identifies the purpose of the
// key. CHECK-fails if `size` exceeds 8160.
Secret hkdf_sha256(std::string_view key, std::string_view salt, std::string_view info, size_t size);

}  // namespace bookstore::crypto
