#include "tests/models/executor.h"

#include <algorithm>

#include "base/check.h"

namespace bookstore::models {
namespace {

using order_executor::Call;
using order_executor::Command;
using order_executor::Decision;
using order_executor::Participant;
using order_executor::ParticipantState;

order_executor::Configure configure(const Scope& scope) {
  order_executor::Configure rules;
  rules.queue_capacity = static_cast<uint64_t>(scope.queue_capacity);
  rules.executing_capacity = static_cast<uint32_t>(scope.executing_capacity);
  for (base::DurationMs& offset : rules.class_offset_ms) offset = 0;
  return rules;
}

constexpr const char* kCallNames[2][3] = {{"hold", "consume", "release"},
                                          {"authorise", "capture", "void"}};

const char* name_of(const CallSlot& slot) {
  return kCallNames[slot.participant][slot.call];
}

int single_order(unsigned orders) {
  return orders == 2 ? 1 : orders == 1 ? 0 : -1;
}

bool alive(const Leader& leader) {
  return leader.status == LeaderStatus::kLeading || leader.status == LeaderStatus::kDeposed;
}

}  // namespace

Executor::Executor(const Scope& scope, ReasonTable& reasons, const Participants& participants)
    : scope_(scope),
      reasons_(reasons),
      participants_(participants),
      log_(configure(scope), scope.mutant) {}

void Executor::start(State& state) {
  state.log = log_.root();
  become_leader(state, 0, 0);
}

void Executor::become_leader(State& state, int number, int16_t time) {
  Leader& leader = state.leaders[static_cast<size_t>(number)];
  leader = {};
  leader.status = LeaderStatus::kLeading;
  leader.coordinator = coordinators_.initial();
  leader.log = state.log;
  commit(state, number, log_.number(order_executor::AdvanceTime{}), time);
  for (const auto& [id, order] : state_machine(state.log).orders()) {
    leader.projections[static_cast<size_t>(order_number(id))] = {
        true, order.state, static_cast<uint16_t>(order.index), !order.reason.empty()};
  }
}

template <class Change>
void Executor::coordinate(State& state, int number, Change change) {
  Leader& leader = state.leaders[static_cast<size_t>(number)];
  order_executor::CoordinatorActions actions;
  leader.coordinator = coordinators_.after(leader.coordinator, [&](auto& coordinator) {
    change(coordinator);
    actions = coordinator.step(state_machine(leader.log), 0);
  });
  execute_actions(state, number, actions);
}

void Executor::execute_actions(State& state, int number,
                               const order_executor::CoordinatorActions& actions) {
  for (const order_executor::BatchRequest& batch : actions.requests) send(state, number, batch);
  for (const Command& command : actions.proposals) propose(state, number, command);
}

void Executor::send(State& state, int number, const order_executor::BatchRequest& batch) {
  auto& slots = state.leaders[static_cast<size_t>(number)].slots;
  const auto free = std::find_if(slots.begin(), slots.end(), [](const CallSlot& slot) {
    return slot.status == SlotStatus::kFree;
  });
  BOOKSTORE_CHECK(free != slots.end(), "too many batches in flight; increase kSlots");
  *free = {};
  free->status = SlotStatus::kSent;
  free->participant = static_cast<uint8_t>(batch.participant);
  free->call = static_cast<uint8_t>(batch.call);
  for (const ids::OrderId& id : batch.ids) {
    free->orders |= static_cast<uint8_t>(1u << order_number(id));
  }
}

// Queues a proposal. A deposed leader's proposals are dropped because they can never commit.
void Executor::propose(State& state, int number, const Command& command) {
  Leader& leader = state.leaders[static_cast<size_t>(number)];
  if (leader.status != LeaderStatus::kLeading) return;
  BOOKSTORE_CHECK(leader.pending_count < kPendingMax, "too many proposals; increase kPendingMax");
  leader.pending[leader.pending_count++] = log_.number(command);
  const auto* begin = std::get_if<order_executor::Begin>(&command);
  if (scope_.mutant == Mutant::kPrepareBeforeBegin && begin != nullptr) {
    CallSlot early;
    early.participant = static_cast<uint8_t>(Participant::kInventory);
    for (const ids::OrderId& id : begin->ids) {
      early.orders |= static_cast<uint8_t>(1u << order_number(id));
    }
    add_late(state, number, early);
  }
  const auto* decide = std::get_if<order_executor::Decide>(&command);
  if (scope_.mutant == Mutant::kCaptureBeforeDecide && decide != nullptr &&
      decide->decision == Decision::kCommit) {
    CallSlot early;
    early.participant = static_cast<uint8_t>(Participant::kPayment);
    early.call = static_cast<uint8_t>(Call::kCommit);
    early.orders = static_cast<uint8_t>(1u << order_number(decide->id));
    add_late(state, number, early);
  }
}

const ReplicatedLog::Node& Executor::commit(State& state, int number, uint16_t command,
                                            int16_t time) {
  Leader& leader = state.leaders[static_cast<size_t>(number)];
  state.log = log_.append(state.log, command, time);
  leader.log = state.log;
  const ReplicatedLog::Node& node = log_[state.log];
  observe(state, node);
  std::vector<order_executor::RetiredOrder> ended;
  for (const order_executor::Transition& transition : node.applied.transitions) {
    leader.projections[static_cast<size_t>(order_number(transition.id))] = {
        true, transition.to, static_cast<uint16_t>(transition.index), !transition.reason.empty()};
    if (orders::terminal(transition.to)) ended.push_back({transition.id, 0});
  }
  const Command& applied = log_.command(command);
  const auto* decide = std::get_if<order_executor::Decide>(&applied);
  if (scope_.mutant == Mutant::kFinishBeforeAcknowledged && decide != nullptr &&
      node.applied.verdict == order_executor::Verdict::kApplied) {
    propose(state, number, order_executor::Finish{decide->id, ""});
  }
  coordinate(state, number, [&](order_executor::TwoPhaseCommit& coordinator) {
    coordinator.on_applied(applied);
    if (scope_.mutant == Mutant::kRetireBeforeProjection) coordinator.on_projected(ended);
  });
  return node;
}

void Executor::observe(State& state, const ReplicatedLog::Node& node) const {
  for (const order_executor::Transition& transition : node.applied.transitions) {
    Observed& observed = state.observed[static_cast<size_t>(order_number(transition.id))];
    if (transition.to == orders::State::kAccepted) {
      if (observed.accepted) state.violated = "an order was accepted twice";
      observed.accepted = true;
    }
    if (orders::terminal(transition.to)) observed.ended = transition.to;
    if (transition.to == orders::State::kNeedsAttention) {
      const auto* order = node.state_machine.order(transition.id);
      if (order->attention_kind == order_executor::AttentionKind::kProtocolViolation) {
        state.violated = "an order needs attention for a protocol violation";
      }
    }
  }
}

std::optional<Executor::Submitted> Executor::submit(State& state, int number, int order,
                                                    int16_t accept_before) {
  const Leader& leader = state.leaders[static_cast<size_t>(number)];
  const auto known = find(state, number, order);
  if (known && accept_before <= state_machine(leader.log).accept_before_ms(order_id(order))) {
    return Submitted{order_executor::Verdict::kDuplicate, known->state,
                     static_cast<uint16_t>(known->index)};
  }
  if (scope_.mutant == Mutant::kOldClusterAccepts && number < state.first_leader) {
    return Submitted{order_executor::Verdict::kApplied, orders::State::kAccepted,
                     static_cast<uint16_t>(log_[leader.log].index + 1)};
  }
  if (leader.status != LeaderStatus::kLeading) return std::nullopt;
  const order_executor::Submit entry{
      order_id(order), {{"book", 1}}, {"EUR", 500}, "card", orders::ShippingClass::kStandard, "",
      accept_before};
  const ReplicatedLog::Node& node = commit(state, number, log_.number(entry), state.now);
  if (known) {
    return Submitted{node.applied.verdict, known->state, static_cast<uint16_t>(known->index)};
  }
  return Submitted{node.applied.verdict, orders::State::kAccepted, node.index};
}

std::optional<order_executor::OrderSummary> Executor::find(const State& state, int number,
                                                           int order) const {
  const Leader& leader = state.leaders[static_cast<size_t>(number)];
  if (!alive(leader)) return std::nullopt;
  return state_machine(leader.log).find(order_id(order));
}

void Executor::add_transitions(const State& state, TransitionSink& transitions) {
  election_transitions(state, transitions);
  for (int leader = 0; leader < scope_.terms; ++leader) {
    if (!alive(state.leaders[static_cast<size_t>(leader)])) continue;
    log_transitions(state, leader, transitions);
    call_transitions(state, leader, transitions);
    projection_transitions(state, leader, transitions);
    operator_transitions(state, leader, transitions);
  }
  late_transitions(state, transitions);
}

bool Executor::synchronous_call_transitions(const State& state, TransitionSink& transitions) {
  if (!scope_.synchronous_calls) return false;
  for (int leader = 0; leader < scope_.terms; ++leader) {
    const auto& slots = state.leaders[static_cast<size_t>(leader)].slots;
    const bool calls = std::any_of(slots.begin(), slots.end(), [](const CallSlot& slot) {
      return slot.status != SlotStatus::kFree;
    });
    if (!calls) continue;
    call_transitions(state, leader, transitions);
    return true;
  }
  return false;
}

void Executor::election_transitions(const State& state, TransitionSink& transitions) {
  int leading = -1;
  int next_term = -1;
  for (int leader = scope_.terms - 1; leader >= 0; --leader) {
    const LeaderStatus status = state.leaders[static_cast<size_t>(leader)].status;
    if (status == LeaderStatus::kLeading) leading = leader;
    if (status == LeaderStatus::kNotElected) next_term = leader;
    if (status == LeaderStatus::kDeposed) {
      State next = state;
      stop_leader(next, leader);
      transitions.add(next, {"leader", leader, "steps down"});
    }
  }
  if (leading < 0 && next_term >= 0) {
    State next = state;
    become_leader(next, next_term,
                  0);  // A leader proposes no time until the database confirms its clock.
    transitions.add(next, {"leader", next_term, "replays the log and leads"});
    begin_new_cluster(state, next_term, transitions);
  }
  if (leading >= 0 && next_term >= 0) {
    State dead = state;
    stop_leader(dead, leading);
    transitions.add_uncounted_fault(dead, {"leader", leading, "crashes"});
    if (scope_.stale_leader) {
      State deposed = state;
      Leader& old = deposed.leaders[static_cast<size_t>(leading)];
      old.status = LeaderStatus::kDeposed;
      old.pending_count = 0;
      old.pending = {};
      transitions.add_uncounted_fault(deposed,
                                      {"leader", leading, "is partitioned and keeps running"});
    }
  }
}

// Stops a leader. The calls that it has sent may still arrive.
void Executor::stop_leader(State& state, int number) {
  Leader& leader = state.leaders[static_cast<size_t>(number)];
  for (const CallSlot& slot : leader.slots) {
    if (slot.status == SlotStatus::kSent) add_late(state, number, slot);
  }
  leader = {};
  leader.status = LeaderStatus::kDead;
}

void Executor::log_transitions(const State& state, int number, TransitionSink& transitions) {
  const Leader& leader = state.leaders[static_cast<size_t>(number)];
  if (leader.status != LeaderStatus::kLeading) return;
  if (leader.pending_count > 0) {
    State next = state;
    Leader& updated = next.leaders[static_cast<size_t>(number)];
    const uint16_t command = updated.pending[0];
    std::copy(updated.pending.begin() + 1, updated.pending.end(), updated.pending.begin());
    updated.pending.back() = 0;
    --updated.pending_count;
    commit(next, number, command, next.now);
    transitions.add(next, {"leader", number, "appends and applies", -1,
                           order_executor::command_name(log_.command(command))});
  }
  if (state_machine(state.log).retired_count() > 0 &&
      state_machine(state.log).time_ms() < state.now) {
    State next = state;
    commit(next, number, log_.number(order_executor::AdvanceTime{}), next.now);
    transitions.add(next, {"leader", number, "appends and applies", -1, "Time"});
  }
}

order_executor::BatchRequest Executor::make_batch(uint8_t participant, uint8_t call,
                                                  unsigned orders) {
  order_executor::BatchRequest batch{
      static_cast<Participant>(participant), static_cast<Call>(call), {}};
  for (int order = 0; order < kOrdersMax; ++order) {
    if (orders & (1u << order)) batch.ids.push_back(order_id(order));
  }
  return batch;
}

void Executor::add_late(State& state, int number, const CallSlot& slot) {
  LateCall late{slot.orders, static_cast<uint8_t>(number), slot.participant, slot.call};
  for (LateCall& known : state.late_calls) {
    const bool same = known.orders == late.orders && known.leader == late.leader &&
                      known.participant == late.participant && known.call == late.call;
    if (same) return;
    if (known.orders != 0) continue;
    known = late;
    return;
  }
  BOOKSTORE_CHECK(false, "too many late calls; increase kLateMax");
}

void Executor::lose_call(State& state, int number, CallSlot& slot) {
  if (slot.status == SlotStatus::kSent) add_late(state, number, slot);
  const auto batch = make_batch(slot.participant, slot.call, slot.orders);
  slot = {};
  coordinate(state, number, [&](order_executor::TwoPhaseCommit& coordinator) {
    coordinator.on_unavailable(batch, 0);
  });
}

void Executor::deliver_results(State& state, int number, CallSlot& slot) {
  const auto batch = make_batch(slot.participant, slot.call, slot.orders);
  std::vector<order_executor::ParticipantResult> results;
  for (const ids::OrderId& id : batch.ids) {
    const auto order = static_cast<size_t>(order_number(id));
    results.push_back(
        {id, static_cast<ParticipantState>(slot.results[order]), reasons_[slot.reasons[order]]});
  }
  slot = {};
  const uint32_t log = state.leaders[static_cast<size_t>(number)].log;
  coordinate(state, number, [&](order_executor::TwoPhaseCommit& coordinator) {
    coordinator.on_results(state_machine(log), batch, results, 0);
  });
}

void Executor::call_transitions(const State& state, int number, TransitionSink& transitions) {
  for (size_t at = 0; at < kSlots; ++at) {
    const CallSlot& slot = state.leaders[static_cast<size_t>(number)].slots[at];
    if (slot.status == SlotStatus::kFree) continue;
    const int order = single_order(slot.orders);
    const char* actor = slot.participant == 0 ? "inventory" : "payment";
    State next = state;
    CallSlot& updated = next.leaders[static_cast<size_t>(number)].slots[at];
    if (slot.status == SlotStatus::kSent) {
      participants_.deliver(next, number, updated);
      if (scope_.synchronous_calls && updated.status == SlotStatus::kResponded)
        deliver_results(next, number, updated);
      transitions.add(next, {actor, -1, name_of(slot), order, "received"});
    } else if (slot.status == SlotStatus::kWaiting) {
      // While a provider job is active, the result is `pending`. That only adds behaviour in scopes
      // where provider calls can time out.
      if (!Participants::job_active(state, slot.orders) || scope_.provider_timeouts > 0) {
        participants_.finish(next, number, updated);
        if (scope_.synchronous_calls) deliver_results(next, number, updated);
        transitions.add(next, {actor, -1, name_of(slot), order, "second transaction"});
      }
    } else {
      deliver_results(next, number, updated);
      transitions.add(next, {"leader", number, "receives the result for", order, name_of(slot)});
    }
    State lost = state;
    lose_call(lost, number, lost.leaders[static_cast<size_t>(number)].slots[at]);
    transitions.add_fault(lost, Fault::kLostCall,
                          {"leader", number, "receives no result for", order, name_of(slot)});
  }
}

void Executor::projection_transitions(const State& state, int number, TransitionSink& transitions) {
  for (int order = 0; order < kOrdersMax; ++order) {
    const PendingProjection& waiting =
        state.leaders[static_cast<size_t>(number)].projections[static_cast<size_t>(order)];
    if (!waiting.present) continue;
    State next = state;
    project(next, number, order);
    transitions.add(next,
                    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): a literal.
                    {"leader", number, "projects", order, orders::to_text(waiting.state).data()});
  }
}

void Executor::project(State& state, int number, int order) {
  const auto at = static_cast<size_t>(order);
  PendingProjection& waiting = state.leaders[static_cast<size_t>(number)].projections[at];
  const PendingProjection transition = std::exchange(waiting, {});
  Row& row = state.rows[at];
  uint16_t index = transition.index;
  if (scope_.mutant == Mutant::kProjectionWithoutVersion && transition.index != row.index) {
    index = static_cast<uint16_t>(std::max(row.index + 1, transition.index + 0));
  }
  const auto projection =
      orders::classify_projection({row.state, row.index}, {transition.state, index});
  const bool forced = scope_.mutant == Mutant::kProjectionLeavesTerminal &&
                      projection != orders::Projection::kDuplicate;
  if (projection == orders::Projection::kIllegal) {
    state.violated = "a projection found a row in an impossible state";
  }
  if (projection == orders::Projection::kApply || forced) {
    if (orders::terminal(row.state) && row.state != transition.state) {
      state.violated = "a row left its terminal state";
    }
    row.state = transition.state;
    row.index = transition.index;
    row.reason = Reason::kNone;
    row.aborting = row.state == orders::State::kExecuting && transition.has_reason;
  }
  const bool settled = projection != orders::Projection::kIllegal && orders::terminal(row.state);
  if (!orders::terminal(transition.state) || !settled) return;
  const base::WallMs newest_ms =
      scope_.mutant == Mutant::kFinishedIdExpiresEarly ? 0 : row.accept_before;
  coordinate(state, number, [&](order_executor::TwoPhaseCommit& coordinator) {
    coordinator.on_projected({{order_id(order), newest_ms}});
  });
}

void Executor::operator_transitions(const State& state, int number, TransitionSink& transitions) {
  if (!scope_.operators) return;
  if (state.leaders[static_cast<size_t>(number)].status != LeaderStatus::kLeading) return;
  const auto entry = [&](int order, const Command& command) {
    State next = state;
    commit(next, number, log_.number(command), next.now);
    transitions.add(next, {"operator", -1, "appends an entry for", order,
                           order_executor::command_name(command)});
  };
  for (int order = 0; order < kOrdersMax; ++order) {
    const order_executor::Order* known = state_machine(state.log).order(order_id(order));
    if (known == nullptr) continue;
    const bool undecided = known->decision == Decision::kNone;
    const bool executing = known->state == orders::State::kExecuting;
    const bool needs_attention = known->state == orders::State::kNeedsAttention;
    if (known->state == orders::State::kAccepted ||
        (scope_.mutant == Mutant::kCancelAfterBegin && executing && undecided)) {
      entry(order, order_executor::Cancel{known->id, "operator"});
    }
    if ((executing || needs_attention) && undecided) {
      entry(order, order_executor::Decide{known->id, Decision::kAbort,
                                          order_executor::AbortScope::kBoth, "operator", ""});
    }
    if (!needs_attention) continue;
    entry(order, order_executor::Resume{known->id});
    if (known->attention_kind == order_executor::AttentionKind::kCaptureDeclined && !undecided) {
      entry(order, order_executor::Fail{known->id, "operator"});
    }
  }
}

void Executor::late_transitions(const State& state, TransitionSink& transitions) {
  for (const LateCall& late : state.late_calls) {
    if (late.orders == 0) continue;
    State next = state;
    CallSlot slot;
    slot.participant = late.participant;
    slot.call = late.call;
    slot.orders = late.orders;
    participants_.deliver(next, late.leader, slot);
    transitions.add(next, {late.participant == 0 ? "inventory" : "payment", -1, name_of(slot),
                           single_order(late.orders), "received late"});
  }
}

}  // namespace bookstore::models
