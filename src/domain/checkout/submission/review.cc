#include "checkout/submission/review.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "causality/history.h"
#include "checkout/submission/submit.h"
#include "checkout/validation/step_messages.h"
#include "orders/history_writer.h"
#include "telemetry/log.h"

namespace bookstore::checkout {
namespace {

using telemetry::Level;

constexpr char kSweep[] = "sweep";

// A decision and its history event. The event uses a separate vector clock host, because several
// callers may race to decide and only one wins.
struct Judged {
  orders::ReviewDecision decision;
  orders::HistoryRow history;
};

Judged judge(const Shared& shared, const orders::Reviewed& order, orders::State to) {
  const auto known = causality::VectorClock::decode(order.clock);
  causality::History history(absl::StrCat(shared.config.host, "#r", order.revision),
                             known.value_or(causality::VectorClock{}));
  history.local(orders::to_text(to));
  Judged judged;
  judged.decision.order_id = order.order_id;
  judged.decision.revision = order.revision;
  judged.decision.to = to;
  judged.decision.clock = history.clock().encode();
  judged.history = {order.order_id.value, 0, history.host(), history.take()};
  return judged;
}

// Prepares a decision that ends the order without a charge.
Judged end(const Shared& shared, const orders::Reviewed& order, orders::State to,
           std::string_view reason) {
  Judged judged = judge(shared, order, to);
  judged.decision.reason = std::string(reason);
  return judged;
}

// Prepares an approval. The Submit is rebuilt from the row, because the original request no longer
// exists.
Judged approve(const Shared& shared, const orders::Reviewed& order) {
  Judged judged = judge(shared, order, orders::State::kSubmitting);
  orders::ReviewDecision& decision = judged.decision;
  decision.lease_ms = shared.config.lease_ms;
  decision.accept_before_ms = shared.accept_before_ms();
  decision.submit_bytes = submit_request({.order_id = order.order_id.value,
                                          .lines = order.lines,
                                          .total = order.total,
                                          .card_token = order.card_token,
                                          .shipping_class = order.shipping_class,
                                          .clock = decision.clock,
                                          .accept_before_ms = decision.accept_before_ms})
                              .SerializeAsString();
  return judged;
}

Judged carry_out(const Shared& shared, const orders::Reviewed& order,
                 ReviewCall::Decision decision) {
  switch (decision) {
    case ReviewCall::Decision::kApprove:
      return approve(shared, order);
    case ReviewCall::Decision::kCancel:
      return end(shared, order, orders::State::kCanceled, orders::kReasonCanceled);
    case ReviewCall::Decision::kDecline:
      break;
  }
  return end(shared, order, orders::State::kRejected, orders::kReasonReviewDeclined);
}

void log_decision(const orders::ReviewDecision& decision) {
  telemetry::log(Level::kInfo, "review_decided",
                 {{"order_id", decision.order_id.value},
                  {"to", std::string(orders::to_text(decision.to))},
                  {"by", decision.by}});
}

}  // namespace

absl::StatusOr<ReviewVerdict> decide_review(Shared& shared, const ReviewCall& call) {
  const auto deadline = base::Deadline::after(shared.services.clock, kDatabaseMs);
  const auto order = shared.services.orders.read_review(call.order_id, deadline);
  if (absl::IsNotFound(order.status())) return ReviewVerdict::kNoSuchOrder;
  if (!order.ok()) return order.status();
  if (order->state != orders::State::kInReview) return ReviewVerdict::kNotInReview;
  if (call.revision && *call.revision != order->revision) return ReviewVerdict::kStale;

  const bool approved = call.decision == ReviewCall::Decision::kApprove;
  Judged judged = carry_out(shared, *order, call.decision);
  orders::ReviewDecision& decision = judged.decision;
  decision.by = call.by;
  decision.note = call.note;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt,
                             shared.services.orders.decide_review(decision, deadline));
  if (!attempt) return ReviewVerdict::kNotInReview;  // Lost a race with another decision.
  log_decision(decision);
  shared.services.histories.add(std::move(judged.history));
  if (approved) ++shared.counters.reviews_approved;
  if (call.decision == ReviewCall::Decision::kDecline) ++shared.counters.reviews_declined;
  if (!approved) return ReviewVerdict::kDecided;
  submit_alone(shared, {.order_id = decision.order_id,
                        .attempt = *attempt,
                        .submit_bytes = std::move(decision.submit_bytes),
                        .accept_before_ms = decision.accept_before_ms,
                        .was_in_review = true,
                        .clock = std::move(decision.clock),
                        .answer = {}});
  return ReviewVerdict::kDecided;
}

absl::StatusOr<size_t> decline_overdue(Shared& shared, size_t limit, base::Deadline deadline) {
  orders::Store& orders = shared.services.orders;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto overdue, orders.overdue_reviews(limit, deadline));
  size_t declined = 0;
  for (const orders::Reviewed& order : overdue) {
    Judged judged = end(shared, order, orders::State::kRejected, orders::kReasonReviewOverdue);
    orders::ReviewDecision& decision = judged.decision;
    decision.by = kSweep;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt, orders.decide_review(decision, deadline));
    if (!attempt) continue;  // Lost a race with an operator or another sweep.
    log_decision(decision);
    shared.services.histories.add(std::move(judged.history));
    ++declined;
    ++shared.counters.reviews_overdue;
  }
  return declined;
}

}  // namespace bookstore::checkout
