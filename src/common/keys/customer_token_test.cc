#include "keys/customer_token.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>

#include "base/bytes.h"
#include "crypto/hash.h"
#include "keys/platform_key.h"

namespace bookstore::keys {
namespace {

constexpr char kCustomer[] = "cus_01J8ZQ4T5V6W7X8Y9ZABCDEFGH";
constexpr base::WallMs kSinceMs = 1'760'000'000'000;

const KeyRing& key(char fill) {
  static const base::SystemClock clock;
  static std::map<char, KeyRing> rings;
  const crypto::Secret first(std::string(kPlatformKeySize, fill));
  return rings.try_emplace(fill, PlatformKey(first), clock).first->second;
}

TEST(CustomerToken, IsValidForThirtyDays) {
  const CustomerTokens tokens(key('k'));
  const std::string token = tokens.issue(kCustomer, kSinceMs);
  const base::WallMs end_ms = kSinceMs + 30LL * 86'400'000;
  EXPECT_EQ(tokens.verify(token, kSinceMs), kCustomer);
  EXPECT_EQ(tokens.verify(token, end_ms - 1), kCustomer);
  EXPECT_EQ(tokens.verify(token, end_ms), std::nullopt);
}

TEST(OrderLinkToken, IsValidForOneDayAndOnlyAsLink) {
  const CustomerTokens tokens(key('k'));
  const ids::OrderId order_id{"ord_01J8ZQ4T5V6W7X8Y9ZABCDEFGH"};
  const std::string link = tokens.issue_link({order_id, 2}, kSinceMs);
  EXPECT_EQ(tokens.verify_link(link, kSinceMs + 86'400'000 - 1), (LinkedOrder{order_id, 2}));
  EXPECT_EQ(tokens.verify_link(link, kSinceMs + 86'400'000), std::nullopt);
  EXPECT_EQ(CustomerTokens(key('o')).verify_link(link, kSinceMs), std::nullopt);
  EXPECT_EQ(tokens.verify(link, kSinceMs), std::nullopt);
  EXPECT_EQ(tokens.verify_link(tokens.issue(kCustomer, kSinceMs), kSinceMs), std::nullopt);
}

TEST(CustomerToken, IsDeterministic) {
  EXPECT_EQ(CustomerTokens(key('k')).issue(kCustomer, kSinceMs),
            CustomerTokens(key('k')).issue(kCustomer, kSinceMs));
}

TEST(CustomerToken, RejectsTokenSignedWithOtherKey) {
  const std::string token = CustomerTokens(key('o')).issue(kCustomer, kSinceMs);
  EXPECT_EQ(CustomerTokens(key('k')).verify(token, kSinceMs), std::nullopt);
}

RC_GTEST_PROP(CustomerToken, RejectsTokenWithAnyByteChanged, ()) {
  const CustomerTokens tokens(key('k'));
  std::string token = tokens.issue(kCustomer, kSinceMs);
  const auto at = *rc::gen::inRange<size_t>(0, token.size());
  const auto other = *rc::gen::suchThat<char>([&](char c) { return c != token[at]; });
  token[at] = other;
  RC_ASSERT(!tokens.verify(token, kSinceMs).has_value());
}

RC_GTEST_PROP(CustomerToken, RejectsArbitraryText, (const std::string& text)) {
  RC_ASSERT(!CustomerTokens(key('k')).verify(text, kSinceMs).has_value());
}

// Even with a valid signature, each customer id and expiry time has only one accepted encoding.
TEST(CustomerToken, RejectsNonCanonicalFields) {
  const crypto::Secret derived =
      derive_key(crypto::Secret(std::string(kPlatformKeySize, 'k')), "customer token");
  const auto sign = [&](const std::string& fields) {
    return fields + "." + base::to_hex(crypto::hmac_sha256(derived.reveal(), fields));
  };
  const CustomerTokens tokens(key('k'));
  const std::string id = kCustomer;
  EXPECT_TRUE(tokens.verify(sign("v1." + id + ".1999999999"), kSinceMs).has_value());
  for (const std::string& fields : {"v2." + id + ".1999999999", "v1." + id, "v1." + id + ".",
                                    "v1." + id + ".+1999999999", "v1." + id + ".01999999999",
                                    "v1." + id + ".1999999999x", std::string("v1.cus_1.1999999999"),
                                    "v1." + id + ".99999999999999999999", std::string("v1.")}) {
    EXPECT_FALSE(tokens.verify(sign(fields), kSinceMs).has_value()) << fields;
  }
}

}  // namespace
}  // namespace bookstore::keys
