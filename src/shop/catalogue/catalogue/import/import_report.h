#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "catalogue/import/book_source.h"

namespace bookstore::catalogue {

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
  int64_t withdrawn = 0;             // Books deleted because a record says so.
  int64_t removed = 0;               // Books deleted by ImportOptions::remove_missing.
  size_t covers_queued = 0;          // Cover images queued for download.
  BoundedList<Recount> recounts;     // Only books that already had stock.
  size_t outdated_counts = 0;        // Counts ignored because the book has a more recent count.
  size_t repeated_counts = 0;        // Ignored repeats that differ from the available stock.
  BoundedList<std::string> changes;  // Dry run only: "b-1: price EUR 9.45 → EUR 945.00".
  std::vector<BookRow> preview;      // Dry run only: the first books as they would be stored.
  // The following lists are in file order.
  BoundedList<LineMessage> bad_lines;
  BoundedList<LineMessage> warnings;  // The book was imported without the field.
  BoundedList<LineMessage> skipped;   // Intact records that describe nothing to sell.
  std::map<std::string, size_t> skipped_by_reason;

  // Returns true if the whole file was read and no record was rejected.
  bool complete() const { return read_error.empty() && bad_lines.count == 0; }
  void skip(LineMessage record) {
    ++skipped_by_reason[record.reason];
    skipped.add(std::move(record));
  }
};

}  // namespace bookstore::catalogue
