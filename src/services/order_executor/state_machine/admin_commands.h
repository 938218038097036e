#pragma once

#include <optional>
#include <string>
#include <variant>

#include "money/money.h"
#include "order_executor/coordinator/two_phase_commit.h"
#include "order_executor/state_machine/order_state_machine.h"

// Translates operator and customer requests for one order into log commands (docs/protocol.md E7).
// The functions read applied state and change nothing. The state machine validates the command
// again when it is applied, because earlier entries may have changed the order; the first Decide
// wins. Every plan rejects with `unknown_order`, or `finished` for an order in a terminal state.
namespace bookstore::order_executor {

// The reason why a request is not allowed: a machine-readable code and a human-readable message.
struct Rejection {
  std::string code;
  std::string message;
};

// The command to propose, or the reason for not proposing one.
using Plan = std::variant<Command, Rejection>;

// Plans to resume an order that needs attention from the step
// where it stopped. Rejects any other unfinished order with `no_attention_needed`.
Plan plan_retry(const OrderStateMachine& state_machine, const ids::OrderId& id);
// Plans an operator's abort: Cancel for a waiting order, Decide ABORT for an undecided one, and
// Fail if the capture was permanently declined. Otherwise rejects with `decided_commit` or
// `decided_abort`, because inventory or payment may already have received the decision.
Plan plan_abort(const OrderStateMachine& state_machine, const ids::OrderId& id);
// Plans a customer's cancellation, which is allowed only until the order begins executing
// (docs/protocol.md E5). Later it rejects with `begun`.
Plan plan_cancel(const OrderStateMachine& state_machine, const ids::OrderId& id);

// The details of one order, shown by `bookstore orders show`.
struct OrderDetail {
  OrderSummary summary;
  bool leader = false;   // Whether the reporting node is the leader.
  bool retired = false;  // Only the summary is still stored; the order's fields below are unset.
  Decision decision = Decision::kNone;
  std::optional<AttentionKind> attention_kind;  // Set while the order needs attention.
  std::optional<AbortScope> abort_scope;        // Set once ABORT is decided.
  ShippingClass shipping_class = ShippingClass::kStandard;
  money::Money amount;
  base::WallMs since_ms = 0;  // Cluster (log) time of the last state transition.
  // Deadline of the order's Submit, in cluster time.
  base::WallMs accept_before_ms = 0;
  size_t queue_position = 0;  // 1-based position by key; 0 if the order is not waiting.
  size_t queue_length = 0;
  // Enqueue time plus the shipping class's offset; 0 if not waiting.
  int64_t queue_key_ms = 0;
  std::optional<Progress> progress;  // Set while the order is executing.
  bool inventory_paused = false, payment_paused = false;
  // Why a retry or an abort would be rejected; empty if it is allowed.
  std::string retry_rejection, abort_rejection;
};
// Returns the details of order `id`, or nullopt if it is unknown.
std::optional<OrderDetail> describe(const OrderStateMachine& state_machine,
                                    const TwoPhaseCommit& coordinator, const ids::OrderId& id,
                                    base::SteadyMs now_ms);

}  // namespace bookstore::order_executor
