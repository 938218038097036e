#pragma once

#include <cstdint>

#include "base/clock.h"

namespace bookstore::resilience {

// How many requests may run at once, where the lines that they stand in are at others and only the
// whole time can be measured (AdaptiveLimit sees its own line). More, while more are wanted and
// each takes hardly longer than usual; fewer, when it takes longer.
//
// What is usual is learned only near the lowest limit, to which it returns when it is not needed or
// does not help. So a load that rises or lasts cannot raise it step by step, and a bank that needs
// 200 ms from now on does. Pure; not thread safe.
class LatencyLimit {
 public:
  struct Config {
    int64_t min = 40;  // and at first
    int64_t max = 256;
    base::DurationMs quick_ms = 50;  // is never too long, whatever is usual
  };

  explicit LatencyLimit(const Config& config);

  // A request has ended. `full`: others are kept out by the limit.
  void note(base::DurationMs took_ms, bool full, base::SteadyMs now_ms);
  int64_t value() const { return static_cast<int64_t>(limit_); }
  // Where requests take longer on average, the limit falls.
  base::DurationMs tolerated_ms() const;

 private:
  struct Window {
    base::SteadyMs began_ms = 0;
    int64_t requests = 0;
    base::DurationMs took_ms = 0;  // together
    bool full = false;
  };
  void learn(double usual_ms);
  void judge(double mean_ms, bool full);

  const Config config_;
  double limit_;
  double usual_ms_ = 0;  // 0: not known yet
  Window window_;
};

}  // namespace bookstore::resilience
