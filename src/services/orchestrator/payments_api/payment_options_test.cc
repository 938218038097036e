#include "orchestrator/payments_api/payment_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"

namespace bookstore::orchestrator {
namespace {

TEST(PaymentOptions, SecretKeyAsPublishableKeyIsRefusedAndNotQuoted) {
  PaymentOptions options{.stripe_publishable_key = "sk_live_xyz", .provider_name = "stripe"};
  EXPECT_THAT(options.finalize().ToString(),
              ::testing::AllOf(::testing::HasSubstr("is a secret key"),
                               ::testing::Not(::testing::HasSubstr("xyz"))));
  options.stripe_publishable_key = "";
  EXPECT_FALSE(options.finalize().ok());
  options.stripe_publishable_key = "pk_live_xyz";
  EXPECT_TRUE(options.finalize().ok());
  EXPECT_EQ(options.provider, shop::PaymentProvider::kStripeLive);
  options.provider_name = "sandbox";
  EXPECT_FALSE(options.finalize().ok()) << "the sandbox would sell without payment";
}

TEST(PaymentOptions, WebhookFileHasOneSigningSecretPerLine) {
  const std::string file = ::testing::TempDir() + "stripe-webhook-" + std::to_string(getpid());
  PaymentOptions options{.stripe_publishable_key = "pk_test_xyz",
                         .provider_name = "stripe",
                         .stripe_webhook_secret_file = file};
  const auto load = [&](const char* text) {
    return base::write_file(file, text, {.mode = 0600, .durable = false}).ok() &&
           options.finalize().ok();
  };
  ASSERT_TRUE(load("whsec_new\r\n\nwhsec_old\n"));
  ASSERT_EQ(options.stripe_webhook_secrets->size(), 2);
  EXPECT_EQ(options.stripe_webhook_secrets->front().reveal(), "whsec_new");
  for (const char* text : {"", "whsec_", "whsec_new\nsk_test_xyz"})
    EXPECT_FALSE(load(text)) << text;
  std::filesystem::remove(file);
}

}  // namespace
}  // namespace bookstore::orchestrator
