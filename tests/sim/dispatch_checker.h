#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "order_executor/state_machine/commands.h"

namespace bookstore::sim {

// Checks the dispatch order of one leader against docs/protocol.md T3, for ShopSimulation. The
// leader must begin the eligible order with the smallest key, which is its enqueue time plus the
// offset of its shipping class. To prevent starvation, one order in ten must be the oldest instead,
// and no more than that may be. A Begin entry is applied some time after its orders were chosen, so
// orders enqueued since the previous Begin are not eligible.
class DispatchChecker {
 public:
  // `applied` is the leader's applied index when it starts leading.
  DispatchChecker(const order_executor::Configure& queue, uint64_t applied)
      : queue_(queue), chosen_at_(applied) {}

  void enqueue(const ids::OrderId& id, order_executor::ShippingClass shipping_class, uint64_t index,
               base::WallMs time_ms);
  void remove(const ids::OrderId& id) { waiting_.erase(id); }
  // Checks the Begin entry at `index`. Returns the violation, or an empty string.
  std::string begin(const std::vector<ids::OrderId>& ids, uint64_t index);

 private:
  struct SortKey {
    int64_t key = 0;
    uint64_t index = 0;
    auto operator<=>(const SortKey&) const = default;
  };

  order_executor::Configure queue_;
  std::map<ids::OrderId, SortKey> waiting_;
  uint64_t chosen_at_;  // Orders enqueued up to this index are eligible.
  uint64_t begun_ = 0;
  uint64_t begun_for_age_ = 0;
  ids::OrderId oldest_;
  uint64_t begun_before_oldest_ = 0;
};

}  // namespace bookstore::sim
