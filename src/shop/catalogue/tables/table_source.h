#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "catalogue/import/book_source.h"

// Reads books from tables: delimited text in any supported encoding, HomeBase records and .xlsx
// workbooks. The column names of other programs are in layouts.json. All functions are thread-safe.
namespace bookstore::catalogue {

// Opens the table in `bytes`. The rows of the source have not yet passed validate(). Returns
// InvalidArgument, worded for the bookseller, if the file is unreadable, a required column is
// missing, two columns have the same meaning, or `options.mapping` names an unknown column or
// field. The source's summary() has the format and the columns from the start.
absl::StatusOr<std::unique_ptr<BookSource>> open_table(std::string bytes,
                                                       const SourceOptions& options);

// Returns the format and the columns with examples, even if open_table() rejects the columns, so
// that the bookseller can map them. Returns InvalidArgument only if the file is unreadable.
absl::StatusOr<SourceSummary> describe_table(std::string bytes, const SourceOptions& options);

// Returns the field names that SourceOptions::mapping accepts, except for "ignore".
std::vector<std::string> table_field_names();

// Returns the first line of an exported CSV file, with a byte order mark and the line ending.
std::string export_header();

// Returns the record of `book` in an exported CSV file, with the line ending. open_table() reads
// any valid book back unchanged, with all fields in BookRow::replaced, and a spreadsheet evaluates
// no cell as a formula. `stock` becomes BookRow::stock and BookRow::exported_stock.
std::string export_record(const Book& book, std::optional<int64_t> stock,
                          std::string_view cover_url);

// Opens data/catalogue.csv, which is compiled into the program. Thread-safe.
std::unique_ptr<BookSource> open_sample_table();

}  // namespace bookstore::catalogue
