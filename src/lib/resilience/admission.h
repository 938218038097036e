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

struct AdmissionConfig {
  LatencyLimit::Config limit = {};  // its `max` bounds those who run and those who wait together
  base::DurationMs patience_ms = 1'000;
  // Of the limit, while more are refused than served. It has room for the unevenness of a usual
  // day; taken all the time, that serves hardly more and each of them later.
  int64_t swamped_percent = 75;
  // In a flood: just enough wait that no place stays free when many end together.
  base::DurationMs flood_patience_ms = 20;
  int64_t flood_line_percent = 30;  // of the limit
  base::DurationMs ebb_ms = 200;    // without a refusal: it is over
  // A flood that is back so soon has never been over: a little more comes than can be served. For
  // as long after each refusal a line is believed sooner: when it has stood while two turns were
  // served.
  base::DurationMs relapse_ms = 5'000;
};

// Who runs, who waits and who is refused, where a request is made of calls to others.
//
// A stall of the disk and a flood begin alike, and want the opposite: after the stall everybody can
// be served, in the flood each one more makes all slower. So few run, and the others wait where
// they cost nothing. The newest goes first: whoever is served in a flood has hardly waited. A line
// that has stood for `patience_ms` is a flood, and nobody is kept in it (controlled delay with
// LIFO: Maurer, "Fail at Scale", ACM Queue 13(8), 2015).
//
// Each request comes out exactly once. Time is looked at when somebody arrives or leaves, so those
// who run must have a deadline. Pure; not thread safe.
template <class Request>
class Admission {
 public:
  struct Turn {
    std::vector<Request> run;  // and each then calls leave()
    std::vector<Request> refused;
  };

  explicit Admission(const AdmissionConfig& config) : config_(config), limit_(config.limit) {}

  // True: who comes now is refused, and nobody need read his request. He does not arrive().
  bool sheds(base::SteadyMs now_ms) {
    if (!flooded(now_ms) || line_.empty() || overdue(line_.front(), now_ms)) return false;
    if (100 * std::ssize(line_) < config_.flood_line_percent * limit()) return false;
    note_refusals(1, now_ms);
    return true;
  }

  Turn arrive(Request request, base::SteadyMs now_ms) {
    line_.push_back({std::move(request), now_ms});
    return next_turn(now_ms);
  }

  // Without `took_ms`: it could not begin, which says nothing of how long others take.
  Turn leave(std::optional<base::DurationMs> took_ms, base::SteadyMs now_ms) {
    --running_;
    if (took_ms) limit_.note(*took_ms, full_since_ms_ || flooded(now_ms), now_ms);
    return next_turn(now_ms);
  }

  // How many may run now.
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
  int64_t running_ = 0;                          // above 0 while anybody waits
  std::deque<Waiting> line_;                     // the oldest first
  std::optional<base::SteadyMs> full_since_ms_;  // no place has stayed free since then
  std::optional<base::SteadyMs> refused_ms_;     // the last one of a flood was
  base::SteadyMs relapse_until_ms_ = 0;
  int64_t excess_ = 0;  // refused in floods less served, of late
};

}  // namespace bookstore::resilience
