#include "payment/rows.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/status.h"
#include "participant/service.h"
#include "postgres/decode.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(OrderRow, (), (reason, token, amount, payment_method_id, intent_id))

namespace {

using postgres::Batch;
using postgres::Param;
using postgres::Result;
using postgres::Row;
using postgres::Statement;
using postgres::Transaction;

constexpr Statement kRaiseFence{
    "UPDATE payment.fencing_token SET highest = $1::bigint WHERE highest < $1::bigint "
    "AND cluster_id IN ('', $2::text)"};
constexpr Statement kLockFence{
    "SELECT highest, cluster_id, payment.database_instance() AS instance "
    "FROM payment.fencing_token FOR SHARE"};
constexpr Statement kLockOrders{
    "SELECT order_id, state, reason, token, currency, amount_minor, clock, provider,"
    " coalesce(payment_method_id, '') AS payment_method_id, coalesce(intent_id, '') AS intent_id "
    "FROM payment.participant WHERE order_id = ANY ($1::text[]) ORDER BY order_id FOR UPDATE"};
constexpr Statement kReadLedger{
    "SELECT order_id, step, outcome FROM payment.ledger "
    "WHERE order_id = ANY ($1::text[])"};
constexpr Statement kReadVault{
    "SELECT token, order_id, payment_method_id, provider FROM payment.vault "
    "WHERE order_id = ANY ($1::text[]) AND token = ANY ($2::text[]) AND decline_code IS NULL"};
constexpr Statement kReadOrderStates{
    "SELECT order_id, state, key_hash, destination FROM orders.published_order_states "
    "WHERE order_id = ANY ($1::text[])"};
constexpr Statement kIsReconciling{
    "SELECT FROM executor.published_cluster WHERE closed_code = 'reconciling'"};
// kInsertOrders and kUpdateOrders fail unless the number of rows written equals their last
// parameter.
constexpr Statement kInsertOrders{
    "WITH written AS (INSERT INTO payment.participant "
    "(order_id, state, reason, fencing_token, token, currency, amount_minor, clock, provider,"
    " payment_method_id) "
    "SELECT order_id, state, reason, $1::bigint, token, currency, amount_minor, clock, provider,"
    " nullif(payment_method_id, '') "
    "FROM payment.fencing_token, unnest($2::text[], $3::text[], $4::text[], $5::bytea[], "
    "$6::text[],"
    "  $7::text[], $8::bigint[], $9::text[], $10::text[])"
    "  AS made (order_id, state, reason, clock, token, currency, amount_minor, provider,"
    "    payment_method_id) "
    "WHERE highest <= $1::bigint ORDER BY order_id COLLATE \"C\" RETURNING 1) "
    "SELECT payment.check_row_count($11::bigint, count(*)) FROM written"};
// The audit skips a payment that has just changed, so a repeated call must keep changed_at.
constexpr Statement kUpdateOrders{
    "WITH written AS (UPDATE payment.participant AS row SET state = moved.to_state, fencing_token "
    "= "
    "$1::bigint,"
    "  reason = moved.reason, clock = moved.clock,"
    "  changed_at = CASE WHEN (row.state, row.reason, coalesce(row.intent_id, ''))"
    "    = (moved.to_state, moved.reason, moved.intent_id) THEN row.changed_at ELSE now() END,"
    "  intent_id = nullif(moved.intent_id, '') "
    "FROM payment.fencing_token, unnest($2::text[], $3::text[], $4::text[], $5::bytea[], "
    "$6::text[],"
    "  $7::text[]) AS moved (order_id, to_state, reason, clock, from_state, intent_id) "
    "WHERE row.order_id = moved.order_id AND row.order_id = ANY($2::text[]) "
    "AND row.state = moved.from_state "
    "AND row.fencing_token <= $1::bigint AND highest <= $1::bigint "
    "AND payment.is_legal_transition(moved.from_state, moved.to_state) RETURNING 1) "
    "SELECT payment.check_row_count($8::bigint, count(*)) FROM written"};
// ON CONFLICT would write a second WAL record for each row.
constexpr Statement kInsertLedgerEntries{
    "INSERT INTO payment.ledger (key, order_id, step, currency, amount_minor) "
    "SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::bigint[])"
    "  AS entry (key, order_id, step, currency, amount_minor) "
    "WHERE key NOT IN (SELECT key FROM payment.ledger WHERE key = ANY ($1::text[])) "
    "ORDER BY key COLLATE \"C\""};
// Runs after kLockOrders, so that two writers of the same results cannot deadlock. A result without
// an outcome only sets the reason.
constexpr Statement kWriteStepResults{
    "UPDATE payment.ledger SET outcome = result.outcome, reason = result.reason,"
    "  outcome_at = CASE WHEN result.outcome <> 'unknown' THEN now() END "
    "FROM unnest($1::text[], $2::text[], $3::text[]) AS result (key, outcome, reason) "
    "WHERE ledger.key = result.key AND ledger.key = ANY($1::text[]) "
    "AND ledger.outcome = 'unknown'"};

std::vector<Param> step_result_params(std::span<const StepResult> step_results) {
  std::vector<std::string> keys;
  std::vector<std::string> outcomes;
  std::vector<std::string> reasons;
  for (const StepResult& step_result : step_results) {
    if (step_result.outcome == Outcome::kUnknown && step_result.reason.empty()) continue;
    keys.push_back(step_result.key);
    outcomes.emplace_back(name_of(step_result.outcome));
    reasons.push_back(step_result.reason);
  }
  return {keys, outcomes, reasons};
}

// Order rows as column arrays, for unnest().
struct RowColumns {
  std::vector<std::string> order_ids;
  std::vector<std::string_view> from, states, providers;
  std::vector<std::string> reasons;
  std::vector<postgres::Bytes> clocks;
  std::vector<std::string> tokens, currencies, payment_method_ids, intent_ids;
  std::vector<int64_t> minors;

  void add(const RowWrite& write) {
    order_ids.push_back(write.order_id);
    from.push_back(name_of(write.from));
    states.push_back(name_of(write.row.state));
    reasons.push_back(write.row.reason);
    clocks.push_back({write.row.clock.encode()});
    tokens.push_back(write.row.token);
    currencies.push_back(write.row.amount.currency);
    minors.push_back(write.row.amount.minor);
    providers.push_back(selling::name_of(write.row.provider));
    payment_method_ids.push_back(write.row.payment_method_id);
    intent_ids.push_back(write.row.intent_id);
  }
};

std::vector<Param> ledger_params(const std::vector<LedgerEntry>& entries) {
  std::vector<std::string> keys, order_ids, currencies;
  std::vector<std::string_view> steps;
  std::vector<int64_t> minors;
  for (const LedgerEntry& entry : entries) {
    keys.push_back(entry.key);
    order_ids.push_back(entry.order_id);
    steps.push_back(entry.step);
    currencies.push_back(entry.amount.currency);
    minors.push_back(entry.amount.minor);
  }
  return {keys, order_ids, steps, currencies, minors};
}

void read_order(const Row& row, OrderRow& order) {
  order = postgres::as<OrderRow>(row);
  order.state = postgres::parsed(row, "state", parse_state);
  order.clock = postgres::parsed(row, "clock", causality::VectorClock::decode);
  order.provider = postgres::parsed(row, "provider", selling::parse_payment_provider);
}

void read_ledger_entry(const Row& row, OrderRow& order) {
  set_step_outcome(row.raw("step"), postgres::parsed(row, "outcome", parse_outcome), order);
}

// Reads each row into its order, or adds the order to `locked.damaged`. Returns the first error.
absl::Status read_into_orders(const Result& rows, void (*read)(const Row&, OrderRow&),
                              LockedRows& locked) {
  return postgres::read_each(rows, [&](const Row& row) {
    read(row, locked.orders[row.text("order_id")]);
    if (!row.status().ok()) locked.damaged.insert(row.text("order_id"));
  });
}

OrderStatus order_status_of(std::string_view state) {
  if (state == "awaiting_payment") return OrderStatus::kAwaitingPayment;
  const bool unsold = state == "rejected" || state == "canceled" || state == "failed";
  return unsold ? OrderStatus::kEndedUnsold : OrderStatus::kOther;
}

void read_vault_row(const Row& row, LockedRows& locked) {
  const auto provider = selling::parse_payment_provider(row.raw("provider"));
  if (!provider) return;  // The token then counts as unknown.
  locked.vault[row.text("token")] = {row.text("order_id"), row.text("payment_method_id"),
                                     *provider};
}

absl::StatusOr<LockedRows> lock_rows(Transaction& transaction, const std::optional<Caller>& caller,
                                     const RowSelection& rows) {
  Batch batch = transaction.batch();
  if (caller) batch.add(kRaiseFence, {static_cast<int64_t>(caller->fence), caller->cluster_id});
  const size_t fence_index = batch.add(kLockFence, {});
  const size_t orders_index = batch.add(kLockOrders, {rows.order_ids});
  if (!rows.step_results.empty())
    batch.add(kWriteStepResults, step_result_params(rows.step_results));
  const size_t ledger_index = batch.add(kReadLedger, {rows.order_ids});
  if (!caller) batch.add(kReadOrderStates, {rows.order_ids});
  if (!rows.tokens.empty()) batch.add(kReadVault, {rows.order_ids, rows.tokens});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));

  LockedRows locked;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(results[fence_index], [&](const Row& row) {
    locked.highest_fence = static_cast<uint64_t>(row.int64("highest"));
    locked.foreign_cluster =
        caller && participant::is_foreign_cluster(row.raw("cluster_id"), caller->cluster_id);
    locked.database_instance = row.text("instance");
  }));
  absl::Status damage = read_into_orders(results[orders_index], read_order, locked);
  damage.Update(read_into_orders(results[ledger_index], read_ledger_entry, locked));
  if (!rows.skips_damaged) BOOKSTORE_RETURN_IF_ERROR(damage);
  for (const std::string& order_id : locked.damaged) locked.orders.erase(order_id);
  if (caller) return locked;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(results[ledger_index + 1], [&](const Row& row) {
    locked.key_hashes[row.text("order_id")] = row.text("key_hash");
    locked.destinations[row.text("order_id")] = absl::StrSplit(row.text("destination"), '\x1f');
    locked.order_statuses[row.text("order_id")] = order_status_of(row.raw("state"));
  }));
  if (rows.tokens.empty()) return locked;
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(results.back(), [&](const Row& row) { read_vault_row(row, locked); }));
  return locked;
}

// Writes `writes` and commits, with one statement each for inserts, updates and new ledger entries.
// Returns ABORTED, which makes postgres::in_transaction() retry, if a row was inserted or changed
// concurrently or a higher fencing token exists.
absl::Status write_and_commit(Transaction& transaction, int64_t fence, const Writes& writes) {
  Batch batch = transaction.batch();
  RowColumns created, updated;
  for (const RowWrite& write : writes.rows)
    (write.from == State::kNone ? created : updated).add(write);
  if (const size_t rows = created.order_ids.size(); rows > 0) {
    batch.add(kInsertOrders, {fence, created.order_ids, created.states, created.reasons,
                              created.clocks, created.tokens, created.currencies, created.minors,
                              created.providers, created.payment_method_ids, rows});
  }
  if (const size_t rows = updated.order_ids.size(); rows > 0) {
    batch.add(kUpdateOrders, {fence, updated.order_ids, updated.states, updated.reasons,
                              updated.clocks, updated.from, updated.intent_ids, rows});
  }
  if (!writes.ledger_entries.empty())
    batch.add(kInsertLedgerEntries, ledger_params(writes.ledger_entries));
  const absl::Status status = transaction.commit(std::move(batch)).status();
  return absl::IsAlreadyExists(status) ? absl::AbortedError(status.message()) : status;
}

}  // namespace

// On a database that has not been compared with the provider, rolls back, compares without holding
// locks, and tries once more.
absl::Status RowStore::transact(
    const std::optional<Caller>& caller, const RowSelection& rows, base::Deadline deadline,
    const std::function<void(LockedRows&, Writes&)>& decide_writes) const {
  bool unchecked = false;
  const auto work = [&](Transaction& transaction) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked, lock_rows(transaction, caller, rows));
    locked.provider = provider_;
    unchecked = ledger_check_ != nullptr && !locked.foreign_cluster &&
                ledger_check_->passed_instance() != locked.database_instance;
    if (unchecked)
      return absl::UnavailableError("the database has not been compared with the provider");
    Writes writes;
    decide_writes(locked, writes);
    const uint64_t fence = caller ? caller->fence : locked.highest_fence;
    return write_and_commit(transaction, static_cast<int64_t>(fence), writes);
  };
  absl::Status status = postgres::in_transaction(pool_, deadline, work);
  if (!unchecked) return status;
  if (const absl::Status compared = ledger_check_->request_comparison(deadline); !compared.ok()) {
    return absl::UnavailableError(compared.message());
  }
  return postgres::in_transaction(pool_, deadline, work);
}

absl::Status write_step_results(postgres::Pool& pool, std::span<const StepResult> step_results,
                                base::Deadline deadline) {
  std::vector<std::string> order_ids;
  for (const StepResult& result : step_results)
    order_ids.push_back(result.key.substr(0, result.key.rfind(':')));
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool.acquire(deadline));
  Batch batch(*lease);
  batch.add(kLockOrders, {order_ids});
  batch.add(kWriteStepResults, step_result_params(step_results));
  return batch.run(deadline).status();
}

absl::Status require_reconciliation(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Result reconciling, pool.query(kIsReconciling, {}, deadline));
  if (reconciling.empty()) {
    return absl::FailedPreconditionError(
        "an authorisation can be voided directly only while 'reconcile' is running");
  }
  return absl::OkStatus();
}

}  // namespace bookstore::payment
