#include <algorithm>
#include <vector>

#include "tests/models/executor.h"

// The transition that discards the log and builds a new one from the order rows (docs/protocol.md
// D3). It mirrors cluster_record::begin_new_cluster().
namespace bookstore::models {
namespace {

constexpr uint16_t kIndexGap = 1'000;  // Exceeds the length of every explored log.
constexpr uint16_t kIndexesPerOrder = 3;

bool is_resubmitted(const Row& row, Mutant mutant) {
  if (row.state == orders::State::kSubmitting) return mutant != Mutant::kSubmittingNotRebuilt;
  return row.state == orders::State::kAccepted || row.state == orders::State::kExecuting ||
         row.state == orders::State::kNeedsAttention;
}

bool may_have_begun(const State& state, size_t order, Mutant mutant) {
  const orders::State row = state.rows[order].state;
  if (row == orders::State::kExecuting || row == orders::State::kNeedsAttention) return true;
  if (mutant == Mutant::kBegunRebuiltAsQueued) return false;
  return state.inventory.rows[order] != inventory::State::kNone ||
         state.payment.rows[order].state != payment::State::kPrepared;
}

// Omits the condition on the hold, which can be missing only after a restore of the database.
bool decided_commit(const State& state, size_t order, Mutant mutant) {
  const payment::State payment = state.payment.rows[order].state;
  return mutant != Mutant::kCommitNotRebuilt &&
         (payment == payment::State::kCommitting || payment == payment::State::kCommitted);
}

// Ignores rejected rows, because the canonical encoding omits their accept_before. That can only
// make the time earlier than in production.
int16_t first_time(const State& state) {
  int16_t latest = state.now;
  for (const Row& row : state.rows) {
    if (row.state != orders::State::kRejected) latest = std::max(latest, row.accept_before);
  }
  return static_cast<int16_t>(latest + 1);
}

// Updates the row and returns it as the first member of the new cluster reads it.
cluster_record::OrderRow resubmit(State& state, size_t order, uint16_t index, Mutant mutant) {
  Row& row = state.rows[order];
  row.state =
      may_have_begun(state, order, mutant) ? orders::State::kExecuting : orders::State::kAccepted;
  row.index = index;
  Observed& observed = state.observed[order];
  observed.accepted = true;
  // A cancellation that only the log recorded is lost (docs/adr/0059). Other outcomes must persist.
  if (observed.ended == orders::State::kCanceled) observed.ended = orders::State::kSubmitting;
  return {.id = order_id(static_cast<int>(order)),
          .state = row.state,
          .executor_index = index,
          .reason = row.aborting ? "operator" : "",
          .book_ids = {"book"},
          .quantities = {1},
          .amount = {"EUR", 500},
          .card_token = "card",
          .decided_commit = decided_commit(state, order, mutant)};
}

}  // namespace

// A leader may crash or be partitioned in any state, so this transition can follow any state too. A
// partitioned leader keeps calling, projecting and responding from the old log.
void Executor::begin_new_cluster(const State& state, int first_leader,
                                 TransitionSink& transitions) {
  if (!transitions.allows(state, Fault::kLostLog)) return;
  State next = state;
  next.first_leader = static_cast<uint8_t>(first_leader);
  // The orchestrators derive accept_before from cluster time (T1), so their time advances too.
  if (scope_.mutant != Mutant::kTimeNotAdvanced) next.now = first_time(state);
  auto index = static_cast<uint16_t>((log_[state.log].index / kIndexGap + 1) * kIndexGap);
  if (scope_.mutant == Mutant::kIndexesRestart) index = 0;
  std::vector<cluster_record::OrderRow> rows;
  for (size_t order = 0; order < kOrdersMax; ++order) {
    if (!is_resubmitted(state.rows[order], scope_.mutant)) continue;
    index += kIndexesPerOrder;
    rows.push_back(resubmit(next, order, index, scope_.mutant));
  }
  index += kIndexesPerOrder;
  next.log = log_.rebuild({.first_index = index, .first_time_ms = next.now}, rows);
  transitions.add_fault(next, Fault::kLostLog,
                        {"operator", -1, "discards the log and begins a new cluster"});
}

}  // namespace bookstore::models
