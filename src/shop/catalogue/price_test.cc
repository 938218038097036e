#include "catalogue/price.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "absl/strings/str_cat.h"

namespace bookstore::catalogue {
namespace {

int64_t minor(std::string_view text, std::string_view currency = "EUR") {
  const auto price = read_price(text, currency);
  const auto* money = std::get_if<money::Money>(&price);
  return money == nullptr ? -1 : money->minor;
}

TEST(Price, ParsesCommonNotations) {
  for (const char* text :
       {"1234.50", "1234,50", "1.234,50", "1,234.50", "1 234,50", "1'234.50", "1’234.50", "1234.5",
        "1234.5000", "€1234.50", "1234,50 €", "EUR 1234.50", " 1234.50 eur ", "€ 1.234,50 EUR",
        "1\u00A0234,50\u00A0€"})
    EXPECT_EQ(minor(text), 123'450) << text;
  EXPECT_EQ(minor("12"), 1'200);
  EXPECT_EQ(minor("12,-"), 1'200);
  EXPECT_EQ(minor("0.99"), 99);
  EXPECT_EQ(minor("1.234.567,00"), 123'456'700);
}

TEST(Price, UsesDecimalPlacesOfCurrency) {
  EXPECT_EQ(minor("1,200", "JPY"), 1'200);
  EXPECT_EQ(minor("1200.00", "JPY"), 1'200);
  EXPECT_EQ(minor("3.500", "KWD"), 3'500);
  EXPECT_EQ(minor("3.5", "KWD"), 3'500);
  EXPECT_EQ(minor("1200.50", "JPY"), -1);
}

TEST(Price, RejectsAmbiguousAndMalformedPrices) {
  EXPECT_EQ(std::get<std::string>(read_price("12.500", "EUR")),
            "could mean 12.50 or 12500: write it with two decimals");
  for (const char* text : {"1,234", "12.345.6", "1.23.456", "12..50", "12.505", "-12.50", "free",
                           "", "12.50 USD", "$12.50", "12.50 per piece", "1.2e3", "1,2,3", "12 50"})
    EXPECT_EQ(minor(text), -1) << text;
}

TEST(Price, ParsesCurrencyFromPriceText) {
  EXPECT_EQ(std::get<money::Money>(read_price("£ 9.99", "")), (money::Money{"GBP", 999}));
  EXPECT_EQ(std::get<money::Money>(read_price("249 Kč", "")), (money::Money{"CZK", 24'900}));
  EXPECT_EQ(minor("$9.99", "CAD"), 999);
  EXPECT_EQ(minor("$9.99", ""), -1);
  EXPECT_EQ(minor("9.99", ""), -1);
  EXPECT_EQ(read_currency("usd"), "USD");
  EXPECT_EQ(read_currency("€"), "EUR");
  EXPECT_EQ(read_currency("$"), std::nullopt);
  EXPECT_EQ(read_currency("EURO"), std::nullopt);
}

RC_GTEST_PROP(Price, RoundTripsWithEverySeparator, ()) {
  const int64_t cents = *rc::gen::inRange<int64_t>(1, 99'999'999);
  const std::string whole = std::to_string(cents / 100);
  const std::string fraction = std::to_string(100 + cents % 100).substr(1);
  for (const char* separator : {"", ".", ",", " ", "'"}) {
    std::string grouped = whole;
    for (int at = static_cast<int>(whole.size()) - 3; at > 0; at -= 3)
      grouped.insert(static_cast<size_t>(at), separator);
    for (const char* point : {".", ","})
      if (std::string_view(separator) != point)
        RC_ASSERT(minor(absl::StrCat(grouped, point, fraction)) == cents);
  }
}

RC_GTEST_PROP(Price, ArbitraryTextYieldsPriceOrErrorMessage, (const std::string& text)) {
  const auto price = read_price(text, "EUR");
  if (const auto* error = std::get_if<std::string>(&price)) RC_ASSERT(!error->empty());
}

}  // namespace
}  // namespace bookstore::catalogue
