#include <gtest/gtest.h>

#include <cstdlib>

#include "configuration/option_table.h"
#include "configuration/option_types.h"
#include "payment/stripe/stripe_options.h"
#include "payment/stripe/stripe_provider.h"
#include "tests/fakes/payment/intent_provider_contract.h"
#include "tests/fakes/payment/refund_provider_contract.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment::stripe {
namespace {

// Needs a double of Stripe or a test account, so only tests/system/stripe enables it.
TEST(StripeContract, DISABLED_AdapterBehavesLikeTheSandbox) {
  const char* const key_file = std::getenv("BOOKSTORE_STRIPE_SECRET_KEY_FILE");
  const char* const url = std::getenv("BOOKSTORE_STRIPE_API_URL");
  ASSERT_NE(key_file, nullptr) << "set BOOKSTORE_STRIPE_SECRET_KEY_FILE";
  process::Options options = configuration::options_of(configuration::kPayment);
  options.set("payment-provider", "stripe")
      .set("stripe-secret-key-file", key_file)
      .set("stripe-shop-id", "bookstore-contract");
  if (url != nullptr) options.set("stripe-api-url", url);
  ASSERT_EQ(configuration::check_stripe_url(options.text("stripe-api-url")), "");
  auto config = read_config(options);
  ASSERT_OK(config);
  ASSERT_EQ((*config)->mode, selling::PaymentProvider::kStripeTest);
  const base::SystemClock clock;
  base::SystemRandom random;
  telemetry::Registry metrics;
  StripeProvider provider(std::move(**config), clock, metrics);
  check_intent_provider_contract(provider, provider, clock, random);
  check_refund_provider_contract(provider, provider, provider, clock, random);
  EXPECT_OK(provider.list_recent_disputes("", base::Deadline::after(clock, 60'000)));
}

}  // namespace
}  // namespace bookstore::payment::stripe
