#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "checkout/api/request.h"
#include "failure_policy/failure_policy.h"

// The dependency graph of a checkout's validation steps, as a state machine without threads, I/O or
// clocks. It takes step results and returns actions, which step_runner.cc turns into RPCs and
// cancellations.
//
//   verification_init → card ─┬─→ tokenise
//   fraud_init ───────────────┴─┐
//   suggestions_init ───────────┴→ suggest
//
// An init step creates the order's state at its service. `verification_init` also verifies the
// addresses, and `fraud_init` scores the fraud risk. `card` verifies the card, `tokenise` exchanges
// the card for a payment token, and `suggest` recommends books. `tokenise` and `suggest` each need
// both `card` and the score, so the payment provider never receives the card of an order that fraud
// detection rejects.
namespace bookstore::checkout {

enum class Step : uint8_t {
  kVerificationInit,
  kFraudInit,
  kSuggestionsInit,
  kCard,
  kTokenise,
  kSuggest,
};
inline constexpr size_t kStepCount = 6;
inline constexpr std::array<Step, kStepCount> kSteps = {Step::kVerificationInit, Step::kFraudInit,
                                                        Step::kSuggestionsInit,  Step::kCard,
                                                        Step::kTokenise,         Step::kSuggest};
std::string_view to_text(Step step);

enum class Service : uint8_t { kVerification, kFraud, kSuggestions, kPayment };
inline constexpr size_t kServiceCount = 4;
Service service_of(Step step);

// The result of one step.
struct StepResult {
  enum class Kind {
    kPassed,
    kReview,       // Fraud only: the order needs manual review.
    kRejected,     // The service rejected the order; see `code` and `errors`.
    kUnavailable,  // No usable response: service down, timeout or open breaker.
    kLost,         // The service's steps must restart: it lost the order, or the instance failed.
    kCancelled,    // The graph cancelled the step.
  };
  Kind kind = Kind::kPassed;
  std::string code = {};                   // For kRejected.
  std::vector<FieldError> errors = {};     // For kRejected.
  std::vector<std::string> policies = {};  // Fallbacks that the service applied.
  base::DurationMs retry_after_ms = 0;     // For kUnavailable and kLost. 0: unknown.
};

// The combined result of all steps. A rejection takes precedence over an unavailable service,
// because a retry would not change it.
struct ValidationResult {
  enum class Kind { kAccept, kReview, kReject, kUnavailable };
  Kind kind = Kind::kAccept;
  std::string code;                     // For kReject and kUnavailable: the first such code.
  std::vector<FieldError> errors;       // For kReject: all errors received.
  std::vector<std::string> degraded;    // Services that were skipped.
  std::vector<std::string> policies;    // Fallbacks applied because of an outage.
  base::DurationMs retry_after_ms = 0;  // For kUnavailable: minimum retry delay. 0: unknown.

  bool passed() const { return kind == Kind::kAccept || kind == Kind::kReview; }
};

// The actions that the caller must take next. If `result` is set, validation is finished and no
// step is running.
struct StepActions {
  std::vector<Step> start;
  std::vector<Step> cancel;
  std::optional<ValidationResult> result;
};

// Tracks the steps of one attempt at one order. Copyable. Not thread-safe.
class StepGraph {
 public:
  struct Config {
    // The order's total. Both amounts are in minor currency units, such as cents.
    int64_t amount_minor = 0;
    // With kAcceptSmall, if fraud detection is unavailable, orders up to and including this amount
    // are accepted and larger ones go to manual review.
    int64_t small_order_max_minor = 0;
    failure_policy::FraudFallback without_fraud = failure_policy::FraudFallback::kAcceptSmall;
    bool has_token = false;  // The card is a registered payment method, so `tokenise` is skipped.
  };
  // A kLost result beyond this limit, or from payment, counts as kUnavailable.
  static constexpr uint32_t kRestartsMax = 1;  // Per service.

  explicit StepGraph(Config config) : config_(config) {}

  // Returns the first steps to start. Call once, before on_finished().
  StepActions begin();
  // Call exactly once for each started step, including cancelled ones; CHECK-fails if `step` is not
  // running. After a rejection the result is returned only when the last step has finished, so that
  // it includes every error received. Validation fails if verification or payment is unavailable,
  // follows Config::without_fraud if fraud detection is, and continues without suggestions.
  StepActions on_finished(Step step, StepResult result);

  // Returns the mandatory steps that run in sequence after `step`.
  static std::span<const Step> needed_after(Step step);

  // Returns how often the service's steps were restarted. Calls carry (attempt, restarts) as their
  // epoch, so that a service can reject delayed calls from an earlier run.
  uint32_t restarts(Service service) const { return restarts_[static_cast<size_t>(service)]; }
  bool running(Step step) const { return state(step) == State::kRunning; }
  // Returns true once validation has failed and the running steps have been cancelled.
  bool stopping() const { return stopping_; }

 private:
  enum class State : uint8_t { kWaiting, kRunning, kDone, kSkipped };
  State& state(Step step) { return states_[static_cast<size_t>(step)]; }
  State state(Step step) const { return states_[static_cast<size_t>(step)]; }
  bool settled(Step step) const {
    return state(step) == State::kDone || state(step) == State::kSkipped;
  }
  void apply_result(Step step, StepResult& result);
  void apply_unavailable(Step step, base::DurationMs retry_after_ms);
  void fail_unavailable(std::string code, base::DurationMs retry_after_ms);
  bool restart_service(Service service);
  void skip_service(Service service);
  bool inputs_ready(Step step) const;
  void start_ready(StepActions& actions);
  void cancel_running(StepActions& actions);
  std::optional<ValidationResult> result_if_finished();

  const Config config_;
  std::array<State, kStepCount> states_{};
  std::array<uint32_t, kServiceCount> restarts_{};
  bool begun_ = false;
  bool stopping_ = false;  // Rejected or unavailable; no more steps start.
  bool finished_ = false;
  bool review_ = false;
  bool rejected_ = false;
  std::string rejection_code_;
  std::string unavailable_code_;
  base::DurationMs retry_after_ms_ = 0;
  std::vector<FieldError> errors_;
  std::vector<std::string> degraded_;
  std::vector<std::string> policies_;
};

}  // namespace bookstore::checkout
