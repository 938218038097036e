#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/book.h"
#include "money/money.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

struct ListedBook {
  Book book;
  int64_t revision = 0;  // Increases whenever the book changes; used as the ETag.
  std::string sort_title = {};
  std::string work_id = {};  // Empty for the only offer of its work (work.h).
};

// What checkout needs to price a book and to describe it in an order.
struct Price {
  Book book;  // Has only the title, price, condition, on_sale_date and members of orders::Offer.
  std::optional<int64_t> available;  // Unreserved copies; nullopt without a stock row.
};

inline constexpr size_t kOtherOffersMax = 20;

// Numbers of books by the outcome of Store::upsert().
struct UpsertReport {
  int64_t inserted = 0;
  int64_t changed = 0;
  int64_t unchanged = 0;
};

// The ids of the books that Store::delist() has changed.
struct DelistReport {
  std::vector<std::string> deleted, hidden;
};

// Reads and writes books and prices in PostgreSQL (schema catalogue). Used by the catalogue API,
// checkout and the importer. Every writer takes the import lock, a PostgreSQL advisory lock that is
// held until its transaction ends. `pool` must outlive the store. Thread-safe. Calls block on the
// database and return its errors. Lists omit a damaged book, for which get() returns DataLoss.
class Store {
 public:
  explicit Store(postgres::Pool& pool) : pool_(pool) {}

  // Returns the book, or NotFound if it is unknown or not on sale.
  absl::StatusOr<ListedBook> get(const std::string& book_id, base::Deadline deadline);
  // Returns those of the books that are on sale, in unspecified order.
  absl::StatusOr<std::vector<ListedBook>> get_all(const std::vector<std::string>& book_ids,
                                                  base::Deadline deadline);
  // Returns up to kOtherOffersMax other offers of the work of `listed`: those in stock first, then
  // by price.
  absl::StatusOr<std::vector<Book>> other_offers(const ListedBook& listed, base::Deadline deadline);
  // Returns the SELECT list that read_book() parses. The alias of catalogue.book must be `b`.
  static std::string_view read_columns();
  static ListedBook read_book(const postgres::Row& row);
  // Adds a price lookup to `batch` and returns the index of its result.
  static size_t add_prices(postgres::Batch& batch, const std::vector<std::string>& book_ids);
  // Parses the result of add_prices() into a map by book id. It has only books that are on sale.
  static absl::StatusOr<std::map<std::string, Price>> read_prices(const postgres::Result& rows);

  // Returns the books that have one of `book_ids` or `isbns`, sorted by id. Takes the import lock,
  // so no other importer can change them until `transaction` ends.
  static absl::StatusOr<std::vector<Book>> find_for_import(postgres::Transaction& transaction,
                                                           const std::vector<std::string>& book_ids,
                                                           const std::vector<std::string>& isbns);

  // Inserts new books and updates those that differ; identical books are not written. Runs in the
  // caller's transaction so that the importer can update stock atomically with the books. If any
  // book was written, the commit notifies the PostgreSQL channel catalogue_changed. Ids must be
  // unique (CHECKed). The import lock serializes writers, so revisions become visible in increasing
  // order.
  static absl::StatusOr<UpsertReport> upsert(postgres::Transaction& transaction,
                                             std::span<const Book> books);
  // Like the overload above, but runs in its own transaction.
  absl::StatusOr<UpsertReport> upsert(std::span<const Book> books, base::Deadline deadline);

  // Deletes books and their covers, and returns how many existed. Their stock and orders remain.
  static absl::StatusOr<int64_t> remove(postgres::Transaction& transaction,
                                        const std::vector<std::string>& book_ids);

  // Gives books the status kOffSale, and returns the ids of those that had another.
  static absl::StatusOr<std::vector<std::string>> take_off_sale(
      postgres::Transaction& transaction, const std::vector<std::string>& book_ids);
  // Deletes those of the books that have no copies, edits or uploads. The others get the status
  // kDelisted if they are on sale.
  static absl::StatusOr<DelistReport> delist(postgres::Transaction& transaction,
                                             const std::vector<std::string>& book_ids);
  // Records that the owner has changed the book by hand, so that delist() keeps it.
  static absl::Status mark_edited(postgres::Transaction& transaction, const std::string& book_id);

  // Assigns a new revision to a book in the caller's transaction. Call it when data that is served
  // with the book but stored elsewhere, such as its cover, has changed. Ignores an unknown id.
  static absl::Status bump_revision(postgres::Transaction& transaction, const std::string& book_id);

  // Sets the current offset of the shop's time zone, at whose midnight an embargo ends.
  absl::Status set_utc_offset(int64_t offset_ms, base::Deadline deadline);

  // Rebuilds the vocabulary that KeywordSearch uses (materialized view catalogue.word). Call it
  // after an import. Takes about 10 µs per book and does not block readers.
  absl::Status refresh_vocabulary(base::Deadline deadline);

 private:
  postgres::Pool& pool_;
};

// Divides the catalogue into blocks of consecutive revisions, for the sitemap. No two books have
// the same revision, so a block has a bounded size and is one range of an index. A book that
// changes moves to the last block. Both functions block on the database and return its errors.

inline constexpr int64_t kRevisionsPerBlock = 5'000;

// Returns the numbers of the first `limit` blocks that contain a book, in ascending order. Costs
// one index lookup per block.
absl::StatusOr<std::vector<int64_t>> list_revision_blocks(postgres::Pool& pool, int64_t limit,
                                                          base::Deadline deadline);

struct BookChange {
  std::string book_id;
  std::string date;  // Of the last change: YYYY-MM-DD in UTC.
};

// Returns the books of a block that are on sale. `block` must be from 0 to 10^12.
absl::StatusOr<std::vector<BookChange>> read_revision_block(postgres::Pool& pool, int64_t block,
                                                            base::Deadline deadline);

}  // namespace bookstore::catalogue
