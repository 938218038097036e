#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "catalogue/tables/table_source.h"

// Helpers for the tests of this folder.
namespace bookstore::catalogue {

using Fields = std::vector<std::string>;

inline constexpr base::WallMs kMid2025Ms = 1'750'000'000'000;  // 15 June 2025

struct TableRead {
  std::vector<SourceRecord> records;
  SourceSummary summary;
  std::string error;  // From opening or reading.
};

inline TableRead read_table(std::string bytes, const SourceOptions& options = {
                                                   .currency = "EUR", .now_ms = kMid2025Ms}) {
  TableRead table;
  const auto source = open_table(std::move(bytes), options);
  if (!source.ok()) return {.error = std::string(source.status().message())};
  auto record = (*source)->next();
  for (; record.ok() && record->has_value(); record = (*source)->next())
    table.records.push_back(**record);
  table.error = std::string(record.status().message());
  table.summary = (*source)->summary();
  return table;
}

inline std::string refusal_of(const SourceRecord& record) {
  const auto* problem = std::get_if<RowProblem>(&record.content);
  return problem == nullptr ? "" : problem->field + ": " + problem->reason;
}

inline std::string warnings_of(const SourceRecord& record) {
  std::string text;
  for (const RowProblem& warning : record.warnings) text += warning.field + ": " + warning.reason;
  return text;
}

inline bool is_skipped(const SourceRecord& record) {
  return std::holds_alternative<SkippedRecord>(record.content);
}

// Throws, which fails the test, if the record has no book.
inline BookRow row_of(const SourceRecord& record) {
  if (const auto* row = std::get_if<BookRow>(&record.content)) return *row;
  throw std::runtime_error("line " + std::to_string(record.line) + " " + refusal_of(record));
}

// Reads a table with an id column, the columns in `names` and one row with `values`.
inline SourceRecord read_one(const std::string& names, const std::string& values) {
  const TableRead table = read_table("id," + names + "\na," + values + "\n");
  if (table.records.size() != 1) throw std::runtime_error("no single record: " + table.error);
  return table.records[0];
}

inline Book book_of(const std::string& names, const std::string& values) {
  return row_of(read_one(names, values)).book;
}

}  // namespace bookstore::catalogue
