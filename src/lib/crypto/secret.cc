#include "crypto/secret.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include "base/check.h"

namespace bookstore::crypto {

void secure_zero(void* memory, size_t size) {
  OPENSSL_cleanse(memory, size);
}

void secure_zero(std::string& text) {
  // NOLINTNEXTLINE(clang-analyzer-cplusplus.Move): a moved-from string may still hold the secret.
  text.resize(text.capacity());  // The unused capacity may hold earlier secrets.
  OPENSSL_cleanse(text.data(), text.size());
  text.clear();
}

bool equal_constant_time(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string random_bytes(size_t size) {
  std::string bytes(size, '\0');
  auto* const output = reinterpret_cast<unsigned char*>(bytes.data());
  BOOKSTORE_CHECK(RAND_bytes(output, static_cast<int>(size)) == 1, "RAND_bytes failed");
  return bytes;
}

bool is_private_file(uid_t owner, mode_t mode) {
  return (mode & (owner == 0 ? 037 : 077)) == 0;
}

}  // namespace bookstore::crypto
