#include "checkout/validation/step_graph.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/status.h"

namespace bookstore::checkout {
namespace {

struct StepInfo {
  std::string_view text;
  Service service;
  std::vector<Step> inputs;
};

const StepInfo& step_info(Step step) {
  static const std::array<StepInfo, kStepCount> kInfos = {{
      {"verification_init", Service::kVerification, {}},
      {"fraud_init", Service::kFraud, {}},
      {"suggestions_init", Service::kSuggestions, {}},
      {"card", Service::kVerification, {Step::kVerificationInit}},
      {"tokenise", Service::kPayment, {Step::kCard, Step::kFraudInit}},
      {"suggest", Service::kSuggestions, {Step::kSuggestionsInit, Step::kCard, Step::kFraudInit}},
  }};
  const auto index = static_cast<size_t>(step);
  BOOKSTORE_CHECK(index < kStepCount, "step ", index);
  return kInfos[index];
}

}  // namespace

std::string_view to_text(Step step) {
  return step_info(step).text;
}
Service service_of(Step step) {
  return step_info(step).service;
}

std::span<const Step> StepGraph::needed_after(Step step) {
  static constexpr std::array kMandatoryChain = {Step::kVerificationInit, Step::kCard,
                                                 Step::kTokenise};
  if (service_of(step) == Service::kFraud) return std::span(kMandatoryChain).last(1);
  const auto* const found = std::find(kMandatoryChain.begin(), kMandatoryChain.end(), step);
  return found == kMandatoryChain.end() ? std::span<const Step>()
                                        : std::span(found + 1, kMandatoryChain.end());
}

StepActions StepGraph::begin() {
  BOOKSTORE_CHECK(!begun_, "begin() called twice");
  begun_ = true;
  if (config_.has_token) skip_service(Service::kPayment);
  StepActions actions;
  start_ready(actions);
  return actions;
}

StepActions StepGraph::on_finished(Step step, StepResult result) {
  BOOKSTORE_CHECK(running(step), base::absl_view(to_text(step)), " finished but was not running");
  BOOKSTORE_CHECK(!finished_, base::absl_view(to_text(step)), " finished after the result");
  const bool was_stopping = stopping_;
  state(step) = State::kDone;
  apply_result(step, result);

  StepActions actions;
  if (stopping_ && !was_stopping) cancel_running(actions);
  if (!stopping_) start_ready(actions);
  actions.result = result_if_finished();
  return actions;
}

void StepGraph::apply_result(Step step, StepResult& result) {
  for (std::string& policy : result.policies) policies_.push_back(std::move(policy));
  switch (result.kind) {
    case StepResult::Kind::kPassed:
      return;
    case StepResult::Kind::kReview:
      review_ = true;
      return;
    case StepResult::Kind::kRejected:
      BOOKSTORE_CHECK(!result.code.empty(), base::absl_view(to_text(step)),
                      " rejected the order without a code");
      if (!rejected_) rejection_code_ = std::move(result.code);
      rejected_ = stopping_ = true;
      for (FieldError& error : result.errors) errors_.push_back(std::move(error));
      return;
    case StepResult::Kind::kLost:
      if (!stopping_ && restart_service(service_of(step))) return;
      apply_unavailable(step, result.retry_after_ms);
      return;
    case StepResult::Kind::kUnavailable:
      apply_unavailable(step, result.retry_after_ms);
      return;
    case StepResult::Kind::kCancelled:
      BOOKSTORE_CHECK(stopping_, base::absl_view(to_text(step)),
                      " reported a cancellation that was not requested");
      return;
  }
}

// Applies the fallback for an unavailable service (docs/protocol.md C3).
void StepGraph::apply_unavailable(Step step, base::DurationMs retry_after_ms) {
  if (stopping_) return;
  switch (service_of(step)) {
    case Service::kVerification:
      return fail_unavailable("verification_unavailable", retry_after_ms);
    case Service::kPayment:
      return fail_unavailable("payment_unavailable", retry_after_ms);
    case Service::kFraud:
      if (config_.without_fraud == failure_policy::FraudFallback::kRefuse)
        return fail_unavailable("fraud_unavailable", retry_after_ms);
      skip_service(Service::kFraud);
      degraded_.push_back("fraud");
      if (config_.without_fraud == failure_policy::FraudFallback::kAcceptSmall &&
          config_.amount_minor <= config_.small_order_max_minor) {
        policies_.push_back("fraud_unavailable_accepted_below_floor");
      } else {
        policies_.push_back("fraud_unavailable_in_review");
        review_ = true;
      }
      return;
    case Service::kSuggestions:
      skip_service(Service::kSuggestions);
      degraded_.push_back("suggestions");
      return;
  }
}

void StepGraph::fail_unavailable(std::string code, base::DurationMs retry_after_ms) {
  unavailable_code_ = std::move(code);
  retry_after_ms_ = retry_after_ms;
  stopping_ = true;
}

// Restarts the service's steps from its init, in a new epoch. Returns false if that is not allowed.
bool StepGraph::restart_service(Service service) {
  if (service == Service::kPayment) return false;  // Payment keeps no in-memory order state.
  uint32_t& restarts = restarts_[static_cast<size_t>(service)];
  if (restarts == kRestartsMax) return false;
  ++restarts;
  for (const Step step : kSteps) {
    if (service_of(step) == service) state(step) = State::kWaiting;
  }
  return true;
}

// Skips the service's remaining steps. Steps that depend on them proceed.
void StepGraph::skip_service(Service service) {
  for (const Step step : kSteps) {
    if (service_of(step) == service && state(step) == State::kWaiting) {
      state(step) = State::kSkipped;
    }
  }
}

bool StepGraph::inputs_ready(Step step) const {
  for (const Step input : step_info(step).inputs) {
    if (!settled(input)) return false;
  }
  return true;
}

void StepGraph::start_ready(StepActions& actions) {
  for (const Step step : kSteps) {
    if (state(step) != State::kWaiting || !inputs_ready(step)) continue;
    state(step) = State::kRunning;
    actions.start.push_back(step);
  }
}

void StepGraph::cancel_running(StepActions& actions) {
  for (const Step step : kSteps) {
    if (running(step)) actions.cancel.push_back(step);
  }
}

std::optional<ValidationResult> StepGraph::result_if_finished() {
  for (const Step step : kSteps) {
    if (running(step)) return std::nullopt;
    if (!stopping_ && !settled(step)) return std::nullopt;
  }
  finished_ = true;
  ValidationResult result;
  result.degraded = std::move(degraded_);
  result.policies = std::move(policies_);
  if (rejected_) {
    result.kind = ValidationResult::Kind::kReject;
    result.code = std::move(rejection_code_);
    result.errors = std::move(errors_);
  } else if (stopping_) {
    result.kind = ValidationResult::Kind::kUnavailable;
    result.code = std::move(unavailable_code_);
    result.retry_after_ms = retry_after_ms_;
  } else if (review_) {
    result.kind = ValidationResult::Kind::kReview;
  }
  return result;
}

}  // namespace bookstore::checkout
