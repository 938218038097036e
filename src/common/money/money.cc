#include "money/money.h"

namespace bookstore::money {
namespace {

// Currency codes by number of decimal places, from ISO 4217 List One (SIX, 2025). Metals, funds,
// units of account and currencies withdrawn since then (BGN, 2026) are excluded.
// web/tables/make_tables.js parses these lists by name to generate the table for the web pages.
constexpr std::string_view kNone =
    "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF";
constexpr std::string_view kThree = "BHD IQD JOD KWD LYD OMR TND";
constexpr std::string_view kTwo =
    "AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF "
    "CHF CNY COP CRC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD "
    "HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA "
    "MKD MMK MNT MOP MRU MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN "
    "QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP "
    "TRY TTD TWD TZS UAH USD UYU UZS VED VES WST XCD XCG YER ZAR ZMW ZWG";

}  // namespace

std::optional<int> currency_decimals(std::string_view code) {
  if (code.size() != 3 || code.find(' ') != std::string_view::npos) return std::nullopt;
  if (kTwo.find(code) != std::string_view::npos) return 2;
  if (kNone.find(code) != std::string_view::npos) return 0;
  if (kThree.find(code) != std::string_view::npos) return 3;
  return std::nullopt;
}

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
