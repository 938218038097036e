#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>

#include "base/clock.h"

namespace bookstore::checkout {

// Wakes the CleanupWorker (worker.h), which frees an order's state in the validation services, when
// a checkout's outcome has become durable. Thread-safe.
class CleanupTrigger {
 public:
  // Signals one new outcome.
  void add() {
    const std::lock_guard lock(mutex_);
    ++outcomes_;
    changed_.notify_all();
  }
  // Makes current and future calls of wait() return false.
  void stop() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  bool stopped() const {
    const std::lock_guard lock(mutex_);
    return stopping_;
  }
  // Waits up to `wait_ms` for an outcome and, if there is one, up to `linger_ms` more for
  // `batch_size` outcomes. Resets the count. Returns false if stopped and true otherwise, also
  // after a timeout.
  bool wait(base::DurationMs wait_ms, base::DurationMs linger_ms, size_t batch_size) {
    using std::chrono::milliseconds;
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, milliseconds(wait_ms), [&] { return stopping_ || outcomes_ > 0; });
    if (outcomes_ > 0) {
      changed_.wait_for(lock, milliseconds(linger_ms),
                        [&] { return stopping_ || outcomes_ >= batch_size; });
    }
    outcomes_ = 0;
    return !stopping_;
  }

 private:
  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  size_t outcomes_ = 0;
  bool stopping_ = false;
};

}  // namespace bookstore::checkout
