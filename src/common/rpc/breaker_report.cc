#include "rpc/breaker_report.h"

#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::rpc {
namespace {

void log_change(const failure_policy::FailurePolicy::Target& target,
                const resilience::CircuitBreaker::Change& change, const absl::Status& last) {
  if (change.to == resilience::CircuitBreaker::State::kClosed) {
    telemetry::log(telemetry::Level::kInfo, "breaker_closed",
                   {{"peer", target.first},
                    {"traffic_class", std::string(failure_policy::to_text(target.second))},
                    {"open_ms", std::to_string(change.duration_ms)},
                    {"rejected", std::to_string(change.rejected)}});
    return;
  }
  telemetry::log(telemetry::Level::kWarning, "breaker_opened",
                 {{"peer", target.first},
                  {"traffic_class", std::string(failure_policy::to_text(target.second))},
                  {"calls", std::to_string(change.calls)},
                  {"failures", std::to_string(change.failures)},
                  {"slow", std::to_string(change.slow)},
                  {"last_error", last.ok() ? "" : base::describe(last)},
                  {"probe_in_ms", std::to_string(change.duration_ms)}});
}

}  // namespace

void BreakerChanges::record(const failure_policy::FailurePolicy::Target& target,
                            base::WallMs now_ms, const resilience::CircuitBreaker::Change& change,
                            const absl::Status& last) {
  log_change(target, change, last);
  const std::lock_guard lock(mutex_);
  changes_.push_back({now_ms, change, last.ok() ? "" : base::describe(last)});
  if (changes_.size() > kChangesMax) changes_.pop_front();
}

std::vector<BreakerReport::Change> BreakerChanges::latest() const {
  const std::lock_guard lock(mutex_);
  return {changes_.begin(), changes_.end()};
}

}  // namespace bookstore::rpc
