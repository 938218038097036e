#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "order_executor/state_machine/commands.h"

namespace bookstore::sim {

// Whose turn it is (docs/protocol.md T3), judged by what one leader did to orders. Of those that it
// could choose from, the one with the smallest place is begun: the time at which it entered plus
// its class's offset. Only one in ten may be the oldest instead, and one in ten has to be. An
// entry comes some time after it was chosen, so what entered since the last Begin does not count.
class Turns {
 public:
  // `applied` is the leader's last entry when it begins to lead.
  Turns(const order_executor::Configure& queue, uint64_t applied)
      : queue_(queue), chosen_at_(applied) {}

  void enter(const base::OrderId& id, order_executor::ShippingClass shipping_class, uint64_t index,
             base::WallMs time_ms);
  void leave(const base::OrderId& id) { waiting_.erase(id); }
  // One Begin entry. Empty, or who was passed over.
  std::string begin(const std::vector<base::OrderId>& ids, uint64_t index);

 private:
  struct Place {
    int64_t key = 0;
    uint64_t index = 0;
    auto operator<=>(const Place&) const = default;
  };

  const order_executor::Configure queue_;
  std::map<base::OrderId, Place> waiting_;
  uint64_t chosen_at_;  // who chose knew the entries up to here
  uint64_t begun_ = 0;
  uint64_t begun_for_age_ = 0;
  base::OrderId oldest_;
  uint64_t begun_before_oldest_ = 0;
};

}  // namespace bookstore::sim
