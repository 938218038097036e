#include "resilience/latency_limit.h"

#include <algorithm>
#include <cmath>

#include "base/check.h"

namespace bookstore::resilience {
namespace {

constexpr base::DurationMs kWindowMs = 100;
constexpr int64_t kWindowRequests = 20;
constexpr double kTolerance = 1.25;  // Tolerated latency as a multiple of the baseline.
constexpr double kLearning = 0.05;  // Weight of one window in the baseline.
constexpr double kProbe = 1.1;
// Decays an unused limit, so that overload does not start at a high one.
constexpr double kStepUnused = 0.98;
// A change takes effect one window later, so larger steps would oscillate.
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
  // When saturated, learn a baseline that tolerates just a small increase of the limit. If latency
  // does not rise with it, the limit keeps growing.
  if (limit_ < kProbe * static_cast<double>(config_.min))
    learn(full ? mean_ms * kProbe / kTolerance : mean_ms);
  // By Little's law, latency is proportional to concurrency once throughput has peaked.
  const double wanted_ms = static_cast<double>(tolerated_ms());
  const double step =
      !full ? kStepUnused : std::clamp(wanted_ms / std::max(mean_ms, 1.0), kStepDown, kStepUp);
  limit_ =
      std::clamp(limit_ * step, static_cast<double>(config_.min), static_cast<double>(config_.max));
}

}  // namespace bookstore::resilience
