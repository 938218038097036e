#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "fraud_detection/counters.h"

namespace bookstore::fraud_detection {

// What is known of an order when it is scored.
struct Order {
  std::string_view email;
  std::string_view country;                // of the billing address, ISO 3166-1
  std::string_view shipping_country = {};  // of a gift; else empty
  std::string_view currency;               // ISO 4217, two decimals
  int64_t amount_minor = 0;
  uint32_t quantity_max = 0;  // of one title
  uint32_t items = 0;         // of all titles
  bool express = false;
  std::string_view card_bin;    // the first six digits
  std::string_view ip_country;  // of the client's network; empty: unknown
  base::WallMs at_ms = 0;
};

// Each is a number; yes is 1. Rules name them by text.
enum class Feature : size_t {
  kAmount,  // in units of the currency
  kQuantityMax,
  kItems,
  kExpress,
  kDisposableEmail,
  kFreeEmail,
  kEmailCountryDiffers,  // these three: from the billing address's
  kCardCountryDiffers,
  kIpCountryDiffers,
  kForeignCurrency,
  kReportedCard,
  kCardFirstUse,
  kAddressFirstUse,
  kNight,           // 0:00 to 4:59 where the billing address is; 0 where we do not know the time
  kAmountOverMean,  // times the customer's mean, of at least three earlier orders; else 0
  kGift,            // goes to another address
  kShippingCountryDiffers,
  kNetworkSurge,          // attempts of this hour, times those of an hour of the week before
  kNetworkDeclinedShare,  // of the attempts of this hour, 0 to 1; 0 below three declines
  kCount
};
inline constexpr size_t kPlainFeatureCount = static_cast<size_t>(Feature::kCount);

// After them, per subject and window: attempts, declines, and different cards, e-mails, addresses:
// "card_attempts_10min", "network_declines_1h", "email_cards_7d".
inline constexpr std::array<std::string_view, 5> kCountNames = {"attempts", "declines", "cards",
                                                                "emails", "addresses"};
inline constexpr size_t kFeatureCount =
    kPlainFeatureCount + kSubjectCount * kCountNames.size() * kWindowCount;
using Features = std::array<double, kFeatureCount>;

// Empty when there is no such feature.
std::optional<size_t> feature_index(std::string_view name);
std::string feature_name(size_t index);
constexpr size_t index_of(Feature feature) {
  return static_cast<size_t>(feature);
}

Features features_of(const Order& order, const Counts& counts);

// True for the numbers that payment providers publish for tests, by their first six digits: many
// people use the same one, so how often it is seen says nothing.
bool public_test_card(std::string_view bin);

}  // namespace bookstore::fraud_detection
