#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/csv.h"
#include "catalogue/import/book_source.h"

namespace bookstore::catalogue::tables {

// The header and the rows of a file in any of the supported containers.
struct Table {
  base::CsvRecord header;
  // Delimited text, which is parsed row by row.
  std::string text;
  char delimiter = '\0';  // '\0' if the rows are in `rows`.
  bool unquoted = false;
  // A worksheet or tagged records, in which a row may omit empty cells at its end.
  std::vector<base::CsvRecord> rows;
  size_t unfinished_line = 0;  // The start of a tagged record that the file does not complete.
  std::string container;       // For the report, e.g. "Excel workbook".
  std::vector<std::string> warnings;
  bool has_unread_sheet = false;
};

// Finds the container, encoding, delimiter, sheet and header row of a file. Returns InvalidArgument
// if it is empty or unreadable.
absl::StatusOr<Table> load_table(std::string bytes, const SourceOptions& options);

// Iterates over the rows below the header. `table` must outlive it. Not thread-safe.
class RowCursor {
 public:
  explicit RowCursor(const Table& table);

  // Reads the next row that is not blank. Returns false at the end.
  bool next(base::CsvRecord& row);
  // Returns true if the last row read ends the text without a line break.
  bool is_unterminated() const;
  double fraction_read() const;

 private:
  bool next_record(base::CsvRecord& row);
  bool next_unquoted(base::CsvRecord& row);

  const Table& table_;
  base::CsvReader reader_;
  size_t position_ = 0;  // In bytes of the text, or in rows.
  size_t line_ = 1;      // Only for unquoted text.
};

}  // namespace bookstore::catalogue::tables
