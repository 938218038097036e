#include "rpc/breaker_wire.h"

namespace bookstore::rpc {
namespace {

using resilience::CircuitBreaker;

template <class Counted>
void write_calls(const Counted& from, contracts::common::BreakerCalls& to) {
  to.set_all(from.calls);
  to.set_failures(from.failures);
  to.set_slow(from.slow);
}

template <class Counted>
void read_calls(const contracts::common::BreakerCalls& from, Counted& to) {
  to.calls = from.all();
  to.failures = from.failures();
  to.slow = from.slow();
}

template <class Value, size_t kCount>
std::optional<Value> value_named(const std::array<Value, kCount>& values, std::string_view name) {
  for (const Value value : values) {
    if (resilience::to_text(value) == name) return value;
  }
  return std::nullopt;
}

}  // namespace

contracts::common::Breaker write_breaker(const BreakerReport& report) {
  contracts::common::Breaker breaker;
  breaker.set_target(report.peer);
  breaker.set_work(std::string(resilience::to_text(report.work)));
  breaker.set_name(report.name);
  breaker.set_address(report.address);
  breaker.set_state(std::string(resilience::to_text(report.now.state)));
  breaker.set_by_operator(report.by_operator);
  breaker.set_since_ms(report.since_ms);
  write_calls(report.now, *breaker.mutable_calls());
  breaker.set_under_way(report.under_way);
  breaker.set_refused(report.now.refused);
  breaker.set_trial_in_ms(report.now.trial_in_ms);
  for (const BreakerReport::Change& from : report.changes) {
    auto& to = *breaker.add_changes();
    to.set_at_ms(from.at_ms);
    to.set_opened(from.change.to == CircuitBreaker::State::kOpen);
    write_calls(from.change, *to.mutable_calls());
    to.set_last_error(from.last_error);
  }
  return breaker;
}

std::optional<BreakerReport> read_breaker(const contracts::common::Breaker& breaker) {
  const auto work = value_named(resilience::kWorks, breaker.work());
  const auto state = value_named(CircuitBreaker::kStates, breaker.state());
  if (!work || !state) return std::nullopt;
  BreakerReport report;
  report.peer = breaker.target();
  report.work = *work;
  report.name = breaker.name();
  report.address = breaker.address();
  report.now.state = *state;
  report.by_operator = breaker.by_operator();
  report.since_ms = breaker.since_ms();
  read_calls(breaker.calls(), report.now);
  report.under_way = breaker.under_way();
  report.now.refused = breaker.refused();
  report.now.trial_in_ms = breaker.trial_in_ms();
  for (const auto& from : breaker.changes()) {
    BreakerReport::Change& to = report.changes.emplace_back();
    to.at_ms = from.at_ms();
    to.change.to = from.opened() ? CircuitBreaker::State::kOpen : CircuitBreaker::State::kClosed;
    read_calls(from.calls(), to.change);
    to.last_error = from.last_error();
  }
  return report;
}

}  // namespace bookstore::rpc
