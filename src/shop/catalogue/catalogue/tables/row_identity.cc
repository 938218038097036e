// Reads the ISBN, the barcodes and the id of a row.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "catalogue/book_names.h"
#include "catalogue/import/printable.h"
#include "catalogue/isbn.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/row.h"

namespace bookstore::catalogue::tables {
namespace {

struct TradeNumber {
  enum Kind { kNone, kIsbn, kBarcode, kDamaged } kind = kNone;
  std::string text = {};  // The number, or the reason why it is damaged.
};

TradeNumber rounded_number(const std::string& code) {
  return {TradeNumber::kDamaged, "a spreadsheet rounded this number to " + excerpt(code) +
                                     "; format the column as text and export again"};
}

// Returns true for an ASIN or an ISSN, which dealers also keep in the ISBN column.
bool is_other_number(const std::string& code) {
  return (code.size() == 10 && code.starts_with("B0")) ||
         (code.size() == 9 && code.find('-') == 4 && code.rfind('-') == 4);
}

TradeNumber classify_number(const std::string& code, bool isbn_column) {
  if (is_scientific_notation(code)) return rounded_number(code);
  std::string digits = absl::StrReplaceAll(code, {{"-", ""}, {" ", ""}});
  if (digits.find_first_not_of('0') == digits.npos || digits == "9999999999999") return {};
  const bool numeric = digits.find_first_not_of("0123456789Xx") == digits.npos;
  if (digits.size() == 14 && digits.starts_with("097")) digits.erase(0, 1);  // GTIN-14
  const bool bookland = numeric && (digits.starts_with("978") || digits.starts_with("979"));
  if (bookland && (digits.size() == 15 || digits.size() == 18)) digits.resize(13);  // Add-on
  if (bookland && digits.size() == 13 && digits.ends_with("0000000")) return rounded_number(code);
  if (is_other_number(code)) return {TradeNumber::kBarcode, code};
  // A spreadsheet drops leading zeros. The check digit verifies the result.
  if (isbn_column && numeric && digits.size() >= 7 && digits.size() < 10) {
    if (const auto isbn = read_isbn(std::string(10 - digits.size(), '0') + digits))
      return {TradeNumber::kIsbn, *isbn};
  }
  if (isbn_column || digits.size() >= 10) {
    if (const auto isbn = read_isbn(numeric ? digits : code)) return {TradeNumber::kIsbn, *isbn};
  }
  const bool mistyped = isbn_column ? bookland || digits.size() < 12 || !valid_gtin(digits)
                                    : bookland && digits.size() == 13;
  if (!mistyped) return {TradeNumber::kBarcode, numeric ? digits : code};
  return {TradeNumber::kDamaged, "is not a valid ISBN; check its 10 or 13 digits for typos"};
}

std::vector<TradeNumber> numbers_in(std::string_view cell, bool isbn_column, Row& row) {
  std::string code = code_of(without_list_notation(cell));
  if (isbn_column && std::ranges::none_of(code, base::is_digit)) {
    row.warn("isbn13", "\"" + excerpt(code) + "\" is not an ISBN and was ignored");
    return {};
  }
  if (code.starts_with('[') && code.ends_with(']')) code = code.substr(1, code.size() - 2);
  std::vector<TradeNumber> numbers;
  const bool one_number = is_scientific_notation(code) || whole_number(code).has_value();
  if (whole_number(code)) code = code.substr(0, code.find_first_of(".,"));
  for (const std::string& item : split_items(code, one_number ? "" : ",;|"))
    numbers.push_back(classify_number(code_of(item), isbn_column));
  return numbers;
}

// Returns the text that identifies a row without an SKU in its program, or an empty string.
std::string program_key(const Row& row) {
  if (row.cells.has(Column::kRecordId))
    return row.layout.id_prefix + code_of(row.cells.first(Column::kRecordId));
  std::string key = code_of(row.cells.first(Column::kHandle));
  if (key.empty()) return key;
  for (const std::string_view option : row.cells.all(Column::kOptionValue))
    if (row.layout.word("default_variant", option).empty()) key += " " + code_of(option);
  return key;
}

// The space makes id_from() append a hash, which keeps the id apart from any SKU.
std::string descriptive_key(const Book& book) {
  return book.title + " / " + absl::StrJoin(book.authors, ";") + "/" +
         std::string(name_of(book.binding)) + "/" + std::string(name_of(book.condition));
}

}  // namespace

std::optional<RowProblem> read_numbers(Row& row) {
  Book& book = row.result.book;
  std::optional<RowProblem> damage;
  for (const Column column : {Column::kIsbn13, Column::kBarcodes}) {
    for (const std::string_view cell : row.cells.all(column)) {
      if (row.layout.literal && column == Column::kBarcodes) {
        book.barcodes = read_exported_list(cell);
      } else if (row.layout.literal && valid_isbn13(cell)) {
        book.isbn13 = cell;
      } else {
        for (TradeNumber& number : numbers_in(cell, column == Column::kIsbn13, row)) {
          if (number.kind == TradeNumber::kDamaged) damage = {"isbn13", number.text};
          if (number.kind == TradeNumber::kIsbn && !book.isbn13) book.isbn13 = number.text;
          const bool further = number.kind == TradeNumber::kIsbn && book.isbn13 != number.text;
          if (further) row.warn("isbn13", "the second ISBN " + number.text + " was ignored");
          if (number.kind == TradeNumber::kBarcode) book.barcodes.push_back(std::move(number.text));
        }
      }
    }
  }
  // Many web shops and tills have the ISBN as the SKU.
  const std::string sku = code_of(row.cells.first(Column::kId));
  if (!book.isbn13 && !row.layout.is_generic() && !row.layout.literal && valid_isbn13(sku))
    book.isbn13 = sku;
  return book.isbn13 ? std::nullopt : damage;
}

std::optional<RowProblem> read_id(Row& row) {
  Book& book = row.result.book;
  std::string key = code_of(row.cells.first(Column::kId));
  if (is_scientific_notation(key) && !(row.layout.literal && key.find('+') == key.npos))
    return RowProblem{"id", rounded_number(key).text};
  if (!printable(key)) return RowProblem{"id", "contains control characters or invalid UTF-8"};
  // Used copies share an ISBN, so the program's own key identifies them better.
  if (key.empty() && (!book.isbn13 || book.condition != Condition::kNew)) key = program_key(row);
  if (key.empty() && book.isbn13) {
    key = *book.isbn13;
    row.result.by_isbn = true;
  }
  if (key.empty() && !book.barcodes.empty()) key = book.barcodes.front();
  if (key.empty() && row.columns.has(Column::kId))
    return RowProblem{"id", "is empty, and the row has no ISBN"};
  if (key.empty() && book.title.empty())
    return RowProblem{"isbn13", "is required because the file has no id column"};
  if (key.empty() && row.columns.has(Column::kIsbn13))
    row.warn("isbn13", "is empty, so the title and the authors identify the book");
  book.id = id_from(key.empty() ? descriptive_key(book) : key);
  return std::nullopt;
}

}  // namespace bookstore::catalogue::tables
