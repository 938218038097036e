#include "catalogue/import/samples.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/import.h"
#include "catalogue/import/import_batch.h"
#include "catalogue/store.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

constexpr base::DurationMs kSamplesTimeoutMs = 120'000;

// Conflicts with itself and with kRecordLiveMode.
constexpr postgres::Statement kLockLiveMode{"LOCK catalogue.live_mode IN EXCLUSIVE MODE"};
constexpr postgres::Statement kBookOrLiveMode{
    "SELECT 1 FROM catalogue.live_mode UNION ALL SELECT 1 FROM catalogue.book LIMIT 1"};
constexpr postgres::Statement kRecordLiveMode{
    "INSERT INTO catalogue.live_mode DEFAULT VALUES ON CONFLICT DO NOTHING"};

// The id alone does not identify a sample, because an owner may use the same ids.
constexpr postgres::Statement kStoredSamples{R"(
  SELECT book_id, counts.last_count <> sample.stock AS counted,
    (book.title, book.description, book.price_minor)
      <> (sample.title, sample.description, sample.price_minor) AS edited
  FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::bigint[], $6::bigint[])
    AS sample (book_id, isbn13, title, description, price_minor, stock)
  JOIN catalogue.book USING (book_id) JOIN inventory.published_counts counts USING (book_id)
  WHERE book.isbn13 = sample.isbn13 OR book.title = sample.title
    OR book.description = sample.description)"};
constexpr postgres::Statement kClearSampleStock{
    "SELECT count(*) FROM inventory.import_stock($1::text[], "
    "array_fill(0::bigint, ARRAY[cardinality($1::text[])]))"};

std::vector<BookRow> read_samples(BookSource& samples) {
  std::vector<BookRow> rows;
  while (auto record = samples.next().value()) {
    auto* const row = std::get_if<BookRow>(&record->content);
    BOOKSTORE_CHECK(row != nullptr && !validate(*row).refusal, "data/catalogue.csv:", record->line);
    row->book.initial_stock = row->stock.value_or(0);
    rows.push_back(std::move(*row));
  }
  return rows;
}

absl::StatusOr<postgres::Result> find_stored_samples(postgres::Transaction& transaction,
                                                     const std::vector<BookRow>& rows) {
  std::vector<std::string> ids, isbns, titles, descriptions;
  std::vector<int64_t> prices_minor, stocks;
  for (const BookRow& row : rows) {
    ids.push_back(row.book.id);
    isbns.push_back(row.book.isbn13.value_or(""));
    titles.push_back(row.book.title);
    descriptions.push_back(row.book.description);
    prices_minor.push_back(row.book.price.minor);
    stocks.push_back(row.book.initial_stock);
  }
  return transaction.query(kStoredSamples,
                           {ids, isbns, titles, descriptions, prices_minor, stocks});
}

absl::StatusOr<std::string> withdraw_stored_samples(postgres::Transaction& transaction,
                                                    const std::vector<BookRow>& rows) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto recorded, transaction.query(kRecordLiveMode));
  if (recorded.affected() == 0) return std::string();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored, find_stored_samples(transaction, rows));
  if (stored.empty()) return std::string();
  std::vector<std::string> uncounted, unchanged;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(stored, [&](const postgres::Row& row) {
    if (row.boolean("counted")) return;
    uncounted.push_back(row.text("book_id"));
    if (!row.boolean("edited")) unchanged.push_back(uncounted.back());
  }));
  BOOKSTORE_RETURN_IF_ERROR(Store::remove(transaction, unchanged).status());
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kClearSampleStock, {uncounted}).status());
  return absl::StrCat(
      "live mode does not sell the sample books: removed ", unchanged.size(),
      ", cleared the stock of ", uncounted.size() - unchanged.size(), " that you edited, and kept ",
      static_cast<size_t>(stored.rows()) - uncounted.size(), " whose stock you counted");
}

}  // namespace

absl::StatusOr<int64_t> load_samples(BookSource& samples, postgres::Pool& pool) {
  const std::vector<BookRow> rows = read_samples(samples);
  const base::Deadline deadline = base::Deadline::after(pool.clock(), kSamplesTimeoutMs);
  ImportReport report;
  const auto load = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kLockLiveMode).status());
    BOOKSTORE_ASSIGN_OR_RETURN(const auto obstacle, transaction.query(kBookOrLiveMode));
    if (!obstacle.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(report, import_rows(transaction, rows, {}));
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool, deadline, load));
  if (report.inserted > 0) BOOKSTORE_RETURN_IF_ERROR(Store(pool).refresh_vocabulary(deadline));
  return report.inserted;
}

absl::StatusOr<std::string> withdraw_samples(BookSource& samples, postgres::Pool& pool) {
  const std::vector<BookRow> rows = read_samples(samples);
  const base::Deadline deadline = base::Deadline::after(pool.clock(), kSamplesTimeoutMs);
  std::string summary;
  const auto withdraw = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(summary, withdraw_stored_samples(transaction, rows));
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool, deadline, withdraw));
  if (!summary.empty()) BOOKSTORE_RETURN_IF_ERROR(Store(pool).refresh_vocabulary(deadline));
  return summary;
}

}  // namespace bookstore::catalogue
