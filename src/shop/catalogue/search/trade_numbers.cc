#include "catalogue/search/trade_numbers.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/isbn.h"
#include "ids/ids.h"

namespace bookstore::catalogue {
namespace {

constexpr size_t kUpcDigits = 12, kEanDigits = 13, kGtinDigits = 14, kIssnSize = 8, kSbnSize = 9;

// What the keys 0 to 9 produce without Shift in the French, Belgian and Czech layouts.
constexpr std::u32string_view kDigitRows[] = {U"à&é\"'(-è_ç", U"à&é\"'(§è!ç", U"é+ěščřžýáí"};
// Longer labels precede their prefixes.
constexpr std::string_view kNumberLabels[] = {"asin",    "barcode", "ean-13", "ean13", "ean",
                                              "gtin-13", "gtin-14", "gtin",   "isbn",  "issn",
                                              "sbn",     "sku",     "upc-a",  "upc"};

void add_distinct(std::vector<std::string>& values, std::string value) {
  if (!value.empty() && std::ranges::find(values, value) == values.end())
    values.push_back(std::move(value));
}

bool has_only_digits(std::string_view text) {
  return std::ranges::all_of(text, base::is_digit);
}

std::string with_gs1_check_digit(std::string digits) {
  int sum = 0;
  for (size_t at = 0; at < digits.size(); ++at)
    sum += (digits[at] - '0') * ((digits.size() - at) % 2 == 1 ? 3 : 1);
  return digits + static_cast<char>('0' + (10 - sum % 10) % 10);
}

// Appends the check character of ISO 3297 to seven digits.
std::string with_issn_check_digit(const std::string& digits) {
  int sum = 0;
  for (size_t at = 0; at < digits.size(); ++at)
    sum += (digits[at] - '0') * static_cast<int>(kIssnSize - at);
  return digits + "0123456789x"[(11 - sum % 11) % 11];
}

std::optional<std::string> digits_of_other_layout(std::string_view query) {
  const std::u32string characters = base::utf8::decode(query);
  if (characters.size() < kUpcDigits) return std::nullopt;
  for (const std::u32string_view row : kDigitRows) {
    if (characters.find_first_not_of(row) != characters.npos) continue;
    std::string digits;
    for (const char32_t character : characters)
      digits += static_cast<char>('0' + row.find(character));
    return digits;
  }
  return std::nullopt;
}

// Removes a label such as "upc:" from lowercase `text`. Returns the label, or "" if there is none.
std::string_view take_label(std::string& text) {
  for (const std::string_view label : kNumberLabels) {
    if (!text.starts_with(label)) continue;
    const size_t value = text.find_first_not_of(" :#-", label.size());
    if (value == text.npos || (value == label.size() && !base::is_digit(text[value]))) continue;
    text.erase(0, value);
    return label;
  }
  return "";
}

// Returns the letters and digits of the part of lowercase `text` that holds the number.
std::string compact_number(std::string text) {
  if (const size_t gtin = text.find("/01/"); gtin != text.npos && text.starts_with("http")) {
    text = text.substr(gtin + 4, text.find_first_of("/?#", gtin + 4) - gtin - 4);
  } else if (const size_t doi = text.find("10.97");
             doi != text.npos && text.find('/', doi) != text.npos) {
    text.erase(0, doi + 3);
  }
  std::erase_if(text, [](unsigned char byte) { return byte < 0x80 && !absl::ascii_isalnum(byte); });
  return text;
}

// Adds the GTIN of `size` digits at the start of `digits`, if it is valid.
void add_gtin(std::string_view digits, size_t size, TradeNumbers& numbers) {
  std::string gtin(digits.substr(0, size));
  if (gtin.size() != size || !has_only_digits(gtin) ||
      with_gs1_check_digit(gtin.substr(0, size - 1)) != gtin)
    return;
  numbers.certain = true;
  add_distinct(numbers.codes, gtin);
  // The first digit of a GTIN-14 is the packaging level, such as a carton of the book.
  if (size == kGtinDigits) gtin = with_gs1_check_digit(gtin.substr(1, kEanDigits - 1));
  add_distinct(numbers.codes, gtin);
  if (gtin.size() == kEanDigits && gtin.starts_with("977"))
    add_distinct(numbers.codes, with_issn_check_digit(gtin.substr(3, kIssnSize - 1)));
}

// The length can be ambiguous: 14 digits are a GTIN-14 or a UPC with an add-on.
void add_gtins(std::string_view code, TradeNumbers& numbers) {
  if (code.starts_with("01")) add_gtin(code.substr(2), kGtinDigits, numbers);
  if (!has_only_digits(code)) return;
  if (code.size() == kGtinDigits) add_gtin(code, kGtinDigits, numbers);
  for (const size_t size : {kEanDigits, kUpcDigits}) {
    if (code.size() == size || code.size() == size + 2 || code.size() == size + 5)
      add_gtin(code, size, numbers);
  }
}

// Without a label, an ISSN is not certain, because a range of years can have a valid check digit.
void add_issn(const std::string& code, bool labelled, TradeNumbers& numbers) {
  const std::string digits = code.substr(0, kIssnSize - 1);
  if (code.size() != kIssnSize || !has_only_digits(digits) || with_issn_check_digit(digits) != code)
    return;
  numbers.certain |= labelled;
  add_distinct(numbers.codes, with_gs1_check_digit("977" + digits + "00"));
}

void add_isbn(std::string_view text, bool certain, TradeNumbers& numbers) {
  auto isbn = read_isbn(text);
  if (!isbn) return;
  numbers.certain |= certain;
  add_distinct(numbers.codes, *std::move(isbn));
}

}  // namespace

TradeNumbers read_trade_numbers(std::string_view query) {
  std::string text = digits_of_other_layout(query).value_or(base::clean_code(query));
  if (text.size() > 3 && text[0] == ']') text.erase(0, 3);
  if (text.size() > 2 && text.front() == '*' && text.back() == '*')  // Code 39.
    text = text.substr(1, text.size() - 2);
  TradeNumbers numbers;
  if (ids::valid_book_id(text)) numbers.ids.push_back(text);
  if (std::ranges::none_of(text, base::is_digit)) {
    if (text.find(' ') == text.npos) add_distinct(numbers.codes, text);
    return numbers;
  }
  if (!numbers.ids.empty()) {  // Some symbologies have only capitals, and Caps Lock inverts them.
    add_distinct(numbers.ids, absl::AsciiStrToLower(text));
    add_distinct(numbers.ids, absl::AsciiStrToUpper(text));
  }
  add_distinct(numbers.codes, text);
  add_isbn(text, true, numbers);

  absl::AsciiStrToLower(&text);
  const std::string_view label = take_label(text);
  std::string code = compact_number(text);
  add_distinct(numbers.codes, code);
  if (code.size() > kUpcDigits && !base::is_digit(code[0])) code.erase(0, 1);
  add_gtins(code, numbers);
  // A text search for a mistyped ISBN would return only unrelated books.
  numbers.certain |= code.size() == kEanDigits && has_only_digits(code) &&
                     (code.starts_with("978") || code.starts_with("979"));
  add_issn(code, label == "issn", numbers);
  if (label == "sbn") add_isbn(code, true, numbers);
  // Paperbacks print a price after the SBN or ISBN-10, as in "345-24223-8-595".
  const size_t dash = text.rfind('-');
  if (!numbers.certain && dash != text.npos && dash >= kSbnSize)
    add_isbn(std::string_view(text).substr(0, dash), !label.empty(), numbers);
  return numbers;
}

}  // namespace bookstore::catalogue
