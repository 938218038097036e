#include "crypto/aead.h"

#include <gtest/gtest.h>

#include "base/bytes.h"

namespace bookstore::crypto {
namespace {

// Test case 14 of McGrew and Viega, "The Galois/Counter Mode of Operation".
TEST(Aead, DecryptsTheGcmVector) {
  const std::string encrypted = base::from_hex(
      "000000000000000000000000cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919");
  EXPECT_EQ(aead_decrypt(Secret(std::string(32, '\0')), encrypted).value().reveal(),
            std::string(16, '\0'));
}

TEST(Aead, RejectsAnotherKeyAndEveryTruncation) {
  const Secret key(std::string(32, 'k'));
  const std::string encrypted = aead_encrypt(key, Secret(std::string("text")));
  EXPECT_EQ(aead_decrypt(key, encrypted).value().reveal(), "text");
  EXPECT_FALSE(aead_decrypt(Secret(std::string(32, 'x')), encrypted));
  for (size_t size = 0; size < encrypted.size(); ++size)
    EXPECT_FALSE(aead_decrypt(key, encrypted.substr(0, size))) << size;
}

}  // namespace
}  // namespace bookstore::crypto
