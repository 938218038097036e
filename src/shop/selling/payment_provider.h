#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace bookstore::selling {

// The payment provider of a shop. Stripe's test and live modes have separate data, so they count as
// two providers.
enum class PaymentProvider : uint8_t { kSandbox, kStripeTest, kStripeLive };

// Convert to and from "sandbox", "stripe_test" and "stripe_live".
std::string_view name_of(PaymentProvider provider);
std::optional<PaymentProvider> parse_payment_provider(std::string_view name);

// Returns the mode of a Stripe API key from its prefix ("pk_test_", "sk_live_", "rk_live_", ...),
// or nullopt if `key` is not such a key.
std::optional<PaymentProvider> provider_of_stripe_key(std::string_view key);

// The smallest and the largest total that a provider charges, in minor units.
struct ChargeLimits {
  int64_t min_minor = 1;
  int64_t max_minor = INT64_MAX;
};
// Returns nullopt if the shop must not charge `currency` through `provider`. The sandbox accepts
// every currency. For Stripe, only currencies whose minor unit is known to equal that of
// money/money.h are listed.
std::optional<ChargeLimits> charge_limits(PaymentProvider provider, std::string_view currency);

}  // namespace bookstore::selling
