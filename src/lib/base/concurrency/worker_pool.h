#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace bookstore::base {

// Threads that run tasks: made when a task finds none free, at most `threads_max`, and kept. Beyond
// them up to `queue_capacity` tasks wait in line. Then try_submit says no and the caller sheds
// load: nothing waits without a bound. Any thread may submit. The destructor runs what is queued,
// then joins. With a niceness the threads give way to all others of the machine that have less.
class WorkerPool {
 public:
  WorkerPool(std::string name, size_t threads_max, size_t queue_capacity, int niceness = 0);
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  // False when there is neither a thread nor room in the line, or stop() was called; the task is
  // then not run.
  [[nodiscard]] bool try_submit(std::function<void()> task);
  // Refuses new tasks, runs the queued ones, joins. Idempotent; not from a pool thread.
  void stop();

  size_t queued() const;
  size_t threads() const;
  size_t busy() const;  // of them, those with a task
  size_t threads_max() const { return threads_max_; }
  uint64_t refused() const;

 private:
  void run();
  // False when there are enough, or the system gives no more. Under the lock.
  bool add_thread();

  const std::string name_;
  const size_t threads_max_;
  const size_t queue_capacity_;
  const int niceness_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable ready_;
  std::deque<std::function<void()>> queue_;
  size_t free_ = 0;  // threads without a task; the first `free_` of the queue are as good as begun
  uint64_t refused_ = 0;
  bool stopping_ = false;
  std::vector<std::thread> threads_;  // none is added once stopping_
};

}  // namespace bookstore::base
