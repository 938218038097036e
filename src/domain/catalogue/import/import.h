#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/progress.h"
#include "catalogue/import/book_csv.h"
#include "catalogue/store.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Imports books and stock counts from a CSV file into PostgreSQL. A stock count is the number of
// copies that the bookseller found on the shelf. Used by `bookstore import`, the admin API and
// `bookstore up`. All functions are thread-safe and block on the database.

// A rejected line of the CSV file.
struct BadLine {
  size_t line = 0;
  std::string reason;  // For example "price_minor: …".
  std::string book;    // Title, ISBN or id of the book, if the line has one.
};

// The copies of a book that are available for sale, before and after a new count. The number is
// negative if orders have reserved more copies than were counted.
struct Recount {
  std::string book_id;
  int64_t available_before = 0;
  int64_t available_after = 0;
};

// The result of import_csv().
struct ImportReport {
  // `inserted`, `changed` and `unchanged` count books.
  int64_t inserted = 0;
  int64_t changed = 0;
  int64_t unchanged = 0;
  size_t covers_queued = 0;          // Cover images queued for download.
  int64_t removed = 0;               // Books deleted by ImportOptions::remove_missing.
  std::vector<Recount> recounts;     // Only books that already had stock.
  size_t outdated_counts = 0;        // Counts ignored because the book has a more recent count.
  size_t repeated_counts = 0;        // Ignored repeats that differ from the available stock.
  std::vector<std::string> changes;  // Changes that a dry run would make.
  std::vector<BadLine> bad_lines;    // In file order.
  std::vector<std::string> ignored_columns;  // Names of the ignored columns.
};

// Options of an import. By default, a stock count is ignored if it equals the count of the book's
// previous import, so that importing the same file again does not restore sold copies. It is also
// ignored if the book has a more recent count.
struct ImportOptions {
  // Time of the stock count; copies sold since then are subtracted. Defaults to now.
  std::optional<base::WallMs> counted_at_ms;
  bool recount = false;  // Also apply repeated and outdated counts.
  bool dry_run = false;  // Produce the full report, but roll back all changes.
  // Delete all books that are not in the file. Nothing is deleted if any line was rejected, because
  // that line may describe a book that should be kept.
  bool remove_missing = false;
  std::string currency = {};  // Default ISO 4217 code. If empty, a price must have its own.
};

// Maps a book id to the copies sold before the stock count. Books without sales are absent.
using SoldBefore = std::unordered_map<std::string, int64_t>;

struct RejectedBook {
  std::string book_id;  // The id in the row, before any matching by ISBN.
  std::string reason;
};

// The result of import_books(). See ImportReport for the fields of the same name.
struct ImportBatchResult {
  catalogue::UpsertReport books;
  size_t covers_queued = 0;
  std::vector<std::string> ids;  // Catalogue ids of the accepted rows.
  std::vector<Recount> recounts;
  size_t outdated_counts = 0;
  size_t repeated_counts = 0;
  std::vector<std::string> changes;  // Dry run only: "b-1: price EUR 9.45 → EUR 945.00".
  std::vector<RejectedBook> rejected;
};

// Imports one batch of rows with unique ids. Writes books and stock in one transaction, so readers
// never see a book without stock. Empty fields keep their stored values. `sold_before` must refer
// to `options.counted_at_ms`.
absl::StatusOr<ImportBatchResult> import_books(std::span<const catalogue::BookRow> rows,
                                               const ImportOptions& options, postgres::Pool& pool,
                                               base::Deadline deadline,
                                               const SoldBefore& sold_before = {});

// Deletes a book and its cover from the catalogue. Returns false if it does not exist. Orders and
// the stock row are kept, so a later import restores the book.
absl::StatusOr<bool> remove_book(const std::string& book_id, postgres::Pool& pool,
                                 base::Deadline deadline);

// Imports a CSV file from UTF-8 `text`; book_csv.h and csv.h describe the accepted format. Rows are
// upserted by id in batches of 100, each in one transaction with its stock, so readers never see a
// book without stock. Invalid rows and repeated ids are reported and skipped. `progress` is called
// on the calling thread with the number of rows read and the total, which is an estimate until the
// last call.
//
// Returns InvalidArgument if the file is empty or its header is invalid. After a database error,
// earlier batches remain committed.
absl::StatusOr<ImportReport> import_csv(std::string_view text, postgres::Pool& pool,
                                        const base::Clock& clock,
                                        const std::function<void(const base::Progress&)>& progress,
                                        const ImportOptions& options = {});

}  // namespace bookstore::catalogue
