#include "spreadsheet/cell_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/time/civil_time.h"

namespace bookstore::spreadsheet {
namespace {

constexpr double kLastDateSerial = 2'958'465;  // 9999-12-31.

constexpr size_t kUnitBytesMax = 16;
constexpr int kDecimalsMax = 15;

struct FormatParts {
  std::string symbols;  // In lowercase.
  std::string unit;     // The literal text, without spaces.
};

// Splits the section of a format code that applies to positive numbers.
FormatParts format_parts(std::string_view code) {
  FormatParts parts;
  for (size_t at = 0; at < code.size() && code[at] != ';'; ++at) {
    const char c = code[at];
    if (c == '"' || c == '[') {
      const size_t end = std::min(code.find(c == '"' ? '"' : ']', at + 1), code.size());
      const std::string_view text = code.substr(at + 1, end - at - 1);
      if (c == '"') parts.unit += text;
      if (c == '[' && text.starts_with('$')) parts.unit += text.substr(1, text.find('-') - 1);
      at = end;
    } else if (c == '\\') {
      parts.unit += code.substr(++at, 1);
    } else if (c == '_' || c == '*') {
      ++at;  // The next character is padding, with its UTF-8 continuation bytes.
      while (at + 1 < code.size() && (code[at + 1] & 0xC0) == 0x80) ++at;
    } else if (c == '$' || (c & 0x80) != 0) {
      parts.unit += c;
    } else {
      parts.symbols += absl::ascii_tolower(static_cast<unsigned char>(c));
    }
  }
  std::erase_if(parts.unit, [](char c) { return c == ' ' || c == '-'; });
  if (parts.unit.size() > kUnitBytesMax) parts.unit.clear();
  return parts;
}

// Rounds to 15 significant digits, which removes the error of binary fractions.
std::string decimal_text(double number) {
  char text[400];
  const char* end = std::to_chars(text, std::end(text), number, std::chars_format::general, 15).ptr;
  std::from_chars(text, end, number);
  return {text, std::to_chars(text, std::end(text), number + 0.0, std::chars_format::fixed).ptr};
}

// Rounds halves away from zero, as a spreadsheet does, also if the binary fraction is just below.
double rounded(double number, int decimals) {
  const double scale = std::pow(10, decimals), scaled = number * scale;
  return std::abs(scaled) < 1e12 ? std::round(scaled * (1 + 1e-15)) / scale : number;
}

}  // namespace

NumberFormat number_format(int id, std::string_view code) {
  using Kind = NumberFormat::Kind;
  if (code.empty()) {
    if (id == 9 || id == 10) return {Kind::kPercent};
    const bool date = (id >= 14 && id <= 22) || (id >= 27 && id <= 36) ||
                      (id >= 45 && id <= 58 && id != 48 && id != 49);
    const bool cents =
        id == 2 || id == 4 || id == 7 || id == 8 || id == 39 || id == 40 || id == 43 || id == 44;
    return {.kind = date ? Kind::kDate : Kind::kNumber, .decimals = cents ? 2 : 0};
  }
  const FormatParts parts = format_parts(code);
  const std::string& symbols = parts.symbols;
  const auto has = [&](const char* any) { return symbols.find_first_of(any) != std::string::npos; };
  if (has("%")) return {Kind::kPercent};
  if (has("dmyh") && !has("0#") && symbols != "standard") return {Kind::kDate};
  NumberFormat format{.unit = parts.unit};
  if (symbols.find_first_not_of("0-") == std::string::npos)
    format.digits = std::min<size_t>(std::ranges::count(symbols, '0'), 20);
  for (const char c : symbols.substr(std::min(symbols.find('.'), symbols.size())))
    if ((c == '0' || c == '#') && format.decimals < kDecimalsMax) ++format.decimals;
  return format;
}

std::optional<std::string> number_text(std::string_view value, const NumberFormat& format,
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
  // Fewer decimals would hide part of an exact price.
  std::string text = decimal_text(format.decimals >= 2 ? rounded(number, format.decimals) : number);
  if (text.size() < format.digits && std::ranges::all_of(text, absl::ascii_isdigit))
    text.insert(0, format.digits - text.size(), '0');
  return format.unit.empty() ? text : format.unit + " " + text;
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
