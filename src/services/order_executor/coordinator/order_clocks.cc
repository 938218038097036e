#include "order_executor/coordinator/order_clocks.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::order_executor {

using causality::History;
using causality::VectorClock;

OrderClocks::OrderClocks(uint64_t member, uint64_t term, uint64_t beginning)
    : host_(absl::StrCat("executor-", member, ".", term,
                         beginning > 1 ? absl::StrCat(".", beginning) : "")) {
  BOOKSTORE_CHECK(causality::HostName::of(host_).has_value(), host_);
}

std::string OrderClocks::tick(const Order& order, std::string_view text) {
  History& known = history(order);
  const uint64_t lost_before = known.lost();
  known.local(text);
  return ticked(known, lost_before);
}

std::string OrderClocks::receive(const Order& order, std::string_view text,
                                 const std::string& incoming) {
  // A participant that has no row for the order sends an empty clock, which is valid.
  const auto clock = VectorClock::decode(incoming);
  if (!clock) ++lost_;
  History& known = history(order);
  const uint64_t lost_before = known.lost();
  known.receive(text, clock.value_or(VectorClock()));
  return ticked(known, lost_before);
}

void OrderClocks::add(const base::OrderId& id, const std::string& host, const std::string& events) {
  if (const auto kept = orders_.find(id); kept != orders_.end()) {
    kept->second.others[host] += events;
  } else {
    ready_.push_back({id, host, events});
  }
}

History& OrderClocks::history(const Order& order) {
  Kept& kept = orders_[order.id];
  if (kept.history == nullptr) {
    const std::string& bytes = kept.clock.empty() ? order.clock : kept.clock;
    const auto clock = VectorClock::decode(bytes);
    if (!clock) ++lost_;
    kept.history = std::make_unique<History>(host_, clock.value_or(VectorClock()));
    kept.clock.clear();
  }
  return *kept.history;
}

std::string OrderClocks::ticked(History& history, uint64_t lost_before) {
  lost_ += history.lost() - lost_before;
  return history.clock().encode();
}

void OrderClocks::make_ready(const base::OrderId& id, Kept& kept) {
  if (kept.history != nullptr) {
    kept.clock = kept.history->clock().encode();
    if (!kept.history->empty()) ready_.push_back({id, host_, kept.history->take()});
    kept.history.reset();
  }
  for (auto& [host, events] : kept.others) ready_.push_back({id, host, std::move(events)});
  kept.others.clear();
}

void OrderClocks::rest(const base::OrderId& id) {
  if (const auto kept = orders_.find(id); kept != orders_.end()) make_ready(id, kept->second);
}

void OrderClocks::forget(const base::OrderId& id) {
  rest(id);
  orders_.erase(id);
}

void OrderClocks::rest_all() {
  for (auto& [id, kept] : orders_) make_ready(id, kept);
}

std::vector<OrderHistory> OrderClocks::take_ready() {
  return std::exchange(ready_, {});
}

}  // namespace bookstore::order_executor
