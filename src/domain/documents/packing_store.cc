#include "documents/packing_store.h"

#include "base/status.h"
#include "fulfilment/store.h"

namespace bookstore::documents {
namespace {

// The predicate and key of the index orders_to_pack.
#define TO_PACK                                                                                 \
  "state = 'completed' AND fulfilment IN ('unshipped', 'partly_shipped') AND anonymised_at IS " \
  "NULL"
#define PACKING_KEY "(shipping_class <> 'express'), order_id"

constexpr postgres::Statement kToPack{
    "SELECT order_id FROM orders.orders WHERE " TO_PACK " AND (" PACKING_KEY
    ") > (EXISTS (SELECT FROM orders.orders WHERE order_id = $1 AND shipping_class <> 'express'), "
    "$1) ORDER BY " PACKING_KEY " LIMIT $2"};

constexpr postgres::Statement kIsbns{
    "SELECT book_id, isbn13 FROM catalogue.book WHERE book_id = ANY($1::text[])"};

// ORDER BY keeps the planner from scanning the table in the hope of reaching the limit early.
#define COUNT_ORDERS(condition, key)                                                   \
  "(SELECT count(*) FROM (SELECT FROM orders.orders WHERE " condition " ORDER BY " key \
  " LIMIT $1) o)"

// clang-format off
constexpr postgres::Statement kTaskCounts{
    "SELECT " COUNT_ORDERS(TO_PACK, PACKING_KEY) " AS to_pack, "
    COUNT_ORDERS("state = 'in_review'", "review_until") " AS in_review, "
    COUNT_ORDERS("state = 'needs_attention'", "state, order_id") " AS needs_attention"};

#define OLDEST(kind, since, rows) \
  "(SELECT order_id, '" kind "' AS kind, " since " AS since FROM " rows " ORDER BY 3 LIMIT $1)"

constexpr postgres::Statement kTasks{
    "SELECT order_id, kind, (extract(epoch FROM min(since)) * 1000)::bigint AS since_ms FROM ("
    OLDEST("withdrawal", "declared_at", "orders.withdrawal WHERE closed_at IS NULL") " UNION ALL "
    OLDEST("refund_failed", "status_changed_at", "orders.refund WHERE status = 'failed'") " UNION ALL "
    OLDEST("refund_unknown", "status_changed_at", "orders.refund WHERE status = 'unknown'") " UNION ALL "
    OLDEST("unmatched_refund", "found_at", "orders.unmatched_refund") " UNION ALL "
    OLDEST("dispute", "opened_at", "orders.dispute WHERE status = 'open'")
    ") task GROUP BY order_id, kind ORDER BY since_ms, order_id, kind"};
// clang-format on

}  // namespace

absl::StatusOr<std::vector<base::OrderId>> list_orders_to_pack(postgres::Pool& pool,
                                                               const std::string& after,
                                                               size_t limit,
                                                               base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kToPack, {after, limit}, deadline));
  std::vector<base::OrderId> order_ids;
  for (const postgres::Row row : rows) order_ids.push_back({row.text("order_id")});
  return order_ids;
}

absl::StatusOr<Packing> read_packing(postgres::Pool& pool,
                                     const std::vector<base::OrderId>& order_ids,
                                     base::Deadline deadline) {
  Packing packing;
  if (order_ids.empty()) return packing;
  BOOKSTORE_ASSIGN_OR_RETURN(packing.records, fulfilment::read_records(pool, order_ids, deadline));
  std::vector<std::string> book_ids;
  for (const fulfilment::Record& record : packing.records)
    for (const orders::Line& line : record.order.lines) book_ids.push_back(line.book_id);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kIsbns, {book_ids}, deadline));
  for (const postgres::Row row : rows)
    if (!row.is_null("isbn13")) packing.isbns[row.text("book_id")] = row.text("isbn13");
  return packing;
}

absl::StatusOr<Tasks> read_tasks(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto counts, pool.query(kTaskCounts, {kTaskCountMax}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kTasks, {kTasksPerKindMax}, deadline));
  Tasks tasks{counts[0].int64("to_pack"), counts[0].int64("in_review"),
              counts[0].int64("needs_attention")};
  for (const postgres::Row row : rows)
    tasks.orders.push_back({row.text("order_id"), row.text("kind"), row.int64("since_ms")});
  return tasks;
}

}  // namespace bookstore::documents
