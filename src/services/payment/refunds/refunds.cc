#include "payment/refunds/refunds.h"

#include <algorithm>
#include <array>

#include "base/check.h"
#include "base/enum_names.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "ids/ids.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(RefundAttempt, (),
                      (attempt_id, refund_id, amount_minor, replaced, assigned_refund_id, failure,
                       provider_refund_id, first_sent_ms))

namespace {

// Part of the deadline that is reserved for the transaction after the provider calls.
constexpr base::DurationMs kRefundWriteReserveMs = 300;

// In the order of AttemptStatus.
constexpr auto kAttemptStatusNames =
    std::to_array<std::string_view>({"requested", "unknown", "pending", "succeeded", "failed"});
static_assert(base::names_match<AttemptStatus>(kAttemptStatusNames));

constexpr postgres::Statement kReadCommittedPayment{
    "SELECT provider, coalesce(intent_id, '') AS intent_id,"
    " amount_minor - coalesce(written_off_minor, 0) AS captured_minor "
    "FROM payment.participant LEFT JOIN payment.resolution USING (order_id) WHERE order_id = $1 "
    "AND state = 'committed'"};

struct CommittedPayment {
  std::string provider, intent_id;
  int64_t captured_minor = 0;
};
BOOST_DESCRIBE_STRUCT(CommittedPayment, (), (provider, intent_id, captured_minor))

// The database's clock is the same for all replicas.
constexpr postgres::Statement kLockRefundedPayment{
    "SELECT now() FROM payment.participant WHERE order_id = $1 FOR NO KEY UPDATE"};
constexpr postgres::Statement kReadAttempts{
    "SELECT order_id, attempt_id, refund_id, amount_minor, replaced, assigned_refund_id, status,"
    " failure, provider_refund_id, first_sent_at AS first_sent "
    "FROM payment.refund_attempt WHERE order_id = $1 ORDER BY position"};
constexpr postgres::Statement kWriteAttempt{
    "INSERT INTO payment.refund_attempt AS stored (order_id, position, attempt_id, refund_id,"
    " amount_minor, replaced, assigned_refund_id, status, failure, provider_refund_id,"
    " first_sent_at) "
    "VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, to_timestamp($11::bigint / 1000.0)) "
    "ON CONFLICT (order_id, attempt_id) DO UPDATE SET replaced = $6, assigned_refund_id = $7,"
    " status = $8, failure = $9, provider_refund_id = $10, changed_at = now(),"
    " first_sent_at = coalesce(stored.first_sent_at, excluded.first_sent_at)"};

std::string status_name_of(const RefundAttempt& attempt) {
  return std::string(kAttemptStatusNames[static_cast<size_t>(attempt.status)]);
}

RefundAttempt attempt_in(const postgres::Row& row) {
  auto attempt = postgres::as<RefundAttempt>(row);
  attempt.status =
      static_cast<AttemptStatus>(postgres::index_in(row, "status", kAttemptStatusNames));
  return attempt;
}

// `after` begins with the attempts of `before`.
absl::Status commit_attempts(postgres::Transaction& transaction, const std::string& order_id,
                             const RefundAttempts& before, const RefundAttempts& after) {
  auto write = crash::DurableWrite::kRefundOutcome;
  postgres::Batch writes = transaction.batch();
  for (size_t i = 0; i < after.size(); ++i) {
    const RefundAttempt& attempt = after[i];
    if (i < before.size() && attempt == before[i]) continue;
    if (attempt.status == AttemptStatus::kRequested) write = crash::DurableWrite::kRefundAttempt;
    writes.add(kWriteAttempt,
               {order_id, i, attempt.attempt_id, attempt.refund_id, attempt.amount_minor,
                attempt.replaced, attempt.assigned_refund_id, status_name_of(attempt),
                attempt.failure, attempt.provider_refund_id, attempt.first_sent_ms});
  }
  BOOKSTORE_CRASH_BEFORE_ONE(write);
  BOOKSTORE_RETURN_IF_ERROR(transaction.commit(std::move(writes)).status());
  BOOKSTORE_CRASH_AFTER_ONE(write);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<RefundState> Refunds::sync(const std::string& order_id, RefundAttempts requested,
                                          base::Deadline deadline, int64_t charged_back_minor) {
  if (!ids::parse_order_id(order_id)) return absl::InvalidArgumentError("malformed order id");
  BOOKSTORE_RETURN_IF_ERROR(validate_attempts(requested));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool_.query(kReadCommittedPayment, {order_id}, deadline));
  if (rows.empty()) return absl::FailedPreconditionError("the order has no captured payment");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto paid, postgres::one<CommittedPayment>(rows));
  const auto paid_with = selling::parse_payment_provider(paid.provider);
  RefundProvider* provider = paid_with == selling::PaymentProvider::kSandbox ? &sandbox_ : nullptr;
  if (paid_with == provider_name_) provider = &provider_;
  const RefundTask task{.payment = {order_id, paid.intent_id},
                        .captured_minor = paid.captured_minor,
                        .requested = std::move(requested),
                        .charged_back_minor = charged_back_minor};
  auto state = run_refund_sync(
      provider, task,
      [&](const ChangeAttempts& change) { return transact(order_id, change, deadline); },
      {base::Deadline::at(deadline.steady_ms() - kRefundWriteReserveMs), Priority::kSettlement});
  if (state.ok() && !state->send_error.ok()) {
    telemetry::log(telemetry::Level::kWarning, "refund_outcome_unknown",
                   {{"order_id", order_id}, {"reason", base::describe(state->send_error)}});
  }
  return state;
}

absl::Status Refunds::transact(const std::string& order_id, const ChangeAttempts& change,
                               base::Deadline deadline) {
  RefundAttempts before, after;
  const auto work = [&](postgres::Transaction& transaction) -> absl::Status {
    postgres::Batch reads = transaction.batch();
    const size_t payment_index = reads.add(kLockRefundedPayment, {order_id});
    const size_t attempts_index = reads.add(kReadAttempts, {order_id});
    BOOKSTORE_ASSIGN_OR_RETURN(const auto results, reads.run(deadline));
    if (results[payment_index].empty())
      return absl::UnavailableError("the database has lost the order's payment");
    BOOKSTORE_ASSIGN_OR_RETURN(const auto now_ms,
                               postgres::one<base::WallMs>(results[payment_index]));
    BOOKSTORE_ASSIGN_OR_RETURN(before, postgres::all(results[attempts_index], attempt_in));
    after = before;
    BOOKSTORE_RETURN_IF_ERROR(change(now_ms, after));
    return after == before ? absl::OkStatus()
                           : commit_attempts(transaction, order_id, before, after);
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, work));
  report_changes(order_id, before, after);
  return absl::OkStatus();
}

void Refunds::report_changes(const std::string& order_id, const RefundAttempts& before,
                             const RefundAttempts& after) {
  for (size_t i = 0; i < after.size(); ++i) {
    if (i < before.size() && after[i].status == before[i].status) continue;
    const std::string status = status_name_of(after[i]);
    metrics_
        .counter("bookstore_payment_refund_attempts_total",
                 "Refund attempts that have reached each status", {{"status", status}})
        .increment();
    telemetry::log(telemetry::Level::kInfo, "refund_attempt_changed",
                   {{"order_id", order_id},
                    {"attempt_id", after[i].attempt_id},
                    {"status", status},
                    {"failure", after[i].failure}});
  }
}

}  // namespace bookstore::payment
