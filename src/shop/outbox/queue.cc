#include "outbox/queue.h"

#include <algorithm>

#include "base/status.h"
#include "crash/crash_point.h"
#include "outbox/rows.h"
#include "postgres/decode.h"

namespace bookstore::outbox {

BOOST_DESCRIBE_STRUCT(Backlog, (), (destination, due_in_ms, oldest_ms))
BOOST_DESCRIBE_STRUCT(LeasedBatch, (), (destination, lease))

namespace {

// After this many consecutive failures, messages expire without an attempt of their own. A single
// failure must not expire a backlog that is old only because the shop was stopped.
constexpr int64_t kOutageFailures = 8;

constexpr postgres::Statement kUndispatchedAge{
    "SELECT (extract(epoch FROM now() - created_at) * 1000)::bigint AS age_ms FROM orders.change "
    "WHERE position IS NULL ORDER BY sequence LIMIT 1"};
// least(attempts, 1) is the second column of the index message_due.
constexpr postgres::JoinedStatement kBacklogs{"SELECT ", kDestinationColumns, R"(,
    CASE WHEN due_at IS NOT NULL THEN (extract(epoch FROM
      greatest(due_at, lease_until, paused_until, now()) - now()) * 1000)::bigint END AS due_in_ms,
    (extract(epoch FROM now() - queued_at) * 1000)::bigint AS oldest_ms
  FROM orders.destination d, LATERAL (
    WITH pending AS NOT MATERIALIZED (
      SELECT * FROM orders.message WHERE status = 'pending' AND destination_id = d.destination_id)
    SELECT least((SELECT min(due_at) FROM pending WHERE least(attempts, 1) = 0),
                 (SELECT min(due_at) FROM pending WHERE least(attempts, 1) = 1)) AS due_at,
      (SELECT min(queued_at) FROM pending) AS queued_at OFFSET 0) first)"};

// Nothing is sent without a lease, so this is the only check for a drill (docs/adr/0121).
constexpr postgres::JoinedStatement kLeaseDestination{
    R"(
  WITH pending AS NOT MATERIALIZED (
    SELECT * FROM orders.message WHERE status = 'pending' AND destination_id = $1)
  UPDATE orders.destination d
  SET leases = leases + 1, lease_until = now() + $2::bigint * interval '1 millisecond'
  WHERE destination_id = $1 AND greatest(lease_until, paused_until) <= now()
    AND (SELECT closed_code <> 'drill' FROM executor.published_cluster)
    AND least((SELECT min(due_at) FROM pending WHERE least(attempts, 1) = 0),
              (SELECT min(due_at) FROM pending WHERE least(attempts, 1) = 1)) <= now()
  RETURNING leases AS lease, )",
    kDestinationColumns,
};
constexpr postgres::JoinedStatement kDueMessages{
    "SELECT ", kMessageColumns,
    "FROM orders.message m WHERE status = 'pending' "
    "AND destination_id = $1 AND due_at <= now() "
    "ORDER BY least(attempts, 1), due_at, message_id LIMIT $2"};
constexpr postgres::Statement kRenewLease{
    "UPDATE orders.destination SET lease_until = now() + $3::bigint * interval '1 millisecond' "
    "WHERE destination_id = $1 AND leases = $2"};

// A message that was kept has had no attempt.
constexpr postgres::Statement kStoreAttempts{
    "UPDATE orders.message m SET status = t.status, last_error = t.error, "
    "attempts = attempts + (t.status <> 'kept')::int, "
    "due_at = now() + t.delay_ms * interval '1 millisecond' "
    "FROM unnest($1::bigint[], $2::text[], $3::text[], $4::bigint[]) "
    " AS t(id, status, error, delay_ms) "
    "WHERE message_id = t.id AND message_id = ANY($1::bigint[]) AND m.status || '' = 'pending' "
    "RETURNING m.status"};
constexpr postgres::Statement kDropMessage{"DELETE FROM orders.message WHERE message_id = $1"};
constexpr postgres::Statement kExpireMessages{
    "UPDATE orders.message SET status = 'failed', last_error = $3 WHERE message_id = ANY(ARRAY("
    " SELECT message_id FROM orders.message WHERE status = 'pending' AND destination_id = $1"
    " AND queued_at < now() - $2::bigint * interval '1 millisecond' "
    " ORDER BY queued_at LIMIT 2000 FOR UPDATE SKIP LOCKED)) RETURNING status"};
constexpr postgres::Statement kReleaseDestination{
    "UPDATE orders.destination SET lease_until = '-infinity', failures = $3, last_error = $4, "
    "paused_until = now() + $5::bigint * interval '1 millisecond' "
    "WHERE destination_id = $1 AND leases = $2"};

// Adds the statements that store the attempts, and returns the index of the one that returns the
// new statuses.
size_t add_attempts(const LeasedBatch& batch, std::span<const Attempt> attempts,
                    postgres::Batch& statements) {
  std::vector<int64_t> ids, delays_ms;
  std::vector<std::string_view> statuses, errors;
  for (size_t at = 0; at < attempts.size(); ++at) {
    const Message& message = batch.messages[at];
    if (attempts[at].verdict == Verdict::kDropped) {
      statements.add(kDropMessage, {message.id});
      continue;
    }
    const NextState next = next_state(message, attempts[at].verdict);
    ids.push_back(message.id);
    statuses.push_back(next.status);
    errors.push_back(attempts[at].error);
    delays_ms.push_back(next.delay_ms);
  }
  return statements.add(kStoreAttempts, {ids, statuses, errors, delays_ms});
}

}  // namespace

absl::StatusOr<QueueState> read_queue_state(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch statements(*connection);
  statements.add(kUndispatchedAge, {});
  statements.add(kBacklogs, {});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, statements.run(deadline));
  QueueState state;
  BOOKSTORE_ASSIGN_OR_RETURN(state.undispatched_ms, postgres::maybe_one<int64_t>(results[0]));
  state.backlogs = postgres::undamaged<Backlog>(results[1]);
  return state;
}

// This commit and that of finish_batch() are not flushed. Losing one can only repeat a message.
absl::StatusOr<std::optional<LeasedBatch>> lease_batch(postgres::Pool& pool, int64_t destination_id,
                                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch statements(*connection);
  statements.add(postgres::kRelaxed, {});
  statements.add(kLeaseDestination, {destination_id, kDestinationLeaseMs});
  statements.add(kDueMessages, {destination_id, kLeaseBatchMessages});
  BOOKSTORE_CRASH_BEFORE(kMessageLease);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, statements.run(deadline));
  if (results[1].empty()) return std::nullopt;
  BOOKSTORE_CRASH_AFTER(kMessageLease);
  BOOKSTORE_ASSIGN_OR_RETURN(LeasedBatch batch, postgres::one<LeasedBatch>(results[1]));
  // Only the times of a message can be damaged. If it were left out, it would stay due for ever.
  postgres::read_each(results[2], [&](const postgres::Row& row) {
    batch.messages.push_back(postgres::as<Message>(row));
  }).IgnoreError();
  return batch;
}

absl::StatusOr<bool> renew_lease(postgres::Pool& pool, const LeasedBatch& batch,
                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto renewed,
      pool.query(kRenewLease, {batch.destination.id, batch.lease, kDestinationLeaseMs}, deadline));
  return renewed.affected() == 1;
}

absl::StatusOr<size_t> finish_batch(postgres::Pool& pool, const LeasedBatch& batch,
                                    std::span<const Attempt> attempts, base::Deadline deadline) {
  int64_t failures = batch.destination.failures;
  std::string error = batch.destination.last_error;
  for (const Attempt& attempt : attempts) {
    if (attempt.verdict == Verdict::kDropped) continue;
    const bool is_failure = attempt.pauses_destination() || attempt.verdict == Verdict::kDeferred;
    failures = is_failure ? failures + 1 : 0;
    error = failures > 0 ? attempt.error : "";
  }
  const bool pauses = !attempts.empty() && attempts.back().pauses_destination();

  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch statements(*connection);
  statements.add(postgres::kRelaxed, {});
  std::vector<size_t> updates = {add_attempts(batch, attempts, statements)};
  if (pauses && failures >= kOutageFailures)
    updates.push_back(
        statements.add(kExpireMessages, {batch.destination.id, kRetryBudgetMs, error}));
  statements.add(kReleaseDestination, {batch.destination.id, batch.lease, failures, error,
                                       pauses ? kDestinationPause.delay_ms(failures - 1) : 0});
  statements.add(kNotifyOutbox, {});
  BOOKSTORE_CRASH_BEFORE(kMessageResult);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, statements.run(deadline));
  BOOKSTORE_CRASH_AFTER(kMessageResult);
  size_t failed = 0;
  for (const size_t update : updates) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto statuses, postgres::all<std::string>(results[update]));
    failed += static_cast<size_t>(std::ranges::count(statuses, "failed"));
  }
  return failed;
}

}  // namespace bookstore::outbox
