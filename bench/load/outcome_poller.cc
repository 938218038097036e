#include "bench/load/outcome_poller.h"

#include <chrono>

#include "base/status.h"
#include "bench/load/load_generator.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kOutcomePollIntervalMs = 200;
constexpr base::DurationMs kQueryTimeoutMs = 10'000;
constexpr size_t kIdsMax = 4'000;  // Per query. The rest wait for a later one.
constexpr int kClockSamples = 5;

constexpr postgres::Statement kNow{
    "SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now_us"};
constexpr postgres::Statement kSelectOutcomes{
    "SELECT order_id, state, coalesce(reason, '') AS reason, "
    "(extract(epoch FROM updated_at) * 1000000)::bigint AS at_us FROM orders.orders "
    "WHERE order_id = ANY($1::text[]) AND state IN "
    "('completed', 'failed', 'canceled', 'rejected', 'needs_attention')"};

}  // namespace

OutcomePoller::OutcomePoller(std::string database, const base::Clock& clock)
    : clock_(clock), pool_({.conninfo = std::move(database), .connections_max = 1}, clock) {}

OutcomePoller::~OutcomePoller() {
  stop();
}

absl::Status OutcomePoller::start() {
  int64_t best_round_trip_us = INT64_MAX;
  for (int i = 0; i < kClockSamples; ++i) {
    const int64_t before_us = steady_us();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto now, pool_.query(kNow, {}, base::Deadline::after(clock_, kQueryTimeoutMs)));
    const int64_t after_us = steady_us();
    if (after_us - before_us >= best_round_trip_us) continue;
    best_round_trip_us = after_us - before_us;
    database_offset_us_ = now.row_or_die().int64("now_us") - (before_us + after_us) / 2;
  }
  thread_ = std::thread([this] { run(); });
  return absl::OkStatus();
}

void OutcomePoller::expect(std::string order_id) {
  const std::lock_guard lock(mutex_);
  expected_.insert(std::move(order_id));
}

bool OutcomePoller::wait_for_all(base::Deadline deadline) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, std::chrono::milliseconds(deadline.remaining_ms(clock_)),
                           [this] { return expected_.empty(); });
}

void OutcomePoller::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  if (!thread_.joinable()) return;
  thread_.join();
  poll_once();  // The orders that ended last may be the slowest.
}

size_t OutcomePoller::finished() const {
  const std::lock_guard lock(mutex_);
  return outcomes_.size();
}

std::vector<std::string> OutcomePoller::pending() const {
  const std::lock_guard lock(mutex_);
  return {expected_.begin(), expected_.end()};
}

void OutcomePoller::run() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    lock.unlock();
    poll_once();
    lock.lock();
    changed_.wait_for(lock, std::chrono::milliseconds(kOutcomePollIntervalMs),
                      [this] { return stopping_; });
  }
}

// Ignores query errors: the platform may be restarting, and the next poll retries.
void OutcomePoller::poll_once() {
  std::vector<std::string> ids;
  {
    const std::lock_guard lock(mutex_);
    for (const std::string& id : expected_) {
      if (ids.size() == kIdsMax) break;
      ids.push_back(id);
    }
  }
  if (ids.empty()) return;
  const auto rows =
      pool_.query(kSelectOutcomes, {ids}, base::Deadline::after(clock_, kQueryTimeoutMs));
  if (!rows.ok()) return;
  const std::lock_guard lock(mutex_);
  for (const postgres::Row& row : rows->rows_or_die()) {
    const std::string id = row.text("order_id");
    outcomes_[id] = {row.text("state"), row.text("reason"),
                     row.int64("at_us") - database_offset_us_};
    expected_.erase(id);
  }
  if (expected_.empty()) changed_.notify_all();
}

}  // namespace bookstore::bench
