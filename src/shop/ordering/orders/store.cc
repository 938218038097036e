#include "orders/store.h"

#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "json/json.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(LeasedOrder, (), (order_id, attempt, database_ms, total, customer, terms))

namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;

constexpr Statement kRetake{R"(
  UPDATE orders.orders
  SET attempt = attempt + 1, lease_until = now() + $3::bigint * interval '1 millisecond'
  WHERE order_id = $1 AND state = 'received' AND attempt = $2 AND orders.lease_is_over(lease_until)
  RETURNING order_id, attempt, currency, total_minor, now() AS database_ms, customer_id, created_at,
    tax_included, tax_country, delivery_days_min, delivery_days_max,
    coalesce(voucher_code, '') AS voucher_code)"};

// --- Outcomes ------------------------------------------------------------------------------------

// Sends no NOTIFY; see kWriteOutcomes in outcome_rows.cc.
constexpr Statement kAccept{
    "UPDATE orders.orders SET state = 'accepted', revision = revision + 1, updated_at = now(), "
    "executor_index = $3, clock = $4 "
    "WHERE order_id = $1 AND state = 'submitting' AND attempt = $2"};

// --- Reading ----------------------------------------------------------------------------------

constexpr Statement kLockOrder{"SELECT FROM orders.orders WHERE order_id = $1 FOR KEY SHARE"};

constexpr postgres::JoinedStatement kRead{"SELECT ", kOrderColumns,
                                          ", response_body FROM orders.orders WHERE order_id = $1"};

// Returns an empty list if the checkout has no response yet, was rejected or is anonymised.
std::string suggestions_json_in(const std::string& response_body) {
  const auto body = json::parse(response_body, {.max_bytes = response_body.size()});
  const json::Value* suggestions =
      body.ok() && body->is_object() ? body->get_object().if_contains("suggestions") : nullptr;
  return suggestions != nullptr ? json::write(*suggestions) : "[]";
}

}  // namespace

absl::Status check_replayable(const ids::OrderId& order_id, const StoredResponse& response) {
  if (response.status != 202 && (response.status < 400 || response.status > 599))
    return postgres::damaged_row_error(order_id.value, "response_status", "has an invalid value");
  if (!response.body.ends_with('}') ||
      !json::parse(response.body, {.max_bytes = response.body.size()}).ok())
    return postgres::damaged_row_error(order_id.value, "response_body", "is not a JSON object");
  return absl::OkStatus();
}

Store::Store(postgres::Pool& pool)
    : pool_(pool),
      claims_(pool.clock(),
              [this](auto claims, auto deadline) { return claim_new_keys(claims, deadline); }),
      outcomes_(pool.clock(), [this](auto outcomes,
                                     auto deadline) { return write_outcomes(outcomes, deadline); }),
      payment_results_(pool.clock(), [this](auto decisions, auto deadline) {
        return end_payment_waits(decisions, deadline);
      }) {}

absl::StatusOr<std::optional<LeasedOrder>> Store::retake(const ids::OrderId& order_id,
                                                         int32_t attempt, base::DurationMs lease_ms,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRetake, {order_id.value, attempt, lease_ms});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_CRASH_BEFORE(kRetake);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kRetake);
  BOOKSTORE_ASSIGN_OR_RETURN(auto order, postgres::maybe_one<LeasedOrder>(results[0]));
  if (!order) return order;
  BOOKSTORE_ASSIGN_OR_RETURN(order->lines, postgres::all<Line>(results[1]));
  return order;
}

absl::StatusOr<bool> Store::accept(const ids::OrderId& order_id, int32_t attempt, uint64_t index,
                                   const std::string& clock, base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kAccept);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kAccept, {order_id.value, attempt, index, Bytes{clock}}, deadline));
  BOOKSTORE_CRASH_AFTER(kAccept);
  return rows.affected() == 1;
}

absl::Status Store::ensure_durable(const ids::OrderId& order_id, base::Deadline deadline) {
  return pool_.query(kLockOrder, {order_id.value}, deadline).status();
}

absl::StatusOr<Order> Store::read(const ids::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRead, {order_id.value});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[0].empty()) return absl::NotFoundError("no such order");
  Order order;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(results[0], [&](const Row& row) {
    order = postgres::as<Order>(row);
    order.suggestions_json = suggestions_json_in(row.maybe_text("response_body").value_or(""));
  }));
  BOOKSTORE_ASSIGN_OR_RETURN(order.lines, postgres::all<Line>(results[1]));
  return order;
}

}  // namespace bookstore::orders
