#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace bookstore::resilience {

// Retries to one target: each call earns a part of one, and a few are in reserve for a moment's
// trouble. What is down for longer is asked hardly more often than once a request, however many
// retries each call would be allowed. Any thread.
class RetryBudget {
 public:
  static constexpr int64_t kReserve = 10;

  void on_call(int64_t percent) {
    int64_t now = hundredths_.load(std::memory_order_relaxed);
    if (now >= kFull) return;  // as nearly always: nothing is written
    while (!hundredths_.compare_exchange_weak(now, std::min(kFull, now + percent),
                                              std::memory_order_relaxed)) {
    }
  }
  // Whether there is one; it is spent.
  bool take() {
    int64_t now = hundredths_.load(std::memory_order_relaxed);
    while (now >= 100) {
      if (hundredths_.compare_exchange_weak(now, now - 100, std::memory_order_relaxed)) return true;
    }
    return false;
  }

 private:
  static constexpr int64_t kFull = kReserve * 100;

  std::atomic<int64_t> hundredths_{kFull};
};

}  // namespace bookstore::resilience
