#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "payment/calls.h"

namespace bookstore::payment {

// ProviderCalls runs the calls of Payments (payments.h) to the external payment provider on
// dedicated thread pools. An unresponsive provider therefore never holds a transaction open, and
// holds an RPC thread only until the wait's deadline. Retries run in a second pool of half the
// size, so that stuck orders cannot delay new ones (docs/protocol.md M4).
//
// At most one call per key is in flight; a second start() with that key joins it. A call continues
// after its waiters have timed out, and its results then go to the LateCallback. Thread-safe.
class ProviderCalls {
 public:
  // Performs the provider calls and returns their results in chronological order. An error status
  // means that the outcome is unknown.
  using Job = std::function<absl::StatusOr<std::vector<StepResult>>(base::Deadline)>;
  // Receives results that arrived after a waiter had timed out. Runs on a pool thread without
  // locks, and may block.
  using LateCallback = std::function<void(const std::vector<StepResult>&)>;

  // Numbers of calls that were queued, failed with an unknown outcome, finished after a waiter's
  // timeout, or were rejected by a full queue.
  struct Counters {
    std::atomic<uint64_t> started = 0, unknown = 0, late = 0, not_admitted = 0;
  };
  // `threads` is the size of the first-attempt pool, and `queue_capacity` applies to each pool.
  // Each job gets a deadline of `call_timeout_ms` from when it starts to run. `clock` must outlive
  // this object.
  ProviderCalls(const base::Clock& clock, size_t threads, size_t queue_capacity,
                base::DurationMs call_timeout_ms, LateCallback late);
  // Waits for running calls, which end by their deadline, and for their LateCallback. Queued calls
  // end immediately with an unknown outcome.
  ~ProviderCalls();

  // Handle of a started or joined call.
  class Ticket;
  // Queues `job` under `key`, or joins the call that is in flight under it. `is_retry` selects the
  // pool. Returns null if the pool's queue is full; wait() treats that as an unknown outcome.
  std::shared_ptr<Ticket> start(const std::string& key, bool is_retry, Job job);

  // Blocks until all calls have finished or `deadline` has passed. Returns the results for each
  // ticket; they are empty if the call failed or is still in flight.
  std::vector<std::vector<StepResult>> wait(std::span<const std::shared_ptr<Ticket>> tickets,
                                            base::Deadline deadline);
  const Counters& counters() const { return counters_; }

 private:
  struct Waiter;
  static size_t retry_thread_count(size_t threads) { return (threads + 1) / 2; }
  void run(const std::string& key, const std::shared_ptr<Ticket>& ticket, const Job& job);

  const base::Clock& clock_;
  const base::DurationMs call_timeout_ms_;
  const LateCallback on_late_;
  mutable std::mutex mutex_;  // Guards in_flight_ and the contents of the tickets.
  std::map<std::string, std::shared_ptr<Ticket>> in_flight_;
  Counters counters_;
  std::atomic<bool> stopping_{false};
  // Declared last, because their threads use the other members.
  base::WorkerPool first_attempt_pool_;
  base::WorkerPool retry_pool_;
};

}  // namespace bookstore::payment
