#include "checkout/outcome.h"

#include <algorithm>
#include <utility>

namespace bookstore::checkout {
namespace {

using orders::State;

// Builds the order as shown in its 202 response.
orders::Order first_view(const ToDecide& of, State state, int64_t revision, std::string clock) {
  const Facts& facts = of.checked.facts;
  orders::Order order;
  order.id = of.order.order_id;
  order.state = state;
  order.revision = revision;
  order.created_at_ms = of.order.database_ms;
  order.updated_at_ms = of.order.database_ms;
  order.lines = of.order.lines;
  order.total = of.order.total;
  order.shipping_class = of.shipping_class;
  order.card_brand = facts.card_brand;
  order.card_last4 = facts.card_last4;
  order.degraded = of.checked.result.degraded;
  order.suggestions_json = facts.suggestions_json;
  order.clock = std::move(clock);
  return order;
}

orders::Outcome outcome_of(const ToDecide& of) {
  const Facts& facts = of.checked.facts;
  orders::Outcome outcome;
  outcome.order_id = of.order.order_id;
  outcome.attempt = of.order.attempt;
  outcome.card_token = facts.card_token;
  outcome.card_brand = facts.card_brand;
  outcome.card_last4 = facts.card_last4;
  outcome.fraud_verdict = facts.fraud_verdict;
  outcome.fraud_score = facts.fraud_score;
  outcome.fraud_reasons = facts.fraud_reasons;
  outcome.policies = of.checked.result.policies;
  outcome.degraded = of.checked.result.degraded;
  outcome.suggestions_json = facts.suggestions_json;
  outcome.instances.assign(of.checked.instances.begin(), of.checked.instances.end());
  return outcome;
}

}  // namespace

Decided decide(const ToDecide& of, causality::Recorder& recorder) {
  const PlanResult& result = of.checked.result;
  Decided decided;
  orders::Outcome& outcome = decided.outcome = outcome_of(of);
  const bool refused =
      result.kind == PlanResult::Kind::kReject || result.kind == PlanResult::Kind::kUnavailable;
  const bool in_review = result.kind == PlanResult::Kind::kReview;
  outcome.to = refused ? State::kRejected : in_review ? State::kInReview : State::kSubmitting;
  recorder.local(orders::to_text(outcome.to));
  outcome.clock = recorder.clock().encode();
  if (refused) {
    Problem refusal = make_problem(result.code, of.order.order_id.value, of.trace_id);
    refusal.errors = result.errors;
    refusal.retry_after_ms = std::max(refusal.retry_after_ms, result.retry_after_ms);
    decided.answer = problem_answer(refusal);
    outcome.reason = result.code;
    if (result.kind == PlanResult::Kind::kUnavailable) {
      outcome.reason = std::string(orders::kReasonUnavailable);
      outcome.policies.push_back(result.code);
    }
  } else {
    // `submitting` is shown as `accepted`, because the response is sent only after the executor has
    // accepted the order.
    decided.answer = order_answer(in_review ? first_view(of, State::kInReview, 2, outcome.clock)
                                            : first_view(of, State::kAccepted, 3, outcome.clock));
  }
  const bool did_without = !outcome.policies.empty() || !outcome.degraded.empty();
  if (did_without && !of.checked.silence.empty())
    outcome.policy_reason = of.checked.silence + "; by the policy '" + of.checked.policy_name + "'";
  outcome.answer = {decided.answer.status, decided.answer.body};
  decided.answer = with_customer_token(std::move(decided.answer), of.customer_token);
  if (outcome.to != State::kSubmitting) return decided;
  outcome.accept_before_ms = of.accept_before_ms;
  decided.submit = submit_request({.order_id = of.order.order_id.value,
                                   .lines = of.order.lines,
                                   .total = of.order.total,
                                   .card_token = outcome.card_token,
                                   .shipping_class = of.shipping_class,
                                   .clock = outcome.clock,
                                   .accept_before_ms = of.accept_before_ms});
  outcome.submit_bytes = decided.submit.SerializeAsString();
  return decided;
}

}  // namespace bookstore::checkout
