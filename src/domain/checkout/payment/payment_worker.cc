#include "checkout/payment/payment_worker.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "checkout/payment/authorise.h"
#include "checkout/submission/submit.h"
#include "orders/lease.h"
#include "postgres/outage_log.h"

namespace bookstore::checkout {
namespace {

// A new order whose first calls have no result is repeated ahead of the polls, for about 15 s.
constexpr int64_t kUrgentCallsMax = 5;
constexpr base::DurationMs kTrimIntervalMs = 5'000;

}  // namespace

PaymentWorker::~PaymentWorker() {
  task_.stop();
  // Their tasks call task_.wake().
  for (base::WorkerPool* threads : {&checks_, &woken_.threads, &polls_.threads}) threads->stop();
}

void PaymentWorker::start() {
  task_.start({.thread_name = "payments"}, [this](std::stop_token) {
    lease_due_orders();
    if (context_.services.clock.steady_ms() >= trim_at_ms_) trim_backlog();
    return context_.config.recovery_interval_ms;
  });
  started_ = true;
}

void PaymentWorker::wake() {
  if (started_) task_.wake();
}

void PaymentWorker::lease_due_orders() {
  // Outlasts a call of Authorise and the write after it.
  const base::DurationMs lease_ms =
      std::min(authorise_timeout_ms(context_) + kDatabaseTimeoutMs, orders::kLeaseMaxMs);
  auto leased = orders::lease_awaiting_orders(context_.services.pool, woken_.free(), polls_.free(),
                                              lease_ms, database_deadline());
  record_status("lease", leased.status());
  if (!leased.ok()) return;
  for (orders::AwaitingOrder& due : *leased) {
    Lane& lane = due.wakeups > 0 ? woken_ : polls_;
    ++lane.leased;
    const bool taken = lane.threads.try_submit([this, &lane, order = std::move(due)] {
      // After an error, the lease expires and the order is due again.
      record_status("advance", advance(order).status());
      --lane.leased;
      task_.wake();
    });
    if (!taken) --lane.leased;
  }
}

absl::StatusOr<bool> PaymentWorker::advance(const orders::AwaitingOrder& order) {
  const auto reply = call_authorise(context_, order, /*check=*/nullptr);
  const orders::PaymentDecision decision = decide_payment(order, reply);
  if (decision.to == orders::State::kAwaitingPayment) {
    const bool challenged =
        reply.ok() && reply->status() == contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED;
    const bool urgent = !challenged && order.wakeups > 0 && order.calls < kUrgentCallsMax;
    return orders::reschedule_payment(context_.services.pool, order,
                                      orders::payment_poll_delay_ms(order.calls), urgent,
                                      database_deadline());
  }
  // PostgreSQL serialises the writes of all other results, because they notify. They wait here, so
  // that many declines on a slow disk cannot take all connections from the checkouts.
  const base::Deadline deadline = database_deadline();
  std::unique_lock lock(notifying_write_mutex_, std::defer_lock);
  if (decision.to != orders::State::kSubmitting) lock.lock();
  if (deadline.passed(context_.services.clock))
    return absl::DeadlineExceededError("database: timed out waiting for earlier writes");
  BOOKSTORE_ASSIGN_OR_RETURN(const EndedWait ended, end_wait(context_, order, decision, deadline));
  if (ended.to_submit) resubmit_and_record(context_, *ended.to_submit);
  return false;
}

void PaymentWorker::trim_backlog() {
  trim_at_ms_ = context_.services.clock.steady_ms() + kTrimIntervalMs;
  const auto backlog = orders::trim_payment_backlog(
      context_.services.pool, context_.config.awaiting_payments_max, database_deadline());
  record_status("trim", backlog.status());
  if (!backlog.ok()) return;
  context_.counters.payments_waiting = static_cast<uint64_t>(backlog->orders);
  context_.counters.payments_overdue_ms = static_cast<uint64_t>(backlog->overdue_ms);
  context_.counters.payments_expired_early += static_cast<uint64_t>(backlog->expired_early);
}

absl::Status PaymentWorker::mark_due(const base::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool marked,
                             orders::mark_payment_due(context_.services.pool, order_id, deadline));
  if (marked) wake();
  return absl::OkStatus();
}

void PaymentWorker::check(PaymentCheck request,
                          std::function<void(absl::StatusOr<PaymentCheckResult>)> done) {
  const bool taken = checks_.try_submit([this, request = std::move(request), done] {
    std::optional<orders::TakenOverOrder> to_submit;
    done(run_check(request, to_submit));
    if (to_submit) resubmit_and_record(context_, *to_submit);
  });
  if (!taken) done(absl::ResourceExhaustedError("all threads for payment checks are busy"));
}

absl::StatusOr<PaymentCheckResult> PaymentWorker::run_check(
    const PaymentCheck& request, std::optional<orders::TakenOverOrder>& to_submit) {
  using Kind = PaymentCheckResult::Kind;
  // The result of a challenge must not be dropped, and the sandbox has no rate limit.
  const bool challenge = request.sandbox_challenge != PaymentCheck::SandboxChallenge::kNone;
  const auto read = challenge ? orders::read_awaiting_order : orders::reserve_payment_read;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order,
                             read(context_.services.pool, request.order_id, database_deadline()));
  if (!order) return PaymentCheckResult();
  auto reply = call_authorise(context_, *order, &request);
  // The sandbox sends no webhooks, so this stands in for the one that follows a challenge.
  if (challenge) BOOKSTORE_RETURN_IF_ERROR(mark_due(request.order_id, database_deadline()));
  const orders::PaymentDecision decision = decide_payment(*order, reply);
  if (decision.to != orders::State::kAwaitingPayment) {
    BOOKSTORE_ASSIGN_OR_RETURN(EndedWait ended,
                               end_wait(context_, *order, decision, database_deadline()));
    to_submit = std::move(ended.to_submit);
    return PaymentCheckResult();
  }
  if (!reply.ok()) return PaymentCheckResult{Kind::kPaymentUnavailable};
  if (reply->status() != contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED)
    return PaymentCheckResult();
  return PaymentCheckResult{Kind::kActionRequired, std::move(*reply->mutable_client_secret())};
}

absl::StatusOr<bool> PaymentWorker::cancel(const base::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto order, orders::read_awaiting_order(context_.services.pool, order_id, deadline));
  if (!order) return false;
  BOOKSTORE_ASSIGN_OR_RETURN(
      const EndedWait ended,
      end_wait(context_, *order,
               {orders::State::kRejected, std::string(orders::kReasonPaymentAbandoned)}, deadline));
  return ended.won;
}

base::Deadline PaymentWorker::database_deadline() const {
  return base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs);
}

// Every step is repeated, so only the start and the end of an outage are logged.
void PaymentWorker::record_status(const char* step, const absl::Status& status) const {
  static auto& outages =
      *new postgres::OutageLog("payment_worker_failed", "payment_worker_resumed");
  outages.record(step, status, context_.services.clock.steady_ms());
}

}  // namespace bookstore::checkout
