#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>

#include "base/clock.h"

namespace bookstore::checkout {

// Wakes the CleanupWorker when a checkout's outcome has become durable. Thread-safe.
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
  // Waits up to `wait_ms` for an outcome, then up to `linger_ms` for `batch_size` outcomes. Returns
  // false if stopped.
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
  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  size_t outcomes_ = 0;
  bool stopping_ = false;
};

}  // namespace bookstore::checkout
