#include "selling/payment_provider.h"

#include <gtest/gtest.h>

#include <string>

#include "money/money.h"

namespace bookstore::selling {
namespace {

TEST(PaymentProvider, NamesRoundTrip) {
  for (const char* name : {"sandbox", "stripe_test", "stripe_live"})
    EXPECT_EQ(name_of(parse_payment_provider(name).value()), name);
  EXPECT_EQ(parse_payment_provider("stripe"), std::nullopt);
}

TEST(PaymentProvider, ModeFollowsFromTheKeyPrefix) {
  for (const char* key : {"pk_test_1a", "sk_test_1a", "rk_test_1a"})
    EXPECT_EQ(provider_of_stripe_key(key), PaymentProvider::kStripeTest) << key;
  EXPECT_EQ(provider_of_stripe_key("rk_live_test_1a"), PaymentProvider::kStripeLive);
  for (const char* key : {"", "sk_test_", "whsec_12345678", "xk_test_1a", "sk_live_1\r\nHost: a"})
    EXPECT_EQ(provider_of_stripe_key(key), std::nullopt) << key;
}

TEST(PaymentProvider, StripeHasAMinimumPerCurrencyAndTheSandboxHasNone) {
  EXPECT_EQ(charge_limits(PaymentProvider::kStripeLive, "EUR")->min_minor, 50);
  EXPECT_EQ(charge_limits(PaymentProvider::kStripeTest, "GBP")->min_minor, 30);
  EXPECT_EQ(charge_limits(PaymentProvider::kStripeTest, "JPY")->max_minor, 99'999'999);
  EXPECT_EQ(charge_limits(PaymentProvider::kSandbox, "ISK")->min_minor, 1);
}

// https://github.com/vendurehq/vendure/issues/1630: yen were charged 100 times over.
TEST(PaymentProvider, EveryStripeCurrencyHasTheMinorUnitOfIso4217) {
  // The zero-decimal currencies of https://docs.stripe.com/currencies. Amounts in ISK and UGX have
  // two decimals there, like those in most other currencies.
  const std::string zero_decimal = "BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF";
  for (int number = 0; number < 26 * 26 * 26; ++number) {
    const auto letter = [](int index) { return static_cast<char>('A' + index % 26); };
    const std::string code = {letter(number / 676), letter(number / 26), letter(number)};
    if (!charge_limits(PaymentProvider::kStripeLive, code)) continue;
    EXPECT_EQ(money::currency_decimals(code), zero_decimal.find(code) == std::string::npos ? 2 : 0)
        << code;
  }
  EXPECT_FALSE(charge_limits(PaymentProvider::kStripeLive, "ISK").has_value());
}

}  // namespace
}  // namespace bookstore::selling
