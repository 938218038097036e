#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "causality/block_queue.h"
#include "causality/order_lifecycle.h"

namespace bookstore::causality {

// The orders that were cleared here, each for the same time: below which epochs anything late is
// refused. Names are kept as 128 bits of their hash, so two different orders are taken for one with
// a chance of 2^-128 each. Not thread safe: the ledger's.
class Tombstones {
 public:
  // One tombstone's share of memory; tombstones_test.cc measures the whole.
  static constexpr size_t kBytesMax = 64;

  // Buries the order until `expires_at_ms`, or raises what its tombstone covers, which keeps its
  // time. Times never go back from one call to the next.
  void put(std::string_view order_id, Epoch covers, base::SteadyMs expires_at_ms);
  std::optional<Epoch> find(std::string_view order_id) const;
  // A new life begins above it.
  void remove(std::string_view order_id);
  void drop_expired(base::SteadyMs now_ms);

  size_t size() const { return count_; }

 private:
  struct Name {
    uint64_t high, low;
    friend bool operator==(const Name&, const Name&) = default;
  };
  struct Stone {
    Name name;
    base::SteadyMs expires_at_ms;
    Epoch covers;
    bool used;  // false: removed, and waits for its time at the front
  };
  static_assert(sizeof(Stone) + 3 * sizeof(uint32_t) <= kBytesMax);
  static constexpr uint32_t kEmpty = UINT32_MAX;

  static Name name_of(std::string_view order_id);
  Stone& stone(uint32_t place) { return stones_[place - first_]; }
  const Stone& stone(uint32_t place) const { return stones_[place - first_]; }
  // The slot of the name, or the empty one where it would be put.
  size_t slot_of(const Name& name) const;
  void take_out(size_t slot);
  void resize(size_t slots);

  // By expiry. A stone's place is its number, which wraps; those kept are far fewer.
  BlockQueue<Stone> stones_;
  uint32_t first_ = 0;           // the number of stones_.front()
  std::vector<uint32_t> slots_;  // open addressing, a power of two, at most two thirds full
  size_t count_ = 0;
};

}  // namespace bookstore::causality
