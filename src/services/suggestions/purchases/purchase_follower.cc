#include "suggestions/purchases/purchase_follower.h"

#include "base/backoff.h"
#include "base/status.h"
#include "postgres/outage_log.h"

namespace bookstore::suggestions {
namespace {

constexpr char kOrdersChannel[] = "orders_completed";  // db/migrations/0002_orders.sql
constexpr base::DurationMs kCountStatementTimeoutMs = 10'000;

postgres::OutageLog& counting_outages() {
  static auto& log =
      *new postgres::OutageLog("counting_purchases_failed", "counting_purchases_resumed");
  return log;
}

}  // namespace

PurchaseFollower::PurchaseFollower(Config config, postgres::Pool& pool, const base::Clock& clock,
                                   telemetry::Registry& metrics)
    : config_(std::move(config)),
      store_(pool),
      clock_(clock),
      orders_(metrics.counter("bookstore_suggestions_orders_counted_total",
                              "Completed orders counted for co-purchase.")),
      failures_(metrics.counter("bookstore_suggestions_count_failures_total",
                                "Failed attempts to count completed orders.")) {}

void PurchaseFollower::start() {
  task_.start({.thread_name = "purchases"},
              [this](std::stop_token stop) { return run_once(stop); });
}

std::string PurchaseFollower::lag_reason() const {
  const std::lock_guard lock(mutex_);
  return lag_reason_;
}

void PurchaseFollower::set_lag_reason(std::string reason) {
  const std::lock_guard lock(mutex_);
  lag_reason_ = std::move(reason);
}

base::Deadline PurchaseFollower::deadline() const {
  return base::Deadline::after(clock_, kCountStatementTimeoutMs);
}

// Counts new orders, then waits for more. Returns the delay until the next call.
base::DurationMs PurchaseFollower::run_once(const std::stop_token& stop) {
  // Starts listening before reading the orders, so that no notification is missed.
  absl::Status status = listener_ == nullptr ? listen() : absl::OkStatus();
  if (status.ok()) {
    const absl::StatusOr<bool> caught_up = catch_up(stop);
    if (caught_up.ok() && !*caught_up) return config_.debounce_ms;
    status = caught_up.status();
  }
  if (stop.stop_requested()) return 0;
  counting_outages().record("", status, clock_.steady_ms());
  if (status.ok()) status = wait_for_orders(stop);
  if (status.ok() || stop.stop_requested()) {
    retries_ = 0;
    return 0;
  }
  failures_.increment();
  set_lag_reason(base::describe(status));
  listener_ = nullptr;
  return base::Backoff{config_.retry_first_ms, config_.retry_max_ms}.delay_ms(retries_++);
}

absl::Status PurchaseFollower::listen() {
  BOOKSTORE_ASSIGN_OR_RETURN(
      listener_, postgres::Listener::open(config_.conninfo, {kOrdersChannel}, clock_, deadline()));
  return absl::OkStatus();
}

absl::StatusOr<bool> PurchaseFollower::catch_up(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const auto progress = store_.count_next(config_.batch_size, deadline());
    // The batch is out of date. Read it again from the current cursor.
    if (absl::IsCancelled(progress.status())) continue;
    if (!progress.ok()) return progress.status();
    orders_.increment(progress->orders);
    if (progress->batch_full) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const bool more_canceled,
                               store_.subtract_canceled(config_.batch_size, deadline()));
    if (more_canceled) continue;
    if (progress->held_back) return false;
    break;
  }
  set_lag_reason("");
  return true;
}

absl::Status PurchaseFollower::wait_for_orders(const std::stop_token& stop) {
  const std::stop_callback interrupt(stop, [this] { listener_->interrupt(); });
  BOOKSTORE_ASSIGN_OR_RETURN(
      const bool notified,
      listener_->wait_for_any(base::Deadline::after(clock_, config_.recheck_ms),
                              config_.debounce_ms));
  return notified ? absl::OkStatus() : store_.refresh_scores(deadline()).status();
}

}  // namespace bookstore::suggestions
