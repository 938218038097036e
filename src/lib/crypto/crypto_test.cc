#include "base/bytes.h"
#include "crypto/hash.h"
#include "crypto/secret.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bookstore::crypto {
namespace {

using base::to_hex;

std::string bytes_between(int first, int last) {
  std::string out;
  for (int byte = first; byte <= last; ++byte) out.push_back(static_cast<char>(byte));
  return out;
}

TEST(Sha256, MatchesFips180Vectors) {
  EXPECT_EQ(to_hex(sha256("abc")),
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(to_hex(sha256("")), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(to_hex(sha256("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq")),
            "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1");
}

TEST(Hmac, MatchesRfc4231Vectors) {
  EXPECT_EQ(to_hex(hmac_sha256(std::string(20, '\x0b'), "Hi There")),
            "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7");
  EXPECT_EQ(to_hex(hmac_sha256("Jefe", "what do ya want for nothing?")),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  EXPECT_EQ(to_hex(hmac_sha256(std::string(131, '\xaa'),
                               "Test Using Larger Than Block-Size Key - Hash Key First")),
            "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54");
}

TEST(Hkdf, MatchesRfc5869Vectors) {
  EXPECT_EQ(to_hex(hkdf_sha256(std::string(22, '\x0b'), bytes_between(0x00, 0x0c),
                               bytes_between(0xf0, 0xf9), 42)
                       .reveal()),
            "3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865");
  EXPECT_EQ(to_hex(hkdf_sha256(bytes_between(0x00, 0x4f), bytes_between(0x60, 0xaf),
                               bytes_between(0xb0, 0xff), 82)
                       .reveal()),
            "b11e398dc80327a1c8e7f78c596a49344f012eda2d4efad8a050cc4c19afa97c"
            "59045a99cac7827271cb41c65e590e09da3275600c2f09b8367793a9aca3db71"
            "cc30c58179ec3e87c14c01d5c1f3434f1d87");
  EXPECT_EQ(to_hex(hkdf_sha256(std::string(22, '\x0b'), "", "", 42).reveal()),
            "8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8");
}

TEST(Secret, ComparesZeroesAndMoves) {
  EXPECT_TRUE(equal_constant_time("same", "same"));
  EXPECT_FALSE(equal_constant_time("same", "sane"));
  EXPECT_FALSE(equal_constant_time("same", "same "));
  std::string text = "4000000000000002";
  char* const memory = text.data();
  secure_zero(text);
  EXPECT_EQ(std::string_view(memory, 15), std::string_view(std::string(15, '\0')));

  std::string number = "4000000000000002 and more than fits in place";
  Secret secret(std::move(number));
  const Secret moved = std::move(secret);
  EXPECT_TRUE(secret.empty());  // NOLINT(bugprone-use-after-move): the subject of the test.
  EXPECT_EQ(moved.reveal(), "4000000000000002 and more than fits in place");
}

TEST(PrivateFile, GroupMayReadOnlyIfRootIsTheOwner) {
  for (const mode_t mode : {0400, 0600}) EXPECT_TRUE(is_private_file(1'000, mode)) << mode;
  for (const mode_t mode : {0440, 0640}) {
    EXPECT_TRUE(is_private_file(0, mode)) << mode;
    EXPECT_FALSE(is_private_file(1'000, mode)) << mode;
  }
  for (const mode_t mode : {0660, 0650, 0444, 0602}) EXPECT_FALSE(is_private_file(0, mode)) << mode;
}

}  // namespace
}  // namespace bookstore::crypto
