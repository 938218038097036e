#include "checkout/submission/review.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "causality/history.h"
#include "checkout/submission/submit.h"
#include "checkout/validation/step_messages.h"
#include "orders/history.h"
#include "telemetry/log.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using telemetry::Level;

constexpr char kSweep[] = "sweep";

// A decision and its history event. The event uses a separate vector clock host, because several
// callers may race to decide and only one wins.
struct PreparedDecision {
  orders::ReviewDecision decision;
  orders::HistoryRow history;
};

PreparedDecision prepare_transition(const Context& context, const orders::OrderForReview& order,
                                    orders::State to) {
  const auto order_clock = causality::VectorClock::decode(order.clock);
  // The host's name has room for three digits.
  causality::History history(
      absl::StrCat(context.config.host, "#r", static_cast<uint64_t>(order.revision) % 1'000),
      order_clock.value_or(causality::VectorClock{}));
  history.local(orders::to_text(to));
  PreparedDecision prepared;
  prepared.decision.order_id = order.order_id;
  prepared.decision.revision = order.revision;
  prepared.decision.to = to;
  prepared.decision.clock = history.clock().encode();
  prepared.history = {order.order_id.value, 0, history.host(), history.take()};
  return prepared;
}

// Prepares a decision that ends the order without a charge.
PreparedDecision prepare_termination(const Context& context, const orders::OrderForReview& order,
                                     orders::State to, std::string_view reason) {
  PreparedDecision prepared = prepare_transition(context, order, to);
  prepared.decision.reason = std::string(reason);
  return prepared;
}

// Prepares an approval. The Submit is rebuilt from the row, because the original request no longer
// exists.
PreparedDecision prepare_approval(const Context& context, const orders::OrderForReview& order,
                                  const std::string& traceparent) {
  PreparedDecision prepared = prepare_transition(context, order, orders::State::kSubmitting);
  orders::ReviewDecision& decision = prepared.decision;
  decision.lease_ms = context.config.lease_ms;
  decision.accept_before_ms = context.accept_before_ms();
  auto submit = submit_request({.order_id = order.order_id.value,
                                .lines = order.lines,
                                .total = order.total,
                                .card_token = order.card_token,
                                .shipping_class = order.shipping_class,
                                .clock = decision.clock,
                                .accept_before_ms = decision.accept_before_ms});
  submit.set_traceparent(traceparent);
  decision.submit_bytes = submit.SerializeAsString();
  return prepared;
}

PreparedDecision prepare_decision(const Context& context, const orders::OrderForReview& order,
                                  const ReviewRequest& request) {
  switch (request.decision) {
    case ReviewRequest::Decision::kApprove:
      return prepare_approval(context, order, request.traceparent);
    case ReviewRequest::Decision::kCancel:
      return prepare_termination(context, order, orders::State::kCanceled, orders::kReasonCanceled);
    case ReviewRequest::Decision::kDecline:
      break;
  }
  return prepare_termination(context, order, orders::State::kRejected,
                             orders::kReasonReviewDeclined);
}

void log_decision(const orders::ReviewDecision& decision) {
  telemetry::log(Level::kInfo, "review_decided",
                 {{"order_id", decision.order_id.value},
                  {"to", std::string(orders::to_text(decision.to))},
                  {"by", decision.by}});
}

}  // namespace

absl::StatusOr<ReviewResult> decide_review(Context& context, const ReviewRequest& request) {
  const telemetry::TraceScope trace(request.traceparent);
  const auto deadline = base::Deadline::after(context.services.clock, kDatabaseTimeoutMs);
  const auto order = context.services.orders.read_review(request.order_id, deadline);
  if (absl::IsNotFound(order.status())) return ReviewResult::kNoSuchOrder;
  if (!order.ok()) return order.status();
  if (order->state != orders::State::kInReview) return ReviewResult::kNotInReview;
  if (request.revision && *request.revision != order->revision) return ReviewResult::kStale;

  const bool approved = request.decision == ReviewRequest::Decision::kApprove;
  PreparedDecision prepared = prepare_decision(context, *order, request);
  orders::ReviewDecision& decision = prepared.decision;
  decision.by = request.by;
  decision.note = request.note;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt,
                             context.services.orders.decide_review(decision, deadline));
  if (!attempt) return ReviewResult::kNotInReview;  // Lost a race with another decision.
  log_decision(decision);
  context.services.histories.add(prepared.history);
  if (approved) context.counters.reviews_approved.increment();
  if (request.decision == ReviewRequest::Decision::kDecline)
    context.counters.reviews_declined.increment();
  if (!approved) return ReviewResult::kDecided;
  resubmit_and_record(context,
                      {.order_id = decision.order_id,
                       .attempt = *attempt,
                       .submit_bytes = std::move(decision.submit_bytes),
                       .accept_before_ms = decision.accept_before_ms,
                       .clock = std::move(decision.clock)},
                      prepared.history.host);
  return ReviewResult::kDecided;
}

absl::StatusOr<size_t> decline_overdue(Context& context, size_t limit, base::Deadline deadline) {
  orders::Store& orders = context.services.orders;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto overdue, orders.overdue_reviews(limit, deadline));
  size_t declined = 0;
  for (const orders::OrderForReview& order : overdue) {
    PreparedDecision prepared =
        prepare_termination(context, order, orders::State::kRejected, orders::kReasonReviewOverdue);
    orders::ReviewDecision& decision = prepared.decision;
    decision.by = kSweep;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt, orders.decide_review(decision, deadline));
    if (!attempt) continue;  // Lost a race with an operator or another sweep.
    log_decision(decision);
    context.services.histories.add(std::move(prepared.history));
    ++declined;
    context.counters.reviews_overdue.increment();
  }
  return declined;
}

}  // namespace bookstore::checkout
