#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "causality/history.h"
#include "ids/ids.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// The events that one host recorded for one order, to be stored in the database.
struct OrderHistory {
  ids::OrderId id;
  std::string host;
  std::string events;  // Encoded chunks; see src/lib/causality/history.h.
};

// Tracks the vector clock and the events of each order that this leader handles, from which the
// order's causal timeline is built. Includes the events that the participants (inventory and
// payment) return in their responses.
//
// The leader's host name in the clocks is `executor-N.T`, where N is the member id and T the term,
// or `executor-N.T.I` if `incarnation` I is above 1 because it restarted its leader state within a
// term. Every send, receive and local decision is a tick. A new leader continues from the clock
// stored in the order's last log entry. Clocks of idle orders are kept encoded, because 100,000
// orders may be waiting.
//
// Not thread-safe; owned by the node thread.
class OrderClocks {
 public:
  OrderClocks(uint64_t member, uint64_t term, uint64_t incarnation = 1);

  // Records a local event or a send. Returns the encoded clock after the tick.
  std::string tick(const Order& order, std::string_view text);
  // Merges the encoded clock `incoming`, then ticks, and returns the encoded result. An empty
  // `incoming` is an empty clock; a malformed one is counted in lost().
  std::string receive(const Order& order, std::string_view text, const std::string& incoming);
  // Adds encoded events that the participant `host` reported.
  void add(const ids::OrderId& id, const std::string& host, const std::string& events);

  // Makes the order's events available to take_ready() and keeps only its encoded clock. Called
  // when the order becomes idle.
  void flush(const ids::OrderId& id);
  // Schedules a flush. `due_ms` must not decrease between calls.
  void flush_at(const ids::OrderId& id, base::SteadyMs due_ms);
  // Performs the scheduled flushes that are due. Returns the time of the next one, or INT64_MAX.
  base::SteadyMs flush_due(base::SteadyMs now_ms);
  // Flushes the order and drops its clock. Called when the order has finished.
  void erase(const ids::OrderId& id);
  void flush_all();
  // Removes and returns the flushed events.
  std::vector<OrderHistory> take_ready();

  const std::string& host() const { return host_; }
  size_t size() const { return orders_.size(); }
  // Returns the number of events lost because a clock was malformed or had reached its host limit.
  uint64_t lost() const { return lost_; }

 private:
  struct Tracked {
    std::string clock;                            // Encoded clock while the order is idle.
    std::unique_ptr<causality::History> history;  // Set while the order is active.
    std::map<std::string, std::string> participant_events;  // Encoded events by host.
  };
  causality::History& history(const Order& order);
  std::string finish_tick(causality::History& history, uint64_t lost_before);
  void make_ready(const ids::OrderId& id, Tracked& tracked);

  const std::string host_;
  std::unordered_map<ids::OrderId, Tracked> orders_;
  std::deque<std::pair<base::SteadyMs, ids::OrderId>> scheduled_;  // By due time.
  std::vector<OrderHistory> ready_;
  uint64_t lost_ = 0;
};

}  // namespace bookstore::order_executor
