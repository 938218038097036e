#include "orchestrator/payment_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "configuration/option_table.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

TEST(PaymentOptions, StripeAndItsPublishableKeyNeedEachOther) {
  process::Options values = configuration::options_of(configuration::kOrchestrator);
  EXPECT_FALSE(read_payment_options(values.set("payment-provider", "stripe")).ok());
  values.set("stripe-publishable-key", "pk_live_xyz");
  EXPECT_EQ(read_payment_options(values).value().provider, selling::PaymentProvider::kStripeLive);
  EXPECT_FALSE(read_payment_options(values.set("payment-provider", "sandbox")).ok())
      << "the sandbox would sell without payment";
}

TEST(PaymentOptions, WebhookFileHasOneSigningSecretPerLine) {
  const std::string file = ::testing::TempDir() + "stripe-webhook-" + std::to_string(getpid());
  process::Options values = configuration::options_of(configuration::kOrchestrator);
  values.set("payment-provider", "stripe")
      .set("stripe-publishable-key", "pk_test_xyz")
      .set("stripe-webhook-secret-file", file);
  const auto load = [&](const char* text) {
    EXPECT_OK(base::write_file(file, text, {.mode = 0600, .durable = false}));
    return read_payment_options(values);
  };
  const PaymentOptions options = load("whsec_new\r\n\nwhsec_old\n").value();
  ASSERT_EQ(options.stripe_webhook_secrets->size(), 2);
  EXPECT_EQ(options.stripe_webhook_secrets->front().reveal(), "whsec_new");
  for (const char* text : {"", "whsec_", "whsec_new\nsk_test_xyz"})
    EXPECT_FALSE(load(text).ok()) << text;
  std::filesystem::remove(file);
}

}  // namespace
}  // namespace bookstore::orchestrator
