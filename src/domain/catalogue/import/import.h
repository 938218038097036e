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

struct BadLine {
  size_t line = 0;
  std::string reason;  // "price_minor: …"
  std::string book;    // its title or number, where the line has one
};

// A book whose copies were counted again, and how many can be sold: below zero when orders hold
// more than there are.
struct Recount {
  std::string book_id;
  int64_t free_before = 0;
  int64_t free_after = 0;
};

struct ImportReport {
  int64_t inserted = 0;
  int64_t changed = 0;
  int64_t unchanged = 0;
  size_t covers = 0;                 // pictures that the shop fetches from now on
  int64_t removed = 0;               // books that the table lacks; see ImportRule::only
  std::vector<Recount> recounts;     // of books that were there before
  size_t counted_since = 0;          // books whose number here is older than their last count
  size_t as_before = 0;              // whose number is the last table's, and which sold since
  std::vector<std::string> changes;  // of a check: what would be different
  std::vector<BadLine> bad;          // in the order of the file
  std::vector<std::string> ignored;  // names of columns that say nothing to us
};

// What an import does with the numbers on the shelf. A number that the book's last import already
// had is no new count: the same file after sales brings no copy back. Another one is, unless the
// book was counted later than that: the newest count stands.
struct ImportRule {
  // When the shelf was counted: what was sold since is taken off. Empty: now.
  std::optional<base::WallMs> counted_at_ms;
  bool recount = false;  // numbers that the last import had, or that are older, count too
  bool check = false;    // tell all of it and change nothing
  // The shop sells the books of this table and no others. Nothing is removed when a line was
  // refused: it may be a book that shall stay.
  bool only = false;
  std::string currency = {};  // of prices that name none; ISO 4217, or empty: they are refused
};

// Copies that a book had sold by the time of the count; books that never sold are absent.
using SoldBefore = std::unordered_map<std::string, int64_t>;

struct RefusedBook {
  std::string book_id;  // as the row has it
  std::string reason;
};

struct ImportedBooks {
  catalogue::UpsertReport books;
  size_t covers = 0;             // pictures to fetch
  std::vector<std::string> ids;  // as the shop has them; without those that were refused
  std::vector<Recount> recounts;
  size_t counted_since = 0;  // see ImportReport
  size_t as_before = 0;
  std::vector<std::string> changes;  // of a check: "b-1: price EUR 9.45 → EUR 945.00"
  std::vector<RefusedBook> refused;
};
// Books, each id once, and their stock in one transaction: no reader meets a book without stock.
// What a row leaves empty stays as the shop knows it. `sold_before` belongs to rule.counted_at_ms.
absl::StatusOr<ImportedBooks> import_books(std::span<const catalogue::BookRow> rows,
                                           const ImportRule& rule, postgres::Pool& pool,
                                           base::Deadline deadline,
                                           const SoldBefore& sold_before = {});

// The shop sells the book no longer; false: it did not. Orders keep what they bought, and the stock
// its row: an import brings the book back.
absl::StatusOr<bool> remove_book(const std::string& book_id, postgres::Pool& pool,
                                 base::Deadline deadline);

// Loads the text of a bookseller's table: see catalogue/import/book_csv.h and
// catalogue/import/csv.h for what it may look like. Rows go in by id, in batches: books and their
// stock in one transaction each, so that nothing is half-loaded and no reader meets a book without
// stock. Bad rows are reported and the rest goes on; a second row with an id of the same file is
// bad. `progress` is told rows read of rows there, estimated until the end.
absl::StatusOr<ImportReport> import_csv(std::string_view text, postgres::Pool& pool,
                                        const base::Clock& clock,
                                        const std::function<void(const base::Progress&)>& progress,
                                        const ImportRule& rule = {});

}  // namespace bookstore::catalogue
