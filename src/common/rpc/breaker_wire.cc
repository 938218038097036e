#include "rpc/breaker_wire.h"

namespace bookstore::rpc {
namespace {

using resilience::CircuitBreaker;

template <class Counted>
void write_calls(const Counted& from, common::v1::BreakerCalls& to) {
  to.set_all(from.calls);
  to.set_failures(from.failures);
  to.set_slow(from.slow);
}

template <class Counted>
void read_calls(const common::v1::BreakerCalls& from, Counted& to) {
  to.calls = from.all();
  to.failures = from.failures();
  to.slow = from.slow();
}

template <class Value, size_t kCount>
std::optional<Value> value_named(const std::array<Value, kCount>& values, std::string_view name) {
  for (const Value value : values) {
    if (to_text(value) == name) return value;
  }
  return std::nullopt;
}

}  // namespace

common::v1::Breaker write_breaker(const BreakerReport& report) {
  common::v1::Breaker breaker;
  breaker.set_target(report.peer);
  breaker.set_traffic_class(std::string(failure_policy::to_text(report.traffic_class)));
  breaker.set_name(report.name);
  breaker.set_address(report.address);
  breaker.set_state(std::string(resilience::to_text(report.snapshot.state)));
  breaker.set_by_operator(report.by_operator);
  breaker.set_since_ms(report.since_ms);
  write_calls(report.snapshot, *breaker.mutable_calls());
  breaker.set_in_flight(report.in_flight);
  breaker.set_rejected(report.snapshot.rejected);
  breaker.set_probe_in_ms(report.snapshot.probe_in_ms);
  for (const BreakerReport::Change& from : report.changes) {
    auto& to = *breaker.add_changes();
    to.set_at_ms(from.at_ms);
    to.set_opened(from.change.to == CircuitBreaker::State::kOpen);
    write_calls(from.change, *to.mutable_calls());
    to.set_last_error(from.last_error);
  }
  return breaker;
}

std::optional<BreakerReport> read_breaker(const common::v1::Breaker& breaker) {
  const auto traffic_class = value_named(failure_policy::kTrafficClasses, breaker.traffic_class());
  const auto state = value_named(CircuitBreaker::kStates, breaker.state());
  if (!traffic_class || !state) return std::nullopt;
  BreakerReport report;
  report.peer = breaker.target();
  report.traffic_class = *traffic_class;
  report.name = breaker.name();
  report.address = breaker.address();
  report.snapshot.state = *state;
  report.by_operator = breaker.by_operator();
  report.since_ms = breaker.since_ms();
  read_calls(breaker.calls(), report.snapshot);
  report.in_flight = breaker.in_flight();
  report.snapshot.rejected = breaker.rejected();
  report.snapshot.probe_in_ms = breaker.probe_in_ms();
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
