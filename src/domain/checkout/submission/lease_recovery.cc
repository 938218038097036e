#include "checkout/submission/lease_recovery.h"

#include <atomic>
#include <utility>

#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "checkout/submission/review.h"
#include "checkout/submission/submit.h"
#include "orders/cards/card_attempts.h"
#include "postgres/outage_log.h"
#include "postgres/pool.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kOrdersPerRoundMax = 32;
constexpr int kRoundsPerSweep = 30;
constexpr size_t kSweepMax = 1'000;
// How long each sweep pauses after the database clock jumps forward: the timeout of an abandoned
// order, and longer for reviews, which have four days.
constexpr base::DurationMs kAbandonedSweepPauseMs = 600'000;
constexpr base::DurationMs kReviewSweepPauseMs = 3'600'000;

constexpr postgres::Statement kNow{"SELECT (extract(epoch FROM now()) * 1000)::bigint AS now_ms"};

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

LeaseRecovery::LeaseRecovery(Context& context) : context_(context) {
  task_.start({.initial_delay_ms = context_.config.recovery_interval_ms},
              [this, round = int64_t{0}](std::stop_token stop) mutable {
                // Every order that was authorised during an outage of the executor waits here.
                for (bool more = true; more && !stop.stop_requested();) more = take_over_expired();
                if (round++ % kRoundsPerSweep == 0) sweep();
                return context_.config.recovery_interval_ms;
              });
}

bool LeaseRecovery::take_over_expired() {
  const auto taken = context_.services.orders.take_over_expired(
      kOrdersPerRoundMax, context_.config.lease_ms, context_.accept_before_ms(),
      base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs));
  takeover_outages().record("", taken.status(), context_.services.clock.steady_ms());
  if (!taken.ok()) return false;
  std::atomic<size_t> submitted = 0;
  base::WorkerPool submissions("takeover", kOrdersPerRoundMax, 0);
  for (const orders::TakenOverOrder& order : *taken) {
    // If no thread is free, the new lease expires and the order is taken over again.
    if (!submissions.try_submit([&] { submitted += resubmit_and_record(context_, order); })) break;
    count_taken_over(context_, order.order_id, order.attempt, "sweep");
  }
  // Waits for all submissions, so no more orders are taken over while the executor is unresponsive.
  submissions.stop();
  return submitted == kOrdersPerRoundMax;
}

void LeaseRecovery::sweep() {
  const auto deadline = base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs);
  orders::Store& orders = context_.services.orders;
  const auto record_status = [this](const char* step, const absl::Status& status) {
    sweep_outages().record(step, status, context_.services.clock.steady_ms());
  };
  const auto now = context_.services.pool.query(kNow, {}, deadline);
  record_status("now", now.status());
  if (!now.ok()) return;
  const base::DurationMs since_jump_ms = clock_jump_guard_.time_since_jump_ms(
      (*now)[0].int64("now_ms"), context_.services.clock.steady_ms());
  if (since_jump_ms < kAbandonedSweepPauseMs) return;
  record_status("abandoned", orders.reject_abandoned(kSweepMax, deadline).status());
  if (since_jump_ms < kReviewSweepPauseMs) return;
  record_status("overdue", decline_overdue(context_, kOrdersPerRoundMax, deadline).status());
  record_status("card_attempts", orders::delete_old_card_attempts(
                                     context_.services.pool, (*now)[0].int64("now_ms"), deadline));
}

}  // namespace bookstore::checkout
