#pragma once

#include <algorithm>
#include <array>

#include "base/clock.h"

namespace bookstore::order_executor {

// The durations of the last nine operations of one kind, for diagnosis. Those that ended more than
// a minute ago are ignored. Not thread-safe.
class RecentDurations {
 public:
  struct Summary {
    base::DurationMs median_ms = 0;  // 0 without recent operations
    bool sustained = false;          // there are enough of them that two outliers do not count
  };

  void add(base::DurationMs duration_ms, base::SteadyMs now_ms) {
    samples_[added_++ % kSamples] = {duration_ms, now_ms + kLifetimeMs};
  }

  Summary summary(base::SteadyMs now_ms) const {
    std::array<base::DurationMs, kSamples> recent_ms = {};
    size_t count = 0;
    for (const Sample& sample : samples_) {
      if (now_ms < sample.expires_ms) recent_ms[count++] = sample.duration_ms;
    }
    std::ranges::sort(recent_ms, std::ranges::greater());
    return {recent_ms[count / 2], count > kSamples / 2};
  }

 private:
  static constexpr size_t kSamples = 9;
  static constexpr base::DurationMs kLifetimeMs = 60'000;
  struct Sample {
    base::DurationMs duration_ms = 0;
    base::SteadyMs expires_ms = INT64_MIN;
  };

  std::array<Sample, kSamples> samples_;
  size_t added_ = 0;
};

}  // namespace bookstore::order_executor
