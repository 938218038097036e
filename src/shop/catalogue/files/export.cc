#include "catalogue/files/export.h"

#include <string>

#include "base/status.h"
#include "catalogue/store.h"
#include "catalogue/tables/table_source.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

constexpr postgres::Statement kCountExported{"SELECT count(*) AS books FROM catalogue.book"};

// Returns the next books after the id $1.
postgres::Statement export_page_statement() {
  static const std::string sql =
      "SELECT " + std::string(Store::read_columns()) +
      ", (SELECT url FROM catalogue.cover c WHERE c.book_id = b.book_id) AS exported_url, "
      " coalesce((SELECT on_hand FROM inventory.published_counts s WHERE s.book_id = b.book_id), "
      "0) "
      " AS exported_stock "
      "FROM catalogue.book b WHERE b.book_id > $1 ORDER BY b.book_id LIMIT 500";
  return {sql};
}

}  // namespace

absl::StatusOr<uint64_t> export_catalogue(
    postgres::Pool& pool, base::Deadline deadline,
    const std::function<absl::Status(std::string_view)>& write,
    const std::function<void(const base::Progress&)>& progress) {
  const base::SteadyMs started_ms = pool.clock().steady_ms();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto snapshot,
      postgres::Transaction::begin(*connection, deadline,
                                   {.isolation = postgres::Isolation::kRepeatableRead}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto total,
                             postgres::one<uint64_t>(snapshot.query(kCountExported)));
  BOOKSTORE_RETURN_IF_ERROR(write(export_header()));
  uint64_t done = 0;
  for (std::string last_id;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, snapshot.query(export_page_statement(), {last_id}));
    if (rows.empty()) return done;
    std::string text;
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      const Book book = Store::read_book(row).book;
      text += export_record(book, row.int64("exported_stock"),
                            row.maybe_text("exported_url").value_or(""));
      last_id = book.id;
    }));
    BOOKSTORE_RETURN_IF_ERROR(write(text));
    done += rows.rows();
    if (progress) progress({"export", done, total, pool.clock().steady_ms() - started_ms});
  }
}

}  // namespace bookstore::catalogue
