#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace bookstore::bench {

// A log-linear histogram of durations, in the style of HdrHistogram. It covers microseconds to
// hours. Reported quantiles are never too low and at most 1 % too high. Not thread-safe.
class LatencyHistogram {
 public:
  void record(int64_t duration_us);  // Negative values are recorded as 0.
  void add(const LatencyHistogram& other);
  uint64_t count() const { return count_; }
  // Returns the smallest bucket bound that at least `fraction` (0 to 1) of the durations do not
  // exceed, or 0 if the histogram is empty. A fraction of 1 returns the exact maximum.
  int64_t quantile_us(double fraction) const;
  int64_t max_us() const { return max_us_; }

 private:
  std::vector<uint64_t> counts_;
  uint64_t count_ = 0;
  int64_t max_us_ = 0;
};

}  // namespace bookstore::bench
