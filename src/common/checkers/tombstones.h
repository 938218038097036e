#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "checkers/order_lifecycle.h"

namespace bookstore::checkers {

// BlockQueue is a FIFO queue with random access that allocates in blocks of `kBlock` elements.
// Tombstones uses it so that long-lived records are not interleaved with short-lived allocations,
// where each record would keep a heap page from being returned to the operating system. The most
// recently emptied block is kept for reuse. Not thread-safe.
template <class T, size_t kBlock = 4096>
class BlockQueue {
 public:
  void push_back(const T& value) {
    if (end_ == blocks_.size() * kBlock) {
      blocks_.push_back(spare_ ? std::move(spare_) : std::make_unique<T[]>(kBlock));
    }
    at(end_++) = value;
  }
  // Requires !empty(), as does front(). operator[] requires index < size(). None of them checks it.
  void pop_front() {
    if (++begin_ < kBlock) return;
    spare_ = std::move(blocks_.front());
    blocks_.pop_front();
    begin_ = 0;
    end_ -= kBlock;
  }
  T& operator[](size_t index) { return at(begin_ + index); }
  const T& operator[](size_t index) const { return at(begin_ + index); }
  T& front() { return at(begin_); }
  size_t size() const { return end_ - begin_; }
  bool empty() const { return begin_ == end_; }

 private:
  T& at(size_t position) const { return blocks_[position / kBlock][position % kBlock]; }

  std::deque<std::unique_ptr<T[]>> blocks_;
  std::unique_ptr<T[]> spare_;
  size_t begin_ = 0, end_ = 0;  // Offsets from the start of the first block.
};

// Tombstones remembers, for a limited time, the orders whose state a service has deleted, each with
// the highest epoch (run of the order's checks) deleted. OrderRegistry uses it to reject delayed
// calls, which would otherwise recreate that state. Order ids are stored as 128-bit hashes, so two
// given orders collide with probability 2^-128. Not thread-safe.
class Tombstones {
 public:
  // Upper bound on the memory per tombstone, verified in tombstones_test.cc.
  static constexpr size_t kBytesMax = 64;

  // Adds a tombstone that covers epochs up to and including `covers`. If one exists, raises its
  // epoch and keeps its expiry time. `expires_at_ms` must not decrease from one call to the next.
  void put(std::string_view order_id, Epoch covers, base::SteadyMs expires_at_ms);
  // Returns the highest epoch covered, or nullopt if the order has no tombstone.
  std::optional<Epoch> find(std::string_view order_id) const;
  // Removes the tombstone, if any. Called when a later epoch of the order is initialised.
  void remove(std::string_view order_id);
  // Removes the tombstones that expire at or before `now_ms`. Until then, find() still returns
  // them.
  void drop_expired(base::SteadyMs now_ms);

  size_t size() const { return count_; }

 private:
  struct Key {
    uint64_t high, low;
    friend bool operator==(const Key&, const Key&) = default;
  };
  struct Record {
    Key key;
    base::SteadyMs expires_at_ms;
    Epoch covers;
    bool used;  // False once removed; the record stays queued until it expires.
  };
  static_assert(sizeof(Record) + 3 * sizeof(uint32_t) <= kBytesMax);
  static constexpr uint32_t kEmpty = UINT32_MAX;

  static Key key_of(std::string_view order_id);
  Record& record(uint32_t sequence) { return records_[sequence - first_]; }
  const Record& record(uint32_t sequence) const { return records_[sequence - first_]; }
  // Returns the slot that holds `key`, or the empty slot where it would be inserted.
  size_t slot_of(const Key& key) const;
  void erase_slot(size_t slot);
  void resize(size_t slots);

  // Ordered by expiry. Records are addressed by a sequence number that wraps around, which is safe
  // because there are far fewer than 2^32 of them.
  BlockQueue<Record> records_;
  uint32_t first_ = 0;  // Sequence number of records_.front().
  // Hash table of sequence numbers with linear probing. The size is a power of two, and the load
  // factor is at most 2/3.
  std::vector<uint32_t> slots_;
  size_t count_ = 0;
};

}  // namespace bookstore::checkers
