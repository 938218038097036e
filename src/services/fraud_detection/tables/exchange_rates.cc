#include "fraud_detection/tables/exchange_rates.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "money/currency.h"

namespace bookstore::fraud_detection {
namespace {

struct ReferenceRate {
  std::string_view currency;
  double per_euro;
};

// Market rates of 2026-09-29 from https://github.com/fawazahmed0/exchange-api, rounded to two
// significant digits. There is one for each currency of money/currency.h, sorted by code.
// clang-format off
constexpr auto kReferenceRates = std::to_array<ReferenceRate>({
    {"AED", 4.2}, {"AFN", 73}, {"ALL", 92}, {"AMD", 410}, {"AOA", 1000}, {"ARS", 1700},
    {"AUD", 1.6}, {"AWG", 2}, {"AZN", 1.9}, {"BAM", 2}, {"BBD", 2.3}, {"BDT", 140}, {"BHD", 0.43},
    {"BIF", 3400}, {"BMD", 1.1}, {"BND", 1.5}, {"BOB", 14}, {"BRL", 5.9}, {"BSD", 1.1},
    {"BTN", 110}, {"BWP", 16}, {"BYN", 3.4}, {"BZD", 2.3}, {"CAD", 1.6}, {"CDF", 2600},
    {"CHF", 0.95}, {"CLP", 1100}, {"CNY", 7.6}, {"COP", 3800}, {"CRC", 520}, {"CUP", 27},
    {"CVE", 110}, {"CZK", 24}, {"DJF", 200}, {"DKK", 7.5}, {"DOP", 66}, {"DZD", 150}, {"EGP", 59},
    {"ERN", 17}, {"ETB", 180}, {"EUR", 1}, {"FJD", 2.5}, {"FKP", 0.86}, {"GBP", 0.86}, {"GEL", 3},
    {"GHS", 13}, {"GIP", 0.86}, {"GMD", 84}, {"GNF", 10000}, {"GTQ", 8.7}, {"GYD", 240},
    {"HKD", 8.9}, {"HNL", 31}, {"HTG", 150}, {"HUF", 370}, {"IDR", 20000}, {"ILS", 3.5},
    {"INR", 110}, {"IQD", 1500}, {"IRR", 1600000}, {"ISK", 140}, {"JMD", 180}, {"JOD", 0.81},
    {"JPY", 180}, {"KES", 150}, {"KGS", 99}, {"KHR", 4600}, {"KMF", 490}, {"KPW", 1000},
    {"KRW", 1500}, {"KWD", 0.35}, {"KYD", 0.94}, {"KZT", 500}, {"LAK", 26000}, {"LBP", 100000},
    {"LKR", 380}, {"LRD", 200}, {"LSL", 19}, {"LYD", 7.3}, {"MAD", 11}, {"MDL", 20}, {"MGA", 5000},
    {"MKD", 62}, {"MMK", 2400}, {"MNT", 4100}, {"MOP", 9.2}, {"MRU", 46}, {"MUR", 54}, {"MVR", 18},
    {"MWK", 2000}, {"MXN", 20}, {"MYR", 4.6}, {"MZN", 73}, {"NAD", 19}, {"NGN", 1500}, {"NIO", 42},
    {"NOK", 11}, {"NPR", 170}, {"NZD", 2}, {"OMR", 0.44}, {"PAB", 1.1}, {"PEN", 3.9}, {"PGK", 5.1},
    {"PHP", 71}, {"PKR", 310}, {"PLN", 4.4}, {"PYG", 6700}, {"QAR", 4.1}, {"RON", 5.3},
    {"RSD", 120}, {"RUB", 96}, {"RWF", 1700}, {"SAR", 4.3}, {"SBD", 9.1}, {"SCR", 16}, {"SDG", 680},
    {"SEK", 11}, {"SGD", 1.5}, {"SHP", 0.86}, {"SLE", 26}, {"SOS", 650}, {"SRD", 43}, {"SSP", 6500},
    {"STN", 25}, {"SVC", 9.9}, {"SYP", 15000}, {"SZL", 19}, {"THB", 38}, {"TJS", 10}, {"TMT", 4},
    {"TND", 3.4}, {"TOP", 2.7}, {"TRY", 56}, {"TTD", 7.7}, {"TWD", 36}, {"TZS", 3000}, {"UAH", 51},
    {"UGX", 4400}, {"USD", 1.1}, {"UYU", 46}, {"UZS", 13000}, {"VED", 970}, {"VES", 970},
    {"VND", 29000}, {"VUV", 140}, {"WST", 3.1}, {"XAF", 660}, {"XCD", 3.1}, {"XCG", 2},
    {"XOF", 660}, {"XPF", 120}, {"YER", 270}, {"ZAR", 19}, {"ZMW", 22}, {"ZWG", 31},
});
// clang-format on

double rate_of(std::string_view currency, const ExchangeRates& overrides) {
  if (const auto found = overrides.find(currency); found != overrides.end()) return found->second;
  const auto found =
      std::ranges::lower_bound(kReferenceRates, currency, {}, &ReferenceRate::currency);
  return found != kReferenceRates.end() && found->currency == currency ? found->per_euro : 1;
}

}  // namespace

double in_euros(int64_t amount_minor, std::string_view currency, const ExchangeRates& overrides) {
  const double minor_per_unit = std::pow(10, money::currency_decimals(currency).value_or(2));
  return static_cast<double>(amount_minor) / minor_per_unit / rate_of(currency, overrides);
}

}  // namespace bookstore::fraud_detection
