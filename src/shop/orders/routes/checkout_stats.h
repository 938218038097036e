#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "checkout/api/response.h"

namespace bookstore::order_routes {

// Counts this process's accepted (202) and turned-away (429, 503) checkouts and measures the
// latency of the accepted ones, for the operator console. Other statuses are
// ignored. Thread-safe.
class CheckoutStats {
 public:
  explicit CheckoutStats(const base::Clock& clock) : clock_(clock), since_ms_(clock.steady_ms()) {}

  // Completion callback of a checkout.
  using Done = std::function<void(checkout::Response)>;
  // Starts timing a checkout. Returns a callback that records the response and then calls `done`.
  // The callback must not outlive this object.
  Done wrap(Done done);

  struct Snapshot {
    base::DurationMs window_ms = 0;                     // Length of the measured interval.
    uint64_t accepted = 0;                              // Responses with status 202.
    uint64_t rejected = 0;                              // Status 429 or 503; nothing was charged.
    std::optional<base::DurationMs> median_ms, p99_ms;  // Of the first 10,000 202s; empty if none.
  };
  // Returns the statistics since construction or the previous call, and resets them.
  Snapshot take_snapshot();

 private:
  void record(int status, base::DurationMs ms);

  const base::Clock& clock_;
  std::mutex mutex_;  // Guards the members below.
  base::SteadyMs since_ms_;
  uint64_t accepted_ = 0, rejected_ = 0;
  std::vector<base::DurationMs> latencies_ms_;
};

}  // namespace bookstore::order_routes
