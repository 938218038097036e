#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/progress.h"
#include "catalogue/import/book_source.h"
#include "catalogue/store.h"
#include "postgres/pool.h"

// Imports books and stock counts into PostgreSQL, whatever the format of the file. A stock count is
// the number of copies on hand, whether or not they are sold. Books and their stock are written in
// one transaction, so readers never see a book without stock. All functions are thread-safe and
// block on the database.
namespace bookstore::catalogue {

// By default, a stock count is ignored if it equals BookRow::exported_stock or the book has a more
// recent count. One that equals the last file's count can only lower the stock, so that importing a
// file again does not restore shipped copies.
struct ImportOptions {
  // Time of the stock count, which later shipments and returns adjust. Defaults to now.
  std::optional<base::WallMs> counted_at_ms;
  bool recount = false;  // Also apply repeated and outdated counts.
  // The rows come from no file. Their counts do not replace those of the last file, and the fields
  // of an added book count as edits.
  bool typed = false;
  bool dry_run = false;  // Produce the full report, but roll back all changes.
  // Apply Store::delist() to the books that are not in the file. That is omitted unless the report
  // is complete(), because a rejected or unread record may describe a book that should be kept.
  bool remove_missing = false;
  // The file is a supplier's feed. A second record of a book is then an update instead of an error,
  // and `remove_missing` keeps used copies, which no supplier lists. Protected fields stay.
  bool supplier_feed = false;
};

// Receives the number of records read and their total, which is an estimate until the last call.
using ImportProgress = std::function<void(const base::Progress&)>;

// Validates the records of `source` and writes them in transactions of 100. Memory grows only by
// the id of each book. `progress` may be empty and is called on the calling thread.
//
// Problems of the file are in the report. After a database error, which is returned, earlier
// transactions remain committed.
absl::StatusOr<ImportReport> import_source(BookSource& source, postgres::Pool& pool,
                                           const base::Clock& clock,
                                           const ImportOptions& options = {},
                                           const ImportProgress& progress = {});

// Writes `rows`, which must have passed validate() and be for sale, in the caller's transaction.
// The report numbers them from 1.
absl::StatusOr<ImportReport> import_rows(postgres::Transaction& transaction,
                                         std::span<const BookRow> rows,
                                         const ImportOptions& options);

// Like import_rows(), but in its own transaction.
absl::StatusOr<ImportReport> import_books(std::span<const BookRow> rows,
                                          const ImportOptions& options, postgres::Pool& pool,
                                          base::Deadline deadline);

// Deletes a book and its cover from the catalogue. Returns false if it does not exist. Orders and
// the stock row are kept, so a later import restores the book. Until then, inventory holds no
// further copy for an order.
absl::StatusOr<bool> remove_book(const std::string& book_id, postgres::Pool& pool,
                                 base::Deadline deadline);

}  // namespace bookstore::catalogue
