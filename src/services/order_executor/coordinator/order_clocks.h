#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/ids.h"
#include "causality/history.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// One host's events of one order, on their way to the database.
struct OrderHistory {
  base::OrderId id;
  std::string host;
  std::string events;  // chunks of causality/history.h
};

// The vector clocks of the orders that this leader works on, as host `executor-N.T` (N: the member,
// T: its term; `executor-N.T.2` when it began once more in that term), with their events and those
// that the participants' replies brought. Every send, receive and local decision is a tick; the
// clock that an entry kept is where a leader continues. An order that waits is kept encoded: there
// may be a hundred thousand. Owned by the node's thread.
class OrderClocks {
 public:
  OrderClocks(uint64_t member, uint64_t term, uint64_t beginning = 1);

  // A local decision, or a send: ticks and gives the clock to keep or to carry.
  std::string tick(const Order& order, std::string_view text);
  // Merges, then ticks. An empty `incoming` knows nothing; an unreadable one is counted as lost.
  std::string receive(const Order& order, std::string_view text, const std::string& incoming);
  // What a participant told of its own events.
  void add(const base::OrderId& id, const std::string& host, const std::string& events);

  // Nothing happens to the order for a while: its events so far are ready, its clock is kept small.
  void rest(const base::OrderId& id);
  // Its end: the events are ready and nothing is kept.
  void forget(const base::OrderId& id);
  void rest_all();
  // Events that are ready to be stored, once.
  std::vector<OrderHistory> take_ready();

  const std::string& host() const { return host_; }
  size_t size() const { return orders_.size(); }
  // Clocks that had no place for one more host, or came unreadable: events lost to history.
  uint64_t lost() const { return lost_; }

 private:
  struct Kept {
    std::string clock;                            // while it rests
    std::unique_ptr<causality::History> history;  // while something happens
    std::map<std::string, std::string> others;    // participants' events, by host
  };
  causality::History& history(const Order& order);
  std::string ticked(causality::History& history, uint64_t lost_before);
  void make_ready(const base::OrderId& id, Kept& kept);

  const std::string host_;
  std::unordered_map<base::OrderId, Kept> orders_;
  std::vector<OrderHistory> ready_;
  uint64_t lost_ = 0;
};

}  // namespace bookstore::order_executor
