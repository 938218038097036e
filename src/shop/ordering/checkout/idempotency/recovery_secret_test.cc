#include "checkout/idempotency/recovery_secret.h"

#include <gtest/gtest.h>

namespace bookstore::checkout {
namespace {

const std::string kRandomSecret =
    "9f2c41d07be85a36c1e0f74b29d8a6530c7e1b94f62a8d35e07b4c19a8f3d256";

TEST(RecoverySecret, AcceptsRandomSecretAndAbsentHeader) {
  EXPECT_TRUE(valid_recovery_secret(kRandomSecret, "order-2026-000777"));
  EXPECT_TRUE(valid_recovery_secret("", "order-2026-000777"));
}

TEST(RecoverySecret, RejectsShortPaddedAndNonHexadecimalSecrets) {
  for (const std::string& weak :
       {kRandomSecret.substr(1), kRandomSecret + "0", "g" + kRandomSecret.substr(1),
        std::string(54, '0') + "2026000777"}) {
    EXPECT_FALSE(valid_recovery_secret(weak, "order-2026-000777")) << weak;
  }
}

TEST(RecoverySecret, RejectsSecretThatOverlapsKey) {
  for (const std::string& key : {kRandomSecret, kRandomSecret.substr(32), "k-" + kRandomSecret}) {
    EXPECT_FALSE(valid_recovery_secret(kRandomSecret, key)) << key;
  }
}

TEST(RecoverySecret, HashDiffersPerKey) {
  EXPECT_NE(recovery_hash(kRandomSecret, "order-2026-000777"),
            recovery_hash(kRandomSecret, "order-2026-000778"));
}

}  // namespace
}  // namespace bookstore::checkout
