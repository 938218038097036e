#include "outbox/store.h"

#include "base/status.h"
#include "outbox/rows.h"
#include "postgres/decode.h"

namespace bookstore::outbox {
namespace {

using postgres::Statement;

// Reads one index range for each combination of status and channel. With equalities in the
// subquery, the planner would filter a scan of the primary key instead.
constexpr postgres::JoinedStatement kListMessages{
    "SELECT ", kMessageColumns,
    "FROM unnest($1::text[]) wanted_status, unnest($2::bigint[]) wanted_channel, LATERAL ("
    " SELECT * FROM orders.message "
    " WHERE (status, least(destination_id, 1), message_id) < (wanted_status, wanted_channel, $3) "
    " ORDER BY status DESC, least(destination_id, 1) DESC, message_id DESC LIMIT $4) m "
    "WHERE status = wanted_status AND least(destination_id, 1) = wanted_channel "
    "ORDER BY message_id DESC LIMIT $4"};
constexpr postgres::JoinedStatement kListMessagesOfOrder{
    "SELECT ", kMessageColumns,
    "FROM (SELECT * FROM orders.message WHERE order_id = $5 OFFSET 0) m "
    "WHERE status = ANY($1::text[]) AND least(destination_id, 1) = ANY($2::bigint[]) "
    "AND message_id < $3 ORDER BY message_id DESC LIMIT $4"};
constexpr postgres::JoinedStatement kReadMessage{"SELECT ", kMessageColumns,
                                                 "FROM orders.message m WHERE message_id = $1"};

// Retries the message $1, which may be NULL, and up to $2 failed messages.
constexpr Statement kRetryMessages{R"(
  WITH retried AS (
    UPDATE orders.message SET status = 'pending', queued_at = now(), due_at = now()
    WHERE message_id = ANY($1::bigint || ARRAY(
        SELECT message_id FROM orders.message WHERE status = 'failed' LIMIT $2))
      AND destination_id IN (SELECT destination_id FROM orders.destination)
    RETURNING destination_id),
  resumed AS (
    UPDATE orders.destination SET paused_until = '-infinity'
    WHERE destination_id IN (SELECT destination_id FROM retried))
  SELECT count(*) AS messages FROM retried)"};

// The reference is the number of the five-minute period.
constexpr Statement kQueueOrderLink{
    "WITH queued AS (INSERT INTO orders.message (destination_id, order_id, kind, reference, status)"
    " SELECT 0, $1, 'order_link', (extract(epoch FROM now())::bigint / 300)::text, 'pending' "
    " WHERE NOT EXISTS (SELECT FROM orders.message WHERE order_id = $1 AND destination_id = 0 "
    "  AND kind = 'order_link' AND status || '' = 'pending') "
    " ON CONFLICT DO NOTHING RETURNING 1) "
    "SELECT pg_notify('outbox', '') FROM queued"};

constexpr postgres::JoinedStatement kListEndpoints{
    "SELECT ", kDestinationColumns,
    "FROM orders.destination d WHERE destination_id <> 0 ORDER BY destination_id"};
constexpr postgres::JoinedStatement kCreateEndpoint{
    "INSERT INTO orders.destination AS d (url, types, key_version, sealed_secret) "
    "SELECT $1, $2::text[], $3::bigint, $4::bytea "
    "WHERE (SELECT count(*) FROM orders.destination WHERE destination_id <> 0) < $5 "
    "ON CONFLICT (url) DO NOTHING RETURNING ",
    kDestinationColumns};
// The subquery makes the statement lock the messages first, as a worker does.
constexpr Statement kDeleteEndpoint{
    "WITH messages AS (DELETE FROM orders.message WHERE status IN ('pending', 'failed') "
    " AND least(destination_id, 1) = 1 AND destination_id = $1 RETURNING 1) "
    "DELETE FROM orders.destination WHERE destination_id = $1 AND destination_id <> 0 "
    "AND (SELECT count(*) FROM messages) >= 0"};
constexpr Statement kReplaceSealedSecret{
    "UPDATE orders.destination SET key_version = $2, sealed_secret = $3 "
    "WHERE destination_id = $1 AND key_version < $2"};

// Runs `statement` under the outbox lock, and wakes the workers.
absl::StatusOr<postgres::Result> run_locked(postgres::Pool& pool, const Statement& statement,
                                            std::vector<postgres::Param> params,
                                            base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch batch(*connection);
  batch.add(kLockOutbox, {});
  batch.add(kNotifyOutbox, {});
  batch.add(statement, std::move(params));
  BOOKSTORE_ASSIGN_OR_RETURN(auto results, batch.run(deadline));
  return std::move(results.back());
}

// Keeps a damaged row, without the unreadable field, so that an operator can retry or delete it.
// Its `last_error` names the column.
template <class T>
T marked(const postgres::Row& row) {
  T value = postgres::as<T>(row);
  if (!row.status().ok()) value.last_error = base::str(row.status().message());
  return value;
}

}  // namespace

absl::StatusOr<std::vector<Message>> list_messages(postgres::Pool& pool, const MessageQuery& query,
                                                   base::Deadline deadline) {
  std::vector<std::string_view> statuses(kMessageStatuses.begin(), kMessageStatuses.end());
  if (!query.status.empty()) statuses = {query.status};
  std::vector<int64_t> channels = {0, 1};
  if (!query.channel.empty()) channels = {query.channel == kChannels[0] ? 0 : 1};
  std::vector<postgres::Param> params = {statuses, channels, query.before_id, query.limit};
  if (query.order_id.empty())
    return postgres::all_marked(pool.query(kListMessages, std::move(params), deadline),
                                marked<Message>);
  params.emplace_back(query.order_id);
  return postgres::all_marked(pool.query(kListMessagesOfOrder, std::move(params), deadline),
                              marked<Message>);
}

absl::StatusOr<std::optional<Message>> read_message(postgres::Pool& pool, int64_t id,
                                                    base::Deadline deadline) {
  return postgres::maybe_one<Message>(pool.query(kReadMessage, {id}, deadline));
}

absl::StatusOr<bool> retry_message(postgres::Pool& pool, int64_t id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t retried, postgres::one<size_t>(run_locked(
                                                       pool, kRetryMessages, {id, 0}, deadline)));
  return retried == 1;
}

absl::StatusOr<size_t> retry_failed_messages(postgres::Pool& pool, base::Deadline deadline) {
  return postgres::one<size_t>(
      run_locked(pool, kRetryMessages, {std::nullopt, kRetryBatchMessages}, deadline));
}

absl::Status queue_order_link(postgres::Pool& pool, const ids::OrderId& order_id,
                              base::Deadline deadline) {
  return pool.query(kQueueOrderLink, {order_id.value}, deadline).status();
}

absl::StatusOr<std::vector<Destination>> list_endpoints(postgres::Pool& pool,
                                                        base::Deadline deadline) {
  return postgres::all_marked(pool.query(kListEndpoints, {}, deadline), marked<Destination>);
}

absl::StatusOr<std::optional<Destination>> create_endpoint(postgres::Pool& pool,
                                                           const std::string& url,
                                                           const std::vector<std::string>& types,
                                                           const SealedSecret& secret,
                                                           base::Deadline deadline) {
  return postgres::maybe_one<Destination>(run_locked(
      pool, kCreateEndpoint,
      {url, types, secret.key_version, postgres::Bytes{secret.bytes}, kEndpointsMax}, deadline));
}

absl::StatusOr<bool> delete_endpoint(postgres::Pool& pool, int64_t id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, run_locked(pool, kDeleteEndpoint, {id}, deadline));
  return rows.affected() == 1;
}

absl::Status replace_sealed_secret(postgres::Pool& pool, int64_t id, const SealedSecret& secret,
                                   base::Deadline deadline) {
  return pool
      .query(kReplaceSealedSecret, {id, secret.key_version, postgres::Bytes{secret.bytes}},
             deadline)
      .status();
}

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
