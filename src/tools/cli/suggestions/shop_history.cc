#include "cli/suggestions/shop_history.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "postgres/decode.h"
#include "suggestions/ranking/co_purchase.h"
#include "suggestions/vectors/store.h"

namespace bookstore::cli {
namespace {

constexpr size_t kShopHistoryPageRows = 2'000;
constexpr size_t kShopHistoryOrdersMax = 5'000'000;

constexpr postgres::Statement kShopHistoryBooks{
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.isbn13, b.subtitle, b.series, b.volume, e.embedding "
    "FROM catalogue.published_books b "
    "LEFT JOIN suggestions.book_embedding e ON e.book_id = b.book_id AND e.model_revision = $1 "
    "WHERE b.book_id > $2 ORDER BY b.book_id LIMIT $3"};
constexpr postgres::Statement kShopHistoryOrders{
    "SELECT order_id, completed_transaction, coalesce(customer_id, '') AS customer_id, "
    " encode(customer_key, 'hex') AS customer_key, book_ids, "
    " extract(epoch FROM ordered_at)::float8 / 604800 AS week "
    "FROM orders.published_purchases WHERE (completed_transaction, order_id) > ($1, $2) "
    "ORDER BY completed_transaction, order_id LIMIT $3"};

base::Deadline shop_history_deadline(const postgres::Pool& pool) {
  return base::Deadline::after(pool.clock(), 60'000);
}

// Parses pgvector's text format. Returns an empty vector for NULL.
std::vector<float> parse_stored_vector(std::string_view text) {
  std::vector<float> vector;
  for (const absl::string_view part :
       absl::StrSplit(base::absl_view(text), absl::ByAnyChar("[,]"), absl::SkipEmpty())) {
    if (!absl::SimpleAtof(part, &vector.emplace_back())) return {};
  }
  return vector;
}

}  // namespace

absl::Status read_shop_books(postgres::Pool& pool, suggestions::HistoryBuilder& builder) {
  // A store without embeddings of its own selects the model that covers the most books.
  suggestions::Store store(pool, "none");
  BOOKSTORE_RETURN_IF_ERROR(store.index_status(shop_history_deadline(pool)).status());
  for (std::string after;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kShopHistoryBooks, {store.neighbours_revision(), after, kShopHistoryPageRows},
                   shop_history_deadline(pool)));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      builder.add_book(suggestions::read_book(row), parse_stored_vector(row.raw("embedding")));
      after = row.text("book_id");
    }));
    if (rows.rows() < kShopHistoryPageRows) return absl::OkStatus();
  }
}

absl::Status read_shop_orders(postgres::Pool& pool, suggestions::HistoryBuilder& builder) {
  suggestions::BuyerAliases aliases;
  int64_t after_transaction = -1;
  std::string after_order;
  for (size_t orders = 0; orders <= kShopHistoryOrdersMax; orders += kShopHistoryPageRows) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kShopHistoryOrders, {after_transaction, after_order, kShopHistoryPageRows},
                   shop_history_deadline(pool)));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      after_transaction = row.int64("completed_transaction");
      after_order = row.text("order_id");
      const std::string buyer = suggestions::buyer_of(
          {after_order, row.text("customer_id"), row.text("customer_key"), {}}, aliases);
      builder.add_order(buyer, row.real("week"), row.texts("book_ids"));
    }));
    if (rows.rows() < kShopHistoryPageRows) return absl::OkStatus();
  }
  return absl::ResourceExhaustedError(
      "the shop has more than five million orders; export the recent ones and use --history");
}

}  // namespace bookstore::cli
