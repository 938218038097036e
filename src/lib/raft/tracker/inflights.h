#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "raft/types.h"

namespace bookstore::raft {

// Inflights is the flow control window of unacknowledged append messages to one follower (thesis
// §10.2.1). It limits the number of messages and, unless `max_bytes` is 0, their size. The last
// message added may exceed the byte limit. Not thread-safe.
class Inflights {
 public:
  Inflights(size_t max_messages, uint64_t max_bytes)
      : max_messages_(max_messages), max_bytes_(max_bytes) {}

  // Records a message whose last entry is `last`. Requires !full().
  void add(Index last, uint64_t bytes);
  // Removes the messages whose entries are all at or below the acknowledged `index`.
  void free_up_to(Index index);
  void clear();

  bool full() const {
    return messages_.size() >= max_messages_ || (max_bytes_ != 0 && bytes_ >= max_bytes_);
  }
  size_t count() const { return messages_.size(); }
  uint64_t bytes() const { return bytes_; }

 private:
  struct InFlight {
    Index last;
    uint64_t bytes;
  };
  size_t max_messages_;
  uint64_t max_bytes_;
  std::deque<InFlight> messages_;  // Invariant: `last` strictly ascending.
  uint64_t bytes_ = 0;             // Invariant: the sum of the bytes in messages_.
};

}  // namespace bookstore::raft
