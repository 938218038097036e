#include <gmock/gmock.h>

#include "absl/strings/str_cat.h"
#include "catalogue/onix/test_feed.h"

namespace bookstore::catalogue::onix_test {
namespace {

using testing::HasSubstr;

// Returns the chosen price or the reason for the refusal.
std::string outcome(const std::string& supplies, const SourceOptions& options = shop()) {
  const Feed feed = read_feed(message(product(supplies)), options);
  const auto* problem = std::get_if<RowProblem>(&feed.records.at(0).content);
  return problem ? problem->reason : money::format_money(feed.row().book.price);
}

std::string countries(const std::string& list) {
  return tag("Territory", tag("CountriesIncluded", list));
}

std::string dated(const std::string& role, const std::string& date) {
  return tag("PriceDate", tag("PriceDateRole", role) + tag("Date", date));
}

TEST(OnixPrice, RetailPriceWinsInEitherOrder) {
  const std::string retail = price("02", "20.00");
  for (const std::string& other :
       {price("05", "11.00"), price("01", "18.69"), price("12", "15.00"), price("02", "0.00"),
        price("02", "17.00", "", "GBP"), price("04", "40.00", tag("PriceQualifier", "10")),
        price("04", "16.00", tag("MinimumOrderQuantity", "10")),
        price("04", "3.00", tag("PriceCondition", tag("PriceConditionType", "10"))),
        price("02", "21.00", tag("PriceStatus", "01")),
        price("02", "9.00", tag("PriceQualifier", "08")),
        price("04", "19.00", dated("15", "20310614")),
        price("04", "22.00", dated("14", "20310616")),
        price("04", "5.00", dated("24", "2031010120310131")),
        price("04", "6.00", tag("PriceEffectiveUntil", "20301231"))}) {
    EXPECT_EQ(outcome(supply(retail + other)), "EUR 20.00") << other;
    EXPECT_EQ(outcome(supply(other + retail)), "EUR 20.00") << other;
  }
}

TEST(OnixPrice, PriceThatHasTakenEffectSupersedesTheUndatedOne) {
  for (const std::string& dates : {dated("14", "20310615"), dated("15", "20310615"),
                                   dated("24", "2031060120310630"), dated("14", "20310101T0000Z")})
    EXPECT_EQ(outcome(supply(price("02", "20.00") + price("02", "23.00", dates))), "EUR 23.00");
}

TEST(OnixPrice, MostSpecificTerritoryWins) {
  const std::string prices = supply(
      price("02", "30.00",
            tag("Territory", tag("RegionsIncluded", "WORLD") + tag("CountriesExcluded", "NO"))) +
      price("02", "25.00", tag("Territory", tag("RegionsIncluded", "ECZ"))) +
      price("04", "24.00", countries("FR BE")) + price("02", "26.00", tag("CountryCode", "LU")));
  EXPECT_EQ(outcome(prices, shop("BE")), "EUR 24.00");
  EXPECT_EQ(outcome(prices, shop("LU")), "EUR 26.00");
  EXPECT_EQ(outcome(prices, shop("FI")), "EUR 25.00");
  EXPECT_EQ(outcome(prices, shop("SE")), "EUR 30.00");
  EXPECT_THAT(outcome(prices, shop("NO")), HasSubstr("country NO"));
  EXPECT_THAT(outcome(prices), HasSubstr("--country"));
}

TEST(OnixPrice, MarketLimitsItsPricesAndAvailability) {
  const std::string supplies =
      supply(tag("ProductAvailability", "21") + price("04", "14.00"), countries("ES")) +
      supply(tag("ProductAvailability", "10") + price("02", "15.00"), countries("PT"));
  const Book book = read_feed(message(product(supplies)), shop("PT")).row().book;
  EXPECT_EQ(book.price.minor, 1500);
  EXPECT_EQ(book.availability, Availability::kForthcoming);
  EXPECT_THAT(outcome(supplies), HasSubstr("--country"));
}

TEST(OnixPrice, EquallyValidPricesMustAgree) {
  EXPECT_EQ(
      outcome(supply(price("02", "8.5", countries("IT")) + price("04", "8.50", countries("FR")))),
      "EUR 8.50");
  EXPECT_THAT(outcome(supply(price("02", "8.00")) + supply(price("02", "9.00")), shop("IT")),
              HasSubstr("is both EUR 8.00 and EUR 9.00"));
  EXPECT_THAT(outcome(supply(price("02", "8.00") + price("02", "8.00", "", "CHF")), shop("", "")),
              HasSubstr("--currency"));
}

TEST(OnixPrice, PriceWithoutTaxIsUsualInDollarsAndAWarningElsewhere) {
  const std::string dollars =
      supply(price("02", "21.60", "", "USD") + price("01", "20.00", "", "USD"));
  EXPECT_EQ(outcome(dollars, shop("US", "USD")), "USD 20.00");
  const Feed feed = read_feed(message(product(supply(price("01", "20.00")))));
  EXPECT_THAT(feed.records.at(0).warnings.at(0).reason,
              HasSubstr("applies to the shop excludes tax"));
}

TEST(OnixPrice, AmountsAreExactOrRefused) {
  EXPECT_EQ(outcome(supply(price("02", "12.500"))), "EUR 12.50");
  EXPECT_EQ(outcome(supply(price("02", "12,50"))), "EUR 12.50");
  EXPECT_EQ(outcome(supply(price("02", "1800.00", "", "JPY")), shop("", "")), "JPY 1800");
  for (const std::string& bad : {price("02", "12.505"), price("02", "-4.00"), price("02", "tba"),
                                 price("02", "12.000", "", "CLP"), price("02", "4.00", "", "XYZ"),
                                 price("02", "4.00", dated("14", "soon")), price("05", "4.00")}) {
    const Feed feed = read_feed(message(product(supply(bad))), shop("", ""));
    EXPECT_TRUE(std::holds_alternative<RowProblem>(feed.records.at(0).content)) << bad;
  }
}

TEST(OnixPrice, UnpricedProductStillUpdatesAvailability) {
  const Feed feed = read_feed(
      message(product(supply(tag("ProductAvailability", "51") + tag("UnpricedItemType", "04")))));
  EXPECT_EQ(feed.row().book.price.minor, 0);
  EXPECT_EQ(feed.row().book.availability, Availability::kOutOfPrint);
  EXPECT_EQ(feed.records[0].warnings.at(0).field, "price");
}

TEST(OnixPrice, RepeatedOrMarkedUpValueIsRefused) {
  for (const std::string& bad :
       {price("02", "2<i>4</i>.50"), price("02", "<i>24</i>"),
        price("02", "3", tag("PriceAmount", "30")), price("02", "3", tag("CurrencyCode", "GBP"))})
    EXPECT_THAT(outcome(supply(bad)), HasSubstr("markup or a second value")) << bad;
}

TEST(OnixPrice, TimeOfDayAndZoneDecideWhetherAPriceApplies) {
  const auto with = [](const std::string& role, const std::string& time) {
    return outcome(supply(price("02", "20.00") + price("02", "7.00", dated(role, time))));
  };
  for (const char* past : {"20310615T1159Z", "20310615T133000+0200", "2031-06-16T00:30:00+13:00"}) {
    EXPECT_EQ(with("14", past), "EUR 7.00") << past;
    EXPECT_EQ(with("15", past), "EUR 20.00") << past;
  }
  for (const char* future : {"20310615T1201", "20310615T0800-0500"}) {
    EXPECT_EQ(with("14", future), "EUR 20.00") << future;
    EXPECT_EQ(with("15", future), "EUR 7.00") << future;
  }
}

TEST(OnixPrice, FormerSupplierAndClassOfTradeRankLast) {
  const std::string former = supply(tag("ProductAvailability", "43") + price("04", "8.00"));
  const std::string classed = supply(price("02", "8.00", tag("j149", "B")));
  for (const std::string& other : {former, classed}) {
    EXPECT_EQ(outcome(other + supply(price("02", "20.00"))), "EUR 20.00");
    EXPECT_EQ(outcome(other), "EUR 8.00");
  }
  EXPECT_THAT(outcome(supply(price("02", "8.00", tag("ClassOfTrade", "Libraries")))),
              HasSubstr("retail price"));
}

TEST(OnixAvailability, BookIsForthcomingUntilItsEmbargoEnds) {
  for (const auto& [day, expected] : {std::pair("20310616", Availability::kForthcoming),
                                      std::pair("20310615", Availability::kAvailable)}) {
    const std::string stocked = tag("ProductAvailability", "21"), date = tag("Date", day);
    const auto embargo = [&](const std::string& name) {
      return tag(name, absl::StrCat(tag(name + "Role", "02"), date));
    };
    for (const std::string& blocks :
         {supply(stocked + embargo("SupplyDate")), tag("SupplyDetail", stocked + tag("j143", day)),
          tag("PublishingDetail", embargo("PublishingDate")) + supply(stocked),
          tag("ProductSupply",
              tag("MarketPublishingDetail", embargo("MarketDate")) + tag("SupplyDetail", stocked))})
      EXPECT_EQ(read_feed(message(product(blocks))).row().book.availability, expected) << blocks;
  }
}

}  // namespace
}  // namespace bookstore::catalogue::onix_test
