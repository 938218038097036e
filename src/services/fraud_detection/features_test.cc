#include "fraud_detection/features.h"

#include <gtest/gtest.h>

#include <set>

#include "fraud_detection/tables.h"
#include "money/money.h"
#include "tests/fakes/fraud_detection/test_orders.h"

namespace bookstore::fraud_detection {
namespace {

double value(const Order& order, std::string_view feature, const Counts& counts = {}) {
  return features_of(order, counts)[feature_index(feature).value()];
}

TEST(Features, NamesAreUniqueAndRoundTrip) {
  std::set<std::string> names;
  for (size_t index = 0; index < kFeatureCount; ++index) {
    EXPECT_EQ(feature_index(feature_name(index)), index);
    names.insert(feature_name(index));
  }
  EXPECT_EQ(names.size(), kFeatureCount);
  EXPECT_EQ(kFeatureCount, 5u * 5 * 5 + 5 * 8 + 21);
  EXPECT_EQ(feature_index("card_attempts"), std::nullopt);
  EXPECT_EQ(feature_index(""), std::nullopt);
}

TEST(Features, VelocityFeaturesAreFoundByName) {
  Counts counts;
  counts.by_subject[static_cast<size_t>(Subject::kNetwork)].attempts = {0, 1, 2, 3, 4};
  counts.by_subject[static_cast<size_t>(Subject::kEmail)].declines = {0, 5, 6, 7, 8};
  counts.by_subject[static_cast<size_t>(Subject::kAddress)].distinct[0] = {0, 9, 10, 11, 12};
  EXPECT_EQ(value(ordinary_order(), "network_attempts_10min", counts), 1);
  EXPECT_EQ(value(ordinary_order(), "network_attempts_7d", counts), 4);
  EXPECT_EQ(value(ordinary_order(), "email_declines_1h", counts), 6);
  EXPECT_EQ(value(ordinary_order(), "address_cards_24h", counts), 11);
  EXPECT_EQ(value(ordinary_order(), "address_emails_24h", counts), 0);
}

TEST(Features, IssuerCountryFromProviderReplacesIin) {
  Order order = ordinary_order();
  order.card_bin = "";
  EXPECT_EQ(value(order, "card_country_differs"), 0);
  EXPECT_EQ(value(order, "reported_card"), 0);
  order.card_country = "BR";
  EXPECT_EQ(value(order, "card_country_differs"), 1);
}

TEST(Features, DetectsCountryAndCurrencyMismatches) {
  Order order = ordinary_order();
  order.email = "ana@example.com.br";
  EXPECT_EQ(value(order, "email_country_differs"), 1);
  order.country = "BR";
  EXPECT_EQ(value(order, "email_country_differs"), 0);
  EXPECT_EQ(value(order, "foreign_currency"), 1);
  order.currency = "BRL";
  EXPECT_EQ(value(order, "foreign_currency"), 0);
  order.card_bin = "606282";
  EXPECT_EQ(value(order, "card_country_differs"), 0);
  order.country = "DE";
  EXPECT_EQ(value(order, "card_country_differs"), 1);
  order.ip_country = "DE";
  EXPECT_EQ(value(order, "ip_country_differs"), 0);
  order.ip_country = "FR";
  EXPECT_EQ(value(order, "ip_country_differs"), 1);
  order.ip_country = "";
  EXPECT_EQ(value(order, "ip_country_differs"), 0) << "the IP country is unknown";
  order.country = "";
  EXPECT_EQ(value(order, "foreign_currency"), 0) << "the billing country is unknown";
}

TEST(Features, DetectsGiftAndForeignShippingCountry) {
  Order order = ordinary_order();
  EXPECT_EQ(value(order, "gift"), 0);
  order.shipping_country = "DE";
  EXPECT_EQ(value(order, "gift"), 1);
  EXPECT_EQ(value(order, "shipping_country_differs"), 0);
  order.shipping_country = "PT";
  EXPECT_EQ(value(order, "shipping_country_differs"), 1);
}

TEST(Features, ConstantlyBusyNetworkHasNoSurge) {
  Counts counts;
  SubjectCounts& network = counts.by_subject[static_cast<size_t>(Subject::kNetwork)];
  network.attempts = {20, 40, 50, 50, 50};
  EXPECT_EQ(value(ordinary_order(), "network_surge", counts), 50) << "no attempts before today";
  network.attempts = {20, 40, 50, 600, 600 + 50 * 6 * 24};
  EXPECT_EQ(value(ordinary_order(), "network_surge", counts), 1);
}

TEST(Features, DeclinedShareIsZeroBelowThreeDeclines) {
  Counts counts;
  SubjectCounts& network = counts.by_subject[static_cast<size_t>(Subject::kNetwork)];
  network.attempts = {0, 4, 4, 4, 4};
  network.declines = {0, 2, 2, 2, 2};
  EXPECT_EQ(value(ordinary_order(), "network_declined_share", counts), 0);
  network.declines = {0, 3, 3, 3, 3};
  EXPECT_EQ(value(ordinary_order(), "network_declined_share", counts), 0.75);
}

TEST(Features, NightUsesTimeOfBillingCountry) {
  Order order = ordinary_order();
  order.at_ms = base::wall_from_civil({2026, 11, 22, 20, 30, 0});
  EXPECT_EQ(value(order, "night"), 0) << "half past nine in Berlin";
  order.country = "JP";
  EXPECT_EQ(value(order, "night"), 0) << "half past five in Tokyo";
  order.at_ms -= kHourMs;
  EXPECT_EQ(value(order, "night"), 1);
  order.country = "US";
  EXPECT_EQ(value(order, "night"), 0) << "the country has several time zones";
}

TEST(Features, AmountOverMeanNeedsThreeEarlierOrders) {
  Counts counts;
  SubjectCounts& email = counts.by_subject[static_cast<size_t>(Subject::kEmail)];
  email.other_orders = 2;
  email.mean_minor = 428;
  EXPECT_EQ(value(ordinary_order(), "amount_over_mean", counts), 0);
  email.other_orders = 3;
  EXPECT_DOUBLE_EQ(value(ordinary_order(), "amount_over_mean", counts), 10);
  EXPECT_EQ(value(ordinary_order(), "card_amount_over_mean", counts), 0);
  counts.by_subject[static_cast<size_t>(Subject::kCard)] = email;
  EXPECT_EQ(value(ordinary_order(), "card_amount_over_mean", counts), 10);
}

// Stored vectors are read by index.
TEST(Features, IndicesAreStable) {
  EXPECT_EQ(feature_index("card_attempts_1min"), 0u);
  EXPECT_EQ(feature_index("recipient_addresses_7d"), 124u);
  EXPECT_EQ(feature_index("card_frauds_24h"), 125u);
  EXPECT_EQ(feature_index("recipient_allowed"), 164u);
  EXPECT_EQ(feature_index("amount"), 165u);
  EXPECT_EQ(feature_index("card_amount_over_mean"), 185u);
}

TEST(Features, AmountIsInEurosForEveryNumberOfDecimals) {
  Order order = ordinary_order();
  order.amount_minor = 30'000;
  EXPECT_EQ(value(order, "amount"), 300);
  order.currency = "JPY";
  EXPECT_EQ(features_of(order, {}, {}, {{"JPY", 150}})[index_of(Feature::kAmount)], 200);
  order.currency = "KWD";
  EXPECT_EQ(features_of(order, {}, {}, {{"KWD", 0.25}})[index_of(Feature::kAmount)], 120);
  order.currency = "HUF";
  EXPECT_LT(value(order, "amount"), 1);
  order.currency = "XXX";
  EXPECT_EQ(value(order, "amount"), 300) << "an unknown currency is converted at par";
}

TEST(ExchangeRates, EveryCurrencyHasRate) {
  for (int letters = 0; letters < 26 * 26 * 26; ++letters) {
    const auto letter = [](int index) { return static_cast<char>('A' + index % 26); };
    const std::string code = {letter(letters / 26 / 26), letter(letters / 26), letter(letters)};
    if (!money::currency_decimals(code) || code == "EUR") continue;
    EXPECT_NE(in_euros(100, code), in_euros(100, code, {{code, 1}})) << code;
  }
}

TEST(Features, KnownCardHidesExactlyTheUnverifiedFeaturesOfTheBuyer) {
  Counts counts;
  counts.by_subject.fill({.attempts = {9, 9, 9, 9, 9},
                          .declines = {4, 4, 4, 4, 4},
                          .first_use = true,
                          .other_orders = 8,
                          .mean_minor = 100});
  Evidence evidence;
  evidence.fill({.frauds = {2, 2, 2, 2}, .fraud_cards = 2, .blocked = true});
  Order order = ordinary_order();
  Features expected = features_of(order, counts, evidence);
  for (size_t index = 0; index < kFeatureCount; ++index) {
    if (feature_name(index).starts_with("recipient_")) continue;
    const FeatureSource source = source_of(index);
    if (source == FeatureSource::kUnverifiedCounts || source == FeatureSource::kUnverifiedLabels)
      expected[index] = 0;
  }
  expected[index_of(Feature::kKnownCard)] = 1;
  order.known_card = true;
  EXPECT_EQ(features_of(order, counts, evidence), expected);
  order.card_bin = "424242";
  EXPECT_EQ(features_of(order, counts, evidence)[feature_index("email_frauds_7d").value()], 2)
      << "a published test card has no labels of its own";
}

TEST(Features, AllowedEmailHasFeaturesOfNewEmail) {
  Counters counters({});
  Attempt attempt{.at_ms = ordinary_order().at_ms, .keys = {1, 2, 3, 4}, .amount_minor = 10};
  for (attempt.intent = 1; attempt.intent < 9; ++attempt.intent) counters.record(attempt);
  counters.record(attempt);
  constexpr auto kEmailIndex = static_cast<size_t>(Subject::kEmail);
  Counts counts = counters.get_counts(attempt, attempt.at_ms);
  Evidence evidence;
  evidence[kEmailIndex] = {.frauds = {1, 1, 1, 1}, .fraud_cards = 1, .allowed = true};
  Features allowed = features_of(ordinary_order(), counts, evidence);
  allowed[index_of(Subject::kEmail, EvidenceFeature::kAllowed)] = 0;

  Counters empty({});
  empty.record(attempt);
  counts.by_subject[kEmailIndex] = empty.get_counts(attempt, attempt.at_ms).by_subject[kEmailIndex];
  EXPECT_EQ(allowed, features_of(ordinary_order(), counts));
}

TEST(CountryTables, LooksUpDomesticIinsAndUtcOffsets) {
  EXPECT_EQ(country_of_card("220012"), "RU");
  EXPECT_EQ(country_of_card("979201"), "TR");
  EXPECT_EQ(country_of_card("650052"), "TR");
  EXPECT_EQ(country_of_card("506110"), "NG");
  EXPECT_EQ(country_of_card("509001"), "BR");
  EXPECT_EQ(country_of_card("424242"), "");
  EXPECT_EQ(country_of_card("22001"), "");
  EXPECT_EQ(country_of_card("22001x"), "");
  EXPECT_EQ(utc_offset_minutes("DE"), 60);
  EXPECT_EQ(utc_offset_minutes("IN"), 330);
  EXPECT_EQ(utc_offset_minutes("IE"), 0);
  EXPECT_EQ(utc_offset_minutes("MA"), 60);
  EXPECT_EQ(utc_offset_minutes("XK"), 60);
  EXPECT_EQ(utc_offset_minutes("KZ"), 300);
  EXPECT_EQ(utc_offset_minutes("PY"), -180);
  EXPECT_EQ(utc_offset_minutes("RU"), std::nullopt);
  EXPECT_EQ(utc_offset_minutes(""), std::nullopt);
}

TEST(EmailDomain, ExtractsAndClassifiesDomains) {
  EXPECT_EQ(email_domain("Ada@Example.COM"), "example.com");
  EXPECT_EQ(email_domain("nobody"), "");
  EXPECT_EQ(classify_domain("mailinator.com"), DomainClass::kDisposable);
  EXPECT_EQ(classify_domain("x.y.mailinator.com"), DomainClass::kDisposable);
  EXPECT_EQ(classify_domain("notmailinator.com"), DomainClass::kOrdinary);
  EXPECT_EQ(classify_domain("gmail.com"), DomainClass::kFreeWebmail);
  EXPECT_EQ(classify_domain("example.com"), DomainClass::kOrdinary);
  EXPECT_EQ(classify_domain(""), DomainClass::kOrdinary);
  EXPECT_EQ(country_of_domain("example.co.uk"), "GB");
  EXPECT_EQ(country_of_domain("example.de"), "DE");
  EXPECT_EQ(country_of_domain("example.io"), "");
  EXPECT_EQ(country_of_domain("example.com"), "");
}

}  // namespace
}  // namespace bookstore::fraud_detection
