#include "checkout/submission/submit.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "checkout/submission/review.h"
#include "checkout/validation/step_messages.h"
#include "crash/crash_point.h"
#include "orders/cards/card_attempts.h"
#include "orders/history.h"
#include "postgres/decode.h"
#include "postgres/error.h"
#include "postgres/outage_log.h"
#include "postgres/pool.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using executor_client::SubmitResult;

// Writes the executor's response to the row: accepted or a later state. Returns true if
// the row changed.
absl::StatusOr<bool> record_submit_result(Context& context, const orders::TakenOverOrder& order,
                                          const Submitted& submitted, base::Deadline deadline) {
  orders::Store& orders = context.services.orders;
  const SubmitResult& result = submitted.result;
  const auto state = state_of(result.state).value_or(orders::State::kAccepted);
  if (state == orders::State::kAccepted) {
    return orders.accept(order.order_id, order.attempt, result.index, submitted.clock, deadline);
  }
  const orders::Transition transition{order.order_id, state, result.reason, result.index};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto report, orders.project({&transition, 1}, deadline));
  return report.applied == 1;
}

}  // namespace

absl::StatusOr<contracts::executor::SubmitRequest> parse_stored_submit(
    const ids::OrderId& order_id, const std::string& submit_bytes) {
  contracts::executor::SubmitRequest request;
  if (request.ParseFromString(submit_bytes) && request.order_id() == order_id.value) return request;
  return postgres::damaged_row_error(order_id.value, "submit_bytes", "is not this order's Submit");
}

bool Submitted::accepted() const {
  return result.kind == SubmitResult::Kind::kAccepted ||
         result.kind == SubmitResult::Kind::kAlreadyAccepted;
}

Submitted submit(Context& context, const orders::TakenOverOrder& order, base::Deadline deadline,
                 const std::string& host) {
  auto stored = parse_stored_submit(order.order_id, order.submit_bytes);
  // An earlier Submit may have been accepted, so the result is unknown and the order must not fail.
  if (!stored.ok()) return {};
  contracts::executor::SubmitRequest& request = *stored;
  request.set_accept_before_ms(order.accept_before_ms);
  const telemetry::TraceScope trace(request.traceparent());
  // A takeover continues under a new host name. This process may have ticked its own entry
  // after the row was written, and that count is not stored. The name has room for four digits.
  const auto recorder = std::make_shared<causality::Recorder>(
      !host.empty()
          ? host
          : absl::StrCat(context.config.host, "#", static_cast<uint32_t>(order.attempt) % 10'000),
      causality::VectorClock::decode(order.clock).value_or(causality::VectorClock()));
  Submitted submitted;
  BOOKSTORE_CRASH_BEFORE(kSubmit);
  submitted.result = context.services.executor.submit(
      request, {.deadline = deadline,
                .order = {request.order_id(), {static_cast<uint32_t>(order.attempt), 0}, recorder},
                .traceparent = request.traceparent()});
  BOOKSTORE_CRASH_AFTER(kSubmit);
  if (submitted.accepted()) recorder->local("accepted");
  submitted.clock = recorder->clock().encode();
  context.services.histories.add(
      {order.order_id.value, order.attempt, recorder->host(), recorder->encode()});
  return submitted;
}

void count_taken_over(Context& context, const ids::OrderId& order_id, int32_t attempt,
                      std::string_view by) {
  context.counters.taken_over.increment();
  telemetry::Throttle("order_taken_over", "", 1'000, 10)
      .log(telemetry::Level::kInfo, {{"order_id", order_id.value},
                                     {"attempt", std::to_string(attempt)},
                                     {"by", std::string(by)}});
}

bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order,
                         const std::string& host) {
  const base::Clock& clock = context.services.clock;
  const Submitted submitted =
      submit(context, order, base::Deadline::after(clock, context.config.request_ms), host);
  if (!submitted.accepted()) return false;
  const auto recorded = record_submit_result(context, order, submitted,
                                             base::Deadline::after(clock, kDatabaseTimeoutMs));
  if (recorded.ok()) return true;
  telemetry::log(
      telemetry::Level::kWarning, "takeover_write_failed",
      {{"order_id", order.order_id.value}, {"error", base::describe(recorded.status())}});
  return false;
}

namespace {

constexpr size_t kTakeoverThreads = 32;
// After a Submit succeeds, so that one statement takes over several orders.
constexpr base::DurationMs kTakeoverLingerMs = 10;
constexpr int kIntervalsPerSweep = 30;
constexpr size_t kOverdueReviewsMax = 32;
constexpr size_t kSweepMax = 1'000;
// How long each sweep pauses after the database clock jumps forward: the timeout of an abandoned
// order, and longer for reviews, which have four days.
constexpr base::DurationMs kAbandonedSweepPauseMs = 600'000;
constexpr base::DurationMs kReviewSweepPauseMs = 3'600'000;

constexpr postgres::Statement kNow{"SELECT now()"};

// Both operations are retried periodically, so only the start and the end of an outage are logged.
postgres::OutageLog& takeover_outages() {
  static auto& log = *new postgres::OutageLog("takeover_failed", "takeover_resumed");
  return log;
}
postgres::OutageLog& sweep_outages() {
  static auto& log = *new postgres::OutageLog("sweep_failed", "sweep_resumed");
  return log;
}

}  // namespace

LeaseRecovery::LeaseRecovery(Context& context, base::DurationMs initial_delay_ms)
    : context_(context), leases_({{"takeover", kTakeoverThreads}}) {
  leases_.start({.initial_delay_ms = initial_delay_ms}, [this] {
    if (leases_.free_threads() > 0) take_over_expired();
    if (context_.services.clock.steady_ms() >= sweep_at_ms_) sweep();
    return context_.config.recovery_interval_ms;
  });
}

void LeaseRecovery::take_over_expired() {
  const auto taken = context_.services.orders.take_over_expired(
      leases_.free_threads(), context_.config.lease_ms, context_.accept_before_ms(),
      base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs));
  takeover_outages().record("", taken.status(), context_.services.clock.steady_ms());
  if (!taken.ok()) return;
  for (const orders::TakenOverOrder& order : *taken) {
    leases_.dispatch([this, order] {
      count_taken_over(context_, order.order_id, order.attempt, "sweep");
      // Every order that was authorised during an outage of the executor is due. Only a success
      // causes an early poll, so that they are taken over quickly, but not during the outage.
      return resubmit_and_record(context_, order) ? kTakeoverLingerMs : base::PeriodicTask::kNever;
    });
  }
}

void LeaseRecovery::sweep() {
  sweep_at_ms_ = context_.services.clock.steady_ms() +
                 kIntervalsPerSweep * context_.config.recovery_interval_ms;
  const auto deadline = base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs);
  orders::Store& orders = context_.services.orders;
  const auto record_status = [this](const char* step, const absl::Status& status) {
    sweep_outages().record(step, status, context_.services.clock.steady_ms());
  };
  const auto now = postgres::one<base::WallMs>(context_.services.pool.query(kNow, {}, deadline));
  record_status("now", now.status());
  if (!now.ok()) return;
  const base::DurationMs since_jump_ms =
      clock_jump_guard_.time_since_jump_ms(*now, context_.services.clock.steady_ms());
  if (since_jump_ms < kAbandonedSweepPauseMs) return;
  record_status("abandoned", orders.reject_abandoned(kSweepMax, deadline).status());
  if (since_jump_ms < kReviewSweepPauseMs) return;
  record_status("overdue", decline_overdue(context_, kOverdueReviewsMax, deadline).status());
  record_status("card_attempts",
                orders::delete_old_card_attempts(context_.services.pool, *now, deadline));
}

}  // namespace bookstore::checkout
