#include "checkout/submission/lease_recovery.h"

#include <algorithm>

#include "base/status.h"
#include "checkout/submission/review.h"
#include "checkout/submission/submit.h"
#include "orders/cards/card_attempts.h"
#include "postgres/decode.h"
#include "postgres/outage_log.h"
#include "postgres/pool.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kTakeoverThreads = 32;
// After a Submit succeeds, so that one statement takes over several orders.
constexpr base::DurationMs kTakeoverLingerMs = 10;
constexpr base::DurationMs kFirstTakeoverMaxMs = 1'000;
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

LeaseRecovery::LeaseRecovery(Context& context)
    : context_(context), leases_({{"takeover", kTakeoverThreads}}) {
  const auto delay_ms = std::min(context_.config.recovery_interval_ms, kFirstTakeoverMaxMs);
  leases_.start({.initial_delay_ms = delay_ms}, [this] {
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
