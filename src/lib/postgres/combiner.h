#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/error.h"

namespace bookstore::postgres {

// Parameters of Combiner.
struct CombinerConfig {
  // More than one shortens the wait on a slow disk, where concurrent commits share a sync.
  size_t concurrent_batches_max = 1;
  size_t batch_size_max = 32;
  // A request with less time left runs alone, because a batch uses its earliest deadline.
  base::DurationMs run_alone_below_ms = 100;
};
// For callers that make several durable writes within one deadline, so that their waits add up.
inline constexpr CombinerConfig kConsecutiveWrites{.concurrent_batches_max = 2,
                                                   .run_alone_below_ms = 1'000};

// Merges concurrent requests from several threads into one database call, because a statement for
// ten rows costs little more than a statement for one. The first request runs at once, and those
// that arrive meanwhile form the next batch (flat combining: Hendler, Incze, Shavit and Tzafrir,
// SPAA 2010). No batch waits for more requests. Batches run on the
// callers' threads. Thread-safe.
template <class Request, class Reply>
class Combiner {
 public:
  using Requests = std::span<const Request* const>;
  // Executes a batch atomically, in one transaction. Must return one reply per request, in order.
  // It is called with no lock held and must be thread-safe, because requests that run alone can
  // overlap with a batch and with each other.
  using Run = std::function<absl::StatusOr<std::vector<Reply>>(Requests, base::Deadline)>;

  Combiner(const base::Clock& clock, Run run, CombinerConfig config = {})
      : clock_(clock), run_(std::move(run)), config_(config) {}
  Combiner(const Combiner&) = delete;
  Combiner& operator=(const Combiner&) = delete;

  // Blocks until the request has run and returns its reply, or the error of its batch. If the
  // deadline expires in the queue, returns DEADLINE_EXCEEDED and the request has not run. If the
  // database rejects a batch and rolls it back, each request is rerun alone, so that only the
  // offending one fails.
  absl::StatusOr<Reply> call(const Request& request, base::Deadline deadline) {
    if (deadline_is_near(deadline)) return run_alone(request, deadline);
    Caller self{&request, deadline};
    std::unique_lock lock(mutex_);
    if (running_ < config_.concurrent_batches_max) {
      ++running_;
      self.state = State::kLeader;
    } else if (!wait(self, lock)) {
      return absl::DeadlineExceededError("database: timed out waiting for an earlier batch");
    }
    if (self.state == State::kLeader) run_batch(self, lock);
    lock.unlock();
    if (self.state == State::kRunAlone) return run_alone(request, deadline);
    return *std::move(self.reply);
  }

  // Returns the number of queued callers.
  size_t waiting() const {
    const std::lock_guard lock(mutex_);
    return waiting_.size();
  }

 private:
  // kInBatch: another thread is running the request, under a deadline. kLeader: this caller runs
  // the next batch, including its own request. kRunAlone: it must run its request by itself.
  enum class State { kQueued, kInBatch, kLeader, kDone, kRunAlone };
  struct Caller {
    const Request* request;
    base::Deadline deadline;
    State state = State::kQueued;
    std::condition_variable wakeup;
    std::optional<absl::StatusOr<Reply>> reply;  // Set in state kDone.

    void wake(State next) {
      state = next;
      wakeup.notify_one();  // Must hold the lock: the Caller is on a stack frame that may then end.
    }
  };

  // Returns false if the deadline expired while the request was still queued.
  bool wait(Caller& self, std::unique_lock<std::mutex>& lock) {
    waiting_.push_back(&self);
    const std::chrono::milliseconds timeout(self.deadline.remaining_ms(clock_));
    self.wakeup.wait_for(lock, timeout, [&] { return self.state != State::kQueued; });
    if (self.state == State::kQueued) {
      std::erase(waiting_, &self);
      return false;
    }
    self.wakeup.wait(lock, [&] { return self.state != State::kInBatch; });
    return true;
  }

  bool deadline_is_near(base::Deadline deadline) const {
    return deadline.remaining_ms(clock_) < config_.run_alone_below_ms;
  }

  // Makes the callers whose deadline came close while they were queued run alone.
  void dispatch_urgent_callers() {
    for (Caller* caller : waiting_) {
      if (deadline_is_near(caller->deadline)) caller->wake(State::kRunAlone);
    }
    std::erase_if(waiting_, [](const Caller* caller) { return caller->state == State::kRunAlone; });
  }

  void wake_next_leader() {
    if (waiting_.empty()) {
      --running_;
      return;
    }
    waiting_.front()->wake(State::kLeader);
    waiting_.pop_front();
  }

  void run_batch(Caller& self, std::unique_lock<std::mutex>& lock) {
    waiting_.push_front(&self);
    dispatch_urgent_callers();
    // This caller has too little time left to run a batch.
    if (self.state == State::kRunAlone) return wake_next_leader();
    const auto end = waiting_.begin() + std::min(waiting_.size(), config_.batch_size_max);
    const std::vector<Caller*> batch(waiting_.begin(), end);
    waiting_.erase(waiting_.begin(), end);
    base::Deadline deadline = batch.front()->deadline;
    std::vector<const Request*> requests;
    for (Caller* caller : batch) {
      caller->state = State::kInBatch;
      requests.push_back(caller->request);
      if (caller->deadline.steady_ms() < deadline.steady_ms()) deadline = caller->deadline;
    }
    lock.unlock();
    absl::StatusOr<std::vector<Reply>> replies = run_(requests, deadline);
    BOOKSTORE_CHECK(!replies.ok() || replies->size() == requests.size());
    lock.lock();
    wake_next_leader();
    // A damaged row must fail only its own request. `run_` reads stored rows before it commits.
    const bool rerun_separately = batch.size() > 1 && (was_rolled_back(replies.status()) ||
                                                       absl::IsDataLoss(replies.status()));
    for (size_t i = 0; i < batch.size(); ++i) {
      if (replies.ok()) batch[i]->reply = static_cast<Reply>(std::move((*replies)[i]));
      if (!replies.ok()) batch[i]->reply = replies.status();
      batch[i]->wake(rerun_separately ? State::kRunAlone : State::kDone);
    }
  }

  absl::StatusOr<Reply> run_alone(const Request& request, base::Deadline deadline) {
    const Request* const only = &request;
    absl::StatusOr<std::vector<Reply>> replies = run_(Requests(&only, 1), deadline);
    if (!replies.ok()) return replies.status();
    return static_cast<Reply>(std::move((*replies)[0]));
  }

  const base::Clock& clock_;
  const Run run_;
  const CombinerConfig config_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::deque<Caller*> waiting_;
  size_t running_ = 0;  // Leaders that are active or have been woken.
};

}  // namespace bookstore::postgres
