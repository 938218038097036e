#include "failure_policy/adaptive_limit.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace bookstore::failure_policy {
namespace {

constexpr double kGradientMin = 0.5;  // Lower bound of the gradient in one window.
constexpr double kSmoothing = 0.2;    // Weight of one window's target in the new limit.

// Admission thresholds of a traffic class, in percent of the limit.
struct Quota {
  int64_t total;     // Admitted while fewer calls of all classes are in flight,
  int64_t reserved;  // or while fewer calls of its own class are.
};
Quota quota_of(TrafficClass traffic_class) {
  switch (traffic_class) {
    case TrafficClass::kCheckout:
    case TrafficClass::kExecution:
      return {.total = 150, .reserved = 80};
    case TrafficClass::kBrowse:
      return {.total = 100, .reserved = 15};
    case TrafficClass::kBackground:
    case TrafficClass::kConsensus:
      break;
  }
  return {.total = 100, .reserved = 5};
}

}  // namespace

AdaptiveLimit::Config AdaptiveLimit::for_pool(size_t threads, size_t queue) {
  const auto capacity = static_cast<int64_t>(threads + queue);
  return {.min = std::min(capacity, 2 * static_cast<int64_t>(threads)), .max = capacity};
}

AdaptiveLimit::AdaptiveLimit(const Config& config)
    : config_(config), limit_(static_cast<double>(config.max)) {}

bool AdaptiveLimit::try_acquire(TrafficClass traffic_class) {
  const std::lock_guard lock(mutex_);
  int64_t& in_flight = in_flight_[static_cast<size_t>(traffic_class)];
  const auto limit = static_cast<int64_t>(limit_);
  const Quota quota = quota_of(traffic_class);
  const int64_t reserved = std::max<int64_t>(1, limit * quota.reserved / 100);
  if (total_in_flight_ >= limit * quota.total / 100 && in_flight >= reserved) return false;
  ++in_flight;
  ++total_in_flight_;
  return true;
}

void AdaptiveLimit::abandon(TrafficClass traffic_class) {
  const std::lock_guard lock(mutex_);
  --in_flight_[static_cast<size_t>(traffic_class)];
  --total_in_flight_;
}

void AdaptiveLimit::release(TrafficClass traffic_class, base::DurationMs queue_ms,
                            base::DurationMs service_ms, base::SteadyMs now_ms) {
  const std::lock_guard lock(mutex_);
  --in_flight_[static_cast<size_t>(traffic_class)];
  --total_in_flight_;
  ++calls_;
  queue_ms_ += queue_ms;
  service_ms_ += service_ms;
  if (calls_ >= config_.window_calls && now_ms - window_started_ms_ >= config_.window_ms)
    update_limit_locked(now_ms);
}

void AdaptiveLimit::update_limit_locked(base::SteadyMs now_ms) {
  const double calls = static_cast<double>(calls_);
  const double mean_service_ms = static_cast<double>(service_ms_) / calls;
  const double mean_queue_ms = static_cast<double>(queue_ms_) / calls;
  const double gradient =
      std::clamp((mean_service_ms + static_cast<double>(config_.tolerated_queue_ms)) /
                     (mean_service_ms + mean_queue_ms + 1e-9),
                 kGradientMin, 1.0);
  const double target = limit_ * gradient + std::sqrt(limit_);
  // The limit also grows while it is not in use, so that a single burst is queued and not shed.
  limit_ = std::clamp(limit_ + kSmoothing * (target - limit_), static_cast<double>(config_.min),
                      static_cast<double>(config_.max));
  window_started_ms_ = now_ms;
  calls_ = queue_ms_ = service_ms_ = 0;
}

int64_t AdaptiveLimit::limit() const {
  const std::lock_guard lock(mutex_);
  return static_cast<int64_t>(limit_);
}

bool submit_within(AdaptiveLimit& limit, base::WorkerPool& pool, TrafficClass traffic_class,
                   const base::Clock& clock, std::function<void()> task) {
  if (!limit.try_acquire(traffic_class)) return false;
  const base::SteadyMs arrived_ms = clock.steady_ms();
  const bool submitted =
      pool.try_submit([&limit, &clock, traffic_class, arrived_ms, task = std::move(task)] {
        const base::SteadyMs started_ms = clock.steady_ms();
        task();
        const base::SteadyMs ended_ms = clock.steady_ms();
        limit.release(traffic_class, started_ms - arrived_ms, ended_ms - started_ms, ended_ms);
      });
  if (!submitted) limit.abandon(traffic_class);
  return submitted;
}

}  // namespace bookstore::failure_policy
