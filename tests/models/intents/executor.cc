#include "tests/models/intents/executor.h"

#include <algorithm>

#include "base/check.h"
#include "order_executor/coordinator/two_phase_commit.h"
#include "tests/models/participants.h"

namespace bookstore::models::intents {
namespace {

using order_executor::ParticipantState;

ParticipantState inventory_result(order_executor::Call call, bool sold_out) {
  if (call == order_executor::Call::kCommit) return ParticipantState::kCommitted;
  if (call == order_executor::Call::kAbort) return ParticipantState::kAborted;
  return sold_out ? ParticipantState::kVotedNo : ParticipantState::kPrepared;
}

}  // namespace

const Executor::Action& Executor::next_action(const State& state, bool sold_out,
                                              const Call& replied) {
  const auto [known, is_new] =
      actions_.try_emplace({state.log, sold_out, replied.kind, replied.reply, replied.reason});
  if (is_new) known->second = coordinate(state, sold_out, replied);
  return known->second;
}

Executor::Action Executor::coordinate(const State& state, bool sold_out,
                                      const Call& replied) const {
  const auto& state_machine = log_.state_machine(logs_[state.log]);
  order_executor::TwoPhaseCommit coordinator({});
  // Time stands still, so a call that must be retried ends the loop.
  for (;;) {
    const auto actions = coordinator.step(state_machine, 0);
    if (!actions.proposals.empty()) return {.proposal = actions.proposals.front()};
    if (actions.requests.empty()) return {};
    const order_executor::BatchRequest& request = actions.requests.front();
    order_executor::ParticipantResult result{order_id(0), inventory_result(request.call, sold_out),
                                             ""};
    if (request.participant == order_executor::Participant::kPayment) {
      const auto call = static_cast<Call::Kind>(Call::kPrepare + static_cast<int>(request.call));
      if (call != replied.kind) return {.call = call};
      result.state = state_of(static_cast<participant::ResultCode>(replied.reply));
      result.reason = reasons_[replied.reason];
    }
    coordinator.on_results(state_machine, request, {result}, 0);
  }
}

void Executor::append(const order_executor::Command& command, State& state) {
  const uint32_t appended = log_.append(logs_[state.log], log_.number(command), 0);
  for (const order_executor::Transition& transition : log_[appended].applied.transitions) {
    if (orders::legal_path(state.order, transition.to)) state.order = transition.to;
  }
  auto same =
      std::ranges::find(logs_, log_[appended].shape, [&](uint32_t log) { return log_[log].shape; });
  if (same == logs_.end()) same = logs_.insert(same, appended);
  BOOKSTORE_CHECK(logs_.size() <= UINT8_MAX, "too many states of the state machine");
  state.log = static_cast<uint8_t>(same - logs_.begin());
}

}  // namespace bookstore::models::intents
