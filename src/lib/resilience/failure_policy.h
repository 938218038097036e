#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"
#include "resilience/circuit_breaker.h"

namespace bookstore::resilience {

// What a call is for. Each kind has its own breaker at a target, so that slow searches keep no
// order from being checked.
enum class Work : uint8_t {
  kCheckout,    // a shopper waits for the order's answer
  kExecution,   // an accepted order waits
  kBrowse,      // a reader waits for a page
  kBackground,  // nobody waits, or an operator does
  kConsensus,   // between executors: the protocol judges by itself who answers
};
inline constexpr std::array kWorks = {Work::kCheckout, Work::kExecution, Work::kBrowse,
                                      Work::kBackground, Work::kConsensus};
std::string_view to_text(Work work);

struct CallPolicy {
  base::DurationMs deadline_ms = 60'000;  // of one call, its retries included
  // Kept for it while others run before it; with less left it is not begun.
  base::DurationMs least_ms = 0;
  int64_t retries = 2;                  // of one call, where they are harmless
  int64_t retry_percent = 10;           // of all calls, in the long run (RetryBudget)
  base::DurationMs hedge_after_ms = 0;  // a second call beside a late one; 0: none
  CircuitBreaker::Config breaker = {};
};

// What an order does without fraud detection. Without verification or the card's vault there is no
// such choice: nothing is sold.
enum class WithoutFraud : uint8_t { kAcceptSmall, kReview, kRefuse };

// A value; data/failure_policy.json in memory. By itself it is patient, for targets and tests that
// no file names.
struct FailurePolicy {
  using Target = std::pair<std::string, Work>;

  std::string name = "none";
  std::map<Target, CallPolicy> calls;
  WithoutFraud without_fraud = WithoutFraud::kAcceptSmall;
  int64_t small_minor = 5'000;                 // amounts up to it are small
  CircuitBreaker::Config common_breaker = {};  // to be shown: each of `calls` has its own

  CallPolicy of(const Target& target) const;
};

// The policy that a process goes by, and what operators have said over it. Any thread.
class PolicyInForce {
 public:
  using Target = FailurePolicy::Target;
  using Mode = CircuitBreaker::Mode;

  explicit PolicyInForce(FailurePolicy policy = {});

  // What every client and every order goes by, unless it is given another.
  static PolicyInForce& of_process();

  std::shared_ptr<const FailurePolicy> now() const;
  void use(FailurePolicy policy);
  // A later one was no good, so that this one stays; empty again with the next that is.
  void refuse(std::string why);
  std::string complaint() const;

  // An operator's word over the file's, until it is released (orders/forced_breakers.h). kAutomatic
  // releases it.
  void force(const Target& target, Mode mode);
  void release(const Target& target);
  std::map<Target, Mode> forced() const;

  // As now(), and forced().
  CallPolicy of(const Target& target) const;
  // Another one after each change.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }

 private:
  mutable std::mutex mutex_;  // guards what follows
  std::shared_ptr<const FailurePolicy> policy_;
  std::string complaint_;
  std::map<Target, Mode> forced_;
  std::atomic<uint64_t> version_{1};
};

}  // namespace bookstore::resilience
