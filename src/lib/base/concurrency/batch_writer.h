#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <iterator>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "base/status.h"

namespace bookstore::base {

// Which item a full queue discards.
enum class Overflow { kDropNewest, kDropOldest };

// A bounded queue whose items are written in batches, in order, so that producers never wait for
// the destination. A failed batch stays queued and is retried without limit, so writes must be
// idempotent. A crash loses the queued items.
//
// Either call start(), or call write_batch() from a thread of your own. Declare the writer after
// every member that the write function uses. Thread-safe.
template <class T>
class BatchWriter {
 public:
  struct Limits {
    size_t batch_max;  // Must be positive.
    size_t queue_max;  // Includes the batch that is being written.
    Overflow overflow;
  };
  // The timing of the thread that start() creates.
  struct Schedule {
    DurationMs linger_ms = 1'000;    // Maximum time to wait for a batch to fill.
    DurationMs retry_ms = 1'000;     // Pause after a failed write.
    DurationMs timeout_ms = 5'000;   // Of one write.
    DurationMs shutdown_ms = 5'000;  // How long the destructor tries to write the remaining items.
  };
  // Never called concurrently or with an empty batch.
  using Write = std::function<absl::Status(const std::vector<T>&, Deadline)>;

  // `clock` must outlive this object.
  BatchWriter(Limits limits, const Clock& clock, Write write)
      : limits_(limits), clock_(clock), write_(std::move(write)) {}
  // After start(), waits for the write in progress and then calls flush().
  ~BatchWriter() {
    const Deadline deadline = Deadline::after(clock_, schedule_.shutdown_ms);
    task_.stop();
    if (started_) flush(deadline).IgnoreError();
  }

  // Starts a thread that writes the batches. Call at most once.
  void start(std::string thread_name, Schedule schedule) {
    const std::lock_guard lock(mutex_);
    schedule_ = schedule;
    started_ = true;
    task_.start({std::move(thread_name), next_write_ms()},
                [this](const std::stop_token&) { return run(); });
  }

  // Queues `item`. Returns false if the queue was full, so that one item was dropped.
  bool add(T item) {
    const std::lock_guard lock(mutex_);
    const bool full = unwritten() >= limits_.queue_max;
    if (full && limits_.overflow == Overflow::kDropNewest) return false;
    queue_.push_back(std::move(item));
    if (full) queue_.pop_front();
    // A write in progress schedules the next one, and its result decides the delay.
    if (started_ && writing_ == 0) task_.wake(next_write_ms());
    return !full;
  }

  // Writes the oldest items, if any, on the calling thread. Waits for a write in progress first.
  absl::Status write_batch(Deadline deadline) {
    std::unique_lock lock(mutex_);
    write_ended_.wait(lock, [this] { return writing_ == 0; });
    if (queue_.empty()) return absl::OkStatus();
    writing_ = std::min(queue_.size(), limits_.batch_max);
    const auto end = queue_.begin() + static_cast<std::ptrdiff_t>(writing_);
    std::vector<T> batch(std::make_move_iterator(queue_.begin()), std::make_move_iterator(end));
    queue_.erase(queue_.begin(), end);
    lock.unlock();
    absl::Status status = write_(batch, deadline);
    lock.lock();
    if (!status.ok()) std::move(batch.rbegin(), batch.rend(), std::front_inserter(queue_));
    last_status_ = status;
    writing_ = 0;
    write_ended_.notify_all();
    if (started_) task_.wake(next_write_ms());
    return status;
  }

  // Writes the items that were queued before the call. Stops at the first failed write.
  absl::Status flush(Deadline deadline) {
    for (size_t written = 0, count = size(); written < count; written += limits_.batch_max)
      BOOKSTORE_RETURN_IF_ERROR(write_batch(deadline));
    return absl::OkStatus();
  }

  // Blocks until every item is written. Returns false if the deadline passes first.
  bool wait_until_empty(Deadline deadline) {
    std::unique_lock lock(mutex_);
    return write_ended_.wait_for(lock, std::chrono::milliseconds(deadline.remaining_ms(clock_)),
                                 [this] { return unwritten() == 0; });
  }

  // Returns the number of items that are queued or being written.
  size_t size() const {
    const std::lock_guard lock(mutex_);
    return unwritten();
  }
  // Returns the result of the latest write, or OK if there was none.
  absl::Status last_status() const {
    const std::lock_guard lock(mutex_);
    return last_status_;
  }

 private:
  DurationMs run() {
    write_batch(Deadline::after(clock_, schedule_.timeout_ms)).IgnoreError();
    return PeriodicTask::kNever;
  }

  // These two require mutex_.
  size_t unwritten() const { return queue_.size() + writing_; }
  DurationMs next_write_ms() const {
    if (queue_.empty()) return PeriodicTask::kNever;
    if (!last_status_.ok()) return schedule_.retry_ms;
    return queue_.size() >= limits_.batch_max ? 0 : schedule_.linger_ms;
  }

  const Limits limits_;
  const Clock& clock_;
  const Write write_;
  mutable std::mutex mutex_;  // Guards the members below. Never held during a write.
  std::condition_variable write_ended_;
  Schedule schedule_;  // Constant after start().
  bool started_ = false;
  std::deque<T> queue_;
  size_t writing_ = 0;  // The size of the batch that is being written.
  absl::Status last_status_;
  PeriodicTask task_;
};

}  // namespace bookstore::base
