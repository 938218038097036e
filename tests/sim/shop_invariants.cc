// The invariants of ShopSimulation: the externally observable rules of docs/protocol.md.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::Decision;
using order_executor::ParticipantState;
using orders::State;

}  // namespace

void ShopSimulation::report_violation(const std::string& violation) {
  if (!outcome_.violation.empty()) return;
  outcome_.violation = violation;
  trace_.note(violation);
}

void ShopSimulation::check_invariants(Node& node) {
  const order_executor::OrderStateMachine& state_machine = node.replica().state_machine();
  trace_.event(now_us_, "step", node.address, state_machine.applied_index(), node.replica().term());
  // An operator's entry may lose a race and be illegal when applied; no other entry may be illegal.
  if (state_machine.illegal() > admin_requests_)
    report_violation("an entry requested an illegal state transition");
  node.applied_index = std::max(node.applied_index, node.replica().driver().applied());
  check_agreement(node);
  check_promotions(node);
}

// Checks that all nodes have the same state at the same index, and that the cluster's format is
// readable by every node (G5, G6).
void ShopSimulation::check_agreement(const Node& node) {
  const order_executor::OrderStateMachine& state_machine = node.replica().state_machine();
  if (node.replica().driver().applied() == 0) return;
  // Until the database has its term, the first member shares its log with no one. If it loses that
  // log, it creates another, which may have a different format.
  const auto row = database_.members.find(node.id);
  const bool has_recorded_term = row != database_.members.end() && row->second.term > 0;
  if (node.id == database_.cluster.first_member && !has_recorded_term) return;
  const auto [state, first] =
      states_.emplace(state_machine.applied_index(), state_machine.state_hash());
  if (!first && state->second != state_machine.state_hash() && !may_fork_) {
    report_violation(
        absl::StrCat("node ", node.id, " has a different state after entry ", state->first));
  }
  // A member that is being replaced does not hold back the format.
  if (has_been_damaged_) return;
  for (const auto& [id, other] : nodes_) {
    if (state_machine.format() <= other.max_writable_format) continue;
    report_violation(
        absl::StrCat("the format is ", state_machine.format(), ", but node ", id, " is older"));
  }
}

// Checks that a learner becomes a voter only after it can vote (G3).
void ShopSimulation::check_promotions(Node& node) {
  if (node.core().role() != raft::Role::kLeader) return node.learners.clear();
  const raft::ConfState& config = node.replica().driver().configuration();
  if (config.learners == node.learners) return;
  for (const raft::NodeId id : std::exchange(node.learners, config.learners)) {
    const Node& learner = nodes_.at(id);
    if (std::ranges::count(config.voters, id) == 0 || !learner.has_replaced_log) continue;
    if (learner.replica().suspended() || learner.replica().driver().log().lost_after() != 0u)
      continue;
    if (!needs_operator_ && !may_fork_)
      report_violation(absl::StrCat("member ", id, " was promoted during its repair"));
  }
}

void ShopSimulation::check_new_leader(Node& node, const std::vector<Transition>& unretired) {
  if (node.term != node.replica().term()) {
    ++outcome_.elections;
    node.term = node.replica().term();
    if (node.term >= database_.cluster.first_term) check_accepted_orders(node);
    newest_leader_term_ = std::max(newest_leader_term_, node.term);
  }
  node.dispatch_checker.emplace(conditions_.queue, node.replica().state_machine().applied_index());
  for (const Transition& order : unretired) {
    if (order.to != State::kAccepted) continue;
    node.dispatch_checker->enqueue(order.id, purchases_.at(order.id).submit.shipping_class,
                                   order.index, order.time_ms);
  }
}

// Checks that a new leader has every unfinished order that was acknowledged before its term (S1,
// G1). Later terms are excluded, because a paused node may start leading after it has been deposed.
// After a fork or in a new cluster, it must still have every order that the database had recorded
// when the leader compared them (D1); the others are resent or cause a closure later.
void ShopSimulation::check_accepted_orders(const Node& leader) {
  const order_executor::OrderStateMachine& state_machine = leader.replica().state_machine();
  const uint64_t first_term = database_.cluster.first_term;
  if (leader.term < newest_leader_term_) return;
  if (state_machine.applied_index() < leader.projected_index) {
    report_violation(absl::StrCat("leader ", leader.id, " is behind the database's index"));
  }
  const bool replays = may_fork_ || (first_term > 1 && newest_leader_term_ < first_term);
  for (auto& [id, purchase] : purchases_) {
    const cluster_record::OrderRow& row = row_of(id);
    if (orders::terminal(row.state)) continue;
    const auto logged = state_machine.find(id);
    if (replays) {
      purchase.replayed = true;
      purchase.latest.reset();
      const bool lost_cancel = purchase.result == ShopperResult::kCanceled &&
                               !(logged && logged->state == State::kCanceled);
      if (lost_cancel) purchase.result = ShopperResult::kAccepted;
    }
    if (logged && logged->state == State::kAccepted && row.state == State::kExecuting &&
        row.executor_index < database_.cluster.first_index) {
      report_violation(absl::StrCat(id.value, " had begun, but the new cluster has queued it"));
    }
    if (logged) continue;
    const bool recorded = purchase.left_submitting_us < leader.compared_us;
    if (!recorded && purchase.accepted_in >= leader.term) continue;
    if (recorded || (!replays && purchase.accepted_in >= first_term)) {
      report_violation(absl::StrCat(id.value, " was accepted, but leader ", leader.id, " of term ",
                                    leader.term, " does not have it"));
    }
    purchase.accepted_in = UINT64_MAX;
    ++outcome_.resent;
  }
}

// An older transition never overwrites a newer one. Leaving a terminal state is a violation.
void ShopSimulation::check_transition(const Node& node, const Transition& transition) {
  trace_.event(now_us_, "transition", node.address, transition.index,
               static_cast<uint64_t>(transition.to));
  if (trace_.keeps_text()) {
    trace_.note(absl::StrCat(transition.id.value, " ", std::string(orders::to_text(transition.to)),
                             " ", transition.reason));
  }
  Purchase& purchase = purchases_.at(transition.id);
  const bool replaced = node.term < database_.cluster.first_term ||
                        (purchase.replayed && node.term < newest_leader_term_);
  if (replaced || (purchase.latest && transition.index < purchase.latest->index)) return;
  if (purchase.latest && orders::terminal(purchase.latest->state) &&
      purchase.latest->state != transition.to) {
    return report_violation(absl::StrCat(transition.id.value, " left its terminal state"));
  }
  purchase.latest = {transition.to, transition.index};
  // The participants may know a replayed order from its first execution.
  if (purchase.replayed && transition.to == State::kAccepted) return;
  check_order(transition.id, transition.to, transition.reason);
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
    std::vector<ids::OrderId> begun = {order.id};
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
    const order_executor::Order* known = node.replica().state_machine().order(order.id);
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
void ShopSimulation::check_order(const ids::OrderId& id, State state, const std::string& reason) {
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
    consistent = reason == "payment: capture_declined" && captured == 0;
    // After a fork, an operator's command may conflict with a decision that the log has lost.
    consistent |= may_fork_ && purchases_.at(id).replayed && reason.starts_with("payment: was_");
  }
  if (consistent) return;
  report_violation(absl::StrCat(id.value, " is ", std::string(orders::to_text(state)), " (", reason,
                                ") with ", authorised, " authorised, ", captured, " captured, ",
                                voided, " voided, its stock ",
                                std::string(inventory::name_of(held))));
}

std::string ShopSimulation::unfinished() const {
  if (nodes_.at(size_ + 1).disk != nullptr || recovering_) return "a fault has not ended";
  const Node* leader = nullptr;
  for (raft::NodeId id = 1; id <= size_; ++id) {
    const Node& node = nodes_.at(id);
    if (node.member == nullptr) return absl::StrCat("node ", id, " is down");
    if (node.damaged) {
      return absl::StrCat("node ", id,
                          " has not recovered: ", node.member->status(now_ms()).reason);
    }
    if (node.replica().leading()) leader = &node;
  }
  if (leader == nullptr) return "there is no leader";
  for (const auto& [id, purchase] : purchases_) {
    if (purchase.result == ShopperResult::kNone) return absl::StrCat("no response for ", id.value);
    const State state = database_.orders.at(id).row.state;
    const auto logged = leader->replica().state_machine().find(id);
    const bool settled = logged ? logged->state == state : state != State::kNeedsAttention;
    if (!settled || (!orders::terminal(state) && state != State::kNeedsAttention)) {
      return absl::StrCat(id.value, " is ", std::string(orders::to_text(state)));
    }
  }
  for (raft::NodeId id = 1; id <= size_; ++id) {
    const Node& node = nodes_.at(id);
    if (node.replica().state_machine().applied_index() !=
        leader->replica().state_machine().applied_index()) {
      return absl::StrCat("node ", id, " is behind");
    }
    if (node.replica().state_machine().format() < order_executor::kFormat)
      return "the format is not upgraded";
  }
  return "";
}

void ShopSimulation::check_final_state() {
  for (const auto& [id, purchase] : purchases_) {
    const std::string violation = participants_.audit(id);
    if (!violation.empty()) report_violation(violation);
    if (purchase.result == ShopperResult::kRejected) {
      if (purchase.latest) report_violation(absl::StrCat(id.value, " was rejected but executed"));
      continue;
    }
    const State state = row_of(id).state;
    if (state != State::kNeedsAttention) check_order(id, state, "at the end");
    if (purchase.result == ShopperResult::kCanceled && state != State::kCanceled) {
      report_violation(
          absl::StrCat(id.value, " was canceled but is ", std::string(orders::to_text(state))));
    }
  }
  const uint64_t hash = nodes_.at(1).replica().state_machine().state_hash();
  outcome_.committed = states_.size();
  for (raft::NodeId id = 1; id <= size_; ++id) {
    const Node& node = nodes_.at(id);
    if (node.replica().state_machine().state_hash() != hash) {
      report_violation(
          absl::StrCat("nodes 1 and ", id, " have the same applied index but different states"));
    }
  }
}

}  // namespace bookstore::sim
