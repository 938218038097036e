#include "selling/settings/settings.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace bookstore::selling {
namespace {

TEST(Settings, ListedCountryOrCurrencyWinsOverTheWildcard) {
  Settings settings{.zones = {{.name = "world", .countries = {"*"}}, {"home", {"DE"}}}};
  EXPECT_EQ(zone_for(settings, "DE")->name, "home");
  EXPECT_EQ(zone_for(settings, "FR")->name, "world");
  settings.zones.erase(settings.zones.begin());
  EXPECT_EQ(zone_for(settings, "FR"), nullptr);
  DeliveryMethod method{.prices = {{"EUR", {395}}}};
  EXPECT_FALSE(delivery_price(method, "USD").has_value());
  method.prices["*"] = {500};
  EXPECT_EQ(delivery_price(method, "EUR")->price_minor, 395);
  EXPECT_EQ(delivery_price(method, "USD")->price_minor, 500);
}

TEST(Settings, ChargesAreTheSameOnlyWithEqualZoneTaxCountryAndRates) {
  const Settings settings{.seller = {.country = "DE"},
                          .zones = {{"home", {"DE", "AT"}, TaxCountry::kSeller}, {"world", {"*"}}},
                          .tax_rates = {{"*", "", {}, 0}, {"US", "NY", {"audio"}, 400}},
                          .region_codes = {{"US", {{"ny", "NY"}, {"nj", "NJ"}, {"pa", "PA"}}}}};
  EXPECT_TRUE(have_same_charges(settings, {"DE"}, {"AT"}, 0));
  EXPECT_TRUE(have_same_charges(settings, {"US", "NJ"}, {"US", "PA"}, 0));
  EXPECT_FALSE(have_same_charges(settings, {"DE"}, {"FR"}, 0));
  EXPECT_FALSE(have_same_charges(settings, {"FR"}, {"IT"}, 0));
  EXPECT_FALSE(have_same_charges(settings, {"US", "NJ"}, {"US", "NY"}, 0));
  EXPECT_FALSE(have_same_charges(settings, {"US", "NJ"}, {"US", "Nu York"}, 0));
}

TEST(Settings, MostSpecificValidTaxRateWinsInAnyOrderOfTheRates) {
  Settings settings{.seller = {.country = "DE"},
                    .tax_rates = {{"*", "", {}, 1, 50},
                                  {"DE", "", {}, 700, 0},
                                  {"DE", "", {}, 500, 100},
                                  {"DE", "", {"audio"}, 1'900, 0}}};
  const Zone zone, at_home{.tax_country = TaxCountry::kSeller};
  const auto by_rate = [](const TaxRate& rate) { return rate.rate_millipercent; };
  std::ranges::sort(settings.tax_rates, {}, by_rate);
  do {
    EXPECT_EQ(tax_rate_for(settings, zone, {"DE", ""}, "paperback", 99), 700);
    EXPECT_EQ(tax_rate_for(settings, zone, {"DE", ""}, "", 100), 500);
    EXPECT_EQ(tax_rate_for(settings, zone, {"DE", ""}, "audio", 100), 1'900);
    EXPECT_EQ(tax_rate_for(settings, zone, {"JP", ""}, "", 50), 1);
    EXPECT_EQ(tax_rate_for(settings, zone, {"JP", ""}, "", 49), std::nullopt);
    EXPECT_EQ(tax_rate_for(settings, at_home, {"JP", ""}, "", 50), 700);
  } while (std::ranges::next_permutation(settings.tax_rates, {}, by_rate).found);
}

}  // namespace
}  // namespace bookstore::selling
