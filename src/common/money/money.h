#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/describe.h"

namespace bookstore::money {

// Returns the number of decimal places of an uppercase ISO 4217 currency code: 2 for EUR, 0 for
// JPY, 3 for KWD. Returns nullopt if `code` is not a currency in circulation.
std::optional<int> currency_decimals(std::string_view code);

// An amount of money as an integer number of minor units (such as cents) of an ISO 4217 currency.
struct Money {
  std::string currency;  // Three uppercase letters, such as "EUR".
  int64_t minor = 0;

  friend bool operator==(const Money&, const Money&) = default;
};
BOOST_DESCRIBE_STRUCT(Money, (), (currency, minor))

// Returns the sum, or nullopt on overflow or if the currencies differ.
std::optional<Money> add(const Money& a, const Money& b);
// Returns the product, or nullopt on overflow.
std::optional<Money> multiply(const Money& price, int64_t quantity);

// Returns the amount with the decimals of its currency and without the code: "25.99", "1200".
std::string format_amount(const Money& money);

// Returns the currency code and the amount, such as "EUR 25.99", "JPY 1200" or "KWD 3.500". The
// number of decimals comes from currency_decimals(), and is 2 for an unknown currency.
std::string format_money(const Money& money);

}  // namespace bookstore::money
