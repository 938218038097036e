#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

namespace bookstore::base {

// An unbounded blocking queue with many producers and one consumer. A blocking function uses it to
// collect the results of asynchronous calls. It may be a local variable of that function, and may
// be destroyed as soon as the last value has been taken. Thread-safe.
template <class T>
class Mailbox {
 public:
  void put(T value) {
    const std::lock_guard lock(mutex_);
    values_.push_back(std::move(value));
    // Notify under the lock, because the consumer may destroy the mailbox after taking this value.
    not_empty_.notify_one();
  }

  // Removes and returns the oldest value. Blocks without a timeout, so each producer must have its
  // own deadline.
  T take() {
    std::unique_lock lock(mutex_);
    not_empty_.wait(lock, [this] { return !values_.empty(); });
    T value = std::move(values_.front());
    values_.pop_front();
    return value;
  }

 private:
  std::mutex mutex_;  // Guards values_.
  std::condition_variable not_empty_;
  std::deque<T> values_;
};

}  // namespace bookstore::base
