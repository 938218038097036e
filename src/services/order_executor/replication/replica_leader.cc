// The leader-only part of Replica, which executes orders through two-phase commit.
#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "causality/event_names.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

// Interval of AdvanceTime entries while finished ids are waiting to expire.
constexpr base::DurationMs kTimeEntryMs = 1'000;

std::string_view method_of(Call call) {
  switch (call) {
    case Call::kPrepare:
      return "Prepare";
    case Call::kCommit:
      return "Commit";
    case Call::kAbort:
      return "Abort";
  }
  return "";
}

// Returns the vector clock event name for a call, in the same form as the rpc layer.
std::string event(const char* prefix, const BatchRequest& send, const char* end = "") {
  return causality::with_peer(absl::StrCat(prefix, base::absl_view(method_of(send.call)), end),
                              name_of(send.participant));
}

}  // namespace

void Replica::become_coordinator(uint64_t term, base::SteadyMs now_ms) {
  coordinators_in_term_ = term == led_term_ ? coordinators_in_term_ + 1 : 1;
  led_term_ = term;
  leader_state_.emplace(
      LeaderState{term, ++coordinators_, TwoPhaseCommit(config_.two_phase_commit),
                  OrderClocks(config_.driver.raft.id, term, coordinators_in_term_)});
  time_.lead(state_machine_.time_ms(), checkpoint_, config_.boot, now_ms);
  for (const auto& [id, order] : state_machine_.orders()) {
    work_.unretired.push_back({id, order.state, order.state, order.reason, order.index,
                               order.changed_ms, order.clock, order.traceparent});
    leader_state_->needs_attention += order.state == State::kNeedsAttention ? 1 : 0;
  }
  if (config_.queue && state_machine_.configuration() != *config_.queue) {
    proposals_.push_back({*config_.queue, nullptr});
  }
  wake_at_ms_ = 0;
}

void Replica::step_coordinator(base::SteadyMs now_ms) {
  CoordinatorActions actions = leader_state_->two_phase_commit.step(state_machine_, now_ms);
  for (const BatchRequest& send : actions.requests) call(send);
  for (Command& command : actions.proposals) {
    add_clock(command);
    proposals_.push_back({std::move(command), nullptr});
  }
  wake_at_ms_ =
      std::min(actions.wake_at_ms.value_or(INT64_MAX), leader_state_->clocks.flush_due(now_ms));
  // Finished ids expire by replicated time, which advances only with new entries.
  if (state_machine_.retired_count() == 0) return;
  const base::SteadyMs time_due_ms = appended_ms_ + kTimeEntryMs;
  if (proposals_.empty() && now_ms >= time_due_ms) proposals_.push_back({AdvanceTime{}, nullptr});
  if (proposals_.empty()) wake_at_ms_ = std::min(wake_at_ms_, time_due_ms);
}

void Replica::call(const BatchRequest& send) {
  OutgoingCall call{send.participant, send.call, leader_state_->term, {}};
  for (const ids::OrderId& id : send.ids) {
    const Order& order = *state_machine_.order(id);
    call.orders.push_back({id, order.lines, order.card_token, order.amount,
                           leader_state_->clocks.tick(order, event("send ", send)),
                           order.traceparent});
  }
  work_.calls.push_back({send, std::move(call), leader_state_->coordinator});
}

void Replica::on_reply(const BatchRequest& send, uint64_t coordinator,
                       const absl::StatusOr<std::vector<ClockedResult>>& reply,
                       base::SteadyMs now_ms) {
  // Drop replies to a previous coordinator; the current one repeats the call.
  if (!leader_state_ || leader_state_->coordinator != coordinator) return;
  wake_at_ms_ = 0;
  const auto unfinished = [this](const ids::OrderId& id) {
    const Order* order = state_machine_.order(id);
    return order == nullptr || orders::terminal(order->state) ? nullptr : order;
  };
  if (!reply.ok()) {
    for (const ids::OrderId& id : send.ids) {
      const Order* order = unfinished(id);
      if (order != nullptr) leader_state_->clocks.tick(*order, event("", send, " failed"));
    }
    return leader_state_->two_phase_commit.on_unavailable(send, now_ms);
  }
  std::vector<ParticipantResult> results;
  for (const ClockedResult& clocked : *reply) {
    results.push_back(clocked.result);
    const ids::OrderId& id = clocked.result.id;
    if (const Order* order = unfinished(id)) {
      leader_state_->clocks.receive(*order, event("recv ", send, " reply"), clocked.clock);
    }
    if (!clocked.events.empty()) leader_state_->clocks.add(id, clocked.host, clocked.events);
  }
  leader_state_->two_phase_commit.on_results(state_machine_, send, results, now_ms);
}

void Replica::on_projected(const std::vector<RetiredOrder>& orders) {
  if (!leader_state_) return;  // the next leader projects them again
  leader_state_->two_phase_commit.on_projected(orders);
  wake_at_ms_ = 0;
}

void Replica::on_database_time(base::WallMs database_ms, base::WallMs wall_ms,
                               base::SteadyMs now_ms) {
  if (leader_state_ || time_.synchronised()) time_.on_database_time(database_ms, wall_ms, now_ms);
}

std::optional<ClusterClock::Checkpoint> Replica::take_checkpoint() {
  auto checkpoint = time_.take_checkpoint();
  if (checkpoint) checkpoint_ = checkpoint;
  return checkpoint;
}

void Replica::add_clock(Command& command) {
  OrderClocks& clocks = leader_state_->clocks;
  const auto order = [this](const ids::OrderId& id) -> const Order& {
    return *state_machine_.order(id);
  };
  if (auto* decide = std::get_if<Decide>(&command)) {
    const bool commit = decide->decision == Decision::kCommit;
    decide->clock = clocks.tick(order(decide->id), commit ? "decide COMMIT" : "decide ABORT");
  }
  // Fail is an operator's reversal of the first decision. Its entry has no clock field.
  if (const auto* fail = std::get_if<Fail>(&command)) clocks.tick(order(fail->id), "decide ABORT");
  if (auto* finish = std::get_if<Finish>(&command)) {
    const bool commit = order(finish->id).decision == Decision::kCommit;
    finish->clock = clocks.tick(order(finish->id),
                                orders::to_text(commit ? State::kCompleted : State::kFailed));
  }
  if (auto* attention = std::get_if<MarkNeedsAttention>(&command)) {
    attention->clock = clocks.tick(order(attention->id), orders::to_text(State::kNeedsAttention));
  }
}

// Passes an applied entry's effects to the coordinator, the vector clocks and the projection.
void Replica::on_leader_applied(Committed& committed) {
  leader_state_->two_phase_commit.on_applied(committed.entry.command);
  OrderClocks& clocks = leader_state_->clocks;
  for (Transition& transition : committed.applied.transitions) {
    leader_state_->needs_attention += transition.to == State::kNeedsAttention ? 1 : 0;
    leader_state_->needs_attention -= transition.from == State::kNeedsAttention ? 1 : 0;
    const Order& order = *state_machine_.order(transition.id);
    // Each state is recorded as an event in the order's history. For terminal states and
    // needs_attention, add_clock() already did so; only Cancel entries carry no clock.
    if (transition.to == State::kAccepted) clocks.tick(order, "recv Submit");
    if (transition.to == State::kAccepted || transition.to == State::kExecuting ||
        transition.to == State::kCanceled) {
      transition.clock = clocks.tick(order, orders::to_text(transition.to));
    }
    if (orders::terminal(transition.to)) clocks.erase(transition.id);
    if (transition.to == State::kNeedsAttention) clocks.flush(transition.id);
    work_.transitions.push_back(transition);
  }
}

Replica::Work Replica::take_work() {
  Work work = std::exchange(work_, {});
  work.messages = driver_->take_messages();
  // Send nothing to members that cannot read the cluster's format, because they would halt on it.
  std::erase_if(work.messages, [this](const RaftDriver::PeerMessage& peer_message) {
    const uint32_t newest = max_readable_format(peer_message.to);
    return suspended_ || (newest != 0 && newest < format());
  });
  if (leader_state_) work.histories = leader_state_->clocks.take_ready();
  return work;
}

void Replica::flush_histories() {
  if (leader_state_) leader_state_->clocks.flush_all();
}

std::optional<OrderDetail> Replica::describe(const ids::OrderId& id, base::SteadyMs now_ms) const {
  const TwoPhaseCommit idle_coordinator{TwoPhaseCommit::Config()};
  auto detail = order_executor::describe(
      state_machine_, leader_state_ ? leader_state_->two_phase_commit : idle_coordinator, id,
      now_ms);
  if (detail) detail->leader = leading();
  return detail;
}

}  // namespace bookstore::order_executor
