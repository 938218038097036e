#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "ids/ids.h"

namespace bookstore::order_executor {

// Priority queue of the orders that wait to be executed, part of OrderStateMachine. The smallest
// (key, index) is dispatched first. The key is the enqueue time plus the shipping class's offset,
// in ms, and never changes; the index is the log index of the Submit entry. To prevent starvation
// under overload, one dispatch in kFairEvery takes the oldest order of any class instead.
//
// Deterministic, so all replicas agree. Not thread-safe. Pushing a duplicate index or removing an
// order that is not queued fails a CHECK.
class DispatchQueue {
 public:
  static constexpr uint64_t kFairEvery = 10;

  explicit DispatchQueue(uint64_t dispatched = 0) : dispatched_(dispatched) {}

  void push(ids::OrderId id, int64_t key, uint64_t index);
  // Removes a queued order and counts it as a dispatch. The order must be in the queue.
  void dispatch(int64_t key, uint64_t index);
  // Removes a queued order without counting a dispatch. The order must be in the queue.
  void drop(int64_t key, uint64_t index);

  // Returns up to `count` orders in dispatch order, without removing them.
  std::vector<ids::OrderId> next(size_t count) const;

  // Returns the number of orders with a smaller (key, index). Takes linear time, so use it only for
  // diagnostics.
  size_t ahead_of(int64_t key, uint64_t index) const;

  bool contains(uint64_t index) const { return key_by_index_.count(index) != 0; }
  size_t size() const { return by_key_.size(); }
  uint64_t dispatched() const { return dispatched_; }

 private:
  using SortKey = std::pair<int64_t, uint64_t>;  // Key and index of the Submit entry.

  // Invariant: both maps hold the same orders, and indexes are unique.
  std::map<SortKey, ids::OrderId> by_key_;
  std::map<uint64_t, int64_t> key_by_index_;  // Oldest order first.
  uint64_t dispatched_ = 0;
};

}  // namespace bookstore::order_executor
