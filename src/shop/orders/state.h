#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

// The order state machine. The orchestrator moves an order up to `submitting`. The executor, a Raft
// cluster, then runs a two-phase commit with inventory and payment, and copies ("projects") each
// state from its log to the order's database row. The transition table is the single source for
// both, for the SQL (through paths_text()) and for the diagram in docs/ARCHITECTURE.md (through
// mermaid()).
namespace bookstore::orders {

enum class State : uint8_t {
  kReceived,        // Stored and priced; validation is in progress.
  kRejected,        // Terminal. Never executed; see the order's reason.
  kInReview,        // Waiting for manual review; not charged.
  kSubmitting,      // Validated; the executor may or may not have the order.
  kAccepted,        // In the executor's log; will be executed exactly once.
  kExecuting,       // Two-phase commit has started.
  kCompleted,       // Terminal. Payment captured and stock consumed.
  kFailed,          // Terminal. Nothing charged and stock released.
  kNeedsAttention,  // An operator must retry or abort the order; see its reason.
  kCanceled,        // Terminal. Canceled before execution started.
  // Validated; the card is being authorised. Last, because executor snapshots store these numbers.
  kAwaitingPayment,
};
inline constexpr size_t kStateCount = 11;

inline constexpr std::array<State, kStateCount> kStates = {
    State::kReceived,       State::kRejected,  State::kInReview,       State::kSubmitting,
    State::kAccepted,       State::kExecuting, State::kCompleted,      State::kFailed,
    State::kNeedsAttention, State::kCanceled,  State::kAwaitingPayment};

struct StateTransition {
  State from;
  State to;
  friend bool operator==(const StateTransition&, const StateTransition&) = default;
};

// Returns every legal single transition, in lifecycle order.
std::span<const StateTransition> legal_transitions();
bool is_legal_transition(State from, State to);

// Returns true if one or more legal transitions lead from `from` to `to`. Only executing and
// needs_attention have a path to themselves.
bool legal_path(State from, State to);

// Returns true if no transition leaves `state`.
bool terminal(State state);

// Returns the name used in the database, JSON and docs, e.g. "in_review".
std::string_view to_text(State state);
std::optional<State> state_from_text(std::string_view text);

// The effect on a row of projecting an executor state and its log index. An older index never
// overwrites a newer one and a terminal state is never left. Intermediate states may be skipped if
// a sequence of legal transitions leads to the new state.
enum class Projection {
  kApply,      // The row takes the new state and index.
  kDuplicate,  // The row already has this index and state.
  kOlder,      // The row has a newer index.
  kIllegal,    // No legal path. The transition is rejected and counted.
};
// A state and the index of the executor's log entry that produced it.
struct IndexedState {
  State state;
  uint64_t executor_index = 0;  // 0: the row was never projected.
};
Projection classify_projection(const IndexedState& row, const IndexedState& transition);

// Returns "from>to" (e.g. "submitting>accepted") for every pair of states with a path, for use in
// SQL.
std::span<const std::string> paths_text();

// Returns the table as a Mermaid stateDiagram-v2, exactly as shown in docs/architecture.md.
std::string mermaid();

}  // namespace bookstore::orders
