#include "catalogue/tables/row.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "catalogue/book_names.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/isbn.h"
#include "catalogue/price.h"
#include "catalogue/tables/cells.h"

namespace bookstore::catalogue::tables {
namespace {

// Returns the reason why the row describes nothing that the shop can ship, or an empty string.
std::string reason_to_skip(const Row& row) {
  const auto flag = [&](Column column) { return row.layout.word("flag", row.cells.first(column)); };
  if (flag(Column::kGiftCard) == "yes") return "gift card";
  if (row.cells.has_type(row.layout, "parent")) return "group of products that have their own rows";
  if (row.cells.has_type(row.layout, "not_shipped") || flag(Column::kShipped) == "no")
    return "product that is not shipped";
  const auto bindings = row.layout.phrases("binding", row.cells.first(Column::kBinding));
  return !bindings.empty() && bindings[0] == "digital" ? "digital product" : "";
}

// Moves a cell whose value shows that it has another meaning than its column's name suggests:
// "Published" may hold a date, "Cover" a binding, and the name of a variant anything.
void reinterpret(const Layout& layout, Cell& cell) {
  const auto is = [&](const char* vocabulary) {
    return !layout.word(vocabulary, cell.text).empty();
  };
  if (cell.column == Column::kStatus && !is("flag") && !is("status")) {
    if (is("availability"))
      cell.column = Column::kAvailability;
    else if (is("condition"))
      cell.column = Column::kCondition;
    else if (!read_date(cell.text).empty())
      cell.column = Column::kPublicationDate;
  } else if (cell.column == Column::kAvailability && !is("availability") && is("status")) {
    cell.column = Column::kStatus;
  } else if ((cell.column == Column::kCover || cell.column == Column::kType) && is("binding")) {
    cell.column = Column::kBinding;
  } else if (cell.column == Column::kVariant) {
    if (is("default_variant"))
      cell.column = Column::kIgnore;
    else if (is("binding"))
      cell.column = Column::kBinding;
    else if (is("condition") && !whole_number(cell.text))
      cell.column = Column::kCondition;
  }
}

// Sets the action. An unknown status refuses the row, because it might mean a draft.
std::optional<RowProblem> read_status(Row& row) {
  std::optional<RowProblem> unknown;
  for (const Cell& cell : row.cells.list) {
    const bool online = cell.column == Column::kOnline && row.conventions.sells_online;
    const bool hides = cell.column == Column::kHidden || cell.column == Column::kSold;
    if (cell.column != Column::kStatus && !hides && !online) continue;
    row.result.replaced.insert(Field::kStatus);
    // An export has all fields of a book that is not on sale, so that it restores that book too.
    if (const auto exported = from_name<SaleStatus>(cell.text); exported && row.layout.literal) {
      row.result.book.status = *exported;
      continue;
    }
    const std::string_view off_sale = cell.column == Column::kSold ? "sold" : "withdrawn";
    std::string_view status = row.layout.word("status", cell.text);
    if (const auto flag = row.layout.word("flag", cell.text); status.empty() && !flag.empty())
      status = (flag == "yes") != hides ? "on_sale" : off_sale;
    if (hides && !possible_days(cell.text).empty()) status = off_sale;
    if (status == "withdrawn" || status == "sold") row.result.action = RowAction::kWithdraw;
    if (status == "sold_out" || status == "sold") row.result.stock = 0;
    if (status.empty()) {
      unknown = {"status", "must be a word such as active or draft, not \"" + excerpt(cell.text) +
                               "\"; correct it, or map the column to ignore"};
    }
  }
  return row.result.action == RowAction::kWithdraw ? std::nullopt : unknown;
}

std::optional<RowProblem> read_book(Row& row) {
  if (auto problem = read_status(row)) return problem;
  read_details(row);
  const bool withdrawn = row.result.action == RowAction::kWithdraw;
  // A withdrawal needs only to identify the book.
  if (auto problem = read_numbers(row); problem && !(withdrawn && row.cells.has(Column::kId)))
    return problem;
  if (auto problem = read_id(row)) return problem;
  if (withdrawn) {
    const Book& book = row.result.book;
    row.result.book = {.id = book.id,
                       .isbn13 = book.isbn13,
                       .title = book.title,
                       .language = "und",
                       .condition = book.condition};
    row.result.cover_url.clear();
    row.warnings.clear();
  }
  read_stock(row);
  return withdrawn ? std::nullopt : read_prices(row);
}

}  // namespace

std::string_view Cells::first(Column column) const {
  const auto found = std::ranges::find(list, column, &Cell::column);
  return found == list.end() ? std::string_view() : found->text;
}

std::vector<std::string_view> Cells::all(Column column) const {
  std::vector<std::string_view> values;
  for (const Cell& cell : list)
    if (cell.column == column) values.push_back(cell.text);
  return values;
}

bool Cells::has_type(const Layout& layout, std::string_view type) const {
  return std::ranges::any_of(split_items(first(Column::kType), ","), [&](const std::string& item) {
    return layout.word("type", item) == type;
  });
}

SourceRecord read_row(Row row) {
  SourceRecord record;
  for (const Column column : {Column::kTitle, Column::kIsbn13, Column::kId, Column::kBarcodes})
    if (record.label.empty()) record.label = excerpt(row.cells.first(column));
  for (Cell& cell : row.cells.list) reinterpret(row.layout, cell);
  for (const auto& [column, text] : row.layout.defaults)
    if (!row.cells.has(column)) row.cells.list.push_back({column, text});
  if (std::string reason = reason_to_skip(row); !reason.empty()) {
    const bool identified = !read_numbers(row) && !read_id(row);
    record.content = SkippedRecord{std::move(reason), identified ? row.result.book.id : ""};
  } else if (auto problem = read_book(row)) {
    record.content = std::move(*problem);
  } else {
    record.content = std::move(row.result);
    record.warnings = std::move(row.warnings);
  }
  return record;
}

// Reads the ISBN, the barcodes and the id of a row.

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
  const bool has_ids = row.columns.has(Column::kId);
  if (key.empty() && book.title.empty()) {
    return has_ids ? RowProblem{"id", "is empty, and the row has no ISBN and no title"}
                   : RowProblem{"isbn13", "is required because the file has no id column"};
  }
  if (key.empty() && (has_ids || row.columns.has(Column::kIsbn13)))
    row.warn(
        has_ids ? "id" : "isbn13",
        "is empty, so the title and other cells identify the book; changing them adds another");
  // Stored ids from tables without an id column lack the last two parts, and must not change.
  if (key.empty())
    key = descriptive_key(book) + (has_ids ? "/" + book.volume + "/" + book.condition_note : "");
  book.id = id_from(key);
  return std::nullopt;
}

// Reads the price and the stock of a row.

namespace {

constexpr base::DurationMs kDayMs = 24 * 60 * 60 * 1000;

std::string must_be(const std::string& requirement, std::string_view value) {
  return "must be " + requirement + ", not \"" + excerpt(value) + "\"";
}

std::variant<money::Money, RowProblem> read_amount(Column column, std::string_view text,
                                                   const std::string& currency) {
  const std::string field = column == Column::kListPrice ? "price" : column_name(column);
  if (column == Column::kPriceMinor) {
    if (currency.empty()) return RowProblem{"currency", "is empty; write a code such as EUR"};
    const auto minor = whole_number(text);
    if (minor && *minor >= 1 && *minor <= kPriceMinorMax) return money::Money{currency, *minor};
    return RowProblem{
        field, must_be("a whole number of minor units from 1 to 100000000 (1250 for 12.50)", text)};
  }
  const auto read = read_price(code_of(text), currency);
  if (const auto* error = std::get_if<std::string>(&read)) return RowProblem{field, *error};
  const money::Money& price = std::get<money::Money>(read);
  if (price.minor >= 1 && price.minor <= kPriceMinorMax) return price;
  const std::string limit = money::format_money({price.currency, kPriceMinorMax});
  return RowProblem{field, must_be("more than 0 and at most " + limit, text)};
}

// Returns whether the date in `column` allows the sale today, or nullopt if that is uncertain. The
// file states no time zone, so a sale lasts for whole days in UTC.
std::optional<bool> date_allows_sale(const Row& row, Column column) {
  if (!row.cells.has(column)) return true;
  std::optional<bool> result;
  for (const base::WallMs day_ms : possible_days(row.cells.first(column))) {
    const bool allows =
        column == Column::kSaleStart ? row.now_ms >= day_ms : row.now_ms < day_ms + kDayMs;
    if (result && *result != allows) return std::nullopt;
    result = allows;
  }
  return result;
}

std::optional<RowProblem> apply_sale(Row& row, const std::string& currency) {
  const std::string_view text = row.cells.first(Column::kSalePrice);
  // Tills write 0 for no reduction.
  const bool zero = text.find('0') != text.npos && text.find_first_of("123456789") == text.npos;
  if (zero || text.find_first_not_of(".,") == text.npos) return std::nullopt;
  const auto started = date_allows_sale(row, Column::kSaleStart);
  const auto unexpired = date_allows_sale(row, Column::kSaleEnd);
  if (unexpired == false) return std::nullopt;
  if (started == false) {
    row.warn("sale_price", "does not apply yet; import the file again when the sale starts");
    return std::nullopt;
  }
  if (!started || !unexpired) {
    const Column column = started ? Column::kSaleEnd : Column::kSaleStart;
    return RowProblem{column_name(column),
                      must_be("a date such as 2030-12-31", row.cells.first(column))};
  }
  money::Money& price = row.result.book.price;
  auto sale = read_amount(Column::kSalePrice, text, currency.empty() ? price.currency : currency);
  if (auto* problem = std::get_if<RowProblem>(&sale)) return std::move(*problem);
  if (price.minor > 0 && std::get<money::Money>(sale).minor > price.minor) {
    return RowProblem{"sale_price",
                      "is higher than the price; correct it, or map the other column to ignore"};
  }
  price = std::get<money::Money>(sale);
  if (row.cells.has(Column::kSaleEnd))
    row.warn("sale_price", "does not expire in this shop; import the file again after the sale");
  return std::nullopt;
}

}  // namespace

std::optional<RowProblem> read_prices(Row& row) {
  std::string currency = row.columns.currency;
  if (const std::string_view text = row.cells.first(Column::kCurrency); !text.empty()) {
    const auto code = read_currency(text);
    if (!code)
      return RowProblem{"currency", must_be("a currency code (ISO 4217) such as EUR", text)};
    currency = *code;
  }
  row.result.book.price.currency = currency;
  for (const Column column : {Column::kPriceMinor, Column::kPrice, Column::kListPrice}) {
    if (!row.cells.has(column)) continue;
    auto price = read_amount(column, row.cells.first(column), currency);
    if (auto* problem = std::get_if<RowProblem>(&price)) return std::move(*problem);
    row.result.book.price = std::get<money::Money>(std::move(price));
  }
  return apply_sale(row, currency);
}

void read_stock(Row& row) {
  const auto means_none = [&](std::string_view text) {
    const std::string_view status = row.layout.word("status", text);
    return row.layout.word("flag", text) == "no" || status == "sold_out" || status == "sold";
  };
  // A count that the status implies does not come from an export.
  if (!row.result.stock)
    row.result.exported_stock = whole_number(row.cells.first(Column::kExportedStock));
  std::vector<std::string_view> counts = row.cells.all(Column::kStock);
  const std::string_view in_stock = row.cells.first(Column::kInStock);
  // In an unknown table, "In stock" may hold a count.
  if (!row.columns.has(Column::kStock) && row.layout.is_generic() && whole_number(in_stock))
    counts = {in_stock};
  std::optional<int64_t> total;
  for (const std::string_view text : counts) {
    std::optional<int64_t> count = whole_number(text);
    if (!count && means_none(text)) count = 0;
    if (text == "parent") {
      return row.warn("stock",
                      "is shared by the variations of the product, but each book has its own stock "
                      "here; replace \"parent\" with this book's count");
    }
    if (!count || *count > kStockMax || *count < -kStockMax) {
      row.warn("stock", must_be("a whole number of copies from 0 to 1000000000", text) +
                            "; the count was ignored");
      return;
    }
    total = total.value_or(0) + *count;
  }
  if (total && *total < 0) row.warn("stock", "is below zero and was read as 0");
  if (!total && means_none(in_stock)) total = 0;
  if (total && !row.result.stock) row.result.stock = std::max<int64_t>(*total, 0);
  row.result.book.initial_stock = row.result.stock.value_or(0);
}

}  // namespace bookstore::catalogue::tables
