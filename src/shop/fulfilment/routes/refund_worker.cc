#include "fulfilment/routes/refund_worker.h"

#include <algorithm>

#include "api/call.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "fulfilment/record.h"
#include "orders/routes/fraud_labels.h"
#include "telemetry/throttle.h"

namespace bookstore::fulfilment_routes {
namespace {

constexpr base::DurationMs kRefundCallTimeoutMs = 10'000;
constexpr base::DurationMs kRefundLeaseMs = kRefundCallTimeoutMs + 5'000;
// Requests arrive by NOTIFY. This interval refreshes the gauges and finds the orders that another
// orchestrator had scheduled before it stopped.
constexpr base::DurationMs kRefundIdleMs = 30'000;
constexpr base::DurationMs kRefundOutageMs = 2'000;
// After a thread becomes free, so that one statement leases several orders.
constexpr base::DurationMs kRefundLingerMs = 10;

base::Deadline database_deadline(const RefundServices& services) {
  return base::Deadline::after(services.pool.clock(), api::kCommandTimeoutMs);
}

contracts::payment::SyncRefundsRequest sync_request_of(const fulfilment::Record& record) {
  contracts::payment::SyncRefundsRequest request;
  request.set_order_id(record.order.id.value);
  request.set_charged_back_minor(fulfilment::balance_of(record).charged_back_minor);
  for (const fulfilment::Refund& refund : record.refunds) {
    for (const fulfilment::RefundAttempt& attempt : refund.attempts) {
      contracts::payment::RefundAttempt& added = *request.add_attempts();
      added.set_attempt_id(attempt.id);
      added.set_refund_id(refund.id);
      added.set_amount_minor(attempt.amount_minor);
      added.set_replaced(&attempt != &refund.attempts.back() ||
                         refund.status == fulfilment::RefundStatus::kPaidOutside);
      added.set_provider_refund_id(attempt.assigned_refund_id);
    }
  }
  return request;
}

fulfilment::RefundStatus refund_status_of(contracts::payment::RefundStatus status) {
  switch (status) {
    case contracts::payment::REFUND_STATUS_UNKNOWN:
      return fulfilment::RefundStatus::kUnknown;
    case contracts::payment::REFUND_STATUS_PENDING:
      return fulfilment::RefundStatus::kPending;
    case contracts::payment::REFUND_STATUS_SUCCEEDED:
      return fulfilment::RefundStatus::kSucceeded;
    case contracts::payment::REFUND_STATUS_FAILED:
      return fulfilment::RefundStatus::kFailed;
    default:
      return fulfilment::RefundStatus::kRequested;
  }
}

fulfilment::ProviderState provider_state_of(const contracts::payment::SyncRefundsReply& reply) {
  using fulfilment::DisputeStatus;
  fulfilment::ProviderState state;
  for (const auto& attempt : reply.attempts()) {
    state.attempts.push_back(
        {attempt.attempt_id(), refund_status_of(attempt.status()), attempt.failure()});
  }
  for (const auto& unmatched : reply.unmatched())
    state.unmatched.push_back({unmatched.provider_refund_id(), unmatched.amount_minor()});
  for (const auto& dispute : reply.disputes()) {
    DisputeStatus status = DisputeStatus::kOpen;
    for (const auto other : {DisputeStatus::kInquiry, DisputeStatus::kWon, DisputeStatus::kLost})
      if (dispute.status() == to_text(other)) status = other;
    state.disputes.push_back(
        {dispute.dispute_id(), status, dispute.reason(), dispute.amount_minor()});
  }
  return state;
}

void log_refund_sync_failure(const ids::OrderId& order_id, const absl::Status& status) {
  telemetry::Throttle("refund_sync_failed", "", 60'000)
      .log(telemetry::Level::kWarning,
           {{"order_id", order_id.value}, {"reason", base::describe(status)}});
}

}  // namespace

absl::StatusOr<fulfilment::Record> sync_refunds(const RefundServices& services,
                                                const fulfilment::Record& record,
                                                base::DurationMs timeout_ms) {
  // Refunds have a breaker of their own, but an operator who pauses payments also pauses them.
  const failure_policy::CallPolicy payments =
      services.policies.for_target({"payment", failure_policy::TrafficClass::kExecution});
  if (payments.breaker.mode == resilience::CircuitBreaker::Mode::kForcedOpen)
    return absl::UnavailableError("the breaker payment/execution is forced open");
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto reply, services.payment.call_and_wait(
                            contracts::payment::kSyncRefunds, sync_request_of(record),
                            {.deadline = base::Deadline::after(services.pool.clock(), timeout_ms),
                             .idempotent = true,
                             .long_poll = true}));
  return fulfilment::apply_provider_state(services.pool, record, provider_state_of(reply),
                                          database_deadline(services));
}

RefundWorker::RefundWorker(const RefundServices& services, telemetry::Registry& metrics)
    : services_(services), metrics_(metrics) {
  // The pool logs a database outage.
  leases_.start({.thread_name = "refunds"},
                [this] { return lease_due_orders().value_or(kRefundOutageMs); });
}

absl::StatusOr<base::DurationMs> RefundWorker::lease_due_orders() {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto summary, fulfilment::read_refund_summary(
                                                     services_.pool, database_deadline(services_)));
  failed_.set(static_cast<double>(summary.failed));
  unknown_.set(static_cast<double>(summary.unknown));
  overdue_.set(static_cast<double>(summary.overdue));
  unmatched_.set(static_cast<double>(summary.unmatched));
  open_disputes_.set(static_cast<double>(summary.open_disputes));
  const base::DurationMs next_ms = summary.next_sync_ms.value_or(kRefundIdleMs);
  if (next_ms > 0) return std::min(next_ms, kRefundIdleMs);
  if (leases_.free_threads() == 0) return kRefundIdleMs;  // The end of a sync causes a poll.
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto leases, fulfilment::lease_due_syncs(services_.pool, leases_.free_threads(),
                                               kRefundLeaseMs, database_deadline(services_)));
  for (fulfilment::SyncLease& due : leases) {
    leases_.dispatch([this, lease = std::move(due)] {
      run_lease(lease);
      return kRefundLingerMs;
    });
  }
  return fulfilment::sync_retry_delay_ms(0);
}

void RefundWorker::run_lease(const fulfilment::SyncLease& lease) {
  const absl::StatusOr<fulfilment::Record> record = sync_order(lease.order_id);
  std::optional<base::DurationMs> delay_ms = 0;
  if (record.ok()) {
    syncs_.increment();
    delay_ms = fulfilment::next_sync_delay_ms(*record, lease.tries);
  } else if (!absl::IsAborted(record.status()) || lease.tries > 0) {
    failures_.increment();
    log_refund_sync_failure(lease.order_id, record.status());
    delay_ms = fulfilment::sync_retry_delay_ms(lease.tries);
  }
  // After an error, the lease expires and the order is due again.
  const absl::Status released =
      fulfilment::release_sync(services_.pool, lease, delay_ms, database_deadline(services_));
  if (!released.ok()) log_refund_sync_failure(lease.order_id, released);
}

absl::StatusOr<fulfilment::Record> RefundWorker::sync_order(const ids::OrderId& order_id) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      fulfilment::Record record,
      fulfilment::read_record(services_.pool, order_id, database_deadline(services_)));
  if (record.order.state != orders::State::kCompleted) return record;
  BOOKSTORE_ASSIGN_OR_RETURN(record, sync_refunds(services_, record, kRefundCallTimeoutMs));
  if (std::ranges::none_of(record.disputes, &fulfilment::Dispute::label_pending)) return record;
  BOOKSTORE_RETURN_IF_ERROR(order_routes::update_dispute_label(
      services_.fraud, services_.pool, order_id, fulfilment::balance_of(record).fraud_claimed));
  BOOKSTORE_RETURN_IF_ERROR(
      fulfilment::mark_disputes_labelled(services_.pool, record, database_deadline(services_)));
  return record;
}

telemetry::Counter& RefundWorker::syncs(const char* result) const {
  return metrics_.counter("bookstore_refund_syncs_total",
                          "Syncs of an order's refunds and disputes, by result.",
                          {{"result", result}});
}

telemetry::Gauge& RefundWorker::unresolved(const char* problem) const {
  return metrics_.gauge("bookstore_refunds_unresolved",
                        "Refunds of the whole shop that need an operator.", {{"problem", problem}});
}

}  // namespace bookstore::fulfilment_routes
