#include "catalogue/import/book_fields.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <sstream>

#include "base/ids.h"
#include "base/text/clean_text.h"
#include "catalogue/import/printable.h"
#include "catalogue/isbn.h"
#include "catalogue/language.h"
#include "catalogue/price.h"

namespace bookstore::catalogue {
namespace {

// Size limits. No real book reaches them, and downstream code relies on them.
constexpr size_t kTitleBytesMax = 500;
constexpr size_t kListItemsMax = 50;
constexpr size_t kListItemBytesMax = 200;
constexpr size_t kDescriptionBytesMax = 8'000;
constexpr int64_t kStockMax = 1'000'000'000;
constexpr size_t kUrlBytesMax = 2'000;

// Removes the wrappers that force a spreadsheet to treat a number as text: ="0123" and '0123.
std::string strip_text_marker(std::string_view text) {
  std::string code = base::clean_code(text);
  if (code.size() >= 3 && code.starts_with("=\"") && code.ends_with('"'))
    code = base::clean_code(std::string_view(code).substr(2, code.size() - 3));
  if (code.starts_with('\'')) code = base::clean_code(std::string_view(code).substr(1));
  return code;
}

// Parses an integer in [min, max]. Accepts zero decimals ("7.0", "7,00"), which some programs add.
std::optional<int64_t> whole_number(const std::string& field, int64_t min, int64_t max) {
  const std::string code = strip_text_marker(field);
  std::string_view text = code;
  for (const std::string_view zero_decimals : {".0", ".00", ",0", ",00"}) {
    if (!text.ends_with(zero_decimals) || text.size() == zero_decimals.size()) continue;
    text.remove_suffix(zero_decimals.size());
    break;
  }
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  if (value < min || value > max) return std::nullopt;
  return value;
}

// Returns true if `code` is empty or a common placeholder for a missing value, such as "n/a".
bool is_missing_value(const std::string& code) {
  std::string lower;
  for (const char c : code) lower += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  for (const std::string_view word : {"", "-", "--", "?", "n/a", "#n/a", "na", "none", "null"})
    if (lower == word) return true;
  return false;
}

// Extracts the year from text with exactly one group of four digits, e.g. "c2001" or "01.03.2001".
std::optional<int64_t> extract_year(const std::string& text) {
  const bool decimal =
      text.find_first_not_of("0123456789.,") == std::string::npos &&
      std::count_if(text.begin(), text.end(), [](char c) { return c == '.' || c == ','; }) == 1;
  if (decimal) return std::nullopt;  // 1954.5
  std::optional<int64_t> year;
  for (size_t at = 0; at < text.size();) {
    size_t end = at;
    while (end < text.size() && text[end] >= '0' && text[end] <= '9') ++end;
    if (end - at == 4) {
      if (year) return std::nullopt;
      year = std::stoi(text.substr(at, 4));
    }
    at = end + 1;
  }
  return year && *year >= 1'000 && *year <= 2'200 ? year : std::nullopt;
}

// Returns true for scientific notation ("9.78E+12"), in which a spreadsheet has dropped digits.
bool is_scientific_notation(std::string_view text) {
  const size_t e = text.find_first_of("eE");
  if (e == std::string_view::npos || e == 0 || e + 1 >= text.size()) return false;
  return text.substr(0, e).find_first_not_of("0123456789.,") == std::string_view::npos &&
         text.substr(e + 1).find_first_not_of("+0123456789") == std::string_view::npos;
}

// Splits `text` at ';' and drops empty items. Returns nullopt if an item is too long or there are
// too many.
std::optional<std::vector<std::string>> read_list(std::string_view text) {
  std::vector<std::string> items;
  while (!text.empty()) {
    const size_t end = text.find(';');
    std::string item = base::clean_text(text.substr(0, end));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (item.empty()) continue;
    if (item.size() > kListItemBytesMax || items.size() == kListItemsMax) return std::nullopt;
    items.push_back(std::move(item));
  }
  return items;
}

// Normalizes each line, collapses runs of empty lines into one and trims them at both ends.
std::string clean_paragraphs(std::string_view text) {
  std::string cleaned;
  bool gap = false;
  while (!text.empty()) {
    const size_t end = text.find_first_of("\r\n");
    const std::string line = base::clean_text(text.substr(0, end));
    const size_t ending = text.substr(std::min(end, text.size())).starts_with("\r\n") ? 2 : 1;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + ending);
    if (line.empty()) {
      gap = true;
      continue;
    }
    if (!cleaned.empty()) cleaned += gap ? "\n\n" : "\n";
    cleaned += line;
    gap = false;
  }
  return cleaned;
}

std::string set_id(const std::string& text, BookRow& row) {
  row.book.id = strip_text_marker(text);
  if (is_scientific_notation(row.book.id))
    return "a spreadsheet rounded this number to " + row.book.id;
  return base::valid_book_id(row.book.id) ? "" : "is 1 to 64 characters of A-Z a-z 0-9 _ . -";
}

std::string set_isbn13(const std::string& text, BookRow& row) {
  const std::string code = strip_text_marker(text);
  if (is_missing_value(code)) return "";
  if (is_scientific_notation(code)) {
    return "a spreadsheet rounded this number to " + code +
           "; format the column as text and export again";
  }
  row.book.isbn13 = read_isbn(code);
  // Restores leading zeros that a spreadsheet may have dropped. The check digit verifies the
  // result.
  const bool digits = code.find_first_not_of("0123456789Xx") == std::string::npos;
  if (!row.book.isbn13 && digits && code.size() < 10 && code.size() >= 7)
    row.book.isbn13 = read_isbn(std::string(10 - code.size(), '0') + code);
  return row.book.isbn13 ? "" : "is not a valid ISBN; check its 10 or 13 digits for typos";
}

// Accepts an empty title because the book may already exist. missing_required_fields()
// (book_merge.h) checks the required fields after the merge.
std::string set_title(const std::string& text, BookRow& row) {
  row.book.title = base::clean_text(text);
  return row.book.title.size() <= kTitleBytesMax ? "" : "is at most 500 bytes";
}

// Returns true for abbreviations such as "Hrsg." or "ed.", but not for initials ("K.", "J.R.R.").
bool is_abbreviation(std::string_view word) {
  const size_t before = word.find_last_of('.', word.size() - 2);
  const size_t letters = word.size() - 1 - (before == std::string_view::npos ? 0 : before + 1);
  return word.size() > 2 && word.ends_with('.') && letters > 1;
}

bool has_abbreviation(const std::string& name) {
  std::istringstream words(name);
  for (std::string word; words >> word;)
    if (is_abbreviation(word)) return true;
  return false;
}

// Converts "Mann, Thomas" to "Thomas Mann". Applies only if one side is a single word or the name
// ends in an initial ("García Márquez, Gabriel", "Le Guin, Ursula K."). Leaves unchanged any text
// that could be two people, and names with a suffix or abbreviation ("Davis, Jr.", "Verlag,
// Hrsg.").
std::string given_name_first(const std::string& name) {
  const size_t comma = name.find(", ");
  if (comma == std::string::npos || comma == 0 || name.find(',', comma + 1) != std::string::npos)
    return name;
  const std::string last = name.substr(0, comma), first = name.substr(comma + 2);
  static constexpr std::array kSuffixes = {"Jr",  "Sr",  "II",   "III", "IV",
                                           "Inc", "Ltd", "GmbH", "PhD", "MD"};
  const bool suffix = std::find(kSuffixes.begin(), kSuffixes.end(), first) != kSuffixes.end();
  const bool one_word = last.find(' ') == std::string::npos || first.find(' ') == std::string::npos;
  if (first.empty() || suffix || has_abbreviation(name) || !(one_word || first.ends_with('.')))
    return name;
  return first + " " + last;
}

// Splits "Goscinny, René / Uderzo, Albert" or "Neil Gaiman & Terry Pratchett" into authors,
// provided that every part has at least two words.
std::vector<std::string> split_authors(const std::string& item) {
  for (const std::string_view separator : {" / ", "/", " & ", " und ", " and ", " et "}) {
    if (item.find(separator) == std::string::npos) continue;
    std::vector<std::string> people;
    for (size_t at = 0; at <= item.size();) {
      const size_t end = std::min(item.find(separator, at), item.size());
      people.push_back(base::clean_text(std::string_view(item).substr(at, end - at)));
      at = end + separator.size();
    }
    const bool all_full_names =
        std::all_of(people.begin(), people.end(),
                    [](const std::string& name) { return name.find(' ') != std::string::npos; });
    if (all_full_names) return people;
  }
  return {item};
}

std::string set_authors(const std::string& text, BookRow& row) {
  auto list = read_list(text);
  if (!list) return "is at most 50 names, separated by ';'";
  row.book.authors.clear();
  for (const std::string& item : *list)
    for (const std::string& name : split_authors(item))
      row.book.authors.push_back(given_name_first(name));
  if (row.book.authors.size() > kListItemsMax) return "is at most 50 names, separated by ';'";
  return "";
}

std::string set_subjects(const std::string& text, BookRow& row) {
  auto list = read_list(text);
  if (!list) return "is at most 50 subjects, separated by ';'";
  row.book.subjects = std::move(*list);
  return "";
}

std::string set_year(const std::string& text, BookRow& row) {
  const std::string code = strip_text_marker(text);
  if (is_missing_value(code) || code == "0") return "";  // There is no year 0.
  if (code.size() == 2 && whole_number(code, 0, 99)) return "is a year with four digits";
  auto year = whole_number(code, -4000, 2200);
  if (!year) year = extract_year(code);
  if (!year) return "is a whole number from -4000 to 2200, or empty";
  row.book.year = static_cast<int32_t>(*year);
  return "";
}

std::string set_language(const std::string& text, BookRow& row) {
  if (is_missing_value(base::clean_code(text))) return "";
  const auto code = language_code(text);
  if (!code) return "is a language such as en, eng or English";
  row.book.language = *code;
  return "";
}

std::string set_description(const std::string& text, BookRow& row) {
  row.book.description = clean_paragraphs(text);
  return row.book.description.size() <= kDescriptionBytesMax ? "" : "is at most 8000 bytes";
}

std::string set_currency(const std::string& text, BookRow& row) {
  if (base::clean_code(text).empty()) return "";  // The price may include the currency.
  const auto code = read_currency(text);
  if (!code) return "is a currency code (ISO 4217) such as EUR";
  row.book.price.currency = *code;
  return "";
}

std::string set_price_minor(const std::string& text, BookRow& row) {
  if (is_missing_value(base::clean_code(text))) return "";
  const auto price = whole_number(text, 1, kPriceMinorMax);
  row.book.price.minor = price.value_or(0);
  return price ? "" : "is a whole number of minor units from 1 to 100000000 (1250 for 12.50)";
}

std::string set_price(const std::string& text, BookRow& row) {
  if (is_missing_value(base::clean_code(text))) return "";
  auto price = read_price(text, row.book.price.currency);
  if (auto* error = std::get_if<std::string>(&price)) return std::move(*error);
  row.book.price = std::get<base::Money>(std::move(price));
  const bool in_range = row.book.price.minor >= 1 && row.book.price.minor <= kPriceMinorMax;
  if (in_range) return "";
  return "is more than 0 and at most " +
         base::format_money({row.book.price.currency, kPriceMinorMax});
}

std::string set_stock(const std::string& text, BookRow& row) {
  if (is_missing_value(base::clean_code(text))) return "";
  row.stock = whole_number(text, 0, kStockMax);
  return row.stock ? "" : "is a whole number of copies from 0 to 1000000000, or empty";
}

// Checks only the URL syntax. The image is downloaded later, and a failure does not affect the
// book.
std::string set_cover(const std::string& text, BookRow& row) {
  const std::string url = base::clean_code(text);
  if (is_missing_value(url)) return "";
  const bool is_http = url.starts_with("https://") || url.starts_with("http://");
  if (!is_http || url.size() > kUrlBytesMax || url.find(' ') != std::string::npos)
    return "must be a URL that starts with https:// or http://, or empty";
  row.cover_url = url;
  return "";
}

}  // namespace

std::string read_field(Column column, const std::string& text, BookRow& row) {
  using FieldSetter = std::string (*)(const std::string&, BookRow&);
  static constexpr FieldSetter kSetters[] = {
      set_id,       set_isbn13,   set_title,       set_authors,  set_year,
      set_language, set_subjects, set_description, set_currency, set_price_minor,
      set_price,    set_stock,    set_cover};
  static_assert(std::size(kSetters) == kColumnKinds);
  // Allows tabs and line breaks, which are normalized later, but no other control characters.
  std::string visible = text;
  std::replace_if(
      visible.begin(), visible.end(), [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
  if (!printable(visible)) return "contains control characters or invalid UTF-8";
  return kSetters[static_cast<size_t>(column)](text, row);
}

}  // namespace bookstore::catalogue
