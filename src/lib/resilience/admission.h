#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace bookstore::resilience {

// Concurrency limit driven by end-to-end latency; used by Admission. It is meant for requests that
// queue in other processes, where queue time cannot be measured separately (compare AdaptiveLimit).
// After each window of at least 100 ms and 20 requests, a saturated limit rises (by up to 10%) if
// mean latency is below tolerated_ms() and falls (by up to 15%) if it is above. An unsaturated
// limit decays by 2%.
//
// The baseline, the normal latency, is learned only near the minimum limit, to which the limit
// returns when more concurrency is not needed or does not help. Rising or sustained load therefore
// cannot ratchet the baseline up, while a permanently slower dependency does raise it. Not
// thread-safe.
class LatencyLimit {
 public:
  struct Config {
    int64_t min = 40;  // Also the initial limit.
    int64_t max = 256;
    base::DurationMs min_tolerated_ms =
        50;  // Latency that is tolerated regardless of the baseline.
  };

  // CHECK-fails unless 0 < min <= max.
  explicit LatencyLimit(const Config& config);

  // Records a completed request. `saturated` is true if the limit is keeping other requests out.
  void record(base::DurationMs duration_ms, bool saturated, base::SteadyMs now_ms);
  int64_t value() const { return static_cast<int64_t>(limit_); }
  // Returns the mean latency above which the limit falls: 1.25 times the baseline, but at least
  // min_tolerated_ms.
  base::DurationMs tolerated_ms() const;

 private:
  struct Window {
    base::SteadyMs started_ms = 0;
    int64_t requests = 0;
    base::DurationMs duration_ms = 0;  // Sum over the window's requests.
    bool saturated = false;
  };
  void update_baseline(double sample_ms);
  void update_limit(double mean_ms, bool saturated);

  const Config config_;
  double limit_;
  double baseline_ms_ = 0;  // 0 until the first window has ended.
  Window window_;
};

// Parameters of Admission.
struct AdmissionConfig {
  LatencyLimit::Config limit = {};  // Its `max` bounds running plus queued requests.
  // Saturation for longer than this counts as overload.
  base::DurationMs max_queue_ms = 1'000;
  // Percentage of the limit that applies once recent rejections exceed admissions by more than
  // kHeavyOverloadExcess. The full limit has headroom for normal bursts; using it continuously adds
  // latency and almost no throughput.
  int64_t heavy_overload_percent = 75;
  // Maximum queue time during overload: just enough to refill slots when many requests end at once.
  base::DurationMs overload_max_queue_ms = 20;
  // Maximum queue length during overload, in percent of the limit.
  int64_t overload_queue_percent = 30;
  base::DurationMs recovery_ms = 200;  // Overload ends after this long without a rejection.
  // Overload that recurs within this time means that load is slightly above capacity. For this long
  // after each further rejection, overload is detected sooner: after the slots have been busy for
  // twice LatencyLimit::tolerated_ms(), if that is below max_queue_ms.
  base::DurationMs recurrence_window_ms = 5'000;
};

// Admission control for requests that consist of calls to other services; used for checkouts.
// Decides which requests run, which are queued and which are shed.
//
// A disk stall and an overload look alike at first but need opposite handling: after a stall every
// request can be served, whereas under overload each extra request slows down all others.
// Concurrency is therefore kept low, and the excess waits in a queue where it costs nothing. The
// queue is LIFO, so requests served under overload have barely waited. If all slots stay busy for
// `max_queue_ms`, the server is overloaded and sheds queued requests (controlled delay with LIFO:
// Maurer, "Fail at Scale", ACM Queue 13(8), 2015).
//
// Each request passed to arrive() is returned in exactly one Decision. Timeouts are evaluated only
// in arrive() and leave(), so running requests must have a deadline. Not thread-safe.
template <class Request>
class Admission {
 public:
  // The requests that the caller must now start or reject.
  struct Decision {
    std::vector<Request> run;  // Call leave() once for each when it ends.
    std::vector<Request> rejected;
  };

  explicit Admission(const AdmissionConfig& config) : config_(config), limit_(config.limit) {}

  // Returns true if a new request must be shed at once, even before it is parsed, because the
  // server is overloaded and the queue has reached overload_queue_percent. In that case, do not
  // call arrive() for it.
  bool try_shed(base::SteadyMs now_ms) {
    if (!overloaded(now_ms) || queue_.empty() || overdue(queue_.front(), now_ms)) return false;
    if (100 * std::ssize(queue_) < config_.overload_queue_percent * limit()) return false;
    record_rejections(1, now_ms);
    return true;
  }

  // Queues a new request. The result may contain it as well as older requests. If running plus
  // queued requests exceed `limit.max`, the oldest queued ones are rejected.
  Decision arrive(Request request, base::SteadyMs now_ms) {
    queue_.push_back({std::move(request), now_ms});
    return decide(now_ms);
  }

  // Frees the slot of a running request. Pass no `duration_ms` if the request could not start, so
  // that it adds no latency sample.
  Decision leave(std::optional<base::DurationMs> duration_ms, base::SteadyMs now_ms) {
    --running_;
    const bool saturated = !at_ceiling() && (full_since_ms_ || overloaded(now_ms));
    if (duration_ms) limit_.record(*duration_ms, saturated, now_ms);
    return decide(now_ms);
  }

  // Frees the slot of a running request while it waits for an external system. The request still
  // counts towards `limit.max` and the ceiling. Call resume() before leave().
  Decision suspend(base::SteadyMs now_ms) {
    ++suspended_;
    return decide(now_ms);
  }
  // The request continues at once, even above the limit: it has priority over queued ones.
  void resume() { --suspended_; }

  // Sets or removes a positive upper bound on limit(). It applies from the next arrive() or
  // leave().
  void set_ceiling(std::optional<int64_t> ceiling) { ceiling_ = ceiling; }
  bool at_ceiling() const { return ceiling_ && *ceiling_ < latency_limit(); }
  // Returns the current limit on running requests, including the suspended ones.
  int64_t limit() const { return at_ceiling() ? *ceiling_ : latency_limit(); }
  int64_t running() const { return running_; }

 private:
  static constexpr int64_t kHeavyOverloadExcess = 40;

  struct QueuedRequest {
    Request request;
    base::SteadyMs since_ms;
  };

  int64_t latency_limit() const {
    const int64_t percent = excess_ > kHeavyOverloadExcess ? config_.heavy_overload_percent : 100;
    const int64_t slots = std::max<int64_t>(1, limit_.value() * percent / 100);
    return std::min(slots + suspended_, config_.limit.max);
  }
  bool overloaded(base::SteadyMs now_ms) const {
    return (last_rejection_ms_ && now_ms - *last_rejection_ms_ < config_.recovery_ms) ||
           (full_since_ms_ && now_ms - *full_since_ms_ > effective_max_queue_ms(now_ms));
  }
  base::DurationMs effective_max_queue_ms(base::SteadyMs now_ms) const {
    if (now_ms >= recurring_until_ms_) return config_.max_queue_ms;
    return std::min(config_.max_queue_ms, 2 * limit_.tolerated_ms());
  }
  void record_rejections(int64_t count, base::SteadyMs now_ms) {
    excess_ = std::min(excess_ + count, 2 * kHeavyOverloadExcess);
    const base::DurationMs since_rejection_ms = now_ms - last_rejection_ms_.value_or(now_ms);
    const bool recurred = config_.recovery_ms <= since_rejection_ms &&
                          since_rejection_ms < config_.recurrence_window_ms;
    if (recurred || now_ms < recurring_until_ms_)
      recurring_until_ms_ = now_ms + config_.recurrence_window_ms;
    last_rejection_ms_ = now_ms;
  }
  bool overdue(const QueuedRequest& queued, base::SteadyMs now_ms) const {
    return now_ms - queued.since_ms > config_.overload_max_queue_ms;
  }

  Decision decide(base::SteadyMs now_ms) {
    Decision decision{.rejected = take_rejected(now_ms)};
    if (running_ >= limit()) {
      if (!full_since_ms_) full_since_ms_ = now_ms;
      return decision;
    }
    while (!queue_.empty() && running_ < limit()) {
      decision.run.push_back(std::move(queue_.back().request));
      queue_.pop_back();
      ++running_;
      if (excess_ > 0) --excess_;
    }
    if (running_ < limit()) full_since_ms_.reset();
    return decision;
  }

  std::vector<Request> take_rejected(base::SteadyMs now_ms) {
    const bool overload = overloaded(now_ms);
    std::vector<Request> rejected;
    while (!queue_.empty() && (running_ + std::ssize(queue_) > config_.limit.max ||
                               (overload && overdue(queue_.front(), now_ms)))) {
      rejected.push_back(std::move(queue_.front().request));
      queue_.pop_front();
    }
    if (overload && !rejected.empty()) record_rejections(std::ssize(rejected), now_ms);
    return rejected;
  }

  const AdmissionConfig config_;
  LatencyLimit limit_;
  std::optional<int64_t> ceiling_;
  int64_t running_ = 0;                              // Positive whenever the queue is not empty.
  int64_t suspended_ = 0;                            // Included in running_.
  std::deque<QueuedRequest> queue_;                  // Oldest first.
  std::optional<base::SteadyMs> full_since_ms_;      // Since when all slots have been busy.
  std::optional<base::SteadyMs> last_rejection_ms_;  // Time of the last rejection due to overload.
  base::SteadyMs recurring_until_ms_ = 0;
  int64_t excess_ = 0;  // Recent overload rejections minus admitted requests.
};

}  // namespace bookstore::resilience
