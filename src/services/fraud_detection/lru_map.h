#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/check.h"

namespace bookstore::fraud_detection {

// A map of bounded size that forgets what was used longest ago. One thread at a time.
//
// All its room is taken at once and touched as it fills, and a new key takes the place of the one
// that is forgotten: nothing is allocated for either. Small pieces that live for minutes would lie
// between those of calls that live for moments, and hold whole pages of them.
template <class Value>
class Recent {
 public:
  explicit Recent(size_t capacity) : capacity_(capacity) {
    BOOKSTORE_CHECK(capacity > 0 && capacity < kNone, capacity);
    items_.reserve(capacity);
    index_.reserve(capacity + 1);  // a new key is there before the oldest goes
  }

  // The value of the key, made if need be, and now the most recent. Valid until the next use().
  Value& use(uint64_t key, bool* is_new = nullptr) {
    const auto [found, inserted] = index_.try_emplace(key, kNone);
    if (is_new != nullptr) *is_new = inserted;
    if (inserted) {
      found->second = place_for(key);
    } else {
      unlink(found->second);
    }
    link_first(found->second);
    return items_[found->second].value;
  }
  // Null when unknown; its age does not change.
  Value* find(uint64_t key) {
    const auto found = index_.find(key);
    return found == index_.end() ? nullptr : &items_[found->second].value;
  }
  const Value* find(uint64_t key) const { return const_cast<Recent*>(this)->find(key); }
  size_t size() const { return items_.size(); }
  uint64_t forgotten() const { return forgotten_; }

 private:
  static constexpr uint32_t kNone = UINT32_MAX;
  struct Item {
    uint64_t key;
    Value value;
    uint32_t newer = kNone, older = kNone;  // places
  };

  // A free one, or that of the oldest key, which is forgotten. In no list.
  uint32_t place_for(uint64_t key) {
    if (items_.size() < capacity_) {
      items_.push_back({key, Value()});
      return static_cast<uint32_t>(items_.size() - 1);
    }
    const uint32_t place = oldest_;
    unlink(place);
    index_.erase(std::exchange(items_[place].key, key));
    items_[place].value = Value();
    ++forgotten_;
    return place;
  }
  void link_first(uint32_t place) {
    items_[place].newer = kNone;
    items_[place].older = newest_;
    (newest_ == kNone ? oldest_ : items_[newest_].newer) = place;
    newest_ = place;
  }
  void unlink(uint32_t place) {
    const auto [newer, older] = std::pair(items_[place].newer, items_[place].older);
    (newer == kNone ? newest_ : items_[newer].older) = older;
    (older == kNone ? oldest_ : items_[older].newer) = newer;
  }

  const size_t capacity_;
  std::vector<Item> items_;  // a key keeps its place until it is forgotten
  absl::flat_hash_map<uint64_t, uint32_t> index_;
  uint32_t newest_ = kNone;
  uint32_t oldest_ = kNone;
  uint64_t forgotten_ = 0;
};

}  // namespace bookstore::fraud_detection
