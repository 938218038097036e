#include "selling/payment_provider.h"

#include <algorithm>
#include <array>

#include "base/enum_names.h"

namespace bookstore::selling {
namespace {

constexpr auto kPaymentProviderNames =
    std::to_array<std::string_view>({"sandbox", "stripe_test", "stripe_live"});
static_assert(base::names_match<PaymentProvider>(kPaymentProviderNames));

struct StripeCurrency {
  std::string_view code;
  int64_t min_minor;
};
// From "Minimum and maximum charge amounts" in https://docs.stripe.com/currencies. Stripe applies
// the minimum of the account's settlement currency, so it can still refuse a total just above
// these. tests/system/stripe reads this table and charges each currency. Do not add ISK, UGX or
// MGA, whose minor unit at Stripe differs from ISO 4217, or a currency with three decimals, for
// which Stripe takes only multiples of ten.
constexpr auto kStripeCurrencies = std::to_array<StripeCurrency>(
    {{"AED", 200},  {"AUD", 50},  {"BRL", 50},   {"CAD", 50},  {"CHF", 50},    {"CZK", 1500},
     {"DKK", 250},  {"EUR", 50},  {"GBP", 30},   {"HKD", 400}, {"HUF", 17500}, {"JPY", 50},
     {"MXN", 1000}, {"MYR", 200}, {"NOK", 300},  {"NZD", 50},  {"PLN", 200},   {"RON", 200},
     {"SEK", 300},  {"SGD", 50},  {"THB", 1000}, {"USD", 50}});
constexpr int64_t kStripeAmountMaxMinor = 99'999'999;

}  // namespace

std::string_view name_of(PaymentProvider provider) {
  return kPaymentProviderNames[static_cast<size_t>(provider)];
}

std::optional<PaymentProvider> parse_payment_provider(std::string_view name) {
  const auto found = std::ranges::find(kPaymentProviderNames, name);
  if (found == kPaymentProviderNames.end()) return std::nullopt;
  return static_cast<PaymentProvider>(found - kPaymentProviderNames.begin());
}

std::optional<PaymentProvider> provider_of_stripe_key(std::string_view key) {
  constexpr size_t kPrefixBytes = 8, kKeyBytesMax = 255;
  const auto is_key_character = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  if (key.size() <= kPrefixBytes || key.size() > kKeyBytesMax ||
      !std::ranges::all_of(key, is_key_character) ||
      (key[0] != 'p' && key[0] != 's' && key[0] != 'r'))
    return std::nullopt;
  if (key.substr(1).starts_with("k_test_")) return PaymentProvider::kStripeTest;
  if (key.substr(1).starts_with("k_live_")) return PaymentProvider::kStripeLive;
  return std::nullopt;
}

std::optional<ChargeLimits> charge_limits(PaymentProvider provider, std::string_view currency) {
  if (provider == PaymentProvider::kSandbox) return ChargeLimits();
  const auto found = std::ranges::find(kStripeCurrencies, currency, &StripeCurrency::code);
  if (found == kStripeCurrencies.end()) return std::nullopt;
  return ChargeLimits{found->min_minor, kStripeAmountMaxMinor};
}

}  // namespace bookstore::selling
