#include "money/money.h"

#include "money/currency.h"

namespace bookstore::money {

std::optional<Money> add(const Money& a, const Money& b) {
  int64_t sum = 0;
  if (a.currency != b.currency || __builtin_add_overflow(a.minor, b.minor, &sum)) return {};
  return Money{a.currency, sum};
}

std::optional<Money> multiply(const Money& price, int64_t quantity) {
  int64_t product = 0;
  if (__builtin_mul_overflow(price.minor, quantity, &product)) return {};
  return Money{price.currency, product};
}

std::string format_amount(const Money& money) {
  const auto decimals = static_cast<size_t>(currency_decimals(money.currency).value_or(2));
  std::string digits = std::to_string(money.minor < 0 ? -money.minor : money.minor);
  if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
  if (decimals > 0) digits.insert(digits.size() - decimals, 1, '.');
  return money.minor < 0 ? "-" + digits : digits;
}

std::string format_money(const Money& money) {
  return money.currency + " " + format_amount(money);
}

}  // namespace bookstore::money
