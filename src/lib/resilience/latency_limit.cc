#include "resilience/latency_limit.h"

#include <algorithm>
#include <cmath>

#include "base/check.h"

namespace bookstore::resilience {
namespace {

constexpr base::DurationMs kWindowMs = 100;
constexpr int64_t kWindowRequests = 20;
constexpr double kTolerance = 1.25;  // times what is usual
constexpr double kLearning = 0.05;   // the weight of one window in what is usual
constexpr double kProbe = 1.1;
constexpr double kStepUnused = 0.98;  // a flood must not find the doors wide open
// The effect of a change shows a window later: larger steps would swing.
constexpr double kStepDown = 0.85, kStepUp = 1.1;

}  // namespace

LatencyLimit::LatencyLimit(const Config& config)
    : config_(config), limit_(static_cast<double>(config.min)) {
  BOOKSTORE_CHECK(0 < config.min && config.min <= config.max, config.min, " ", config.max);
}

void LatencyLimit::note(base::DurationMs took_ms, bool full, base::SteadyMs now_ms) {
  ++window_.requests;
  window_.took_ms += took_ms;
  window_.full |= full;
  if (window_.requests < kWindowRequests || now_ms - window_.began_ms < kWindowMs) return;
  judge(static_cast<double>(window_.took_ms) / static_cast<double>(window_.requests), window_.full);
  window_ = {.began_ms = now_ms};
}

base::DurationMs LatencyLimit::tolerated_ms() const {
  return std::max<base::DurationMs>(config_.quick_ms, std::lround(kTolerance * usual_ms_));
}

void LatencyLimit::learn(double usual_ms) {
  usual_ms_ += (usual_ms_ == 0 ? 1 : kLearning) * (usual_ms - usual_ms_);
}

void LatencyLimit::judge(double mean_ms, bool full) {
  // When full, just enough to try a few more: where those make nobody slower, more and more follow.
  if (limit_ < kProbe * static_cast<double>(config_.min))
    learn(full ? mean_ms * kProbe / kTolerance : mean_ms);
  // Little's law: where no more get through, the time of each goes with their number.
  const double wanted_ms = static_cast<double>(tolerated_ms());
  const double step =
      !full ? kStepUnused : std::clamp(wanted_ms / std::max(mean_ms, 1.0), kStepDown, kStepUp);
  limit_ =
      std::clamp(limit_ * step, static_cast<double>(config_.min), static_cast<double>(config_.max));
}

}  // namespace bookstore::resilience
