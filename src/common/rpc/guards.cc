#include "rpc/guards.h"

#include <utility>

#include "base/status.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

using failure_policy::Guard;
using failure_policy::TrafficClass;
using resilience::CircuitBreaker;

constexpr base::DurationMs kFailedLogIntervalMs = 5'000;  // Log throttle, per peer.

// Only unavailability, overload, timeouts and internal errors count against a peer. A rejection of
// the request shows that the peer works, and counts as a success.
CircuitBreaker::Outcome outcome_of(const Guards::CallResult& result) {
  if (result.cancelled_locally) return CircuitBreaker::Outcome::kIgnored;
  switch (result.status.code()) {
    case absl::StatusCode::kDeadlineExceeded:
      return result.deadline_near ? CircuitBreaker::Outcome::kIgnored
                                  : CircuitBreaker::Outcome::kTimeout;
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kInternal:
    case absl::StatusCode::kUnknown:
    case absl::StatusCode::kResourceExhausted:
      return CircuitBreaker::Outcome::kFailure;
    default:
      return CircuitBreaker::Outcome::kSuccess;
  }
}

Guard guard_of(const Client::Config& config, TrafficClass traffic_class) {
  return Guard({config.role.empty() ? config.peer : config.role, traffic_class}, *config.policies);
}

}  // namespace

Guards::Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
               base::Random& random)
    : config_(config),
      peer_(std::move(peer)),
      clock_(clock),
      random_(random),
      entries_{{{guard_of(config, TrafficClass::kCheckout)},
                {guard_of(config, TrafficClass::kExecution)},
                {guard_of(config, TrafficClass::kBrowse)},
                {guard_of(config, TrafficClass::kBackground)},
                {guard_of(config, TrafficClass::kConsensus)}}} {}

Guards::Entry& Guards::of(TrafficClass traffic_class) {
  Entry& entry = entries_[static_cast<size_t>(traffic_class)];
  if (!entry.used.load(std::memory_order_relaxed)) entry.used = true;
  return entry;
}

bool Guards::would_admit(TrafficClass traffic_class, base::SteadyMs now_ms) const {
  return entries_[static_cast<size_t>(traffic_class)].guard.breaker().would_admit(now_ms);
}

void Guards::report(Entry& entry, CallResult result) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  auto outcome = outcome_of(result);
  if (outcome == CircuitBreaker::Outcome::kFailure ||
      outcome == CircuitBreaker::Outcome::kTimeout) {
    const base::DurationMs duration_ms = now_ms - result.permit.started_at_ms;
    telemetry::Throttle("call_failed", peer_.name, kFailedLogIntervalMs)
        .log(telemetry::Level::kWarning, {{"peer", peer_.name},
                                          {"method", std::string(result.method)},
                                          {"order_id", std::string(result.order_id)},
                                          {"status", base::describe(result.status)},
                                          {"attempts", std::to_string(result.attempts)},
                                          {"duration_ms", std::to_string(duration_ms)}});
  }
  // The instance may only be slow. It is ejected, but must remain usable if the others are slow
  // too.
  if (result.shortened && outcome == CircuitBreaker::Outcome::kTimeout)
    outcome = CircuitBreaker::Outcome::kIgnored;
  if (result.long_poll) result.permit.started_at_ms = now_ms;
  const auto change = entry.guard.breaker().report(result.permit, outcome, now_ms, random_);
  if (!change) return;
  entry.changes.record({peer_.name, entry.guard.target().second}, clock_.wall_ms(), *change,
                       result.status);
}

std::vector<BreakerReport> Guards::reports() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const auto forced = config_.policies->overrides();
  std::vector<BreakerReport> reports;
  for (Entry& entry : entries_) {
    const TrafficClass traffic_class = entry.guard.target().second;
    const bool by_operator = forced.contains(entry.guard.target());
    // Every process receives every override, but only executors make execution calls. Report an
    // unused breaker only if its override applies to this kind of process.
    const bool override_applies =
        by_operator && (traffic_class == TrafficClass::kExecution) ==
                           (config_.main_traffic_class == TrafficClass::kExecution);
    if (!entry.used && traffic_class != config_.main_traffic_class && !override_applies) continue;
    entry.guard.refresh(now_ms);
    BreakerReport report{.peer = config_.peer,
                         .name = peer_.name,
                         .address = peer_.address,
                         .traffic_class = traffic_class,
                         .snapshot = entry.guard.breaker().snapshot(now_ms),
                         .by_operator = by_operator,
                         .changes = entry.changes.latest()};
    if (report.snapshot.since_ms)
      report.since_ms = clock_.wall_ms() - (now_ms - *report.snapshot.since_ms);
    reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace bookstore::rpc
