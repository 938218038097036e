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
  // Interval between batches while the arrival rate exceeds busy_per_second.
  base::DurationMs gather_ms = 15;
  double busy_per_second = 150;
  size_t together_max = 32;
  // A request with less time left runs alone, because a batch uses its earliest deadline.
  base::DurationMs hurry_ms = 100;
};

// Merges concurrent requests from several threads into one database call, because a statement for
// ten rows costs little more than a statement for one. The first request runs at once, and those
// that arrive meanwhile form the next batch (flat combining: Hendler, Incze, Shavit and Tzafrir,
// SPAA 2010). Batches are delayed to collect more requests only under high load. Batches run on the
// callers' threads. Thread-safe.
template <class Request, class Reply>
class Combiner {
 public:
  using Requests = std::span<const Request* const>;
  // Executes a batch atomically, in one transaction. Returns one reply per request, in order.
  using Run = std::function<absl::StatusOr<std::vector<Reply>>(Requests, base::Deadline)>;

  Combiner(const base::Clock& clock, Run run, CombinerConfig config = {})
      : clock_(clock), run_(std::move(run)), config_(config) {}
  Combiner(const Combiner&) = delete;
  Combiner& operator=(const Combiner&) = delete;

  // Blocks until the request has run and returns its reply. Returns DEADLINE_EXCEEDED without a
  // SQLSTATE also if the deadline expires in the queue. If the database rejects a batch and rolls
  // it back, each request is rerun alone, so that only the offending one fails.
  absl::StatusOr<Reply> call(const Request& request, base::Deadline deadline) {
    if (in_a_hurry(deadline)) return run_alone(request, deadline);
    Caller me{&request, deadline};
    std::unique_lock lock(mutex_);
    waiting_.push_back(&me);
    note_arrival();
    if (running_ && !wait(me, lock)) {
      return absl::DeadlineExceededError("database: timed out waiting for an earlier batch");
    }
    if (me.turn == Turn::kWaits || me.turn == Turn::kLeads) lead(me, lock);
    lock.unlock();
    if (me.turn == Turn::kAlone) return run_alone(request, deadline);
    return *std::move(me.reply);
  }

  // Returns the number of queued callers.
  size_t waiting() const {
    const std::lock_guard lock(mutex_);
    return waiting_.size();
  }

 private:
  // kInBatch: another thread is running the request, under a deadline. kLeader: this caller runs
  // the next batch, including its own request. kRunAlone: it must run its request by itself.
  enum class Turn { kWaits, kTaken, kLeads, kDone, kAlone };
  struct Caller {
    const Request* request;
    base::Deadline deadline;
    Turn turn = Turn::kWaits;
    std::condition_variable called;
    std::optional<absl::StatusOr<Reply>> reply;  // Set in state kDone.

    void call(Turn next) {
      turn = next;
      called.notify_one();  // Must hold the lock: the Caller is on a stack frame that may then end.
    }
  };

  // Returns false if the deadline expired while the request was still queued.
  bool wait(Caller& me, std::unique_lock<std::mutex>& lock) {
    const std::chrono::milliseconds patience(me.deadline.remaining_ms(clock_));
    me.called.wait_for(lock, patience, [&] { return me.turn != Turn::kWaits; });
    if (me.turn == Turn::kWaits) {
      std::erase(waiting_, &me);
      return false;
    }
    me.called.wait(lock, [&] { return me.turn != Turn::kTaken; });
    return true;
  }

  void note_arrival() {
    const base::SteadyMs now_ms = clock_.steady_ms();
    const double gap_ms = static_cast<double>(std::min<base::DurationMs>(now_ms - came_ms_, 1'000));
    mean_gap_ms_ += (gap_ms - mean_gap_ms_) / 32;  // Moving average over about 32 arrivals.
    came_ms_ = now_ms;
    if (gathering_ != nullptr && enough()) gathering_->called.notify_one();
  }

  bool enough() const { return waiting_.size() >= config_.together_max; }

  void gather(Caller& me, std::unique_lock<std::mutex>& lock) {
    const base::DurationMs left_ms = ran_ms_ + config_.gather_ms - clock_.steady_ms();
    if (left_ms <= 0 || mean_gap_ms_ * config_.busy_per_second > 1'000) return;
    gathering_ = &me;
    me.called.wait_for(lock, std::chrono::milliseconds(left_ms), [this] { return enough(); });
    gathering_ = nullptr;
  }

  bool in_a_hurry(base::Deadline deadline) const {
    return deadline.remaining_ms(clock_) < config_.hurry_ms;
  }

  // Makes the callers whose deadline came close while they were queued run alone.
  void send_off_the_hurried() {
    for (Caller* caller : waiting_) {
      if (in_a_hurry(caller->deadline)) caller->call(Turn::kAlone);
    }
    std::erase_if(waiting_, [](const Caller* caller) { return caller->turn == Turn::kAlone; });
  }

  void hand_over() {
    running_ = !waiting_.empty();
    if (running_) waiting_.front()->call(Turn::kLeads);
  }

  void lead(Caller& me, std::unique_lock<std::mutex>& lock) {
    running_ = true;
    gather(me, lock);
    send_off_the_hurried();
    // This caller has too little time left to run a batch.
    if (me.turn == Turn::kAlone) return hand_over();
    ran_ms_ = clock_.steady_ms();
    const auto end = waiting_.begin() + std::min(waiting_.size(), config_.together_max);
    const std::vector<Caller*> together(waiting_.begin(), end);
    waiting_.erase(waiting_.begin(), end);
    base::Deadline deadline = together.front()->deadline;
    std::vector<const Request*> requests;
    for (Caller* caller : together) {
      caller->turn = Turn::kTaken;
      requests.push_back(caller->request);
      if (caller->deadline.steady_ms() < deadline.steady_ms()) deadline = caller->deadline;
    }
    lock.unlock();
    absl::StatusOr<std::vector<Reply>> replies = run_(requests, deadline);
    BOOKSTORE_CHECK(!replies.ok() || replies->size() == requests.size());
    lock.lock();
    hand_over();
    const bool apart = together.size() > 1 && changed_nothing(replies.status());
    for (size_t i = 0; i < together.size(); ++i) {
      if (replies.ok()) together[i]->reply = static_cast<Reply>(std::move((*replies)[i]));
      if (!replies.ok()) together[i]->reply = replies.status();
      together[i]->call(apart ? Turn::kAlone : Turn::kDone);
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
  Caller* gathering_ = nullptr;  // The leader, while it waits for more requests.
  base::SteadyMs ran_ms_ = 0;  // Start of the last batch.
  base::SteadyMs came_ms_ = 0;
  double mean_gap_ms_ = 1'000;  // Mean time between arrivals.
  bool running_ = false;  // A leader is active or has been woken.
};

}  // namespace bookstore::postgres
