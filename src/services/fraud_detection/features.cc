#include "fraud_detection/features.h"

#include <algorithm>

#include "fraud_detection/tables.h"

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
    "known_card",
    "card_amount_over_mean",
};
constexpr std::array<std::string_view, kEvidenceKindCount> kEvidenceNames = {
    "frauds_24h",     "frauds_7d",   "frauds_30d", "frauds_365d",
    "fraud_cards_7d", "fraud_share", "blocked",    "allowed"};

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
  if (country.empty()) return false;
  if (currency == "EUR") {
    return std::find(kEuroCountries.begin(), kEuroCountries.end(), country) == kEuroCountries.end();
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
  return (subject * kCountNames.size() + kind) * kWindowCount + window;
}

void add_counts(const Counts& counts, Features& features) {
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    const SubjectCounts& subject_counts = counts.by_subject[subject];
    const std::array<const WindowCounts*, kCountNames.size()> kinds = {
        &subject_counts.attempts, &subject_counts.declines, &subject_counts.distinct[0],
        &subject_counts.distinct[1], &subject_counts.distinct[2]};
    for (size_t kind = 0; kind < kinds.size(); ++kind) {
      for (size_t window = 0; window < kWindowCount; ++window) {
        features[count_index(subject, kind, window)] = static_cast<float>((*kinds[kind])[window]);
      }
    }
  }
}

void add_evidence(Subject subject, const SubjectEvidence& evidence, const SubjectCounts& counts,
                  Features& features) {
  const auto set = [&](EvidenceFeature feature, double value) {
    features[index_of(subject, feature)] = static_cast<float>(value);
  };
  set(EvidenceFeature::kFrauds24h, evidence.frauds[0]);
  set(EvidenceFeature::kFrauds7d, evidence.frauds[1]);
  set(EvidenceFeature::kFrauds30d, evidence.frauds[2]);
  set(EvidenceFeature::kFrauds365d, evidence.frauds[3]);
  set(EvidenceFeature::kFraudCards7d, evidence.fraud_cards);
  const double attempts = std::max(count_in(counts.attempts, Window::k7d), 1u);
  set(EvidenceFeature::kFraudShare, std::min(evidence.fraud_cards / attempts, 1.0));
  set(EvidenceFeature::kBlocked, evidence.blocked);
  set(EvidenceFeature::kAllowed, evidence.allowed);
}

double amount_over_mean(const Order& order, const SubjectCounts& counts) {
  if (counts.other_orders < kMinOrdersForMean || counts.mean_minor <= 0) return 0;
  return static_cast<double>(order.amount_minor) / counts.mean_minor;
}

// Returns the counts that the attempt would have with a new subject. Entering an allowed e-mail
// therefore gains no more than entering a new one.
SubjectCounts as_first_attempt(const SubjectCounts& counts) {
  SubjectCounts first{.first_use = true};
  first.attempts.fill(1);
  for (size_t kind = 0; kind < first.distinct.size(); ++kind) {
    first.distinct[kind].fill(std::min(count_in(counts.distinct[kind], Window::k1min), 1u));
  }
  return first;
}

// Removes the history that other people can have caused, if the shopper or the subject is trusted.
void hide_unverified_history(const Order& order, Counts& counts, Evidence& evidence) {
  // A published test card has no labels of its own, so those of the other subjects must apply.
  const bool card_identifies = order.known_card && !is_public_test_card(order.card_bin);
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    if (static_cast<Subject>(subject) == Subject::kCard) continue;
    SubjectEvidence& found = evidence[subject];
    if (found.allowed) counts.by_subject[subject] = as_first_attempt(counts.by_subject[subject]);
    // A known card identifies the buyer, not the recipient of a gift.
    const bool of_buyer = static_cast<Subject>(subject) != Subject::kRecipient;
    if (of_buyer && order.known_card) counts.by_subject[subject] = {};
    if (found.allowed || (of_buyer && card_identifies))
      found = {.blocked = found.blocked, .allowed = found.allowed};
  }
}

void add_attributes(const Order& order, const ExchangeRates& rates, Features& features) {
  const auto set = [&](Feature feature, double value) {
    features[index_of(feature)] = static_cast<float>(std::max(value, 0.0));
  };
  const std::string domain = email_domain(order.email);
  const DomainClass domain_class = classify_domain(domain);
  const auto differs = [&](std::string_view country) {
    return !country.empty() && !order.country.empty() && country != order.country;
  };
  set(Feature::kAmount, in_euros(order.amount_minor, order.currency, rates));
  set(Feature::kQuantityMax, order.quantity_max);
  set(Feature::kItems, order.items);
  set(Feature::kExpress, order.express);
  set(Feature::kDisposableEmail, domain_class == DomainClass::kDisposable);
  set(Feature::kFreeEmail, domain_class == DomainClass::kFreeWebmail);
  set(Feature::kEmailCountryDiffers, differs(country_of_domain(domain)));
  set(Feature::kCardCountryDiffers,
      differs(order.card_country.empty() ? country_of_card(order.card_bin) : order.card_country));
  set(Feature::kIpCountryDiffers, differs(order.ip_country));
  set(Feature::kForeignCurrency, foreign_currency(order.currency, order.country));
  set(Feature::kReportedCard,
      std::find(kReportedBins.begin(), kReportedBins.end(), order.card_bin) != kReportedBins.end());
  set(Feature::kNight, at_night(order.country, order.at_ms));
  set(Feature::kGift, !order.shipping_country.empty());
  set(Feature::kShippingCountryDiffers, differs(order.shipping_country));
  set(Feature::kKnownCard, order.known_card);
}

void add_history(const Order& order, const Counts& counts, Features& features) {
  const auto set = [&](Feature feature, double value) {
    features[index_of(feature)] = static_cast<float>(std::max(value, 0.0));
  };
  const auto of = [&](Subject subject) -> const SubjectCounts& {
    return counts.by_subject[static_cast<size_t>(subject)];
  };
  set(Feature::kCardFirstUse, of(Subject::kCard).first_use);
  set(Feature::kAddressFirstUse, of(Subject::kAddress).first_use);
  set(Feature::kAmountOverMean, amount_over_mean(order, of(Subject::kEmail)));
  set(Feature::kCardAmountOverMean, amount_over_mean(order, of(Subject::kCard)));
  set(Feature::kNetworkSurge, network_surge(of(Subject::kNetwork)));
  set(Feature::kNetworkDeclinedShare, declined_share(of(Subject::kNetwork)));
  add_counts(counts, features);
}

// `index` must be below kSubjectFeatureCount.
size_t subject_of_feature(size_t index) {
  return index < kVelocityFeatureCount ? index / kWindowCount / kCountNames.size()
                                       : (index - kVelocityFeatureCount) / kEvidenceKindCount;
}

}  // namespace

std::optional<size_t> feature_index(std::string_view name) {
  for (size_t index = 0; index < kFeatureCount; ++index) {
    if (feature_name(index) == name) return index;
  }
  return std::nullopt;
}

std::string feature_name(size_t index) {
  if (index >= kSubjectFeatureCount) return std::string(kPlainNames[index - kSubjectFeatureCount]);
  const std::string subject = std::string(kSubjectNames[subject_of_feature(index)]) + "_";
  if (index >= kVelocityFeatureCount) {
    return subject +
           std::string(kEvidenceNames[(index - kVelocityFeatureCount) % kEvidenceKindCount]);
  }
  return subject + std::string(kCountNames[index / kWindowCount % kCountNames.size()]) + "_" +
         std::string(kWindowNames[index % kWindowCount]);
}

FeatureSource source_of(size_t index) {
  if (index >= kSubjectFeatureCount) {
    switch (static_cast<Feature>(index - kSubjectFeatureCount)) {
      case Feature::kAddressFirstUse:
      case Feature::kAmountOverMean:
      case Feature::kNetworkSurge:
      case Feature::kNetworkDeclinedShare:
        return FeatureSource::kUnverifiedCounts;
      default:
        return FeatureSource::kOrderOrCard;
    }
  }
  const auto subject = static_cast<Subject>(subject_of_feature(index));
  if (index == index_of(subject, EvidenceFeature::kBlocked) ||
      index == index_of(subject, EvidenceFeature::kAllowed)) {
    return FeatureSource::kList;
  }
  if (subject == Subject::kCard) return FeatureSource::kOrderOrCard;
  return index < kVelocityFeatureCount ? FeatureSource::kUnverifiedCounts
                                       : FeatureSource::kUnverifiedLabels;
}

bool is_public_test_card(std::string_view bin) {
  return std::find(kTestBins.begin(), kTestBins.end(), bin) != kTestBins.end();
}

Features features_of(const Order& order, Counts counts, Evidence evidence,
                     const ExchangeRates& rates) {
  hide_unverified_history(order, counts, evidence);
  Features features{};
  add_attributes(order, rates, features);
  add_history(order, counts, features);
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    add_evidence(static_cast<Subject>(subject), evidence[subject], counts.by_subject[subject],
                 features);
  }
  return features;
}

}  // namespace bookstore::fraud_detection
