#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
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

// The first kItemsMax items of a sequence and its full length. Keeps a report small for any file.
template <class Item>
struct BoundedList {
  static constexpr size_t kItemsMax = 1'000;
  std::vector<Item> items;
  size_t count = 0;

  void add(Item item) {
    if (++count <= kItemsMax) items.push_back(std::move(item));
  }
  void append(BoundedList other) {
    const size_t total = count + other.count;
    for (Item& item : other.items) add(std::move(item));
    count = total;
  }
};

// A message about one record of the file.
struct LineMessage {
  size_t line = 0;
  std::string reason;  // For example "price_minor: …".
  std::string book;    // SourceRecord::label.
};

// The copies of a book that are available for sale, before and after a new count. The number is
// negative if orders have reserved more copies than were counted.
struct Recount {
  std::string book_id;
  int64_t available_before = 0;
  int64_t available_after = 0;
};

// What an import has changed or, in a dry run, would change.
struct ImportReport {
  static constexpr size_t kPreviewMax = 5;

  SourceSummary source;
  // Why the file could not be read to its end. The earlier records have been imported.
  std::string read_error;
  // `inserted`, `changed` and `unchanged` count books.
  int64_t inserted = 0;
  int64_t changed = 0;
  int64_t unchanged = 0;
  int64_t withdrawn = 0;             // Books taken off sale or deleted because a record says so.
  int64_t removed = 0;               // The same by ImportOptions::remove_missing.
  int64_t deleted = 0;               // The books of both counts that are deleted.
  size_t covers_queued = 0;          // Cover images queued for download.
  BoundedList<Recount> recounts;     // Only books that already had stock.
  size_t outdated_counts = 0;        // Counts ignored because the book has a more recent count.
  size_t repeated_counts = 0;        // Ignored repeats that differ from the available stock.
  BoundedList<std::string> changes;  // Dry run only: "b-1: price EUR 9.45 → EUR 945.00".
  std::vector<BookRow> preview;      // Dry run only: the first books as they would be stored.
  // The following lists are in file order.
  BoundedList<LineMessage> bad_lines;
  BoundedList<LineMessage> warnings;         // The book was imported without the field.
  BoundedList<LineMessage> skipped;          // Intact records that describe nothing to sell.
  BoundedList<LineMessage> withheld_prices;  // A feed's prices that differ from protected ones.
  std::map<std::string, size_t> skipped_by_reason;

  // Returns true if the whole file was read and no record was rejected.
  bool complete() const { return read_error.empty() && bad_lines.count == 0; }
  void skip(LineMessage record) {
    ++skipped_by_reason[record.reason];
    skipped.add(std::move(record));
  }
};

}  // namespace bookstore::catalogue
