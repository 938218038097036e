#include "order_executor/state_machine/admin_commands.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

constexpr char kCanceledByOperator[] = "canceled_by_operator";
constexpr char kCanceledByCustomer[] = "canceled_by_customer";
constexpr char kAbortedByOperator[] = "aborted_by_operator";

Rejection unknown_order() {
  return {"unknown_order", "the executor has no record of this order"};
}

Rejection finished(const OrderSummary& summary) {
  return {"finished", absl::StrCat("the order has already finished with state ",
                                   base::absl_view(orders::to_text(summary.state)))};
}

Plan plan_abort_needing_attention(const Order& order) {
  switch (order.decision) {
    case Decision::kNone:
      return Decide{order.id, Decision::kAbort, AbortScope::kBoth, kAbortedByOperator, ""};
    case Decision::kAbort:
      return Rejection{"decided_abort",
                       "the order is already being aborted and needs attention; retry it"};
    case Decision::kCommit:
      break;
  }
  if (order.attention_kind == AttentionKind::kCaptureDeclined)
    return Fail{order.id, kAbortedByOperator};
  return Rejection{"decided_commit",
                   "the order has a COMMIT decision and the payment may have been captured; "
                   "retry it instead"};
}

std::string rejection_message(const Plan& plan) {
  const auto* rejection = std::get_if<Rejection>(&plan);
  return rejection == nullptr ? "" : rejection->message;
}

}  // namespace

Plan plan_retry(const OrderStateMachine& state_machine, const ids::OrderId& id) {
  const auto summary = state_machine.find(id);
  if (!summary) return unknown_order();
  if (orders::terminal(summary->state)) return finished(*summary);
  if (summary->state == State::kNeedsAttention) return Resume{id};
  return Rejection{"no_attention_needed",
                   absl::StrCat("the order does not need attention: it is ",
                                base::absl_view(orders::to_text(summary->state)),
                                " and continues automatically")};
}

Plan plan_abort(const OrderStateMachine& state_machine, const ids::OrderId& id) {
  const auto summary = state_machine.find(id);
  if (!summary) return unknown_order();
  if (orders::terminal(summary->state)) return finished(*summary);
  const Order& order = *state_machine.order(id);
  if (order.state == State::kAccepted) return Cancel{id, kCanceledByOperator};
  if (order.state == State::kNeedsAttention) return plan_abort_needing_attention(order);
  switch (order.decision) {
    case Decision::kNone:
      return Decide{id, Decision::kAbort, AbortScope::kBoth, kAbortedByOperator, ""};
    case Decision::kAbort:
      return Rejection{"decided_abort", "the order is already being aborted"};
    case Decision::kCommit:
      break;
  }
  return Rejection{"decided_commit", "the order has a COMMIT decision and will be completed"};
}

Plan plan_cancel(const OrderStateMachine& state_machine, const ids::OrderId& id) {
  const auto summary = state_machine.find(id);
  if (!summary) return unknown_order();
  if (orders::terminal(summary->state)) return finished(*summary);
  if (summary->state == State::kAccepted) return Cancel{id, kCanceledByCustomer};
  return Rejection{"begun", "the order is already being executed"};
}

std::optional<OrderDetail> describe(const OrderStateMachine& state_machine,
                                    const TwoPhaseCommit& coordinator, const ids::OrderId& id,
                                    base::SteadyMs now_ms) {
  const auto summary = state_machine.find(id);
  if (!summary) return std::nullopt;
  OrderDetail detail;
  detail.summary = *summary;
  detail.queue_length = state_machine.waiting();
  detail.inventory_paused = coordinator.paused(Participant::kInventory);
  detail.payment_paused = coordinator.paused(Participant::kPayment);
  detail.retry_rejection = rejection_message(plan_retry(state_machine, id));
  detail.abort_rejection = rejection_message(plan_abort(state_machine, id));
  const Order* order = state_machine.order(id);
  detail.retired = order == nullptr;
  if (detail.retired) return detail;
  detail.decision = order->decision;
  if (order->state == State::kNeedsAttention) detail.attention_kind = order->attention_kind;
  if (order->decision == Decision::kAbort) detail.abort_scope = order->abort_scope;
  detail.shipping_class = order->shipping_class;
  detail.amount = order->amount;
  detail.since_ms = order->changed_ms;
  detail.accept_before_ms = order->accept_before_ms;
  detail.queue_position = state_machine.queue_position(*order);
  if (detail.queue_position > 0) detail.queue_key_ms = order->key;
  detail.progress = coordinator.progress(id, now_ms);
  return detail;
}

}  // namespace bookstore::order_executor
