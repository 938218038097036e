#include "base/status.h"
#include "crash/crash_point.h"
#include "fulfilment/balance.h"
#include "fulfilment/record_json.h"
#include "fulfilment/rows.h"
#include "postgres/decode.h"

namespace bookstore::fulfilment {
namespace {

using postgres::Statement;

constexpr Statement kLockOrder{"SELECT FROM orders.orders WHERE order_id = $1 FOR NO KEY UPDATE"};
// updated_at stays the time of completion, from which the retention periods run.
constexpr Statement kNextVersion{
    "UPDATE orders.orders SET revision = revision + 1, fulfilment = $2 WHERE order_id = $1 "
    "RETURNING pg_notify('order_changed', order_id)"};
constexpr Statement kRecordChange{"SELECT orders.record_change($1, $2, $3::jsonb)"};
constexpr Statement kUpdateRefund{
    "UPDATE orders.refund SET status = $2, failure = $3, attempt_ids = $4, "
    "assigned_refund_ids = $5, attempt_amounts = $6, amount_minor = $7, "
    "status_changed_at = now() WHERE refund_id = $1"};

// A row of Command::find_key.
struct UsedKey {
  std::string id;
  bool same = false;
};
BOOST_DESCRIBE_STRUCT(UsedKey, (), (id, same))

// Returns the outcome of a command that ends before its decision, or nullopt if it may proceed.
std::optional<Outcome> check_command(const Command& command, const Record& record,
                                     const std::optional<UsedKey>& key) {
  if (record.order.state != orders::State::kCompleted)
    return Outcome{Rejection{"order_not_completed", ""}};
  if (key) {
    if (key->same) return Outcome{.id = key->id};
    return Outcome{Rejection{"key_reused", "Use a new key for another request.",
                             "header:Idempotency-Key", "reused"}};
  }
  auto stale = check_version(record, command.version.value_or(record.order.revision));
  if (stale) return Outcome{std::move(stale)};
  return std::nullopt;
}

absl::StatusOr<Outcome> commit_change(postgres::Transaction& transaction, const Command& command,
                                      Change& change) {
  const std::string& order_id = command.order_id.value;
  change.writes.add(kNextVersion, {order_id, to_text(balance_of(change.order).status)});
  for (const auto& [type, data] : change.entries)
    change.writes.add(kRecordChange, {order_id, type, json::write(data)});
  const size_t reads = add_record_reads(change.writes, {order_id});
  BOOKSTORE_CRASH_BEFORE_ONE(command.write);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, transaction.commit(std::move(change.writes)));
  BOOKSTORE_CRASH_AFTER_ONE(command.write);
  BOOKSTORE_ASSIGN_OR_RETURN(Record record, record_of(std::span(results).subspan(reads)));
  return Outcome{.id = change.id, .record = std::move(record)};
}

absl::StatusOr<Outcome> try_command(
    postgres::Transaction& transaction, const Command& command,
    const std::function<std::optional<Rejection>(Change&)>& decide) {
  const std::string& order_id = command.order_id.value;
  postgres::Batch batch = transaction.batch();
  batch.add(kLockOrder, {order_id});
  const size_t reads = add_record_reads(batch, {order_id});
  if (command.find_key != nullptr) {
    batch.add(*command.find_key,
              {order_id, postgres::Bytes{command.key.key}, postgres::Bytes{command.key.request}});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));
  if (results.front().empty()) return Outcome{Rejection{"no_such_order", ""}};
  BOOKSTORE_ASSIGN_OR_RETURN(Record record, record_of(std::span(results).subspan(reads)));
  Change change{std::move(record), transaction.batch()};
  std::optional<UsedKey> key;
  if (command.find_key != nullptr) {
    BOOKSTORE_ASSIGN_OR_RETURN(key, postgres::maybe_one<UsedKey>(results.back()));
  }
  std::optional<Outcome> outcome = check_command(command, change.order, key);
  if (!outcome) {
    std::optional<Rejection> rejection = decide(change);
    if (!rejection && !change.writes.empty()) return commit_change(transaction, command, change);
    outcome = {std::move(rejection), change.id};
  }
  outcome->record = std::move(change.order);
  return *std::move(outcome);
}

}  // namespace

void Change::record(std::string type, json::Object data) {
  entries.emplace_back(std::move(type), std::move(data));
}

void Change::update_refund(const Refund& refund) {
  std::vector<std::string> ids, assigned;
  std::vector<int64_t> amounts;
  for (const RefundAttempt& attempt : refund.attempts) {
    ids.push_back(attempt.id);
    assigned.push_back(attempt.assigned_refund_id);
    amounts.push_back(attempt.amount_minor);
  }
  writes.add(kUpdateRefund, {refund.id, to_text(refund.status), refund.failure, ids, assigned,
                             amounts, refund.amount.gross_minor});
}

void Change::record_refund(std::string_view event, const Refund& refund) {
  record("refund." + std::string(event),
         {{"refund_id", refund.id}, {"amount", money_json(order, refund.amount.gross_minor)}});
}

absl::StatusOr<Outcome> run_command(
    postgres::Pool& pool, const Command& command, base::Deadline deadline,
    const std::function<std::optional<Rejection>(Change&)>& decide) {
  Outcome outcome;
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(outcome, try_command(transaction, command, decide));
        return absl::OkStatus();
      }));
  return outcome;
}

}  // namespace bookstore::fulfilment
