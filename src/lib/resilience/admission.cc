#include "resilience/admission.h"

#include <algorithm>
#include <cmath>

#include "base/check.h"

namespace bookstore::resilience {
namespace {

constexpr base::DurationMs kWindowMs = 100;
constexpr int64_t kWindowRequests = 20;
constexpr double kTolerance = 1.25;       // Tolerated latency as a multiple of the baseline.
constexpr double kBaselineWeight = 0.05;  // Weight of one window in the baseline.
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

void LatencyLimit::record(base::DurationMs duration_ms, bool saturated, base::SteadyMs now_ms) {
  ++window_.requests;
  window_.duration_ms += duration_ms;
  window_.saturated |= saturated;
  if (window_.requests < kWindowRequests || now_ms - window_.started_ms < kWindowMs) return;
  update_limit(static_cast<double>(window_.duration_ms) / static_cast<double>(window_.requests),
               window_.saturated);
  window_ = {.started_ms = now_ms};
}

base::DurationMs LatencyLimit::tolerated_ms() const {
  return std::max<base::DurationMs>(config_.min_tolerated_ms,
                                    std::lround(kTolerance * baseline_ms_));
}

void LatencyLimit::update_baseline(double sample_ms) {
  baseline_ms_ += (baseline_ms_ == 0 ? 1 : kBaselineWeight) * (sample_ms - baseline_ms_);
}

void LatencyLimit::update_limit(double mean_ms, bool saturated) {
  // When saturated, learn a baseline that tolerates just a small increase of the limit. If latency
  // does not rise with it, the limit keeps growing.
  if (limit_ < kProbe * static_cast<double>(config_.min))
    update_baseline(saturated ? mean_ms * kProbe / kTolerance : mean_ms);
  // By Little's law, latency is proportional to concurrency once throughput has peaked.
  const double target_ms = static_cast<double>(tolerated_ms());
  const double step =
      !saturated ? kStepUnused : std::clamp(target_ms / std::max(mean_ms, 1.0), kStepDown, kStepUp);
  limit_ =
      std::clamp(limit_ * step, static_cast<double>(config_.min), static_cast<double>(config_.max));
}

}  // namespace bookstore::resilience
