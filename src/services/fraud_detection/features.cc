#include "fraud_detection/features.h"

#include <algorithm>

#include "fraud_detection/country_tables.h"
#include "fraud_detection/email_domain.h"

namespace bookstore::fraud_detection {
namespace {

constexpr uint32_t kMinOrdersForMean = 3;
constexpr uint32_t kMinDeclinesForShare = 3;
constexpr int kNightEndHour = 5;

constexpr std::array<std::string_view, kPlainFeatureCount> kPlainNames = {
    "amount",
    "quantity_max",
    "items",
    "express",
    "disposable_email",
    "free_email",
    "email_country_differs",
    "card_country_differs",
    "ip_country_differs",
    "foreign_currency",
    "reported_card",
    "card_first_use",
    "address_first_use",
    "night",
    "amount_over_mean",
    "gift",
    "shipping_country_differs",
    "network_surge",
    "network_declined_share",
};

// IINs treated as reported cards. The only entry is the test range that large payment providers
// document as "always fraudulent" (4100000000000019).
constexpr auto kReportedBins = std::to_array<std::string_view>({"410000"});

constexpr auto kTestBins = std::to_array<std::string_view>(
    {"400000", "401288", "411111", "422222", "424242", "510510", "550000", "555555"});

constexpr auto kEuroCountries = std::to_array<std::string_view>(
    {"AD", "AT", "BE", "BG", "CY", "DE", "EE", "ES", "FI", "FR", "GR", "HR", "IE", "IT",
     "LT", "LU", "LV", "MC", "ME", "MT", "NL", "PT", "SI", "SK", "SM", "VA", "XK"});
struct CurrencyCountry {
  std::string_view currency;
  std::string_view country;
};
constexpr auto kCurrencyCountries = std::to_array<CurrencyCountry>({
    {"AUD", "AU"},
    {"BRL", "BR"},
    {"CAD", "CA"},
    {"CHF", "CH"},
    {"CZK", "CZ"},
    {"DKK", "DK"},
    {"GBP", "GB"},
    {"INR", "IN"},
    {"MXN", "MX"},
    {"NOK", "NO"},
    {"NZD", "NZ"},
    {"PLN", "PL"},
    {"RON", "RO"},
    {"SEK", "SE"},
    {"TRY", "TR"},
});

// Returns true if `currency` is not the currency of `country`. Returns false for unlisted
// currencies, including the US dollar, which is used worldwide.
bool foreign_currency(std::string_view currency, std::string_view country) {
  if (currency == "EUR") {
    return !country.empty() &&
           std::find(kEuroCountries.begin(), kEuroCountries.end(), country) == kEuroCountries.end();
  }
  for (const CurrencyCountry& entry : kCurrencyCountries) {
    if (entry.currency == currency) return entry.country != country;
  }
  return false;
}

bool at_night(std::string_view country, base::WallMs at_ms) {
  const auto offset_minutes = utc_offset_minutes(country);
  return offset_minutes &&
         base::civil_from_wall(at_ms + *offset_minutes * kMinuteMs).hour < kNightEndHour;
}

uint32_t count_in(const WindowCounts& counts, Window window) {
  return counts[static_cast<size_t>(window)];
}

// Returns the network's attempts in the last hour relative to its usual hourly rate. Offices,
// campuses, mobile carriers and unconfigured proxies put thousands of shoppers behind one IP
// address, but they are busy every day. Card testing appears as a sudden burst.
double network_surge(const SubjectCounts& network) {
  constexpr double kBaselineHours = 6 * 24;
  const uint32_t week = count_in(network.attempts, Window::k7d),
                 day = count_in(network.attempts, Window::k24h);
  const double baseline_per_hour = (week > day ? week - day : 0) / kBaselineHours;
  return count_in(network.attempts, Window::k1h) / std::max(baseline_per_hour, 1.0);
}

double declined_share(const SubjectCounts& network) {
  const uint32_t declines = count_in(network.declines, Window::k1h);
  const uint32_t attempts = count_in(network.attempts, Window::k1h);
  if (declines < kMinDeclinesForShare) return 0;
  return declines < attempts ? static_cast<double>(declines) / attempts : 1;
}

constexpr size_t count_index(size_t subject, size_t kind, size_t window) {
  return kPlainFeatureCount + (subject * kCountNames.size() + kind) * kWindowCount + window;
}

void add_counts(const Counts& counts, Features& features) {
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    const SubjectCounts& subject_counts = counts.by_subject[subject];
    const std::array<const WindowCounts*, kCountNames.size()> kinds = {
        &subject_counts.attempts, &subject_counts.declines, &subject_counts.distinct[0],
        &subject_counts.distinct[1], &subject_counts.distinct[2]};
    for (size_t kind = 0; kind < kinds.size(); ++kind) {
      for (size_t window = 0; window < kWindowCount; ++window) {
        features[count_index(subject, kind, window)] = (*kinds[kind])[window];
      }
    }
  }
}

}  // namespace

std::optional<size_t> feature_index(std::string_view name) {
  for (size_t index = 0; index < kFeatureCount; ++index) {
    if (feature_name(index) == name) return index;
  }
  return std::nullopt;
}

std::string feature_name(size_t index) {
  if (index < kPlainFeatureCount) return std::string(kPlainNames[index]);
  index -= kPlainFeatureCount;
  const size_t window = index % kWindowCount;
  const size_t kind = index / kWindowCount % kCountNames.size();
  const size_t subject = index / kWindowCount / kCountNames.size();
  return std::string(kSubjectNames[subject]) + "_" + std::string(kCountNames[kind]) + "_" +
         std::string(kWindowNames[window]);
}

bool is_public_test_card(std::string_view bin) {
  return std::find(kTestBins.begin(), kTestBins.end(), bin) != kTestBins.end();
}

Features features_of(const Order& order, const Counts& counts) {
  Features features{};
  const auto set = [&](Feature feature, double value) { features[index_of(feature)] = value; };
  const std::string domain = email_domain(order.email);
  const DomainClass domain_class = classify_domain(domain);
  const auto differs = [&](std::string_view country) {
    return !country.empty() && !order.country.empty() && country != order.country;
  };
  set(Feature::kAmount, static_cast<double>(order.amount_minor) / 100.0);
  set(Feature::kQuantityMax, order.quantity_max);
  set(Feature::kItems, order.items);
  set(Feature::kExpress, order.express);
  set(Feature::kDisposableEmail, domain_class == DomainClass::kDisposable);
  set(Feature::kFreeEmail, domain_class == DomainClass::kFreeWebmail);
  set(Feature::kEmailCountryDiffers, differs(country_of_domain(domain)));
  set(Feature::kCardCountryDiffers, differs(country_of_card(order.card_bin)));
  set(Feature::kIpCountryDiffers, differs(order.ip_country));
  set(Feature::kForeignCurrency, foreign_currency(order.currency, order.country));
  set(Feature::kReportedCard,
      std::find(kReportedBins.begin(), kReportedBins.end(), order.card_bin) != kReportedBins.end());
  set(Feature::kCardFirstUse, counts.by_subject[static_cast<size_t>(Subject::kCard)].first_use);
  set(Feature::kAddressFirstUse,
      counts.by_subject[static_cast<size_t>(Subject::kAddress)].first_use);
  set(Feature::kNight, at_night(order.country, order.at_ms));
  if (counts.customer_orders >= kMinOrdersForMean && counts.customer_mean_minor > 0) {
    set(Feature::kAmountOverMean,
        static_cast<double>(order.amount_minor) / counts.customer_mean_minor);
  }
  set(Feature::kGift, !order.shipping_country.empty());
  set(Feature::kShippingCountryDiffers, differs(order.shipping_country));
  const SubjectCounts& network = counts.by_subject[static_cast<size_t>(Subject::kNetwork)];
  set(Feature::kNetworkSurge, network_surge(network));
  set(Feature::kNetworkDeclinedShare, declined_share(network));
  add_counts(counts, features);
  return features;
}

}  // namespace bookstore::fraud_detection
