#include "spreadsheet/cell_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/time/civil_time.h"

namespace bookstore::spreadsheet {
namespace {

constexpr double kLastDateSerial = 2'958'465;  // 9999-12-31.

// Returns a format code in lowercase, without literals and without sections in brackets.
std::string format_symbols(std::string_view code) {
  std::string symbols;
  for (size_t at = 0; at < code.size(); ++at) {
    const char c = code[at];
    if (c == '"' || c == '[') {
      at = std::min(code.find(c == '"' ? '"' : ']', at + 1), code.size());
    } else if (c == '\\' || c == '_' || c == '*') {
      ++at;
    } else {
      symbols += absl::ascii_tolower(static_cast<unsigned char>(c));
    }
  }
  return symbols;
}

// Rounds to 15 significant digits, which removes the error of binary fractions.
std::string decimal_text(double number) {
  char text[400];
  const char* end = std::to_chars(text, std::end(text), number, std::chars_format::general, 15).ptr;
  std::from_chars(text, end, number);
  return {text, std::to_chars(text, std::end(text), number + 0.0, std::chars_format::fixed).ptr};
}

}  // namespace

NumberFormat number_format(int id, std::string_view code) {
  using Kind = NumberFormat::Kind;
  if (code.empty()) {
    if (id == 9 || id == 10) return {Kind::kPercent};
    const bool date = (id >= 14 && id <= 22) || (id >= 27 && id <= 36) ||
                      (id >= 45 && id <= 58 && id != 48 && id != 49);
    return {date ? Kind::kDate : Kind::kNumber};
  }
  const std::string symbols = format_symbols(code);
  const auto has = [&](const char* any) { return symbols.find_first_of(any) != std::string::npos; };
  if (has("%")) return {Kind::kPercent};
  if (has("dmyh") && !has("0#") && symbols != "standard") return {Kind::kDate};
  if (symbols.find_first_not_of("0-") != std::string::npos) return {};
  return {.digits = std::min<size_t>(std::ranges::count(symbols, '0'), 20)};
}

std::optional<std::string> number_text(std::string_view value, NumberFormat format,
                                       bool dates_from_1904) {
  double number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc() || end != value.data() + value.size() || !std::isfinite(number * 100))
    return std::nullopt;
  if (format.kind == NumberFormat::Kind::kPercent) return decimal_text(number * 100) + "%";
  if (format.kind == NumberFormat::Kind::kDate && number >= 0 && number <= kLastDateSerial) {
    // The 1900 system counts 29 February 1900, which did not exist.
    const absl::CivilDay epoch = dates_from_1904 ? absl::CivilDay(1904, 1, 1)
                                                 : absl::CivilDay(1899, 12, number < 61 ? 31 : 30);
    return absl::FormatCivilTime(epoch + static_cast<int64_t>(number));
  }
  std::string text = decimal_text(number);
  if (text.size() < format.digits && std::ranges::all_of(text, absl::ascii_isdigit))
    text.insert(0, format.digits - text.size(), '0');
  return text;
}

std::string unescape_cell(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    unsigned code = 0;
    const bool escape = text.size() >= 7 && text.starts_with("_x00") && text[6] == '_' &&
                        std::from_chars(&text[4], &text[6], code, 16).ptr == &text[6] &&
                        code < 0x80;
    if (!escape || code != 0) result += escape ? static_cast<char>(code) : text.front();
    text.remove_prefix(escape ? 7 : 1);
  }
  return result;
}

}  // namespace bookstore::spreadsheet
