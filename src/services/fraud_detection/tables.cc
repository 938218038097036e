#include "fraud_detection/tables.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "i18n/locale_data.h"
#include "money/money.h"

namespace bookstore::fraud_detection {
namespace {

struct DomesticRange {
  uint32_t from;  // Inclusive range of six-digit IINs.
  uint32_t to;
  std::string_view country;
};
constexpr auto kDomestic = std::to_array<DomesticRange>({
    {220000, 220499, "RU"}, {401178, 401179, "BR"}, {402918, 402918, "AR"}, {431274, 431274, "BR"},
    {438935, 438935, "BR"}, {451416, 451416, "BR"}, {457393, 457393, "BR"}, {457631, 457632, "BR"},
    {504175, 504175, "BR"}, {506099, 506127, "NG"}, {506129, 506129, "NG"}, {506133, 506150, "NG"},
    {506158, 506163, "NG"}, {506166, 506166, "NG"}, {506168, 506168, "NG"}, {506170, 506170, "NG"},
    {506173, 506173, "NG"}, {506176, 506180, "NG"}, {506184, 506184, "NG"}, {506187, 506188, "NG"},
    {506191, 506191, "NG"}, {506195, 506195, "NG"}, {506197, 506197, "NG"}, {506699, 506778, "BR"},
    {507865, 507866, "NG"}, {507868, 507877, "NG"}, {507880, 507888, "NG"}, {507900, 507900, "NG"},
    {507941, 507941, "NG"}, {509000, 509999, "BR"}, {527572, 527572, "AR"}, {589562, 589562, "AR"},
    {606282, 606282, "BR"}, {627780, 627780, "BR"}, {636297, 636297, "BR"}, {636368, 636368, "BR"},
    {637095, 637095, "BR"}, {637568, 637568, "BR"}, {637599, 637599, "BR"}, {637609, 637609, "BR"},
    {637612, 637612, "BR"}, {650031, 650033, "BR"}, {650035, 650051, "BR"}, {650052, 650052, "TR"},
    {979200, 979299, "TR"},
});
static_assert(std::is_sorted(kDomestic.begin(), kDomestic.end(),
                             [](const auto& a, const auto& b) { return a.to < b.from; }));

std::map<std::string, std::set<int>> standard_offsets_minutes() {
  // Standard time is the smaller of the offsets on 15 January and 15 July 2026. The dates are
  // fixed, so that replaying an order gives the same features.
  constexpr std::array<int64_t, 2> kSampleTimesMs = {1'768'435'200'000, 1'784'073'600'000};
  auto offsets = i18n::utc_offsets_minutes(kSampleTimesMs);
  offsets["XK"] = offsets["RS"];  // Kosovo has no zone of its own.
  // These changed their time in 2024, and Debian 12's ICU has the time zones of 2022.
  offsets["KZ"] = {300};
  offsets["PY"] = {-180};
  return offsets;
}

}  // namespace

std::string_view country_of_card(std::string_view bin) {
  uint32_t digits = 0;
  const auto [end, error] = std::from_chars(bin.data(), bin.data() + bin.size(), digits);
  if (bin.size() != 6 || error != std::errc() || end != bin.data() + bin.size()) return {};
  for (const DomesticRange& range : kDomestic) {
    if (range.from <= digits && digits <= range.to) return range.country;
  }
  return {};
}

std::optional<int> utc_offset_minutes(std::string_view country) {
  static const auto offsets = standard_offsets_minutes();
  const auto found = offsets.find(std::string(country));
  if (found == offsets.end() || found->second.size() != 1) return std::nullopt;
  return *found->second.begin();
}

namespace {

// The best-known disposable e-mail providers, sorted. The list is deliberately short: complete
// lists change daily and should come from a data feed.
constexpr auto kDisposable = std::to_array<std::string_view>({
    "10minutemail.com",
    "10minutemail.net",
    "33mail.com",
    "burnermail.io",
    "discard.email",
    "dispostable.com",
    "dropmail.me",
    "emailondeck.com",
    "fakeinbox.com",
    "fakemail.net",
    "getairmail.com",
    "getnada.com",
    "grr.la",
    "guerrillamail.biz",
    "guerrillamail.com",
    "guerrillamail.de",
    "guerrillamail.info",
    "guerrillamail.net",
    "guerrillamail.org",
    "guerrillamailblock.com",
    "inboxkitten.com",
    "mailcatch.com",
    "maildrop.cc",
    "mailinator.com",
    "mailinator.net",
    "mailnesia.com",
    "mailsac.com",
    "mintemail.com",
    "moakt.com",
    "mohmal.com",
    "mytemp.email",
    "nada.email",
    "sharklasers.com",
    "spam4.me",
    "spambox.us",
    "spamgourmet.com",
    "temp-mail.io",
    "temp-mail.org",
    "tempail.com",
    "tempinbox.com",
    "tempmail.com",
    "tempmail.net",
    "tempmailo.com",
    "tempr.email",
    "throwawaymail.com",
    "trash-mail.com",
    "trashmail.com",
    "trashmail.de",
    "trashmail.net",
    "yopmail.com",
    "yopmail.fr",
    "yopmail.net",
});
static_assert(std::is_sorted(kDisposable.begin(), kDisposable.end()));

// The largest free webmail providers.
constexpr auto kFreeMail = std::to_array<std::string_view>({
    "aol.com",        "free.fr",   "gmail.com",   "gmx.at",      "gmx.ch",     "gmx.com",
    "gmx.de",         "gmx.net",   "hotmail.com", "hotmail.de",  "hotmail.fr", "icloud.com",
    "laposte.net",    "libero.it", "live.com",    "mail.com",    "mail.ru",    "me.com",
    "msn.com",        "naver.com", "orange.fr",   "outlook.com", "outlook.de", "proton.me",
    "protonmail.com", "qq.com",    "t-online.de", "web.de",      "wp.pl",      "yahoo.com",
    "yahoo.de",       "yandex.ru", "163.com",
});

// Two-letter TLDs that do not indicate the user's country, sorted.
constexpr auto kGenericTlds = std::to_array<std::string_view>(
    {"ac", "ag", "ai", "am", "as", "bz", "cc", "cd", "cf", "co", "cx", "dj", "eu", "fm",
     "ga", "gd", "gg", "gl", "gq", "gs", "im", "io", "je", "la", "li", "ly", "me", "ml",
     "mn", "ms", "mu", "nu", "pm", "pw", "re", "sc", "sh", "so", "st", "su", "sx", "tc",
     "tf", "tk", "tl", "tm", "to", "tv", "vc", "vg", "vu", "wf", "ws", "yt"});
static_assert(std::is_sorted(kGenericTlds.begin(), kGenericTlds.end()));

char to_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
}
char to_upper(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
}

}  // namespace

std::string email_domain(std::string_view email) {
  const size_t at = email.rfind('@');
  if (at == std::string_view::npos) return {};
  std::string domain(email.substr(at + 1));
  std::transform(domain.begin(), domain.end(), domain.begin(), to_lower);
  return domain;
}

std::string mailbox_of(std::string_view email) {
  std::string name(email.substr(0, email.rfind('@')));
  std::transform(name.begin(), name.end(), name.begin(), to_lower);
  if (name.size() == email.size()) return name;
  name.resize(std::min(name.find('+', 1), name.size()));
  const std::string domain = email_domain(email);
  if (domain != "gmail.com" && domain != "googlemail.com") return name + "@" + domain;
  std::erase(name, '.');
  return name + "@gmail.com";
}

DomainClass classify_domain(std::string_view domain) {
  if (std::find(kFreeMail.begin(), kFreeMail.end(), domain) != kFreeMail.end()) {
    return DomainClass::kFreeWebmail;
  }
  while (true) {
    if (std::binary_search(kDisposable.begin(), kDisposable.end(), domain)) {
      return DomainClass::kDisposable;
    }
    const size_t dot = domain.find('.');
    if (dot == std::string_view::npos) return DomainClass::kOrdinary;
    domain.remove_prefix(dot + 1);
  }
}

std::string country_of_domain(std::string_view domain) {
  const size_t dot = domain.rfind('.');
  if (dot == std::string_view::npos || domain.size() - dot - 1 != 2) return {};
  const std::string_view tld = domain.substr(dot + 1);
  if (std::binary_search(kGenericTlds.begin(), kGenericTlds.end(), tld)) return {};
  if (tld == "uk") return "GB";
  return {to_upper(tld[0]), to_upper(tld[1])};
}

namespace {

struct ReferenceRate {
  std::string_view currency;
  double per_euro;
};

// Market rates of 2026-09-29 from https://github.com/fawazahmed0/exchange-api, rounded to two
// significant digits. There is one for each currency of money/money.h, sorted by code.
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
