#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/check.h"

namespace bookstore::fraud_detection {

// A fixed-capacity map with least-recently-used eviction, which bounds the memory of the fraud
// velocity counters. Not thread-safe.
//
// The items are reserved up front and a new key reuses the slot of the evicted one. Small
// long-lived allocations would otherwise be interleaved with short-lived per-request ones and
// fragment the heap. The index grows on demand, because a few keys would touch all reserved pages.
template <class Value>
class LruMap {
 public:
  // CHECK-fails unless 0 < capacity < UINT32_MAX.
  explicit LruMap(size_t capacity) : capacity_(capacity) {
    BOOKSTORE_CHECK(capacity > 0 && capacity < kNone, capacity);
    items_.reserve(capacity);
  }

  // Returns the value for `key`, default-constructed if the key is new, and marks it as most
  // recently used. Sets `*is_new` if given. The reference is valid until the key is evicted, which
  // any later insertion may do.
  Value& get_or_insert(uint64_t key, bool* is_new = nullptr) {
    const auto [found, inserted] = index_.try_emplace(key, kNone);
    if (is_new != nullptr) *is_new = inserted;
    if (inserted) {
      found->second = allocate_slot(key);
    } else {
      unlink(found->second);
    }
    link_first(found->second);
    return items_[found->second].value;
  }
  // Returns null if the key is absent. Does not change the eviction order.
  Value* find(uint64_t key) {
    const auto found = index_.find(key);
    return found == index_.end() ? nullptr : &items_[found->second].value;
  }
  const Value* find(uint64_t key) const { return const_cast<LruMap*>(this)->find(key); }
  size_t size() const { return items_.size(); }
  uint64_t evictions() const { return evictions_; }

 private:
  static constexpr uint32_t kNone = UINT32_MAX;
  struct Item {
    uint64_t key;
    Value value;
    uint32_t newer = kNone, older = kNone;  // Slot indices of the neighbours in the LRU list.
  };

  // Returns an unlinked slot for `key`. Evicts the least recently used key if the map is full.
  uint32_t allocate_slot(uint64_t key) {
    if (items_.size() < capacity_) {
      items_.push_back({key, Value()});
      return static_cast<uint32_t>(items_.size() - 1);
    }
    const uint32_t slot = oldest_;
    unlink(slot);
    index_.erase(std::exchange(items_[slot].key, key));
    items_[slot].value = Value();
    ++evictions_;
    return slot;
  }
  void link_first(uint32_t slot) {
    items_[slot].newer = kNone;
    items_[slot].older = newest_;
    (newest_ == kNone ? oldest_ : items_[newest_].newer) = slot;
    newest_ = slot;
  }
  void unlink(uint32_t slot) {
    const auto [newer, older] = std::pair(items_[slot].newer, items_[slot].older);
    (newer == kNone ? newest_ : items_[newer].older) = older;
    (older == kNone ? oldest_ : items_[older].newer) = newer;
  }

  const size_t capacity_;
  std::vector<Item> items_;  // A key keeps its slot until it is evicted.
  absl::flat_hash_map<uint64_t, uint32_t> index_;
  uint32_t newest_ = kNone;
  uint32_t oldest_ = kNone;
  uint64_t evictions_ = 0;
};

}  // namespace bookstore::fraud_detection
