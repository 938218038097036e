// The invariants of ShopSimulation: the externally observable rules of docs/protocol.md.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::Call;
using order_executor::Decision;
using order_executor::ParticipantState;
using order_executor::Transition;
using orders::State;

}  // namespace

void ShopSimulation::report_violation(const std::string& violation) {
  if (!outcome_.violation.empty()) return;
  outcome_.violation = violation;
  trace_.note(violation);
}

void ShopSimulation::check_invariants(Node& node) {
  const order_executor::OrderStateMachine& state_machine = node.replica->state_machine();
  trace_.event(now_us_, "step", node.id, state_machine.applied_index(), node.replica->term());
  // An operator's entry may lose a race and be illegal when applied; no other entry may be illegal.
  if (state_machine.illegal() > admin_requests_)
    report_violation("an entry requested an illegal state transition");
  check_agreement(node);
}

// Checks that all nodes have the same state at the same index, and that the cluster's format is
// readable by every node (G5, G6).
void ShopSimulation::check_agreement(const Node& node) {
  const order_executor::OrderStateMachine& state_machine = node.replica->state_machine();
  const auto [state, first] =
      states_.emplace(state_machine.applied_index(), state_machine.state_hash());
  if (!first && state->second != state_machine.state_hash()) {
    report_violation(
        absl::StrCat("node ", node.id, " has a different state after entry ", state->first));
  }
  for (const auto& [id, other] : nodes_) {
    if (state_machine.format() <= other.max_writable_format) continue;
    report_violation(
        absl::StrCat("the format is ", state_machine.format(), ", but node ", id, " is older"));
  }
}

// Checks that a new leader has every unfinished order that was acknowledged before its term (S1,
// G1). Later terms are excluded, because a paused node may start leading after it has been deposed.
void ShopSimulation::check_new_leader(Node& node, const std::vector<Transition>& unretired) {
  outcome_.elections += node.term == node.replica->term() ? 0 : 1;
  node.term = node.replica->term();
  node.dispatch_checker.emplace(conditions_.queue, node.replica->state_machine().applied_index());
  for (const Transition& order : unretired) {
    if (order.to != State::kAccepted) continue;
    node.dispatch_checker->enqueue(order.id, purchases_.at(order.id).submit.shipping_class,
                                   order.index, order.time_ms);
  }
  for (const auto& [id, purchase] : purchases_) {
    if (purchase.accepted_in >= node.term || node.replica->state_machine().find(id)) continue;
    const auto row = rows_.find(id);
    const bool ended = row != rows_.end() && orders::terminal(row->second.state);
    if (!ended) {
      report_violation(absl::StrCat(id.value, " was accepted, but leader ", node.id, " of term ",
                                    node.term, " does not have it"));
    }
  }
}

void ShopSimulation::check_dispatch_order(Node& node, const std::vector<Transition>& transitions) {
  if (!node.dispatch_checker) return;
  for (size_t i = 0; i < transitions.size(); ++i) {
    const Transition& order = transitions[i];
    if (order.to == State::kAccepted) {
      node.dispatch_checker->enqueue(order.id, purchases_.at(order.id).submit.shipping_class,
                                     order.index, order.time_ms);
    }
    if (order.to == State::kCanceled) node.dispatch_checker->remove(order.id);
    if (order.to != State::kExecuting || order.from != State::kAccepted) continue;
    std::vector<base::OrderId> begun = {order.id};
    while (i + 1 < transitions.size() && transitions[i + 1].index == order.index) {
      begun.push_back(transitions[++i].id);
    }
    const std::string violation = node.dispatch_checker->begin(begun, order.index);
    if (!violation.empty()) report_violation(violation);
  }
}

// Checks that a participant is called only for orders in the log (E1), and that Commit and Abort
// are sent only after the matching decision (E3).
void ShopSimulation::check_call(const Node& node, const order_executor::OutgoingCall& call) {
  for (const auto& order : call.orders) {
    const order_executor::Order* known = node.replica->state_machine().order(order.id);
    constexpr Decision kNeeded[] = {Decision::kNone, Decision::kCommit, Decision::kAbort};
    if (known != nullptr && known->decision == kNeeded[static_cast<size_t>(call.call)]) continue;
    report_violation(
        absl::StrCat(order.id.value, " is in a call that does not match the logged decision"));
  }
}

// Checks that a participant rejects an older leader's calls after a newer leader's call (P3).
void ShopSimulation::check_fencing(const order_executor::OutgoingCall& call, uint64_t newest_fence,
                                   const Results& results) {
  uint64_t& newest = newest_fence_[static_cast<size_t>(call.participant)];
  newest = std::max(newest, call.fence);
  if (call.fence >= newest_fence) return;
  for (const auto& [result, clock, host, events] : results) {
    if (result.state == ParticipantState::kStaleFence) continue;
    report_violation(absl::StrCat("a call of term ", call.fence, " for ", result.id.value,
                                  " was accepted after a call of term ", newest_fence));
  }
}

// Checks that inventory and the provider are consistent with the order's state at the time of the
// transition.
void ShopSimulation::check_order(const base::OrderId& id, State state, const std::string& reason) {
  const inventory::State held = participants_.inventory_state(id);
  const auto [authorised, captured, voided] = participants_.effects(id);
  bool consistent = true;
  if (state == State::kCompleted) {
    consistent = captured == 1 && held == inventory::State::kCommitted;
  } else if (state == State::kFailed) {
    const bool holds_stock =
        held == inventory::State::kPrepared || held == inventory::State::kCommitted;
    consistent = captured == 0 && authorised == voided && !holds_stock;
  } else if (state == State::kCanceled || state == State::kAccepted) {
    consistent = authorised == 0 && held == inventory::State::kNone;
  } else if (state == State::kNeedsAttention) {
    // In this simulation, only a declined capture can make an order need attention (E6).
    consistent = reason == "payment: capture_refused" && captured == 0;
  }
  if (consistent) return;
  report_violation(absl::StrCat(id.value, " is ", std::string(orders::to_text(state)), " (", reason,
                                ") with ", authorised, " authorised, ", captured, " captured, ",
                                voided, " voided, its stock ",
                                std::string(inventory::name_of(held))));
}

std::string ShopSimulation::unfinished() const {
  const Node* leader = nullptr;
  for (const auto& [id, node] : nodes_) {
    if (node.replica == nullptr) return absl::StrCat("node ", id, " is down");
    if (node.replica->leading()) leader = &node;
  }
  if (leader == nullptr) return "there is no leader";
  for (const auto& [id, purchase] : purchases_) {
    if (purchase.result == ShopperResult::kNone) return absl::StrCat("no response for ", id.value);
    const auto row = rows_.find(id);
    if (purchase.result == ShopperResult::kRejected) continue;
    if (row == rows_.end()) return absl::StrCat(id.value, " has no row");
    const State state = row->second.state;
    if (!orders::terminal(state) && state != State::kNeedsAttention) {
      return absl::StrCat(id.value, " is ", std::string(orders::to_text(state)));
    }
  }
  for (const auto& [id, node] : nodes_) {
    if (node.replica->state_machine().applied_index() !=
        leader->replica->state_machine().applied_index()) {
      return absl::StrCat("node ", id, " is behind");
    }
    if (node.replica->state_machine().format() < order_executor::kFormat)
      return "the format is not upgraded";
  }
  return "";
}

void ShopSimulation::check_final_state() {
  for (const auto& [id, purchase] : purchases_) {
    const std::string violation = participants_.audit(id);
    if (!violation.empty()) report_violation(violation);
    const auto row = rows_.find(id);
    if (purchase.result == ShopperResult::kRejected) {
      if (row != rows_.end())
        report_violation(absl::StrCat(id.value, " was rejected but has a row"));
      continue;
    }
    const State state = row->second.state;
    if (state != State::kNeedsAttention) check_order(id, state, "at the end");
    if (purchase.result == ShopperResult::kCanceled && state != State::kCanceled) {
      report_violation(
          absl::StrCat(id.value, " was canceled but is ", std::string(orders::to_text(state))));
    }
  }
  const uint64_t hash = nodes_.at(1).replica->state_machine().state_hash();
  for (const auto& [id, node] : nodes_) {
    outcome_.committed =
        std::max(outcome_.committed, node.replica->state_machine().applied_index());
    if (node.replica->state_machine().state_hash() != hash) {
      report_violation(
          absl::StrCat("nodes 1 and ", id, " have the same applied index but different states"));
    }
  }
}

}  // namespace bookstore::sim
