#include "fraud_detection/features.h"

#include <gtest/gtest.h>

#include <set>

#include "fraud_detection/country_tables.h"
#include "fraud_detection/email_domain.h"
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
  EXPECT_EQ(kFeatureCount, 19u + 5 * 5 * 5);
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
  counts.customer_orders = 2;
  counts.customer_mean_minor = 428;
  EXPECT_EQ(value(ordinary_order(), "amount_over_mean", counts), 0);
  counts.customer_orders = 3;
  EXPECT_DOUBLE_EQ(value(ordinary_order(), "amount_over_mean", counts), 10);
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
