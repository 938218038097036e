#include "checkout/outcome.h"

#include <algorithm>
#include <utility>

namespace bookstore::checkout {
namespace {

using orders::State;

// Builds the order as shown in its 202 response.
orders::Order initial_order_view(const DecisionInput& input, std::string clock) {
  const StepOutputs& outputs = input.validation.outputs;
  orders::Order order;
  order.id = input.order.order_id;
  order.state = State::kAwaitingPayment;
  order.revision = 2;
  // After a retake, the order is older than its lease.
  order.created_at_ms = input.order.customer.since_ms;
  order.updated_at_ms = input.order.database_ms;
  order.lines = input.order.lines;
  order.total = input.order.total;
  order.terms = input.order.terms;
  order.shipping_class = input.shipping_class;
  order.card_brand = outputs.card_brand;
  order.card_last4 = outputs.card_last4;
  order.degraded = input.validation.result.degraded;
  order.suggestions_json = outputs.suggestions_json;
  order.clock = std::move(clock);
  return order;
}

orders::Outcome outcome_of(const DecisionInput& input) {
  const StepOutputs& outputs = input.validation.outputs;
  orders::Outcome outcome;
  outcome.order_id = input.order.order_id;
  outcome.attempt = input.order.attempt;
  outcome.card_token = outputs.card_token;
  outcome.card_brand = outputs.card_brand;
  outcome.card_last4 = outputs.card_last4;
  outcome.fraud_verdict = outputs.fraud_verdict;
  outcome.fraud_score = outputs.fraud_score;
  outcome.fraud_reasons = outputs.fraud_reasons;
  outcome.policies = input.validation.result.policies;
  outcome.degraded = input.validation.result.degraded;
  outcome.instances.assign(input.validation.instances.begin(), input.validation.instances.end());
  return outcome;
}

}  // namespace

CheckoutDecision decide(const DecisionInput& input, causality::Recorder& recorder) {
  const ValidationResult& result = input.validation.result;
  CheckoutDecision decision;
  orders::Outcome& outcome = decision.outcome = outcome_of(input);
  const bool rejected = !result.passed();
  outcome.to = rejected ? State::kRejected : State::kAwaitingPayment;
  outcome.needs_review = result.kind == ValidationResult::Kind::kReview;
  outcome.payment_timeout_ms = input.payment_timeout_ms;
  recorder.local(orders::to_text(outcome.to));
  outcome.clock = recorder.clock().encode();
  if (rejected) {
    Problem rejection = make_problem(result.code, input.order.order_id.value, input.trace_id);
    rejection.errors = result.errors;
    rejection.retry_after_ms = std::max(rejection.retry_after_ms, result.retry_after_ms);
    decision.response = problem_response(rejection);
    outcome.reason = result.code;
    outcome.rejected_security_code =
        std::ranges::count(result.errors, "/card/cvc", &FieldError::pointer) > 0;
    if (result.kind == ValidationResult::Kind::kUnavailable) {
      outcome.reason = std::string(orders::kReasonUnavailable);
      outcome.policies.push_back(result.code);
    }
  } else {
    decision.order = initial_order_view(input, outcome.clock);
    decision.response = order_response(decision.order);
  }
  const bool used_fallback = !outcome.policies.empty() || !outcome.degraded.empty();
  if (used_fallback) outcome.policy_reason = input.validation.failure_reason;
  if (!outcome.policy_reason.empty() && !input.validation.policy_name.empty())
    outcome.policy_reason += "; by the policy '" + input.validation.policy_name + "'";
  outcome.response = {decision.response.status, decision.response.body};
  decision.response = with_customer_token(std::move(decision.response), input.customer_token);
  if (rejected) return decision;
  // end_wait() in payment/payment_worker.h sets the clock and accept_before.
  auto submit = submit_request({.order_id = input.order.order_id.value,
                                .lines = input.order.lines,
                                .total = input.order.total,
                                .card_token = outcome.card_token,
                                .shipping_class = input.shipping_class,
                                .clock = {},
                                .accept_before_ms = 0});
  submit.set_traceparent(input.traceparent);
  outcome.submit_bytes = submit.SerializeAsString();
  return decision;
}

}  // namespace bookstore::checkout
