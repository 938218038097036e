#include "orders/store.h"

#include "base/check.h"
#include "base/crash_point.h"
#include "base/status.h"
#include "json/json.h"
#include "orders/lease.h"
#include "orders/rows.h"

namespace bookstore::orders {
namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;

constexpr Statement kRetake{
    "UPDATE orders.orders SET attempt = attempt + 1, lease_until = now() + $3::bigint * interval "
    "'1 millisecond' "
    "WHERE order_id = $1 AND state = 'received' AND attempt = $2 AND " LEASE_IS_OVER("lease_until")
    "RETURNING attempt, currency, total_minor, (extract(epoch FROM now()) * 1000)::bigint AS "
    "database_ms, " PRICE_TERMS ", " ORDER_CUSTOMER};

// --- Outcomes ------------------------------------------------------------------------------------

// Sends no NOTIFY; see kWriteOutcomes in outcome_rows.cc.
constexpr Statement kAccept{
    "UPDATE orders.orders SET state = 'accepted', revision = revision + 1, updated_at = now(), "
    "executor_index = $3, clock = $4 "
    "WHERE order_id = $1 AND state = 'submitting' AND attempt = $2"};

// --- Reading ----------------------------------------------------------------------------------

constexpr Statement kLockOrder{"SELECT FROM orders.orders WHERE order_id = $1 FOR KEY SHARE"};

constexpr Statement kRead{
    "SELECT " ORDER_COLUMNS
    ", response_status, response_body FROM orders.orders WHERE order_id = $1"};

// Returns an empty list if the checkout has no response yet, was rejected or is anonymised.
std::string suggestions_json_in(const StoredResponse& response) {
  const auto body = json::parse(response.body, {.max_bytes = response.body.size()});
  const json::Value* suggestions =
      body.ok() && body->is_object() ? body->get_object().if_contains("suggestions") : nullptr;
  return suggestions != nullptr ? json::write(*suggestions) : "[]";
}

}  // namespace

Store::Store(postgres::Pool& pool)
    : pool_(pool),
      claims_(pool.clock(),
              [this](auto claims, auto deadline) { return claim_new_keys(claims, deadline); }),
      outcomes_(pool.clock(), [this](auto outcomes,
                                     auto deadline) { return write_outcomes(outcomes, deadline); }),
      payment_results_(pool.clock(), [this](auto decisions, auto deadline) {
        return end_payment_waits(decisions, deadline);
      }) {}

absl::StatusOr<std::optional<LeasedOrder>> Store::retake(const base::OrderId& order_id,
                                                         int32_t attempt, base::DurationMs lease_ms,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRetake, {order_id.value, attempt, lease_ms});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_CRASH_BEFORE(kRetake);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kRetake);
  if (results[0].empty()) return std::optional<LeasedOrder>();
  const Row row = results[0][0];
  return LeasedOrder{order_id,
                     static_cast<int32_t>(row.int64("attempt")),
                     row.int64("database_ms"),
                     read_lines(results[1]),
                     {row.text("currency"), row.int64("total_minor")},
                     customer_of(row),
                     terms_of(row)};
}

absl::StatusOr<bool> Store::accept(const base::OrderId& order_id, int32_t attempt, uint64_t index,
                                   const std::string& clock, base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kAccept);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kAccept, {order_id.value, attempt, index, Bytes{clock}}, deadline));
  BOOKSTORE_CRASH_AFTER(kAccept);
  return rows.affected() == 1;
}

absl::Status Store::ensure_durable(const base::OrderId& order_id, base::Deadline deadline) {
  return pool_.query(kLockOrder, {order_id.value}, deadline).status();
}

absl::StatusOr<Order> Store::read(const base::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRead, {order_id.value});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[0].empty()) return absl::NotFoundError("no such order");
  Order order = order_of(results[0][0]);
  order.lines = read_lines(results[1]);
  order.suggestions_json = suggestions_json_in(response_of(results[0][0]));
  return order;
}

}  // namespace bookstore::orders
