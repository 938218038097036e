#include "outbox/webhook.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::outbox {
namespace {

// The test vector of the Standard Webhooks libraries.
TEST(Webhook, SignatureMatchesReferenceImplementation) {
  std::string bytes;
  ASSERT_TRUE(absl::Base64Unescape("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", &bytes));
  const crypto::Secret secret(std::move(bytes));
  const Message message = {.reference = "msg_p5jXN8AQM9LWM0D4loKWxJek",
                           .body = R"({"test": 2432232314})"};
  EXPECT_EQ(webhook_secret_text(secret), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
  const http::Headers headers = webhook_headers(message, secret, 1'614'265'330'999);
  using testing::Pair;
  EXPECT_THAT(std::vector(headers.begin(), headers.end()),
              testing::ElementsAre(
                  Pair("webhook-id", "msg_p5jXN8AQM9LWM0D4loKWxJek"),
                  Pair("webhook-timestamp", "1614265330"),
                  Pair("webhook-signature", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=")));
}

TEST(Webhook, SealedSecretNeedsItsKeyVersion) {
  keys::PlatformKey key(crypto::Secret(std::string(32, '1')));
  const crypto::Secret secret(std::string(kWebhookSecretBytes, 's'));
  const SealedSecret sealed = seal_secret(secret, key);
  EXPECT_THAT(sealed.bytes, testing::Not(testing::HasSubstr("ssssssss")));
  EXPECT_NE(seal_secret(secret, key).bytes.substr(16), sealed.bytes.substr(16));
  ASSERT_OK(key.add_version(crypto::Secret(std::string(32, '2')), 0));
  EXPECT_EQ(unseal_secret(sealed, key).value().reveal(), secret.reveal());
  ASSERT_OK(key.retire(1, 1));
  EXPECT_FALSE(unseal_secret(sealed, key));
}

TEST(Webhook, ModifiedSealedSecretIsRejected) {
  const keys::PlatformKey key(crypto::Secret(std::string(32, '1')));
  const SealedSecret sealed = seal_secret(crypto::Secret(std::string(32, 's')), key);
  for (size_t at = 0; at < sealed.bytes.size(); ++at) {
    SealedSecret modified = sealed;
    modified.bytes[at] ^= 1;
    EXPECT_FALSE(unseal_secret(modified, key)) << at;
  }
}

TEST(Webhook, AllowsPrivateAddressesAndPublicOnesOnlyWithTls) {
  const auto allows = [](const char* address, bool uses_tls) {
    return may_receive_webhooks(base::IpAddress::parse(address).value(), uses_tls);
  };
  for (const char* address :
       {"127.0.0.1", "10.1.2.3", "172.31.0.1", "192.168.0.9", "::1", "fd12::1"})
    EXPECT_TRUE(allows(address, false)) << address;
  for (const char* address : {"93.184.216.34", "2606:4700::1"}) {
    EXPECT_TRUE(allows(address, true)) << address;
    EXPECT_FALSE(allows(address, false)) << address;
  }
  for (const char* address :
       {"169.254.169.254", "::ffff:169.254.169.254", "fd00:ec2::254", "fe80::1", "100.100.100.200",
        "64:ff9b::a9fe:a9fe", "0.0.0.0", "::"}) {
    EXPECT_FALSE(allows(address, true)) << address;
  }
}

}  // namespace
}  // namespace bookstore::outbox
