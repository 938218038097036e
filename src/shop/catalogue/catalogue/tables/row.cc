#include "catalogue/tables/row.h"

#include <algorithm>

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
    if (cell.column != Column::kStatus && cell.column != Column::kHidden && !online) continue;
    std::string_view status = row.layout.word("status", cell.text);
    if (const auto flag = row.layout.word("flag", cell.text); status.empty() && !flag.empty())
      status = (flag == "yes") != (cell.column == Column::kHidden) ? "on_sale" : "withdrawn";
    if (cell.column == Column::kHidden && !possible_days(cell.text).empty()) status = "withdrawn";
    if (status == "withdrawn") row.result.action = RowAction::kWithdraw;
    if (status == "sold_out") row.result.stock = 0;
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
    return std::nullopt;
  }
  read_stock(row);
  return read_prices(row);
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

}  // namespace bookstore::catalogue::tables
