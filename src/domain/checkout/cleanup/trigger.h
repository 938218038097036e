#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>

#include "base/clock.h"

namespace bookstore::checkout {

// Tells the thread that cleans up of outcomes that have just become durable. Any thread.
class OutcomeSignal {
 public:
  void add() {
    const std::lock_guard lock(mutex_);
    ++outcomes_;
    changed_.notify_all();
  }
  void stop() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  // Until there is an outcome, at most `wait_ms`; then until there are `enough`, at most
  // `linger_ms`. False: stopped.
  bool wait(base::DurationMs wait_ms, base::DurationMs linger_ms, size_t enough) {
    using std::chrono::milliseconds;
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, milliseconds(wait_ms), [&] { return stopping_ || outcomes_ > 0; });
    if (outcomes_ > 0) {
      changed_.wait_for(lock, milliseconds(linger_ms),
                        [&] { return stopping_ || outcomes_ >= enough; });
    }
    outcomes_ = 0;
    return !stopping_;
  }

 private:
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  size_t outcomes_ = 0;
  bool stopping_ = false;
};

}  // namespace bookstore::checkout
