#include "checkout/submission/lease_recovery.h"

#include <utility>

#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "checkout/submission/review.h"
#include "checkout/submission/submit.h"
#include "postgres/outage_log.h"
#include "postgres/pool.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kOrphansMax = 32;
constexpr int kRoundsPerSweep = 30;
constexpr size_t kSweepMax = 1'000;
// How long each sweep pauses after the database clock jumps forward: the timeout of an abandoned
// order, and longer for reviews, which have a week.
constexpr base::DurationMs kEvenForMinutesMs = 600'000;
constexpr base::DurationMs kEvenForDaysMs = 3'600'000;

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

Takeover::Takeover(Shared& shared) : shared_(shared) {
  task_.start({.initial_delay_ms = shared_.config.takeover_every_ms},
              [this, round = int64_t{0}](std::stop_token) mutable {
                take_over_lapsed();
                if (round++ % kRoundsPerSweep == 0) sweep();
                return shared_.config.takeover_every_ms;
              });
}

void Takeover::take_over_lapsed() {
  const auto taken = shared_.services.orders.take_over_lapsed(
      kOrphansMax, shared_.config.lease_ms, shared_.accept_before_ms(),
      base::Deadline::after(shared_.services.clock, kDatabaseMs));
  takeover_outages().note("", taken.status(), shared_.services.clock.steady_ms());
  if (!taken.ok()) return;
  // The pool's destructor waits for all submissions, so no more orders are taken over while the
  // executor is unresponsive.
  base::WorkerPool submissions("takeover", kOrphansMax, 0);
  for (const orders::TakenOver& order : *taken) {
    // If no thread is free, the new lease expires and the order is taken over again.
    if (!submissions.try_submit([this, &order] { submit_alone(shared_, order); })) return;
    count_taken_over(shared_, order.order_id, order.attempt, "sweep");
  }
}

void Takeover::sweep() {
  const auto deadline = base::Deadline::after(shared_.services.clock, kDatabaseMs);
  orders::Store& orders = shared_.services.orders;
  const auto note = [this](const char* step, const absl::Status& status) {
    sweep_outages().note(step, status, shared_.services.clock.steady_ms());
  };
  const auto now = shared_.services.pool.query(kNow, {}, deadline);
  note("now", now.status());
  if (!now.ok()) return;
  const base::DurationMs even_ms =
      database_clock_.even_for_ms((*now)[0].int64("now_ms"), shared_.services.clock.steady_ms());
  if (even_ms < kEvenForMinutesMs) return;
  note("abandoned", orders.reject_abandoned(kSweepMax, deadline).status());
  if (even_ms < kEvenForDaysMs) return;
  note("overdue", decline_overdue(shared_, kOrphansMax, deadline).status());
}

}  // namespace bookstore::checkout
