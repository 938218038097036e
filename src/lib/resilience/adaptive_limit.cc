#include "resilience/adaptive_limit.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace bookstore::resilience {
namespace {

constexpr double kSteepest = 0.5;  // Lower bound of the gradient in one window.
constexpr double kSmoothing = 0.2;  // Weight of one window's target in the new limit.

// Admission thresholds of a traffic class, in percent of the limit.
struct Room {
  int64_t all;  // Admitted while fewer calls of all classes are in flight,
  int64_t own;  // or while fewer calls of its own class are.
};
Room room_of(Work work) {
  switch (work) {
    case Work::kCheckout:
    case Work::kExecution:
      return {.all = 150, .own = 80};
    case Work::kBrowse:
      return {.all = 100, .own = 15};
    case Work::kBackground:
    case Work::kConsensus:
      break;
  }
  return {.all = 100, .own = 5};
}

}  // namespace

AdaptiveLimit::Config AdaptiveLimit::of_pool(size_t threads, size_t queue) {
  const auto most = static_cast<int64_t>(threads + queue);
  return {.min = std::min(most, 2 * static_cast<int64_t>(threads)), .max = most};
}

AdaptiveLimit::AdaptiveLimit(const Config& config)
    : config_(config), limit_(static_cast<double>(config.max)) {}

bool AdaptiveLimit::enter(Work work) {
  const std::lock_guard lock(mutex_);
  int64_t& inside = inside_[static_cast<size_t>(work)];
  const auto limit = static_cast<int64_t>(limit_);
  const Room room = room_of(work);
  const int64_t own = std::max<int64_t>(1, limit * room.own / 100);
  if (inside_all_ >= limit * room.all / 100 && inside >= own) return false;
  ++inside;
  ++inside_all_;
  return true;
}

void AdaptiveLimit::abandon(Work work) {
  const std::lock_guard lock(mutex_);
  --inside_[static_cast<size_t>(work)];
  --inside_all_;
}

void AdaptiveLimit::leave(Work work, base::DurationMs waited_ms, base::DurationMs worked_ms,
                          base::SteadyMs now_ms) {
  const std::lock_guard lock(mutex_);
  --inside_[static_cast<size_t>(work)];
  --inside_all_;
  ++calls_;
  waited_ms_ += waited_ms;
  worked_ms_ += worked_ms;
  if (calls_ >= config_.window_calls && now_ms - window_began_ms_ >= config_.window_ms)
    judge_locked(now_ms);
}

void AdaptiveLimit::judge_locked(base::SteadyMs now_ms) {
  const double calls = static_cast<double>(calls_);
  const double work_ms = static_cast<double>(worked_ms_) / calls;
  const double wait_ms = static_cast<double>(waited_ms_) / calls;
  const double gradient =
      std::clamp((work_ms + static_cast<double>(config_.tolerated_ms)) / (work_ms + wait_ms + 1e-9),
                 kSteepest, 1.0);
  const double wanted = limit_ * gradient + std::sqrt(limit_);
  // The limit also grows while it is not in use, so that a single burst is queued and not shed.
  limit_ = std::clamp(limit_ + kSmoothing * (wanted - limit_), static_cast<double>(config_.min),
                      static_cast<double>(config_.max));
  window_began_ms_ = now_ms;
  calls_ = waited_ms_ = worked_ms_ = 0;
}

int64_t AdaptiveLimit::limit() const {
  const std::lock_guard lock(mutex_);
  return static_cast<int64_t>(limit_);
}

bool submit_within(AdaptiveLimit& limit, base::WorkerPool& pool, Work work,
                   const base::Clock& clock, std::function<void()> task) {
  if (!limit.enter(work)) return false;
  const base::SteadyMs came_ms = clock.steady_ms();
  const bool taken = pool.try_submit([&limit, &clock, work, came_ms, task = std::move(task)] {
    const base::SteadyMs began_ms = clock.steady_ms();
    task();
    const base::SteadyMs ended_ms = clock.steady_ms();
    limit.leave(work, began_ms - came_ms, ended_ms - began_ms, ended_ms);
  });
  if (!taken) limit.abandon(work);
  return taken;
}

}  // namespace bookstore::resilience
