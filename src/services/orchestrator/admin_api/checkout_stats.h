#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "checkout/api/response.h"

namespace bookstore::orchestrator {

// How this process answers checkouts. Any thread.
class AnswerMeter {
 public:
  explicit AnswerMeter(const base::Clock& clock) : clock_(clock), since_ms_(clock.steady_ms()) {}

  // For a checkout that begins now: `done` as before, and its answer counted.
  using Done = std::function<void(checkout::Answer)>;
  Done counted(Done done);

  struct Count {
    base::DurationMs over_ms = 0;                       // so long it was counted
    uint64_t accepted = 0;                              // 202
    uint64_t refused = 0;                               // 429 and 503: turned away, uncharged
    std::optional<base::DurationMs> median_ms, p99_ms;  // to a 202
  };
  // Since the beginning or the last take().
  Count take();

 private:
  void count(int status, base::DurationMs ms);

  const base::Clock& clock_;
  std::mutex mutex_;  // guards what follows
  base::SteadyMs since_ms_;
  uint64_t accepted_ = 0, refused_ = 0;
  std::vector<base::DurationMs> times_ms_;
};

}  // namespace bookstore::orchestrator
