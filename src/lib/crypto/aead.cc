#include "crypto/aead.h"

#include <openssl/evp.h>

#include <memory>

#include "base/check.h"

namespace bookstore::crypto {
namespace {

constexpr size_t kAeadKeyBytes = 32;
constexpr size_t kAeadNonceBytes = 12;
constexpr size_t kAeadTagBytes = 16;

enum class CipherDirection { kDecrypt = 0, kEncrypt = 1 };

// Encryption writes `tag`. Decryption verifies it, and returns nullopt if it is wrong.
std::optional<Secret> run_gcm(CipherDirection direction, const Secret& key, std::string_view nonce,
                              std::string_view input, std::string& tag) {
  BOOKSTORE_CHECK(key.size() == kAeadKeyBytes, key.size());
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
  };
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  const auto transfer_tag = [&](int operation) {
    BOOKSTORE_CHECK(EVP_CIPHER_CTX_ctrl(context.get(), operation, kAeadTagBytes, tag.data()) == 1);
  };
  BOOKSTORE_CHECK(context &&
                  EVP_CipherInit_ex(context.get(), EVP_aes_256_gcm(), nullptr, bytes(key.reveal()),
                                    bytes(nonce), static_cast<int>(direction)) == 1);
  std::string output(input.size(), '\0');
  auto* const out = reinterpret_cast<unsigned char*>(output.data());
  int size = 0;
  BOOKSTORE_CHECK(EVP_CipherUpdate(context.get(), out, &size, bytes(input),
                                   static_cast<int>(input.size())) == 1);
  if (direction == CipherDirection::kDecrypt) transfer_tag(EVP_CTRL_GCM_SET_TAG);
  const bool valid = EVP_CipherFinal_ex(context.get(), out + size, &size) == 1;
  Secret result(std::move(output));
  if (!valid) return std::nullopt;
  if (direction == CipherDirection::kEncrypt) transfer_tag(EVP_CTRL_GCM_GET_TAG);
  return result;
}

}  // namespace

std::string aead_encrypt(const Secret& key, const Secret& plaintext) {
  const std::string nonce = random_bytes(kAeadNonceBytes);
  std::string tag(kAeadTagBytes, '\0');
  const auto ciphertext = run_gcm(CipherDirection::kEncrypt, key, nonce, plaintext.reveal(), tag);
  BOOKSTORE_CHECK(ciphertext.has_value());
  return nonce + std::string(ciphertext->reveal()) + tag;
}

std::optional<Secret> aead_decrypt(const Secret& key, std::string_view encrypted) {
  if (encrypted.size() < kAeadNonceBytes + kAeadTagBytes) return std::nullopt;
  std::string tag(encrypted.substr(encrypted.size() - kAeadTagBytes));
  encrypted.remove_suffix(kAeadTagBytes);
  return run_gcm(CipherDirection::kDecrypt, key, encrypted.substr(0, kAeadNonceBytes),
                 encrypted.substr(kAeadNonceBytes), tag);
}

}  // namespace bookstore::crypto
