#include "crypto/seal.h"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <memory>

#include "base/check.h"

namespace bookstore::crypto {
namespace {

struct FreeCipher {
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
};
using Cipher = std::unique_ptr<EVP_CIPHER_CTX, FreeCipher>;

const unsigned char* in(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* out(std::string& bytes, size_t at = 0) {
  return reinterpret_cast<unsigned char*>(bytes.data()) + at;
}
int length(std::string_view bytes) {
  BOOKSTORE_CHECK(bytes.size() < (1u << 30), bytes.size());
  return static_cast<int>(bytes.size());
}

}  // namespace

std::string random_bytes(size_t size) {
  std::string bytes(size, '\0');
  BOOKSTORE_CHECK(RAND_bytes(out(bytes), static_cast<int>(size)) == 1, "RAND_bytes failed");
  return bytes;
}

std::string seal(std::string_view key, std::string_view plaintext,
                 std::string_view associated_data) {
  return seal_with_nonce(key, random_bytes(kAesNonceSize), plaintext, associated_data);
}

std::string seal_with_nonce(std::string_view key, std::string_view nonce,
                            std::string_view plaintext, std::string_view associated_data) {
  BOOKSTORE_CHECK(key.size() == kAesKeySize && nonce.size() == kAesNonceSize);
  const Cipher cipher(EVP_CIPHER_CTX_new());
  std::string sealed(kAesNonceSize + plaintext.size() + kAesTagSize, '\0');
  nonce.copy(sealed.data(), kAesNonceSize);
  int output_size = 0;
  bool ok = cipher != nullptr &&
            EVP_EncryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, in(key), in(nonce)) == 1;
  if (!associated_data.empty()) {
    ok = ok && EVP_EncryptUpdate(cipher.get(), nullptr, &output_size, in(associated_data),
                                 length(associated_data)) == 1;
  }
  if (!plaintext.empty()) {
    ok = ok && EVP_EncryptUpdate(cipher.get(), out(sealed, kAesNonceSize), &output_size,
                                 in(plaintext), length(plaintext)) == 1;
  }
  unsigned char final_block[kAesTagSize];  // GCM produces no output in the final step.
  ok = ok && EVP_EncryptFinal_ex(cipher.get(), final_block, &output_size) == 1 &&
       EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, kAesTagSize,
                           out(sealed, kAesNonceSize + plaintext.size())) == 1;
  BOOKSTORE_CHECK(ok, "AES-GCM failed");
  return sealed;
}

absl::StatusOr<Secret> open(std::string_view key, std::string_view sealed,
                            std::string_view associated_data) {
  BOOKSTORE_CHECK(key.size() == kAesKeySize);
  if (sealed.size() < kAesNonceSize + kAesTagSize) {
    return absl::DataLossError("ciphertext is too short");
  }
  const std::string_view nonce = sealed.substr(0, kAesNonceSize);
  std::string tag(sealed.substr(sealed.size() - kAesTagSize));
  const std::string_view ciphertext =
      sealed.substr(kAesNonceSize, sealed.size() - kAesNonceSize - kAesTagSize);
  const Cipher cipher(EVP_CIPHER_CTX_new());
  std::string plaintext(ciphertext.size(), '\0');
  int output_size = 0;
  bool ok = cipher != nullptr &&
            EVP_DecryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, in(key), in(nonce)) == 1;
  if (!associated_data.empty()) {
    ok = ok && EVP_DecryptUpdate(cipher.get(), nullptr, &output_size, in(associated_data),
                                 length(associated_data)) == 1;
  }
  if (!ciphertext.empty()) {
    ok = ok && EVP_DecryptUpdate(cipher.get(), out(plaintext), &output_size, in(ciphertext),
                                 length(ciphertext)) == 1;
  }
  BOOKSTORE_CHECK(
      ok && EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, kAesTagSize, tag.data()) == 1,
      "AES-GCM failed");
  unsigned char final_block[kAesTagSize];
  if (EVP_DecryptFinal_ex(cipher.get(), final_block, &output_size) != 1) {
    secure_zero(plaintext);  // Unauthenticated plaintext must not be used.
    return absl::DataLossError(
        "decryption failed: wrong key, wrong associated data or corrupt ciphertext");
  }
  return Secret(std::move(plaintext));
}

}  // namespace bookstore::crypto
