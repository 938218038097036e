#include "order_executor/coordinator/order_clocks.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::order_executor {

using causality::History;
using causality::VectorClock;

OrderClocks::OrderClocks(uint64_t member, uint64_t term, uint64_t incarnation)
    : host_(absl::StrCat("executor-", member, ".", term,
                         incarnation > 1 ? absl::StrCat(".", incarnation) : "")) {
  BOOKSTORE_CHECK(causality::HostName::of(host_).has_value(), host_);
}

std::string OrderClocks::tick(const Order& order, std::string_view text) {
  History& events = history(order);
  const uint64_t lost_before = events.dropped_events();
  events.local(text);
  return finish_tick(events, lost_before);
}

std::string OrderClocks::receive(const Order& order, std::string_view text,
                                 const std::string& incoming) {
  // A participant that has no row for the order sends an empty clock, which is valid.
  const auto clock = VectorClock::decode(incoming);
  if (!clock) ++lost_;
  History& events = history(order);
  const uint64_t lost_before = events.dropped_events();
  events.receive(text, clock.value_or(VectorClock()));
  return finish_tick(events, lost_before);
}

void OrderClocks::add(const ids::OrderId& id, const std::string& host, const std::string& events) {
  if (const auto tracked = orders_.find(id); tracked != orders_.end()) {
    tracked->second.participant_events[host] += events;
  } else {
    ready_.push_back({id, host, events});
  }
}

History& OrderClocks::history(const Order& order) {
  Tracked& tracked = orders_[order.id];
  if (tracked.history == nullptr) {
    const std::string& bytes = tracked.clock.empty() ? order.clock : tracked.clock;
    const auto clock = VectorClock::decode(bytes);
    if (!clock) ++lost_;
    tracked.history = std::make_unique<History>(host_, clock.value_or(VectorClock()));
    tracked.clock.clear();
  }
  return *tracked.history;
}

std::string OrderClocks::finish_tick(History& history, uint64_t lost_before) {
  lost_ += history.dropped_events() - lost_before;
  return history.clock().encode();
}

void OrderClocks::make_ready(const ids::OrderId& id, Tracked& tracked) {
  if (tracked.history != nullptr) {
    tracked.clock = tracked.history->clock().encode();
    if (!tracked.history->empty()) ready_.push_back({id, host_, tracked.history->take()});
    tracked.history.reset();
  }
  for (auto& [host, events] : tracked.participant_events)
    ready_.push_back({id, host, std::move(events)});
  tracked.participant_events.clear();
}

void OrderClocks::flush(const ids::OrderId& id) {
  if (const auto tracked = orders_.find(id); tracked != orders_.end())
    make_ready(id, tracked->second);
}

void OrderClocks::flush_at(const ids::OrderId& id, base::SteadyMs due_ms) {
  scheduled_.emplace_back(due_ms, id);
}

base::SteadyMs OrderClocks::flush_due(base::SteadyMs now_ms) {
  for (; !scheduled_.empty(); scheduled_.pop_front()) {
    const auto& [due_ms, id] = scheduled_.front();
    if (due_ms > now_ms && orders_.contains(id)) return due_ms;
    flush(id);
  }
  return INT64_MAX;
}

void OrderClocks::erase(const ids::OrderId& id) {
  flush(id);
  orders_.erase(id);
}

void OrderClocks::flush_all() {
  for (auto& [id, tracked] : orders_) make_ready(id, tracked);
}

std::vector<OrderHistory> OrderClocks::take_ready() {
  return std::exchange(ready_, {});
}

}  // namespace bookstore::order_executor
