#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "base/concurrency/periodic_task.h"
#include "base/concurrency/worker_pool.h"

namespace bookstore::base {

// Processes items that are leased from a shared store, such as rows of a table. One thread polls:
// it leases at most free_threads() items and calls dispatch() for each. Every item then has its own
// thread, so its lease does not expire in a queue, and a slow or failing item delays no other.
//
// The destructor calls stop(), so declare the worker after every member that the callbacks use.
// Thread-safe, except for start() and stop().
class LeaseWorker {
 public:
  // Threads that are reserved for one kind of item. The methods take an index into the lanes.
  struct Lane {
    std::string thread_name;
    size_t threads;
  };
  // Returns the longest delay until the next poll, or PeriodicTask::kNever to request none.
  using Callback = std::function<DurationMs()>;

  explicit LeaseWorker(const std::vector<Lane>& lanes);
  ~LeaseWorker() { stop(); }

  // Starts the polling thread. Call at most once.
  void start(PeriodicTask::Options options, Callback poll);
  // Requests a poll without waiting for it. Harmless before start() and after stop().
  void wake() { poller_.wake(); }
  // Ends the polls and waits for the dispatched items, without a timeout. Idempotent.
  void stop();

  // Runs `process` on a free thread. Call it only from `poll`. If no thread is free or can be
  // created, the item is skipped and becomes due again when its lease expires.
  void dispatch(Callback process, size_t lane = 0);
  size_t in_progress(size_t lane = 0) const { return lanes_[lane].in_progress; }
  size_t free_threads(size_t lane = 0) const;

 private:
  struct LaneState {
    // The queue holds an item only while a thread that has finished returns to the pool.
    explicit LaneState(const Lane& lane) : pool(lane.thread_name, lane.threads, lane.threads) {}

    std::atomic<size_t> in_progress = 0;
    WorkerPool pool;
  };

  std::deque<LaneState> lanes_;
  PeriodicTask poller_;
};

}  // namespace bookstore::base
