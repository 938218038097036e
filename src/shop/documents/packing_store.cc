#include "documents/packing_store.h"

#include "base/status.h"
#include "fulfilment/store.h"
#include "postgres/decode.h"

namespace bookstore::documents {

BOOST_DESCRIBE_STRUCT(Tasks, (), (to_pack, in_review, needs_attention))
BOOST_DESCRIBE_STRUCT(Tasks::Task, (), (order_id, kind, since_ms))

namespace {

// Has the predicate and the key of the index orders_to_pack.
constexpr postgres::Statement kToPack{R"(
  SELECT order_id FROM orders.orders
  WHERE state = 'completed' AND fulfilment IN ('unshipped', 'partly_shipped') AND NOT hidden
    AND anonymised_at IS NULL AND (shipping_class <> 'express', order_id) >
      (EXISTS (SELECT FROM orders.orders WHERE order_id = $1 AND shipping_class <> 'express'), $1)
  ORDER BY shipping_class <> 'express', order_id LIMIT $2)"};

constexpr postgres::Statement kShelves{
    "SELECT book_id, shelf_location FROM catalogue.book WHERE book_id = ANY($1::text[])"};

// ORDER BY keeps the planner from scanning the table in the hope of reaching the limit early.
constexpr postgres::Statement kTaskCounts{R"(
  SELECT
    (SELECT count(*) FROM (SELECT FROM orders.orders WHERE state = 'completed'
       AND fulfilment IN ('unshipped', 'partly_shipped') AND anonymised_at IS NULL AND NOT hidden
     ORDER BY shipping_class <> 'express', order_id LIMIT $1) o) AS to_pack,
    (SELECT count(*) FROM (SELECT FROM orders.orders WHERE state = 'in_review'
     ORDER BY review_until LIMIT $1) o) AS in_review,
    (SELECT count(*) FROM (SELECT FROM orders.orders WHERE state = 'needs_attention'
     ORDER BY state, order_id LIMIT $1) o) AS needs_attention)"};

// No payment is advised while a dispute is open (docs/protocol.md B5).
constexpr postgres::Statement kTasks{R"(
  SELECT order_id, kind, since FROM (
    SELECT order_id, kind, min(since) AS since,
      row_number() OVER (PARTITION BY kind ORDER BY min(since), order_id) AS number
    FROM (
      SELECT order_id, 'withdrawal', declared_at FROM orders.withdrawal WHERE closed_at IS NULL
      UNION ALL SELECT order_id, 'refund_' || status, status_changed_at FROM orders.refund
        WHERE status IN ('failed', 'unknown') AND NOT orders.is_charged_back(refund)
      UNION ALL SELECT order_id, 'refund_due', since FROM orders.refund_due
      UNION ALL SELECT order_id, 'unmatched_refund', found_at FROM orders.unmatched_refund
      UNION ALL SELECT order_id, 'dispute', opened_at FROM orders.dispute
        WHERE status IN ('open', 'inquiry')
      UNION ALL SELECT order_id, 'dispute_lost', opened_at FROM orders.dispute d
        WHERE status = 'lost' AND (SELECT fulfilment FROM orders.orders WHERE order_id = d.order_id)
          IN ('unshipped', 'partly_shipped')
    ) task (order_id, kind, since) WHERE NOT orders.is_hidden(order_id)
      AND NOT (starts_with(kind, 'refund_')
        AND order_id IN (SELECT order_id FROM orders.dispute WHERE status = 'open'))
    GROUP BY order_id, kind) open
  WHERE number <= $1 ORDER BY since, order_id, kind)"};

constexpr postgres::Statement kShortfalls{R"(
  SELECT book_id, on_hand, committed, coalesce(
    (SELECT title FROM catalogue.book b WHERE b.book_id = s.book_id COLLATE "default"),
    book_id) AS title
  FROM inventory.published_shortfalls s ORDER BY book_id LIMIT $1)"};

}  // namespace

absl::StatusOr<std::vector<ids::OrderId>> list_orders_to_pack(postgres::Pool& pool,
                                                              const std::string& after,
                                                              size_t limit,
                                                              base::Deadline deadline) {
  return postgres::all<ids::OrderId>(pool.query(kToPack, {after, limit}, deadline));
}

absl::StatusOr<Packing> read_packing(postgres::Pool& pool,
                                     const std::vector<ids::OrderId>& order_ids,
                                     base::Deadline deadline) {
  Packing packing;
  if (order_ids.empty()) return packing;
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, fulfilment::read_records(pool, order_ids, deadline));
  packing.records = std::move(records.readable);
  for (const auto& [id, error] : records.damaged) packing.damaged_ids.push_back(id);
  std::vector<std::string> book_ids;
  for (const fulfilment::Record& record : packing.records)
    for (const orders::Line& line : record.order.lines) book_ids.push_back(line.book_id);
  BOOKSTORE_ASSIGN_OR_RETURN(
      packing.shelves, postgres::by_key<std::string>(pool.query(kShelves, {book_ids}, deadline)));
  return packing;
}

absl::StatusOr<Tasks> read_tasks(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto counts, pool.query(kTaskCounts, {kTaskCountMax}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kTasks, {kTasksPerKindMax}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(Tasks tasks, postgres::one<Tasks>(counts));
  BOOKSTORE_ASSIGN_OR_RETURN(tasks.shortfalls, postgres::all<Shortfall>(pool.query(
                                                   kShortfalls, {kTasksPerKindMax}, deadline)));
  // A task whose time is damaged must still be shown.
  postgres::read_each(rows, [&](const postgres::Row& row) {
    tasks.orders.push_back(postgres::as<Tasks::Task>(row));
  }).IgnoreError();
  return tasks;
}

}  // namespace bookstore::documents
