#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/import/book_source.h"
#include "catalogue/tables/columns.h"
#include "catalogue/tables/people.h"

// Converts one row of a table to a book. All functions are pure.
namespace bookstore::catalogue::tables {

struct Cell {
  Column column;
  std::string text;
  int number = 0;  // As in TableColumn.
};

// The cells of a row that have a value, in order of precedence.
struct Cells {
  // Returns the first value with this meaning, or an empty view.
  std::string_view first(Column column) const;
  std::vector<std::string_view> all(Column column) const;
  bool has(Column column) const { return !first(column).empty(); }
  // Returns true if an item of the product type means `type` in the vocabulary "type".
  bool has_type(const Layout& layout, std::string_view type) const;

  std::vector<Cell> list;
};

// What the other rows of a file show about its conventions.
struct Conventions {
  NameStyle names = NameStyle::kUnknown;
  bool commas_separate_subjects = true;
  bool sells_online = false;  // Column::kOnline applies.
};

// The input and output of the conversion of one row.
struct Row {
  void warn(std::string field, std::string reason) {
    warnings.push_back({std::move(field), std::move(reason)});
  }

  const Columns& columns;
  const Layout& layout;
  const Conventions& conventions;
  base::WallMs now_ms;
  Cells cells;
  BookRow result = {};
  std::vector<RowProblem> warnings = {};
};

// Returns the book, or the reason why the row is refused or skipped. Leaves `line` unset.
SourceRecord read_row(Row row);

// The steps of read_row(). A returned problem refuses the row.
std::optional<RowProblem> read_numbers(Row& row);  // The ISBN and the barcodes.
std::optional<RowProblem> read_id(Row& row);       // Requires the numbers and the details.
std::optional<RowProblem> read_prices(Row& row);
void read_stock(Row& row);
void read_details(Row& row);  // Everything that describes the book.

// Reads a list of an exported file, in which a backslash escapes the next character.
std::vector<std::string> read_exported_list(std::string_view text);

}  // namespace bookstore::catalogue::tables
