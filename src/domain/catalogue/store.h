#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/book.h"
#include "catalogue/search/browse_request.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

struct ListedBook {
  Book book;
  int64_t revision = 0;  // of this book; the ETag
};

struct Page {
  std::vector<ListedBook> books;
  std::string next_cursor;  // empty on the last page
};

// In an order that list() has; Sort::kUsual leaves them as they are.
void sort_books(std::vector<ListedBook>& books, Sort sort);

// What checkout needs of a book.
struct Price {
  std::string title;
  base::Money price;
  std::optional<int64_t> available;  // copies that can be sold now, as inventory publishes them
};

struct UpsertReport {
  int64_t inserted = 0;
  int64_t changed = 0;
  int64_t unchanged = 0;
};

// Books and prices in PostgreSQL (schema catalogue). Any thread; blocks in the database.
class Store {
 public:
  explicit Store(postgres::Pool& pool) : pool_(pool) {}

  // The books that pass the filters, in the order asked for; the question is not looked at. Beyond
  // the end there are none. InvalidArgument: a cursor that no page gave.
  absl::StatusOr<Page> list(const BrowseRequest& request, base::Deadline deadline);
  // NotFound.
  absl::StatusOr<ListedBook> get(const std::string& book_id, base::Deadline deadline);
  // Those that exist, in no particular order.
  absl::StatusOr<std::vector<ListedBook>> get_all(const std::vector<std::string>& book_ids,
                                                  base::Deadline deadline);
  // Asks for prices in the caller's batch; read_prices reads the result at the index returned, by
  // id; unknown books are absent.
  static size_t add_prices(postgres::Batch& batch, const std::vector<std::string>& book_ids);
  static std::map<std::string, Price> read_prices(const postgres::Result& rows);

  // The books that have one of these ids or ISBNs, by id, for an importer: nobody else changes them
  // until the transaction ends.
  static absl::StatusOr<std::vector<Book>> known(postgres::Transaction& transaction,
                                                 const std::vector<std::string>& book_ids,
                                                 const std::vector<std::string>& isbns);

  // Inserts new books and changes those that differ; equal ones are not touched. Part of the
  // caller's transaction, so that the importer can change the stock in the same one. Listeners of
  // catalogue_changed are told at commit. Ids must differ (CHECKed); one importer works at a time,
  // the next waits: revisions become visible in their order.
  static absl::StatusOr<UpsertReport> upsert(postgres::Transaction& transaction,
                                             std::span<const Book> books);
  // The same in a transaction of its own.
  absl::StatusOr<UpsertReport> upsert(std::span<const Book> books, base::Deadline deadline);

  // Gives a book a new revision, as part of the caller's transaction: what is shown of it has
  // changed elsewhere.
  static absl::Status renew(postgres::Transaction& transaction, const std::string& book_id);

  // Brings what KeywordSearch knows of the words of all books up to date, after an import: some
  // 10 µs a book. Readers do not wait.
  absl::Status refresh_words(base::Deadline deadline);

 private:
  postgres::Pool& pool_;
};

}  // namespace bookstore::catalogue
