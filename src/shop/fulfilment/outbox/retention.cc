#include "outbox/retention.h"

#include "base/status.h"

namespace bookstore::outbox {
namespace {

// Deletes only a prefix of the feed, because a gap would make a consumer skip changes.
constexpr postgres::Statement kDeleteOldChanges{R"(
  WITH oldest AS (
    SELECT position, created_at < now() - $1::bigint * interval '1 millisecond' AS expired
    FROM orders.change WHERE position IS NOT NULL ORDER BY position LIMIT $2::bigint + 1)
  DELETE FROM orders.change WHERE position = ANY (ARRAY(
    SELECT position FROM oldest WHERE position < (
      SELECT coalesce(min(position) FILTER (WHERE NOT expired) - 1, max(position)) FROM oldest))))"};

constexpr postgres::Statement kDeleteOldMessages{R"(
  DELETE FROM orders.message
  WHERE status <> 'pending' AND created_at < now() - $1::bigint * interval '1 millisecond'
    AND message_id = ANY (ARRAY(
      SELECT message_id FROM orders.message WHERE status <> 'pending'
      ORDER BY message_id LIMIT $2)))"};

}  // namespace

absl::StatusOr<size_t> apply_retention(postgres::Pool& pool, RetentionRule rule,
                                       base::DurationMs period_ms, size_t rows_max,
                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto deleted,
      pool.query(rule == RetentionRule::kChanges ? kDeleteOldChanges : kDeleteOldMessages,
                 {period_ms, rows_max}, deadline));
  return static_cast<size_t>(deleted.affected());
}

}  // namespace bookstore::outbox
