// Reads the price and the stock of a row.
#include <algorithm>

#include "catalogue/import/book_validation.h"
#include "catalogue/price.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/row.h"

namespace bookstore::catalogue::tables {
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
    return row.layout.word("flag", text) == "no" || row.layout.word("status", text) == "sold_out";
  };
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
