#include "money/money.h"

#include <gtest/gtest.h>

#include <limits>

namespace bookstore::money {
namespace {

TEST(Currency, ReturnsDecimalsOnlyForCirculatingCurrencies) {
  EXPECT_EQ(currency_decimals("EUR"), 2);
  EXPECT_EQ(currency_decimals("HUF"), 2);
  EXPECT_EQ(currency_decimals("ISK"), 0);
  EXPECT_EQ(currency_decimals("TND"), 3);
  for (const char* code :
       {"", "EU", "EURO", "eur", "XXX", "XAU", "DEM", "ZZZ", "UR ", "R G", "OPC"})
    EXPECT_EQ(currency_decimals(code), std::nullopt) << code;
}

TEST(Money, ArithmeticFailsOnOverflowOrMixedCurrencies) {
  const Money big{"EUR", std::numeric_limits<int64_t>::max()};
  EXPECT_FALSE(add(big, Money{"EUR", 1}));
  EXPECT_FALSE(multiply(big, 2));
  EXPECT_FALSE(add(Money{"EUR", 1}, Money{"USD", 1}));
  EXPECT_EQ(multiply(Money{"EUR", 1299}, 3), (Money{"EUR", 3897}));
}

TEST(Money, FormatUsesCurrencyDecimals) {
  EXPECT_EQ(format_money({"EUR", 2599}), "EUR 25.99");
  EXPECT_EQ(format_money({"EUR", -5}), "EUR -0.05");
  EXPECT_EQ(format_money({"JPY", 1200}), "JPY 1200");
  EXPECT_EQ(format_money({"KWD", 3500}), "KWD 3.500");
}

}  // namespace
}  // namespace bookstore::money
