#include "money/currency.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace bookstore::money
