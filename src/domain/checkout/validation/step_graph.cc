#include "checkout/validation/step_graph.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/status.h"

namespace bookstore::checkout {
namespace {

struct StepFacts {
  std::string_view text;
  Service service;
  std::vector<Step> inputs;
};

const StepFacts& facts(Step step) {
  static const std::array<StepFacts, kStepCount> kFacts = {{
      {"verification_init", Service::kVerification, {}},
      {"fraud_init", Service::kFraud, {}},
      {"suggestions_init", Service::kSuggestions, {}},
      {"billing", Service::kVerification, {Step::kVerificationInit}},
      {"score", Service::kFraud, {Step::kFraudInit}},
      {"card", Service::kVerification, {Step::kBilling}},
      {"tokenise", Service::kPayment, {Step::kCard}},
      {"suggest", Service::kSuggestions, {Step::kSuggestionsInit, Step::kCard, Step::kScore}},
  }};
  const auto index = static_cast<size_t>(step);
  BOOKSTORE_CHECK(index < kStepCount, "step ", index);
  return kFacts[index];
}

Step first_check_of(Step init) {
  if (init == Step::kFraudInit) return Step::kScore;
  BOOKSTORE_CHECK(init == Step::kVerificationInit, base::absl_view(facts(init).text),
                  " cannot include a check result");
  return Step::kBilling;
}

}  // namespace

std::string_view to_text(Step step) {
  return facts(step).text;
}
Service service_of(Step step) {
  return facts(step).service;
}

std::span<const Step> Plan::needed_after(Step step) {
  static constexpr std::array kLine = {Step::kVerificationInit, Step::kBilling, Step::kCard,
                                       Step::kTokenise};
  const auto* const found = std::find(kLine.begin(), kLine.end(), step);
  return found == kLine.end() ? std::span<const Step>() : std::span(found + 1, kLine.end());
}

Duties Plan::begin() {
  BOOKSTORE_CHECK(!begun_, "begin() called twice");
  begun_ = true;
  Duties duties;
  start_ready(duties);
  return duties;
}

Duties Plan::on_finished(Step step, StepResult result) {
  BOOKSTORE_CHECK(running(step), base::absl_view(to_text(step)), " finished but was not running");
  BOOKSTORE_CHECK(!over_, base::absl_view(to_text(step)), " finished after the result");
  const bool was_stopping = stopping_;
  state(step) = State::kDone;
  if (result.with_first_check) state(first_check_of(step)) = State::kDone;
  judge(step, result);

  Duties duties;
  if (stopping_ && !was_stopping) cancel_running(duties);
  if (!stopping_) start_ready(duties);
  duties.result = result_if_over();
  return duties;
}

void Plan::judge(Step step, StepResult& result) {
  for (std::string& policy : result.policies) policies_.push_back(std::move(policy));
  switch (result.kind) {
    case StepResult::Kind::kPassed:
      return;
    case StepResult::Kind::kReview:
      review_ = true;
      return;
    case StepResult::Kind::kRefused:
      BOOKSTORE_CHECK(!result.code.empty(), base::absl_view(to_text(step)),
                      " rejected the order without a code");
      if (!refused_) refusal_code_ = std::move(result.code);
      refused_ = stopping_ = true;
      for (FieldError& error : result.errors) errors_.push_back(std::move(error));
      return;
    case StepResult::Kind::kLost:
      if (!stopping_ && start_again(service_of(step))) return;
      judge_unavailable(step, result.retry_after_ms);
      return;
    case StepResult::Kind::kUnavailable:
      judge_unavailable(step, result.retry_after_ms);
      return;
    case StepResult::Kind::kCancelled:
      BOOKSTORE_CHECK(stopping_, base::absl_view(to_text(step)), " reported a cancellation that was not requested");
      return;
  }
}

// Applies the fallback for an unavailable service (docs/protocol.md C3).
void Plan::judge_unavailable(Step step, base::DurationMs retry_after_ms) {
  if (stopping_) return;
  switch (service_of(step)) {
    case Service::kVerification:
      return end_without("verification_unavailable", retry_after_ms);
    case Service::kPayment:
      return end_without("payment_unavailable", retry_after_ms);
    case Service::kFraud:
      if (config_.without_fraud == resilience::WithoutFraud::kRefuse)
        return end_without("fraud_unavailable", retry_after_ms);
      give_up(Service::kFraud);
      degraded_.push_back("fraud");
      if (config_.without_fraud == resilience::WithoutFraud::kAcceptSmall &&
          config_.amount_minor <= config_.fraud_floor_minor) {
        policies_.push_back("fraud_unavailable_accepted_below_floor");
      } else {
        policies_.push_back("fraud_unavailable_in_review");
        review_ = true;
      }
      return;
    case Service::kSuggestions:
      give_up(Service::kSuggestions);
      degraded_.push_back("suggestions");
      return;
  }
}

void Plan::end_without(std::string code, base::DurationMs retry_after_ms) {
  unavailable_code_ = std::move(code);
  retry_after_ms_ = retry_after_ms;
  stopping_ = true;
}

// Restarts the service's steps from its init, in a new epoch. Returns false if that is not allowed.
bool Plan::start_again(Service service) {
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
void Plan::give_up(Service service) {
  for (const Step step : kSteps) {
    if (service_of(step) == service && state(step) == State::kWaiting) {
      state(step) = State::kGivenUp;
    }
  }
}

bool Plan::inputs_ready(Step step) const {
  for (const Step input : facts(step).inputs) {
    if (!settled(input)) return false;
  }
  return true;
}

void Plan::start_ready(Duties& duties) {
  for (const Step step : kSteps) {
    if (state(step) != State::kWaiting || !inputs_ready(step)) continue;
    state(step) = State::kRunning;
    duties.start.push_back(step);
  }
}

void Plan::cancel_running(Duties& duties) {
  for (const Step step : kSteps) {
    if (running(step)) duties.cancel.push_back(step);
  }
}

std::optional<PlanResult> Plan::result_if_over() {
  for (const Step step : kSteps) {
    if (running(step)) return std::nullopt;
    if (!stopping_ && !settled(step)) return std::nullopt;
  }
  over_ = true;
  PlanResult result;
  result.degraded = std::move(degraded_);
  result.policies = std::move(policies_);
  if (refused_) {
    result.kind = PlanResult::Kind::kReject;
    result.code = std::move(refusal_code_);
    result.errors = std::move(errors_);
  } else if (stopping_) {
    result.kind = PlanResult::Kind::kUnavailable;
    result.code = std::move(unavailable_code_);
    result.retry_after_ms = retry_after_ms_;
  } else if (review_) {
    result.kind = PlanResult::Kind::kReview;
  }
  return result;
}

}  // namespace bookstore::checkout
