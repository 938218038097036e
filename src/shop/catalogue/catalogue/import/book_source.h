#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "catalogue/import/book_row.h"

namespace bookstore::catalogue {

// What the shop states about a file that it imports.
struct SourceOptions {
  std::string currency = {};  // ISO 4217: the default for prices, and the choice among several.
  std::string country = {};   // ISO 3166-1 alpha-2: the choice among prices by territory.
  base::WallMs now_ms = 0;    // The choice among prices by date.
  // Column name and field name, or "ignore". Takes precedence over the recognised names.
  std::vector<std::pair<std::string, std::string>> mapping = {};
};

// A record that is intact but describes nothing to sell, such as an e-book. It is not an error.
struct SkippedRecord {
  std::string reason;  // Without values of the record, so that the report can count by reason.
  // The record's id or ISBN-13, if it has one. That book does not count as missing from the file.
  std::string book_id = {};
};

// One row of a table or one product of a feed.
struct SourceRecord {
  size_t line = 0;    // First line or row number, counted from 1.
  std::string label;  // Title, ISBN or id for reports; may be empty.
  std::variant<BookRow, RowProblem, SkippedRecord> content;
  std::vector<RowProblem> warnings = {};  // Optional fields that were dropped or repaired.
};

struct SourceColumn {
  std::string name;
  std::string field;                       // Empty if the column is ignored.
  std::vector<std::string> examples = {};  // Up to three values.
};

struct SourceSummary {
  std::string format;  // For example "ONIX 3.0" or "Shopify product export".
  std::vector<SourceColumn> columns = {};
  // Warnings about the whole file, such as an ignored column that looks like a price.
  std::vector<std::string> warnings = {};
  bool may_lack_books = false;  // A warning gives the reason. No book counts as missing.
};

// Reads the books of one file in one of the supported formats. Not thread-safe.
class BookSource {
 public:
  virtual ~BookSource() = default;

  // Returns the next record, or nullopt at the end. Returns InvalidArgument, with the position, if
  // the rest of the file is unreadable or missing; the earlier records remain valid.
  virtual absl::StatusOr<std::optional<SourceRecord>> next() = 0;
  // Returns the fraction of the file that has been read, from 0 to 1.
  virtual double fraction_read() const = 0;
  // Complete once next() has returned nullopt.
  virtual SourceSummary summary() const = 0;
};

}  // namespace bookstore::catalogue
