#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace bookstore::resilience {

// Token bucket that limits retries and hedged requests to one target; used by Guard. Each call
// earns a fraction of a token, and a small reserve covers brief failures. A target that stays down
// therefore receives little more than one attempt per request, regardless of the per-call retry
// limit. Thread-safe.
class RetryBudget {
 public:
  // Capacity in tokens; the bucket starts full.
  static constexpr int64_t kCapacity = 10;

  // Credits `percent` hundredths of a token for one call.
  void on_call(int64_t percent) {
    int64_t current = hundredths_.load(std::memory_order_relaxed);
    if (current >= kFull) return;  // The common case needs no write.
    while (!hundredths_.compare_exchange_weak(current, std::min(kFull, current + percent),
                                              std::memory_order_relaxed)) {
    }
  }
  // Spends one token, for one retry or hedged request. Returns false if none is available.
  bool try_spend() {
    int64_t current = hundredths_.load(std::memory_order_relaxed);
    while (current >= 100) {
      if (hundredths_.compare_exchange_weak(current, current - 100, std::memory_order_relaxed))
        return true;
    }
    return false;
  }

 private:
  static constexpr int64_t kFull = kCapacity * 100;

  std::atomic<int64_t> hundredths_{kFull};
};

}  // namespace bookstore::resilience
