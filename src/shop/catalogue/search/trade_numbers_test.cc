#include "catalogue/search/trade_numbers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace bookstore::catalogue {
namespace {

void expect_certain_code(const std::string& query, const std::string& code) {
  const TradeNumbers numbers = read_trade_numbers(query);
  EXPECT_THAT(numbers.codes, testing::Contains(code)) << query;
  EXPECT_TRUE(numbers.certain) << query;
}

TEST(TradeNumbers, EveryScannedOrPrintedFormYieldsTheIsbn) {
  for (const char* query : {"9780306406157",
                            "ISBN 0-306-40615-2",
                            "978030640615751299",
                            "9780306406157 90000",
                            "978030640615701",
                            "ISBN 978-0-306-40615-7 51299",
                            "]E09780306406157",
                            "]E3978030640615751299",
                            "A9780306406157",
                            "09780306406157",
                            "19780306406154",
                            "(01)09780306406157(10)AB12",
                            "]C1010978030640615721X7",
                            "https://shop.example/01/09780306406157/10/AB?x=1",
                            "10.978.0306/406157",
                            "GTIN: 09780306406157",
                            "SBN 306 40615 2",
                            "SBN 306-40615-2-195",
                            "９７８０３０６４０６１５７５１２９９",
                            "çè_à\"à-'à-&(è",
                            "íýáéšéžčéž+řý"}) {
    expect_certain_code(query, "9780306406157");
  }
}

TEST(TradeNumbers, UpcIsReadWithAndWithoutAddOn) {
  for (const char* query :
       {"036000291452", "UPC 0 36000 29145 2", "03600029145200311", "03600029145207"})
    expect_certain_code(query, "036000291452");
  EXPECT_EQ(read_trade_numbers("03600029145200311").codes.at(0), "03600029145200311")
      << "the issue comes first";
}

TEST(TradeNumbers, IssnAndItsEanStandForEachOther) {
  expect_certain_code("ISSN 0317-8471", "9770317847001");
  expect_certain_code("977031784700105", "03178471");
  EXPECT_FALSE(read_trade_numbers("0317-8471").certain);
}

TEST(TradeNumbers, LabelYieldsIdInBothCases) {
  for (const char* query : {"Shelf-12", "]C0Shelf-12", "*Shelf-12*"})
    EXPECT_THAT(read_trade_numbers(query).ids,
                testing::ElementsAre("Shelf-12", "shelf-12", "SHELF-12"))
        << query;
  EXPECT_THAT(read_trade_numbers("ASIN: B00TEST123").codes, testing::Contains("b00test123"));
}

TEST(TradeNumbers, IsbnWithWrongCheckDigitIsNotSearchedAsText) {
  for (const char* query : {"9780306406158", "ISBN 978-0-306-40615-8"})
    expect_certain_code(query, "9780306406158");
}

TEST(TradeNumbers, TitlesAndDamagedNumbersAreNotCertain) {
  for (const char* query : {"1984", "catch 22", "1914-1918", "20000 leagues", "4006381333932",
                            "978030640615851299", "------------x", "01", "]E0", "isbn"})
    EXPECT_FALSE(read_trade_numbers(query).certain) << query;
}

RC_GTEST_PROP(TradeNumbers, AnyAddOnKeepsTheIsbn, (bool has_five_digits)) {
  const auto add_on =
      *rc::gen::container<std::string>(has_five_digits ? 5 : 2, rc::gen::inRange('0', ':'));
  RC_ASSERT(read_trade_numbers("9791090636071" + add_on).codes.back() == "9791090636071");
}

RC_GTEST_PROP(TradeNumbers, IdOrCertainNumberAlwaysHasCode, (const std::string& query)) {
  const TradeNumbers numbers = read_trade_numbers(query);
  RC_ASSERT(!numbers.codes.empty() || (numbers.ids.empty() && !numbers.certain));
}

}  // namespace
}  // namespace bookstore::catalogue
