#include "orders/cleanup_rows.h"

#include "base/status.h"
#include "postgres/decode.h"
#include "postgres/transaction.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(CleanupClaim, (),
                      (order_id, checked_attempt, tries, instances, clock, final_clock))

namespace {

using postgres::Bytes;
using postgres::Statement;

constexpr Statement kClaim{
    "UPDATE orders.cleanup_pending p SET tries = tries + 1, "
    "cleanup_lease_until = now() + $2::bigint * interval '1 millisecond' "
    "WHERE p.order_id = ANY(ARRAY(SELECT order_id FROM orders.cleanup_pending WHERE "
    "orders.lease_is_over(cleanup_lease_until)"
    " ORDER BY cleanup_lease_until LIMIT $1 FOR UPDATE SKIP LOCKED)) "
    "RETURNING p.order_id, checked_attempt, tries, instances, clock, "
    "coalesce(final_clock, ''::bytea) AS final_clock"};

constexpr Statement kStep{
    "UPDATE orders.cleanup_pending p SET final_clock = nullif(step.final_clock, ''::bytea), "
    "cleanup_lease_until = CASE WHEN step.again_ms = 0 THEN p.cleanup_lease_until "
    " ELSE now() + step.again_ms * interval '1 millisecond' END "
    "FROM unnest($1::text[], $2::bigint[], $3::bytea[], $4::bigint[]) "
    " AS step(order_id, tries, final_clock, again_ms) "
    "WHERE p.order_id = step.order_id AND p.order_id = ANY($1::text[]) AND p.tries = step.tries "
    "RETURNING p.order_id"};

constexpr Statement kFinish{"DELETE FROM orders.cleanup_pending WHERE order_id = ANY($1::text[])"};

}  // namespace

absl::StatusOr<std::vector<CleanupClaim>> claim_cleanup(postgres::Pool& pool, size_t limit,
                                                        base::DurationMs lease_ms,
                                                        base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kClaim, {limit, lease_ms}, deadline));
  return postgres::undamaged<CleanupClaim>(rows);
}

absl::StatusOr<std::vector<std::string>> write_cleanup(postgres::Pool& pool,
                                                       std::span<const CleanupStep> steps,
                                                       const std::vector<HistoryRow>& histories,
                                                       base::Deadline deadline) {
  std::vector<std::string> ids;
  std::vector<int64_t> tries, retry_ms;
  std::vector<Bytes> finals;
  for (const CleanupStep& step : steps) {
    ids.push_back(step.order_id.value);
    tries.push_back(step.tries);
    finals.push_back({step.final_clock});
    retry_ms.push_back(step.retry_in_ms);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  // One batch is one transaction.
  postgres::Batch batch(*lease);
  batch.add(kStep, {ids, tries, finals, retry_ms});
  add_histories(batch, histories);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return postgres::all<std::string>(results[0]);
}

absl::Status finish_cleanup(postgres::Pool& pool, const std::vector<std::string>& order_ids,
                            base::Deadline deadline) {
  return pool.query(kFinish, {order_ids}, deadline).status();
}

}  // namespace bookstore::orders
