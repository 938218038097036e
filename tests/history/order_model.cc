#include "tests/history/order_model.h"

#include <array>

namespace bookstore::history {
namespace {

using orders::State;

struct ModelState {
  std::optional<State> state = {};  // Empty if the order has not been submitted.
  bool aborted = false;             // A cancel succeeded after execution had started.
};

constexpr std::array<ModelState, 9> kModelStates = {{
    {},
    {State::kAccepted},
    {State::kExecuting},
    {State::kNeedsAttention},
    {State::kCompleted},
    {State::kFailed},
    {State::kCanceled},
    {State::kExecuting, true},
    {State::kNeedsAttention, true},
}};
constexpr size_t kStateSetCount = size_t{1} << kModelStates.size();

constexpr StateSet bit(size_t index) {
  return StateSet{1} << index;
}
constexpr StateSet kAccepted = bit(1), kInProgress = bit(2) | bit(3), kCanceled = bit(6),
                   kAborted = bit(7);

bool is_internal_transition(const ModelState& from, const ModelState& to) {
  if (!from.state || !to.state || !is_legal_transition(*from.state, *to.state)) return false;
  if (to.state == State::kCanceled) return false;
  if (from.aborted && to.state == State::kCompleted) return false;
  return from.aborted == to.aborted || orders::terminal(*to.state);
}

StateSet apply_submit(StateSet from) {
  return (from & kNotSubmitted) == 0 ? from : (from & ~kNotSubmitted) | kAccepted;
}

StateSet apply_cancel(StateSet from) {
  return ((from & kAccepted) != 0 ? kCanceled : 0) | ((from & kInProgress) != 0 ? kAborted : 0);
}

StateSet step_once(StateSet from, Indeterminate indeterminate) {
  StateSet to = from;
  for (size_t i = 0; i < kModelStates.size(); ++i) {
    for (size_t j = 0; j < kModelStates.size(); ++j) {
      if ((from & bit(i)) != 0 && is_internal_transition(kModelStates[i], kModelStates[j]))
        to |= bit(j);
    }
  }
  if (indeterminate.submit) to |= apply_submit(from);
  if (indeterminate.cancel) to |= apply_cancel(from);
  return to;
}

size_t row_of(Indeterminate indeterminate) {
  return (indeterminate.submit ? 1u : 0u) + (indeterminate.cancel ? 2u : 0u);
}

// The transitive closure of every state set, for each of the four values of Indeterminate.
using Table = std::array<std::array<StateSet, kStateSetCount>, 4>;

Table make_table() {
  Table table{};
  for (const Indeterminate indeterminate :
       {Indeterminate{}, Indeterminate{true, false}, Indeterminate{false, true},
        Indeterminate{true, true}}) {
    for (size_t from = 0; from < kStateSetCount; ++from) {
      StateSet all = static_cast<StateSet>(from);
      for (StateSet more = step_once(all, indeterminate); more != all;) {
        all = more;
        more = step_once(all, indeterminate);
      }
      table[row_of(indeterminate)][from] = all;
    }
  }
  return table;
}

StateSet states_matching(const std::optional<State>& state) {
  StateSet all = 0;
  for (size_t i = 0; i < kModelStates.size(); ++i) {
    if (kModelStates[i].state == state) all |= bit(i);
  }
  return all;
}

}  // namespace

StateSet reachable(StateSet from, Indeterminate indeterminate) {
  static const Table kTable = make_table();
  return kTable[row_of(indeterminate)][from];
}

StateSet apply_operation(const Operation& operation, StateSet from, Indeterminate indeterminate) {
  StateSet to = reachable(from, indeterminate);
  if (operation.op == OpType::kSubmit) to = apply_submit(to);
  if (operation.op == OpType::kCancel) to = apply_cancel(to);
  return reachable(to, indeterminate) & states_matching(operation.state);
}

}  // namespace bookstore::history
