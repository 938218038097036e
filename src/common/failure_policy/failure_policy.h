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
#include "failure_policy/traffic_class.h"
#include "resilience/circuit_breaker.h"

namespace bookstore::failure_policy {

// Deadline, retry, hedging and breaker settings for one target (the called service) and traffic
// class.
struct CallPolicy {
  base::DurationMs deadline_ms = 60'000;  // For one call, including its retries.
  // Time reserved for this call while earlier calls run. With less remaining, it is not started.
  base::DurationMs min_remaining_ms = 0;
  int64_t retries = 2;         // Maximum per call; idempotent calls only.
  int64_t retry_percent = 10;  // Long-run limit on retries, in percent of calls (RetryBudget).
  base::DurationMs hedge_after_ms = 0;  // Delay before a hedged request; 0 disables hedging.
  resilience::CircuitBreaker::Config breaker = {};
  // The request fails without this call ("fallback": "refuse"). The call may then use all of the
  // caller's time, and `deadline_ms` applies only while another instance can take over.
  bool mandatory = false;
};

// How checkout handles an order while fraud detection is unavailable. Verification and the card
// vault have no such fallback: without them, no order is accepted.
enum class FraudFallback : uint8_t {
  kAcceptSmall,  // Accepts orders up to small_order_max_minor; larger ones go to manual review.
  kReview,       // Sends every order to manual review.
  kRefuse,       // Fails the checkout.
};

// The failure policy defines, for every call between services, its deadline, retries, circuit
// breaker and fallback. This is the in-memory form of data/failure_policy.json. The defaults are
// lenient; they apply to tests and to targets that the file does not list.
struct FailurePolicy {
  // The called service, such as "fraud", and the traffic class.
  using Target = std::pair<std::string, TrafficClass>;

  std::string name = "none";
  std::map<Target, CallPolicy> calls;
  FraudFallback fraud_fallback = FraudFallback::kAcceptSmall;
  // Largest order amount, inclusive, that kAcceptSmall accepts, in minor currency units (cents).
  // The key in the policy file is "small_minor".
  int64_t small_order_max_minor = 5'000;
  // For display only; each entry of `calls` has its own copy.
  resilience::CircuitBreaker::Config common_breaker = {};

  // Returns the policy for `target`, or the defaults. Breakers for kConsensus only observe.
  CallPolicy for_target(const Target& target) const;
};

// The failure policy that a process currently uses, plus the operators' breaker overrides.
// Thread-safe.
class ActivePolicy {
 public:
  using Target = FailurePolicy::Target;
  using Mode = resilience::CircuitBreaker::Mode;

  explicit ActivePolicy(FailurePolicy policy = {});

  // Returns the process-wide instance, the default for all clients and checkouts.
  static ActivePolicy& of_process();

  std::shared_ptr<const FailurePolicy> current() const;
  // Replaces the policy and clears load_error(). Overrides stay in effect.
  void use(FailurePolicy policy);
  // Records why a newer policy file was rejected. The current policy stays active.
  void set_load_error(std::string error);
  std::string load_error() const;

  // Overrides the breaker mode of the policy file until clear_override() is called (see
  // src/shop/orders/forced_breakers.h). Mode::kAutomatic clears the override.
  void set_override(const Target& target, Mode mode);
  void clear_override(const Target& target);
  std::map<Target, Mode> overrides() const;

  // Returns the policy for `target` with any override applied.
  CallPolicy for_target(const Target& target) const;
  // Returns a number that increases with every change of the policy or the overrides.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }

 private:
  mutable std::mutex mutex_;  // Guards the members below; version_ is also read without it.
  std::shared_ptr<const FailurePolicy> policy_;
  std::string load_error_;
  std::map<Target, Mode> overrides_;
  std::atomic<uint64_t> version_{1};
};

}  // namespace bookstore::failure_policy
