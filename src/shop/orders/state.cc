#include "orders/state.h"

#include <vector>

#include "base/check.h"
#include "base/enum_names.h"

namespace bookstore::orders {
namespace {

constexpr StateTransition kTransitions[] = {
    {State::kReceived, State::kRejected},          {State::kReceived, State::kAwaitingPayment},
    {State::kAwaitingPayment, State::kSubmitting}, {State::kAwaitingPayment, State::kInReview},
    {State::kAwaitingPayment, State::kRejected},   {State::kInReview, State::kSubmitting},
    {State::kInReview, State::kRejected},          {State::kInReview, State::kCanceled},
    {State::kSubmitting, State::kAccepted},        {State::kAccepted, State::kExecuting},
    {State::kAccepted, State::kCanceled},          {State::kExecuting, State::kCompleted},
    {State::kExecuting, State::kFailed},           {State::kExecuting, State::kNeedsAttention},
    {State::kNeedsAttention, State::kExecuting},   {State::kNeedsAttention, State::kFailed},
};

constexpr std::string_view kTexts[kStateCount] = {
    "received",  "rejected", "in_review",       "submitting", "accepted",         "executing",
    "completed", "failed",   "needs_attention", "canceled",   "awaiting_payment",
};
static_assert(base::names_match<State>(kTexts));

constexpr size_t index_of(State state) {
  return static_cast<size_t>(state);
}

using Reach = std::array<std::array<bool, kStateCount>, kStateCount>;

// Computes the transitive closure of the transitions (Warshall 1962).
constexpr Reach closure() {
  Reach reach{};
  for (const StateTransition& transition : kTransitions)
    reach[index_of(transition.from)][index_of(transition.to)] = true;
  for (size_t via = 0; via < kStateCount; ++via) {
    for (size_t from = 0; from < kStateCount; ++from) {
      for (size_t to = 0; to < kStateCount; ++to) {
        if (reach[from][via] && reach[via][to]) reach[from][to] = true;
      }
    }
  }
  return reach;
}
constexpr Reach kReach = closure();

}  // namespace

std::span<const StateTransition> legal_transitions() {
  return kTransitions;
}

bool is_legal_transition(State from, State to) {
  for (const StateTransition& transition : kTransitions) {
    if (transition.from == from && transition.to == to) return true;
  }
  return false;
}

bool legal_path(State from, State to) {
  return kReach[index_of(from)][index_of(to)];
}

bool terminal(State state) {
  for (const StateTransition& transition : kTransitions) {
    if (transition.from == state) return false;
  }
  return true;
}

std::string_view to_text(State state) {
  BOOKSTORE_CHECK(index_of(state) < kStateCount, "state ", static_cast<int>(state));
  return kTexts[index_of(state)];
}

std::optional<State> state_from_text(std::string_view text) {
  for (const State state : kStates) {
    if (kTexts[index_of(state)] == text) return state;
  }
  return std::nullopt;
}

Projection classify_projection(const IndexedState& row, const IndexedState& transition) {
  if (transition.executor_index < row.executor_index) return Projection::kOlder;
  if (transition.executor_index == row.executor_index && transition.state == row.state) {
    return Projection::kDuplicate;
  }
  // Each log index produces one state, so a different state at the same index is a bug.
  if (transition.executor_index == row.executor_index) return Projection::kIllegal;
  // The submit path writes `accepted` with the Submit's index. The same state at a later index is
  // legal only if the table has a cycle back to it.
  return legal_path(row.state, transition.state) ? Projection::kApply : Projection::kIllegal;
}

std::span<const std::string> paths_text() {
  static const std::vector<std::string> kPaths = [] {
    std::vector<std::string> paths;
    for (const State from : kStates) {
      for (const State to : kStates) {
        if (!legal_path(from, to)) continue;
        paths.push_back(std::string(to_text(from)) + ">" + std::string(to_text(to)));
      }
    }
    return paths;
  }();
  return kPaths;
}

std::string mermaid() {
  std::string drawing = "stateDiagram-v2\n  [*] --> received\n";
  for (const StateTransition& transition : kTransitions) {
    drawing.append("  ")
        .append(to_text(transition.from))
        .append(" --> ")
        .append(to_text(transition.to));
    drawing.append("\n");
  }
  for (const State state : kStates) {
    if (terminal(state)) drawing.append("  ").append(to_text(state)).append(" --> [*]\n");
  }
  return drawing;
}

}  // namespace bookstore::orders
