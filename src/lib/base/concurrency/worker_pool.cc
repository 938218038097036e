#include "base/concurrency/worker_pool.h"

#include <pthread.h>

#include <algorithm>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::base {
namespace {

constexpr DurationMs kOverdueMs = 30'000;
constexpr SteadyMs kNoTaskDeadline = INT64_MAX;

thread_local std::atomic<SteadyMs>* task_deadline_ms = nullptr;

}  // namespace

WorkerPool::WorkerPool(std::string name, size_t max_threads, size_t queue_capacity)
    : name_(std::move(name)), max_threads_(max_threads), queue_capacity_(queue_capacity) {
  BOOKSTORE_CHECK(max_threads > 0, name_);
}

WorkerPool::~WorkerPool() {
  stop();
}

bool WorkerPool::try_submit(std::function<void()> task) {
  {
    const std::lock_guard lock(mutex_);
    const bool accepted =
        !stopping_ && (queue_.size() < idle_threads_ || add_thread() ||
                       (!threads_.empty() && queue_.size() < idle_threads_ + queue_capacity_));
    if (!accepted) {
      ++rejected_;
      return false;
    }
    queue_.push_back(std::move(task));
  }
  ready_.notify_one();
  return true;
}

bool WorkerPool::add_thread() {
  if (threads_.size() == max_threads_) return false;
  try {
    threads_.emplace_back([this] {
      pthread_setname_np(pthread_self(), name_.substr(0, 15).c_str());
      run();
    });
  } catch (const std::system_error&) {
    return false;  // The system's thread limit was reached. Continue with the existing threads.
  }
  ++idle_threads_;
  return true;
}

void WorkerPool::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  ready_.notify_all();
  for (std::thread& thread : threads_) {
    if (thread.joinable()) thread.join();
  }
}

size_t WorkerPool::queued() const {
  const std::lock_guard lock(mutex_);
  return queue_.size();
}

size_t WorkerPool::threads() const {
  const std::lock_guard lock(mutex_);
  return threads_.size();
}

size_t WorkerPool::busy() const {
  const std::lock_guard lock(mutex_);
  return threads_.size() - idle_threads_;
}

uint64_t WorkerPool::rejected() const {
  const std::lock_guard lock(mutex_);
  return rejected_;
}

void WorkerPool::set_task_timeout(DurationMs timeout_ms) {
  if (task_deadline_ms != nullptr) *task_deadline_ms = SystemClock().steady_ms() + timeout_ms;
}

std::string WorkerPool::overdue_reason(SteadyMs now_ms) const {
  const std::lock_guard lock(mutex_);
  const auto overdue = [now_ms](SteadyMs deadline_ms) {
    return deadline_ms <= now_ms - kOverdueMs;
  };
  if (deadlines_ms_.empty() || !std::all_of(deadlines_ms_.begin(), deadlines_ms_.end(), overdue))
    return "";
  return absl::StrCat("all '", name_, "' workers are at least ", kOverdueMs / 1'000,
                      " s past their deadlines");
}

void WorkerPool::run() {
  std::unique_lock lock(mutex_);
  task_deadline_ms = &deadlines_ms_.emplace_back(kNoTaskDeadline);
  for (;;) {
    ready_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
    if (queue_.empty()) return;  // The pool is stopping and the queue is drained.
    std::function<void()> task = std::move(queue_.front());
    queue_.pop_front();
    --idle_threads_;
    lock.unlock();
    task();
    // Destroy the captures outside the lock: their destructors may be slow or call this pool.
    task = nullptr;
    *task_deadline_ms = kNoTaskDeadline;
    lock.lock();
    ++idle_threads_;
  }
}

}  // namespace bookstore::base
