#include "resilience/cpu_limit.h"

#include <algorithm>

namespace bookstore::resilience {
namespace {

constexpr base::DurationMs kCpuWindowMs = 250;
constexpr int64_t kCpuWindowSamples = 5;
// The tolerated wait, as a share of the timeout. The services that a request calls wait too, so its
// latency is several times as long.
constexpr double kToleratedWaitShare = 1.0 / 20;
// Requests that wait for a smaller share of their duration are limited by something else.
constexpr double kCpuBoundShare = 0.04;
constexpr double kWorkStepDown = 0.8, kWorkStepUp = 1.2;
// With less work, batches stay empty, and a wait that other processes cause would stop most sales.
constexpr double kWorkMin = 16;

}  // namespace

void CpuLimit::record(Sample sample, int64_t work, base::SteadyMs now_ms) {
  ++samples_;
  sum_.duration_ms += sample.duration_ms;
  // A timeout counts as waiting, because the saturated CPU may be that of another host.
  sum_.cpu_wait_ms += sample.duration_ms >= timeout_ms_ ? sample.duration_ms : sample.cpu_wait_ms;
  if (samples_ < kCpuWindowSamples || now_ms - window_started_ms_ < kCpuWindowMs) return;

  const auto wait_ms = static_cast<double>(sum_.cpu_wait_ms);
  const double tolerated_ms = kToleratedWaitShare * static_cast<double>(timeout_ms_ * samples_);
  // A decrease starts from the actual work, because lowering an unused limit has no effect.
  if (wait_ms > tolerated_ms) work_limit_ = std::min(work_limit_, static_cast<double>(work));
  const double step = std::clamp(tolerated_ms / std::max(wait_ms, 1.0), kWorkStepDown, kWorkStepUp);
  work_limit_ = std::clamp<double>(work_limit_ * step, kWorkMin, kWorkMax);
  const bool cpu_bound =
      wait_ms > std::min(tolerated_ms, kCpuBoundShare * static_cast<double>(sum_.duration_ms));
  // One window without waiting may be the effect of the limit itself, so the limit ends later.
  applies_until_ms_ =
      cpu_bound ? now_ms + timeout_ms_ : std::min(applies_until_ms_, now_ms + timeout_ms_ / 4);
  window_started_ms_ = now_ms;
  samples_ = 0;
  sum_ = {};
}

std::optional<int64_t> CpuLimit::slots(int64_t backlog, base::SteadyMs now_ms) const {
  if (now_ms >= applies_until_ms_) return std::nullopt;
  return std::max(kSlotsMin, static_cast<int64_t>(work_limit_) - backlog);
}

}  // namespace bookstore::resilience
