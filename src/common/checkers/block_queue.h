#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <utility>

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

}  // namespace bookstore::checkers
