#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "catalogue/import/book_source.h"
#include "catalogue/tables/layouts.h"

// Assigns a meaning to each column of a table. All functions are pure.
namespace bookstore::catalogue::tables {

inline constexpr size_t kColumnsMax = 2'000;

struct TableColumn {
  std::string name;  // Unique within the table, and never empty.
  Meaning meaning = {};
  int number = 0;             // The number in a name such as "Option2 Value".
  bool expected = false;      // The layout or the bookseller states that the column is ignored.
  std::string currency = {};  // From a name such as "Price (EUR)".
};

struct Columns {
  bool has(Column column) const;

  const Layout* layout = nullptr;
  std::vector<TableColumn> list;
  std::string currency;  // For prices that state none; may be empty.
  std::vector<std::string> warnings;
  std::string error;  // If not empty, the table cannot be imported with these columns.
};

// Returns the number of different meanings among `names`. It is highest for the header of a table.
size_t header_score(std::span<const std::string> names, const SourceOptions& options);

Columns read_columns(std::span<const std::string> names, const SourceOptions& options);

}  // namespace bookstore::catalogue::tables
