#include "catalogue/price.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/text/clean_text.h"
#include "money/money.h"

namespace bookstore::catalogue {
namespace {

constexpr size_t kDigitsMax = 12;  // Limit for the integer part; prevents overflow.

// A currency symbol and the space-separated codes of the currencies that use it (Unicode CLDR 47).
struct CurrencySymbol {
  std::string_view symbol;
  std::string_view currencies;
};
constexpr CurrencySymbol kCurrencySymbols[] = {
    {"€", "EUR"},
    {"£", "GBP"},
    {"Kč", "CZK"},
    {"zł", "PLN"},
    {"Ft", "HUF"},
    {"₹", "INR"},
    {"₺", "TRY"},
    {"₴", "UAH"},
    {"₪", "ILS"},
    {"₽", "RUB"},
    {"₫", "VND"},
    {"₩", "KRW KPW"},
    {"¥", "JPY CNY"},
    {"kr", "DKK ISK NOK SEK"},
    {"kr.", "DKK ISK"},
    {"Fr.", "CHF"},
    {"lei", "RON MDL"},
    {"US$", "USD"},
    {"R$", "BRL"},
    {"$",
     "ARS AUD BBD BMD BND BSD BZD CAD CLP COP CUP DOP FJD GYD HKD JMD "
     "KYD LRD MXN NAD NZD SBD SGD SRD TTD TWD USD UYU XCD"}};

std::string to_upper(std::string_view text) {
  std::string code(text);
  for (char& c : code)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return code;
}

// Returns the currencies that `text` may denote, or an empty view if it is neither a symbol nor a
// currency code. `code` is `text` in upper case.
std::string_view currencies_of(const std::string& text, const std::string& code) {
  for (const CurrencySymbol& symbol : kCurrencySymbols)
    if (symbol.symbol == text) return symbol.currencies;
  return money::currency_decimals(code) ? std::string_view(code) : std::string_view();
}

std::string trimmed(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return std::string(text);
}

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
}

struct Number {
  std::string whole;
  std::string fraction;
};

// Parses an integer with optional thousands separators ("1 234", "1'234") into `digits`. All
// separators must be the same, and every group after the first must have three digits.
bool read_digit_groups(std::string_view text, std::string& digits) {
  const size_t first = std::min(text.find_first_not_of("0123456789"), text.size());
  if (first == 0 || (first > 3 && first < text.size())) return false;
  digits = text.substr(0, first);
  for (std::string_view rest = text.substr(first); !rest.empty(); rest.remove_prefix(4)) {
    if (rest.size() < 4 || rest[0] != text[first]) return false;
    const std::string_view group = rest.substr(1, 3);
    if (!std::all_of(group.begin(), group.end(), base::is_digit)) return false;
    digits += group;
  }
  return digits.size() <= kDigitsMax;
}

// Returns the position of the decimal separator, npos if there is none, or an error message if it
// could also be a thousands separator. `decimals` is the currency's number of decimal places.
std::variant<size_t, std::string> find_decimal_separator(std::string_view text, int decimals) {
  const size_t last = text.find_last_of(".,");
  if (last == std::string_view::npos) return last;
  const auto occurrences = std::count(text.begin(), text.end(), text[last]);
  const bool only_separator = text.find_first_not_of("0123456789") == last;
  if (occurrences > 1) return std::string_view::npos;  // 1.234.567
  if (!only_separator || text.size() - last - 1 != 3 || decimals == 3 || last > 3 || text[0] == '0')
    return last;
  if (decimals == 0) return std::string_view::npos;
  const std::string whole(text.substr(0, last)), rest(text.substr(last + 1));
  return "could mean " + whole + "." + rest.substr(0, 2) + " or " + whole + rest +
         ": write it with two decimals";
}

std::variant<Number, std::string> read_number(std::string_view text, int decimals) {
  const auto found = find_decimal_separator(text, decimals);
  if (const auto* ambiguity = std::get_if<std::string>(&found)) return *ambiguity;
  const size_t point = std::get<size_t>(found);
  Number number;
  if (!read_digit_groups(text.substr(0, point), number.whole))
    return "is not a valid price; write it like 12.50";
  if (point != std::string_view::npos) number.fraction = text.substr(point + 1);
  if (!std::all_of(number.fraction.begin(), number.fraction.end(), base::is_digit))
    return "is not a valid price; write it like 12.50";
  return number;
}

}  // namespace

std::optional<std::string> read_currency(std::string_view text) {
  const std::string cleaned = base::clean_code(text);
  const std::string code = to_upper(cleaned);
  const std::string_view currencies = currencies_of(cleaned, code);
  if (currencies.size() != 3) return std::nullopt;
  return std::string(currencies);
}

std::variant<money::Money, std::string> read_price(std::string_view text,
                                                   std::string_view currency) {
  std::string cleaned = base::clean_code(text);
  replace_all(cleaned, "’", "'");
  const auto first = std::find_if(cleaned.begin(), cleaned.end(), base::is_digit);
  const auto last = std::find_if(cleaned.rbegin(), cleaned.rend(), base::is_digit).base();
  if (first == cleaned.end()) return "is not a valid price; write it like 12.50";

  std::string code(currency);
  std::string after = trimmed({last, cleaned.end()});
  for (const std::string_view no_cents : {",-", ".-", ",--", ".--"})  // "12,-"
    if (after.starts_with(no_cents) && !after.substr(no_cents.size()).starts_with('-'))
      after = trimmed(std::string_view(after).substr(no_cents.size()));
  for (const std::string& affix : {trimmed({cleaned.begin(), first}), after}) {
    if (affix.empty()) continue;
    const std::string affix_code = to_upper(affix);
    const std::string_view currencies = currencies_of(affix, affix_code);
    if (currencies.empty()) return "is not a valid price; write it like 12.50";
    if (code.empty() && currencies.size() == 3) code = currencies;
    if (code.empty())
      return "has the ambiguous currency symbol '" + affix + "'; use a currency code";
    if (currencies.find(code) == std::string_view::npos)
      return absl::StrCat("is in '", affix, "', but the currency is ", code);
  }
  if (code.empty())
    return "has no currency; add one to the row, or set it for the whole file "
           "(--currency EUR, or the currency field in the console)";

  const auto decimals = static_cast<size_t>(money::currency_decimals(code).value_or(2));
  auto read = read_number({first, last}, static_cast<int>(decimals));
  if (auto* error = std::get_if<std::string>(&read)) return std::move(*error);
  Number& number = std::get<Number>(read);
  while (number.fraction.size() > decimals && number.fraction.back() == '0')
    number.fraction.pop_back();
  if (number.fraction.size() > decimals)
    return "has too many decimals; " + code + " allows " + std::to_string(decimals);
  number.fraction.resize(decimals, '0');
  return money::Money{code, std::stoll(number.whole + number.fraction)};
}

}  // namespace bookstore::catalogue
