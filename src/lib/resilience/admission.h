#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "resilience/latency_limit.h"

namespace bookstore::resilience {

// Parameters of Admission.
struct AdmissionConfig {
  LatencyLimit::Config limit = {};  // Its `max` bounds running plus queued requests.
  // Saturation for longer than this counts as overload.
  base::DurationMs patience_ms = 1'000;
  // Percentage of the limit that applies while more requests are shed than served. The full limit
  // has headroom for normal bursts; using it continuously adds latency and almost no throughput.
  int64_t swamped_percent = 75;
  // Maximum queue time during overload: just enough to refill slots when many requests end at once.
  base::DurationMs flood_patience_ms = 20;
  // Maximum queue length during overload, in percent of the limit.
  int64_t flood_line_percent = 30;
  base::DurationMs ebb_ms = 200;  // Overload ends after this long without a rejection.
  // Overload that recurs within this time means that load is slightly above capacity. For this long
  // after each further rejection, overload is detected sooner: after the slots have been busy for
  // twice the tolerated latency.
  base::DurationMs relapse_ms = 5'000;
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
  struct Turn {
    std::vector<Request> run;  // Call leave() once for each when it ends.
    std::vector<Request> refused;
  };

  explicit Admission(const AdmissionConfig& config) : config_(config), limit_(config.limit) {}

  // Returns true if a new request must be shed at once, even before it is parsed. In that case, do
  // not call arrive() for it.
  bool sheds(base::SteadyMs now_ms) {
    if (!flooded(now_ms) || line_.empty() || overdue(line_.front(), now_ms)) return false;
    if (100 * std::ssize(line_) < config_.flood_line_percent * limit()) return false;
    note_refusals(1, now_ms);
    return true;
  }

  // Queues a new request. The result may contain it as well as older requests.
  Turn arrive(Request request, base::SteadyMs now_ms) {
    line_.push_back({std::move(request), now_ms});
    return next_turn(now_ms);
  }

  // Frees the slot of a running request. Pass no `duration_ms` if the request could not start, so
  // that it adds no latency sample.
  Turn leave(std::optional<base::DurationMs> took_ms, base::SteadyMs now_ms) {
    --running_;
    if (took_ms) limit_.note(*took_ms, full_since_ms_ || flooded(now_ms), now_ms);
    return next_turn(now_ms);
  }

  // Returns the current concurrency limit.
  int64_t limit() const {
    const int64_t whole = limit_.value();
    return excess_ > kSwampedExcess ? std::max<int64_t>(1, whole * config_.swamped_percent / 100)
                                    : whole;
  }

 private:
  static constexpr int64_t kSwampedExcess = 40;

  struct Waiting {
    Request request;
    base::SteadyMs since_ms;
  };

  bool flooded(base::SteadyMs now_ms) const {
    return (refused_ms_ && now_ms - *refused_ms_ < config_.ebb_ms) ||
           (full_since_ms_ && now_ms - *full_since_ms_ > patience_ms(now_ms));
  }
  base::DurationMs patience_ms(base::SteadyMs now_ms) const {
    if (now_ms >= relapse_until_ms_) return config_.patience_ms;
    return std::min(config_.patience_ms, 2 * limit_.tolerated_ms());
  }
  void note_refusals(int64_t count, base::SteadyMs now_ms) {
    excess_ = std::min(excess_ + count, 2 * kSwampedExcess);
    const base::DurationMs calm_ms = now_ms - refused_ms_.value_or(now_ms);
    const bool is_back = config_.ebb_ms <= calm_ms && calm_ms < config_.relapse_ms;
    if (is_back || now_ms < relapse_until_ms_) relapse_until_ms_ = now_ms + config_.relapse_ms;
    refused_ms_ = now_ms;
  }
  bool overdue(const Waiting& waiting, base::SteadyMs now_ms) const {
    return now_ms - waiting.since_ms > config_.flood_patience_ms;
  }

  Turn next_turn(base::SteadyMs now_ms) {
    Turn turn{.refused = take_hopeless(now_ms)};
    if (running_ >= limit()) {
      if (!full_since_ms_) full_since_ms_ = now_ms;
      return turn;
    }
    while (!line_.empty() && running_ < limit()) {
      turn.run.push_back(std::move(line_.back().request));
      line_.pop_back();
      ++running_;
      if (excess_ > 0) --excess_;
    }
    if (running_ < limit()) full_since_ms_.reset();
    return turn;
  }

  std::vector<Request> take_hopeless(base::SteadyMs now_ms) {
    const bool flood = flooded(now_ms);
    std::vector<Request> hopeless;
    while (!line_.empty() && (running_ + std::ssize(line_) > config_.limit.max ||
                              (flood && overdue(line_.front(), now_ms)))) {
      hopeless.push_back(std::move(line_.front().request));
      line_.pop_front();
    }
    if (flood && !hopeless.empty()) note_refusals(std::ssize(hopeless), now_ms);
    return hopeless;
  }

  const AdmissionConfig config_;
  LatencyLimit limit_;
  int64_t running_ = 0;  // Positive whenever the queue is not empty.
  std::deque<Waiting> line_;  // Oldest first.
  std::optional<base::SteadyMs> full_since_ms_;  // Since when all slots have been busy.
  std::optional<base::SteadyMs> refused_ms_;  // Time of the last rejection due to overload.
  base::SteadyMs relapse_until_ms_ = 0;
  int64_t excess_ = 0;  // Recent overload rejections minus admitted requests.
};

}  // namespace bookstore::resilience
