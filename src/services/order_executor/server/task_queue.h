#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace bookstore::order_executor {

// The queue through which other threads pass tasks to the node's thread. It is held by shared_ptr,
// so that a reply that arrives after the node has been destroyed is dropped safely. Thread-safe,
// with any number of producers and one consumer.
class TaskQueue {
 public:
  using Task = std::function<void()>;

  // Queues a task regardless of the queue length; for completions of the node's own calls and
  // writes. Returns false and drops the task after close().
  bool post(Task task) { return try_post(std::move(task), SIZE_MAX); }
  // Like post(), but also returns false if `capacity` tasks are queued. For external requests.
  bool try_post(Task task, size_t capacity) {
    {
      const std::lock_guard lock(mutex_);
      if (closed_ || tasks_.size() >= capacity) return false;
      tasks_.push_back(std::move(task));
    }
    // Notify after unlocking, so that the woken thread does not block on the mutex.
    changed_.notify_one();
    return true;
  }
  // Removes and returns all queued tasks, oldest first. Waits up to `wait_ms` for a task or for
  // close(). Tasks queued before close() are still returned.
  std::vector<Task> take(base::DurationMs wait_ms) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::milliseconds(wait_ms),
                      [this] { return closed_ || !tasks_.empty(); });
    return std::exchange(tasks_, {});
  }
  void close() {
    const std::lock_guard lock(mutex_);
    closed_ = true;
    changed_.notify_one();
  }
  bool closed() const {
    const std::lock_guard lock(mutex_);
    return closed_;
  }

 private:
  mutable std::mutex mutex_;  // guards tasks_ and closed_
  std::condition_variable changed_;
  std::vector<Task> tasks_;
  bool closed_ = false;
};

}  // namespace bookstore::order_executor
