#include "checkout/payment/authorise.h"

#include <utility>

#include "base/status.h"
#include "checkout/submission/review.h"
#include "checkout/submission/submit.h"
#include "orders/history_writer.h"
#include "rpc/client.h"

namespace bookstore::checkout {
namespace {

orders::Authorisation authorisation_of(contracts::payment::AuthorisationStatus status) {
  switch (status) {
    case contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED:
      return orders::Authorisation::kActionRequired;
    case contracts::payment::AUTHORISATION_STATUS_AUTHORISED:
      return orders::Authorisation::kAuthorised;
    case contracts::payment::AUTHORISATION_STATUS_DECLINED:
      return orders::Authorisation::kDeclined;
    case contracts::payment::AUTHORISATION_STATUS_UNAVAILABLE:
      return orders::Authorisation::kUnavailable;
    default:
      return orders::Authorisation::kPending;
  }
}

void count_payment(const Counters& counters, const orders::PaymentDecision& decision) {
  if (decision.to != orders::State::kRejected) {
    counters.payments_authorised.increment();
  } else if (decision.card_declined) {
    counters.payments_declined.increment();
  } else {
    (decision.reason == orders::kReasonUnavailable ? counters.payments_unavailable
                                                   : counters.payments_abandoned)
        .increment();
  }
}

}  // namespace

base::DurationMs authorise_timeout_ms(const Context& context) {
  return context.config.policies->for_target({"payment", failure_policy::TrafficClass::kExecution})
      .deadline_ms;
}

absl::StatusOr<contracts::payment::AuthoriseReply> call_authorise(
    Context& context, const orders::AwaitingOrder& order, const PaymentCheck* check,
    base::Deadline deadline) {
  using Challenge = PaymentCheck::SandboxChallenge;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto submit,
                             parse_stored_submit(order.order_id, order.submit_bytes));
  contracts::payment::AuthoriseRequest request;
  request.set_order_id(order.order_id.value);
  request.set_token(submit.card_token());
  *request.mutable_amount() = submit.amount();
  // The last read must not be shed, or an order that was paid in time would be abandoned.
  request.set_background(check == nullptr && order.wakeups == 0 && !order.expired);
  if (check != nullptr && check->sandbox_challenge != Challenge::kNone) {
    request.set_sandbox_challenge(check->sandbox_challenge == Challenge::kPassed
                                      ? contracts::payment::SANDBOX_CHALLENGE_PASSED
                                      : contracts::payment::SANDBOX_CHALLENGE_FAILED);
  }
  // Polls are left out of the checkout's trace, which they would extend by up to half an hour.
  const std::string traceparent = check != nullptr       ? check->traceparent
                                  : request.background() ? ""
                                                         : submit.traceparent();
  return context.services.payment.call_and_wait(
      contracts::payment::kAuthorise, request,
      {.deadline = deadline, .traceparent = traceparent, .idempotent = true});
}

orders::PaymentDecision decide_payment(
    const orders::AwaitingOrder& order,
    const absl::StatusOr<contracts::payment::AuthoriseReply>& reply) {
  orders::PaymentFacts facts{.needs_review = order.needs_review, .expired = order.expired};
  if (reply.ok()) {
    facts.authorisation = authorisation_of(reply->status());
    facts.decline_code = reply->decline_code();
  }
  return orders::decide_payment(facts);
}

absl::StatusOr<EndedWait> end_wait(Context& context, const orders::AwaitingOrder& order,
                                   const orders::PaymentDecision& decision,
                                   base::Deadline deadline) {
  PreparedDecision prepared = prepare_transition(
      context, {.order_id = order.order_id, .revision = order.revision, .clock = order.clock},
      decision.to);
  orders::ReviewDecision& row = prepared.decision;
  row.reason = decision.reason;
  const bool submits = decision.to == orders::State::kSubmitting;
  if (submits) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto submit,
                               parse_stored_submit(order.order_id, order.submit_bytes));
    row.lease_ms = context.config.lease_ms;
    row.accept_before_ms = context.accept_before_ms();
    submit.set_clock(row.clock);
    submit.set_accept_before_ms(row.accept_before_ms);
    row.submit_bytes = submit.SerializeAsString();
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt,
                             context.services.orders.end_payment_wait(row, deadline));
  if (!attempt) return EndedWait();
  count_payment(context.counters, decision);
  context.services.histories.add(std::move(prepared.history));
  if (decision.card_declined) context.decline_reports.report(order.order_id.value);
  if (!submits) return EndedWait{true};
  return EndedWait{true, orders::TakenOverOrder{.order_id = order.order_id,
                                                .attempt = *attempt,
                                                .submit_bytes = std::move(row.submit_bytes),
                                                .accept_before_ms = row.accept_before_ms,
                                                .clock = std::move(row.clock)}};
}

}  // namespace bookstore::checkout
