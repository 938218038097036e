#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/concurrency/liveness.h"

namespace bookstore::base {

// A thread pool with a bounded queue. Threads are created on demand, up to `max_threads`, and run
// until the pool stops. When all are busy, up to `queue_capacity` tasks wait; beyond that,
// try_submit() fails and the caller must shed load. The destructor calls stop(). Thread-safe,
// except for concurrent calls to stop().
class WorkerPool {
 public:
  // `name` is the thread name, truncated to 15 bytes. `max_threads` must be positive.
  WorkerPool(std::string name, size_t max_threads, size_t queue_capacity);
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  // Schedules `task`, which runs on a pool thread with no lock held. Does not block. Returns false,
  // without running it, if the pool is full or stopped.
  [[nodiscard]] bool try_submit(std::function<void()> task);
  // Rejects new tasks, runs the queued ones and joins the threads, without a timeout. Idempotent.
  // Must not be called from a pool thread.
  void stop();

  // Declares that the calling task ends within `timeout_ms`, even if its dependencies hang. The
  // process fails its liveness check while all threads of a pool are 30 s past that time. Does
  // nothing outside a pool.
  static void set_task_timeout(DurationMs timeout_ms);

  size_t queued() const;
  size_t threads() const;
  size_t busy() const;  // Threads that are running a task.
  size_t max_threads() const { return max_threads_; }
  // Returns the number of failed try_submit() calls so far.
  uint64_t rejected() const;

 private:
  void run();
  std::string overdue_reason(SteadyMs now_ms) const;
  // Starts a thread. Returns false at the thread limit or if creation fails. Requires mutex_.
  bool add_thread();

  const std::string name_;
  const size_t max_threads_;
  const size_t queue_capacity_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable ready_;
  std::deque<std::function<void()>> queue_;
  // The first `idle_threads_` queued tasks are about to start, so they do not count against the
  // queue capacity.
  size_t idle_threads_ = 0;
  uint64_t rejected_ = 0;
  bool stopping_ = false;
  std::vector<std::thread> threads_;                // Does not grow once stopping_ is set.
  std::deque<std::atomic<SteadyMs>> deadlines_ms_;  // Each thread writes its own without the lock.
  const LivenessCheck liveness_{[this](SteadyMs now_ms) { return overdue_reason(now_ms); }};
};

}  // namespace bookstore::base
