#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

namespace bookstore::base {

// Values that any thread puts in and one thread waits for: how a function that blocks hears of what
// it started. It may live on the stack of that function, which leaves when it has all its values.
template <class T>
class Mailbox {
 public:
  void put(T value) {
    const std::lock_guard lock(mutex_);
    values_.push_back(std::move(value));
    // Under the lock: whoever takes the last value may end this mailbox at once.
    filled_.notify_one();
  }

  // Waits without a limit: what was started must have one.
  T take() {
    std::unique_lock lock(mutex_);
    filled_.wait(lock, [this] { return !values_.empty(); });
    T value = std::move(values_.front());
    values_.pop_front();
    return value;
  }

 private:
  std::mutex mutex_;  // guards values_
  std::condition_variable filled_;
  std::deque<T> values_;
};

}  // namespace bookstore::base
