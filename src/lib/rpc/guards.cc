#include "rpc/guards.h"

#include <utility>

#include "base/status.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

using resilience::CircuitBreaker;
using resilience::Guard;
using resilience::Work;

constexpr base::DurationMs kFailedEveryMs = 5'000;  // Log throttle, per peer.

// Only unavailability, overload, timeouts and internal errors count against a peer. A rejection of
// the request shows that the peer works, and counts as a success.
CircuitBreaker::Outcome outcome_of(const Guards::Ended& ended) {
  if (ended.cancelled_by_us) return CircuitBreaker::Outcome::kIgnored;
  switch (ended.status.code()) {
    case absl::StatusCode::kDeadlineExceeded:
      return ended.hurried ? CircuitBreaker::Outcome::kIgnored : CircuitBreaker::Outcome::kSilence;
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kInternal:
    case absl::StatusCode::kUnknown:
    case absl::StatusCode::kResourceExhausted:
      return CircuitBreaker::Outcome::kFailure;
    default:
      return CircuitBreaker::Outcome::kSuccess;
  }
}

Guard guard_of(const Client::Config& config, Work work) {
  return Guard({config.role.empty() ? config.peer : config.role, work}, *config.policies);
}

}  // namespace

Guards::Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
               base::Random& random)
    : config_(config),
      peer_(std::move(peer)),
      clock_(clock),
      random_(random),
      lines_{{{guard_of(config, Work::kCheckout)},
              {guard_of(config, Work::kExecution)},
              {guard_of(config, Work::kBrowse)},
              {guard_of(config, Work::kBackground)},
              {guard_of(config, Work::kConsensus)}}} {}

Guards::Line& Guards::of(Work work) {
  Line& line = lines_[static_cast<size_t>(work)];
  if (!line.used.load(std::memory_order_relaxed)) line.used = true;
  return line;
}

bool Guards::lets_pass(Work work, base::SteadyMs now_ms) const {
  return lines_[static_cast<size_t>(work)].guard.breaker().lets_pass(now_ms);
}

void Guards::report(Line& line, Ended ended) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const auto outcome = outcome_of(ended);
  if (outcome == CircuitBreaker::Outcome::kFailure ||
      outcome == CircuitBreaker::Outcome::kSilence) {
    const base::DurationMs took_ms = now_ms - ended.permit.started_at_ms;
    telemetry::Throttle("call_failed", peer_.name, kFailedEveryMs)
        .log(telemetry::Level::kWarning, {{"peer", peer_.name},
                                          {"method", std::string(ended.method)},
                                          {"order_id", std::string(ended.order_id)},
                                          {"status", base::describe(ended.status)},
                                          {"attempts", std::to_string(ended.attempts)},
                                          {"duration_ms", std::to_string(took_ms)}});
  }
  if (ended.long_poll) ended.permit.started_at_ms = now_ms;
  const auto change = line.guard.breaker().report(ended.permit, outcome, now_ms, random_);
  if (!change) return;
  line.changes.note({peer_.name, line.guard.target().second}, clock_.wall_ms(), *change,
                    ended.status);
}

std::vector<BreakerReport> Guards::reports() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const auto forced = config_.policies->forced();
  std::vector<BreakerReport> reports;
  for (Line& line : lines_) {
    const Work work = line.guard.target().second;
    const bool by_operator = forced.contains(line.guard.target());
    // Every process receives every override, but only executors make execution calls. Report an
    // unused breaker only if its override applies to this kind of process.
    const bool concerns_us =
        by_operator && (work == Work::kExecution) == (config_.main_work == Work::kExecution);
    if (!line.used && work != config_.main_work && !concerns_us) continue;
    line.guard.follow(now_ms);
    BreakerReport report{.peer = config_.peer,
                         .name = peer_.name,
                         .address = peer_.address,
                         .work = work,
                         .now = line.guard.breaker().view(now_ms),
                         .by_operator = by_operator,
                         .changes = line.changes.latest()};
    if (report.now.since_ms) report.since_ms = clock_.wall_ms() - (now_ms - *report.now.since_ms);
    reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace bookstore::rpc
