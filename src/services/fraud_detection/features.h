#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/labels/evidence.h"
#include "fraud_detection/tables.h"

namespace bookstore::fraud_detection {

// The order attributes from which fraud features are computed. A feature is a number that fraud
// rules (scorer.h) compare with a threshold. The string views do not own their data. The functions
// in this file are thread-safe.
struct Order {
  std::string_view email;
  std::string_view country;                // Billing country, ISO 3166-1 alpha-2.
  std::string_view shipping_country = {};  // Empty unless the order is a gift.
  std::string_view currency;               // ISO 4217.
  int64_t amount_minor = 0;
  uint32_t quantity_max = 0;    // Largest quantity of any one title.
  uint32_t items = 0;           // Total quantity of all titles.
  bool express = false;         // Express shipping.
  std::string_view card_bin;    // First six digits of the card number (IIN).
  std::string_view ip_country;  // Country of the client's IP address. Empty if unknown.
  base::WallMs at_ms = 0;
  bool known_card = false;             // An order with this card and e-mail has completed.
  std::string_view card_country = {};  // Of the issuer. If empty, it is derived from `card_bin`.
};

// The features other than the counts per subject. New ones must be added at the end.
// Boolean features are 0 or 1. Rules refer to a feature by its name (feature_name()).
enum class Feature : size_t {
  kAmount,  // In euros (tables.h).
  kQuantityMax,
  kItems,
  kExpress,
  kDisposableEmail,
  kFreeEmail,
  kEmailCountryDiffers,  // This and the next two compare with the billing country.
  kCardCountryDiffers,
  kIpCountryDiffers,
  // The currency is not that of the billing country. 0 for USD and for unlisted currencies.
  kForeignCurrency,
  // The card's IIN is listed as fraudulent. The list holds only one test range.
  kReportedCard,
  // This and the next: no earlier attempt with the card or billing address is on record.
  kCardFirstUse,
  kAddressFirstUse,
  kNight,           // 0:00 to 4:59 in the billing country. 0 if its UTC offset is unknown.
  kAmountOverMean,  // Amount divided by the e-mail's mean. 0 below three earlier orders.
  kGift,            // The order has a separate shipping address.
  kShippingCountryDiffers,
  // Attempts from the client's IP network in the last hour, divided by its hourly mean over the six
  // days before the last 24 hours. The divisor is at least 1.
  kNetworkSurge,
  // Declined fraction of that network's attempts in the last hour. 0 below three declines.
  kNetworkDeclinedShare,
  kKnownCard,
  kCardAmountOverMean,  // Like kAmountOverMean, for the card.
  kCount
};
inline constexpr size_t kPlainFeatureCount = static_cast<size_t>(Feature::kCount);

// The velocity features come first, one per subject (such as a card), count and time
// window, for example "card_attempts_10min", "network_declines_1h" and "email_cards_7d". The last
// three counts are the distinct cards, e-mails and addresses seen with the subject.
inline constexpr std::array<std::string_view, 5> kCountNames = {"attempts", "declines", "cards",
                                                                "emails", "addresses"};
inline constexpr size_t kVelocityFeatureCount = kSubjectCount * kCountNames.size() * kWindowCount;

// The features from labels and lists (SubjectEvidence) come next, one per subject, for example
// "card_frauds_365d" and "email_blocked".
enum class EvidenceFeature : size_t {
  kFrauds24h,
  kFrauds7d,
  kFrauds30d,
  kFrauds365d,
  kFraudCards7d,
  kFraudShare,  // kFraudCards7d divided by the subject's attempts in 7 days; at most 1.
  kBlocked,
  kAllowed,
  kCount
};
inline constexpr size_t kEvidenceKindCount = static_cast<size_t>(EvidenceFeature::kCount);
inline constexpr size_t kSubjectFeatureCount =
    kVelocityFeatureCount + kSubjectCount * kEvidenceKindCount;

// A feature vector. Every value is finite and not negative. Vectors are stored, so the index of a
// feature never changes. A feature that a stored vector lacks is read as 0.
inline constexpr size_t kFeatureCount = kSubjectFeatureCount + kPlainFeatureCount;
using Features = std::array<float, kFeatureCount>;

// Returns the index into Features for a feature name, or nullopt if there is no such feature.
std::optional<size_t> feature_index(std::string_view name);
// `index` must be below kFeatureCount.
std::string feature_name(size_t index);
constexpr size_t index_of(Feature feature) {
  return kSubjectFeatureCount + static_cast<size_t>(feature);
}
constexpr size_t index_of(Subject subject, EvidenceFeature feature) {
  return kVelocityFeatureCount + static_cast<size_t>(subject) * kEvidenceKindCount +
         static_cast<size_t>(feature);
}

// Computes the feature vector of an order from its attributes, its velocity counts, and the labels
// and lists. Other people can raise the counts and labels of every subject but the card. They are
// those of a new subject if the subject is on the allow list. Those of the e-mail, billing address
// and network are 0 if the card is known.
Features features_of(const Order& order, Counts counts, Evidence evidence = {},
                     const ExchangeRates& rates = {});

// The data from which a feature is computed. Every subject but the card is unverified: anyone can
// add to its history by entering another person's e-mail or address, or by sharing a network.
enum class FeatureSource { kOrderOrCard, kUnverifiedCounts, kUnverifiedLabels, kList };
// `index` must be below kFeatureCount.
FeatureSource source_of(size_t index);

// Returns true if `bin` is the IIN of a test card number published by payment providers. Many
// people use the same test numbers, so their velocity is not a fraud signal.
bool is_public_test_card(std::string_view bin);

}  // namespace bookstore::fraud_detection
