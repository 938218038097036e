#include "catalogue/tables/cells.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/import/book_validation.h"
#include "ids/ids.h"

namespace bookstore::catalogue::tables {
namespace {

constexpr size_t kExcerptBytesMax = 200;
constexpr size_t kSlugBytesMax = 40;
constexpr std::string_view kDigits = "0123456789";

bool needs_guard(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of('\''), text.size()));
  if (text.empty()) return false;
  if (std::string_view("=+-@").find(text[0]) != std::string_view::npos) return true;
  return text.size() > 1 && text[0] == '0' && text.find_first_not_of(kDigits) == text.npos;
}

std::vector<std::string> digit_groups(std::string_view text) {
  std::vector<std::string> groups;
  for (size_t at = text.find_first_of(kDigits); at != text.npos;) {
    const size_t end = text.find_first_not_of(kDigits, at);
    groups.emplace_back(text.substr(at, end - at));
    at = text.find_first_of(kDigits, end);
  }
  return groups;
}

void add_day(const std::string& year, const std::string& month, const std::string& day,
             std::vector<base::WallMs>& days) {
  if (year.size() != 4 || year[0] == '0' || month.size() > 2 || day.size() > 2) return;
  const auto date = std::chrono::year(std::stoi(year)) / std::stoi(month) / std::stoi(day);
  if (!date.ok()) return;
  const std::chrono::milliseconds start = std::chrono::sys_days(date).time_since_epoch();
  if (days.empty() || days[0] != start.count()) days.push_back(start.count());
}

}  // namespace

bool is_blank(std::string_view text) {
  const auto visible = [](char c) { return c > ' ' && c < '\x7F'; };
  return std::none_of(text.begin(), text.end(), visible) && base::clean_code(text).empty();
}

bool is_placeholder(std::string_view text) {
  if (text.starts_with("gid://")) return true;  // A reference into Shopify's database.
  if (text.size() > 12) return false;
  const std::string code = absl::AsciiStrToLower(code_of(text));
  for (const char* word :
       {"", "-", "--", "?", "[]", "n/a", "#n/a", "na", "nan", "none", "null", "\\n"})
    if (code == word) return true;
  return false;
}

std::string excerpt(std::string_view text) {
  std::string line;
  for (const char32_t code :
       base::utf8::decode(base::clean_text(text.substr(0, 4 * kExcerptBytesMax)))) {
    if (line.size() >= kExcerptBytesMax) return line + "…";
    const bool control = code < 0x20 || (code >= 0x7F && code < 0xA0);
    base::utf8::append(control ? base::utf8::kReplacementCharacter : code, line);
  }
  return line;
}

std::string guard(std::string_view text) {
  return (needs_guard(text) ? "'" : "") + std::string(text);
}

std::string_view unguard(std::string_view text) {
  return text.starts_with('\'') && needs_guard(text) ? text.substr(1) : text;
}

std::string code_of(std::string_view text) {
  std::string code = base::clean_code(text);
  if (code.size() >= 3 && code.starts_with("=\"") && code.ends_with('"'))
    code = base::clean_code(std::string_view(code).substr(2, code.size() - 3));
  if (code.starts_with('\'')) code = base::clean_code(std::string_view(code).substr(1));
  return code;
}

std::optional<int64_t> whole_number(std::string_view text) {
  const std::string code = code_of(text);
  int64_t value = 0;
  const auto [end, error] = std::from_chars(code.data(), code.data() + code.size(), value);
  if (error != std::errc{}) return std::nullopt;
  const std::string_view rest(end, code.data() + code.size());
  // Three zeros could also be a group of thousands.
  const bool zero_decimals = rest.size() >= 2 && rest.size() != 4 &&
                             (rest[0] == '.' || rest[0] == ',') &&
                             rest.find_first_not_of('0', 1) == rest.npos;
  return rest.empty() || zero_decimals ? std::optional(value) : std::nullopt;
}

bool is_scientific_notation(std::string_view code) {
  const size_t e = code.find_first_of("eE");
  if (e == code.npos || e == 0 || e + 1 >= code.size()) return false;
  return code.substr(0, e).find_first_not_of("0123456789.,") == code.npos &&
         code.substr(e + 1).find_first_not_of("+0123456789") == code.npos &&
         code.find_first_of("+.,") != code.npos;  // "12E4" is a plausible SKU.
}

bool valid_gtin(std::string_view code) {
  if (code.size() != 8 && (code.size() < 12 || code.size() > 14)) return false;
  if (code.find_first_not_of(kDigits) != code.npos) return false;
  int sum = 0;
  for (size_t at = 0; at < code.size(); ++at)
    sum += (code[at] - '0') * ((code.size() - at) % 2 == 0 ? 3 : 1);
  return sum % 10 == 0;
}

std::string id_from(std::string_view code) {
  if (ids::valid_book_id(code)) return std::string(code);
  std::string slug;
  uint64_t hash = 0xCBF29CE484222325;
  for (const char c : code) {
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001B3;
    if (slug.size() >= kSlugBytesMax) continue;
    if (absl::ascii_isalnum(static_cast<unsigned char>(c))) {
      slug += c;
    } else if (!slug.empty() && !slug.ends_with('-')) {
      slug += '-';
    }
  }
  return absl::StrFormat("%s%s%016x", slug, slug.empty() || slug.ends_with('-') ? "" : "-", hash);
}

std::vector<std::string> split_items(std::string_view text, std::string_view separators) {
  std::vector<std::string> items;
  size_t start = 0, depth = 0;
  // The limit bounds the work for a hostile cell. validate() reports that the list is too long.
  for (size_t at = 0; at <= text.size() && items.size() < 4 * kListItemsMax; ++at) {
    if (at < text.size()) {
      if (text[at] == '(' || text[at] == '[') ++depth;
      if ((text[at] == ')' || text[at] == ']') && depth > 0) --depth;
      if (depth > 0 || separators.find(text[at]) == separators.npos) continue;
    }
    std::string item = base::clean_text(text.substr(start, at - start));
    if (!item.empty()) items.push_back(std::move(item));
    start = at + 1;
  }
  return items;
}

std::string without_list_notation(std::string_view text) {
  const auto is_quote = [](char c) { return c == '\'' || c == '"'; };
  if (text.size() < 4 || text[0] != '[' || text.back() != ']' || !is_quote(text[1]) ||
      !is_quote(text[text.size() - 2]))
    return std::string(text);
  return absl::StrReplaceAll(
      std::string(text.substr(2, text.size() - 4)),
      {{"', '", ";"}, {"\", \"", ";"}, {"', \"", ";"}, {"\", '", ";"}, {"\",\"", ";"}});
}

std::optional<int32_t> read_year(std::string_view text) {
  const std::string code = code_of(text);
  if (const auto year = whole_number(code); year && code.size() != 8) {
    const bool abbreviated = code.size() == 2 && *year > 0;
    if (abbreviated || *year == 0 || *year < kYearMin || *year > kYearMax) return std::nullopt;
    return static_cast<int32_t>(*year);
  }
  if (const auto days = possible_days(code); !days.empty())
    return base::civil_from_wall(days[0]).year;
  const std::vector<std::string> groups = digit_groups(code);
  if (groups.size() == 2 && groups[0].size() == 4 && code.size() > 4 && code[4] == '.')
    return std::nullopt;  // 1954.5
  std::optional<int32_t> year;
  for (const std::string& group : groups) {
    if (group.size() != 4) continue;
    if (year) return std::nullopt;
    year = std::stoi(group);
  }
  return year && *year >= 1'000 && *year <= kYearMax ? year : std::nullopt;
}

std::vector<base::WallMs> possible_days(std::string_view text) {
  const std::string code = code_of(text);
  const std::vector<std::string> groups = digit_groups(code);
  std::vector<base::WallMs> days;
  if (groups.size() == 1 && groups[0].size() == 8)
    add_day(groups[0].substr(0, 4), groups[0].substr(4, 2), groups[0].substr(6), days);
  if (groups.size() < 3 || code.find_first_not_of("0123456789-./") < 8) return days;
  add_day(groups[0], groups[1], groups[2], days);
  add_day(groups[2], groups[1], groups[0], days);
  if (code.find('.') > 2) add_day(groups[2], groups[0], groups[1], days);
  return days;
}

std::string read_date(std::string_view text) {
  const auto days = possible_days(text);
  if (days.size() == 1) {
    const base::CivilTime day = base::civil_from_wall(days[0]);
    return absl::StrFormat("%04d-%02d-%02d", day.year, day.month, day.day);
  }
  const auto year = read_year(text);
  if (!year || *year < 1'000) return "";
  const std::string code = code_of(text);
  const bool has_month = code.size() == 7 && code[4] == '-' && code.substr(5) >= "01" &&
                         code.substr(5) <= "12" && base::is_digit(code[6]);
  return has_month ? code : std::to_string(*year);
}

}  // namespace bookstore::catalogue::tables
