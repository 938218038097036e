#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// The two services that take part in each order's two-phase commit.
enum class Participant : uint8_t { kInventory = 0, kPayment = 1 };
inline const char* name_of(Participant participant) {
  return participant == Participant::kInventory ? "inventory" : "payment";
}
enum class Call : uint8_t { kPrepare = 0, kCommit = 1, kAbort = 2 };

// The state of one order as reported by a participant (common.v1.ParticipantState on the wire).
enum class ParticipantState : uint8_t {
  kPrepared,
  // A no vote, such as out of stock or a declined card.
  kVotedNo,
  kCommitted,
  kAborted,
  kPending,  // The card provider has not responded yet, or a row is damaged; retry the call.
  // The call conflicts with the participant's record of the order.
  kProtocolViolation,
  // The call's fence (Raft term) is older than one the participant has seen.
  kStaleFence,
};

// A participant's result for one order. For Prepare, this is its vote.
struct ParticipantResult {
  ids::OrderId id;
  ParticipantState state = ParticipantState::kPending;
  std::string reason;
};

// One call to one participant for at most kBatchMax (32) orders.
struct BatchRequest {
  Participant participant = Participant::kInventory;
  Call call = Call::kPrepare;
  std::vector<ids::OrderId> ids;
  friend bool operator==(const BatchRequest&, const BatchRequest&) = default;
};

// Describes the next step of an executing order, for the admin API.
struct Progress {
  std::string waits_for;   // For example "payment prepare"; "the log" while an entry is in flight.
  bool in_flight = false;  // Whether the call is in flight.
  uint32_t tries = 0;      // Number of responses that required a retry.
  base::DurationMs next_try_in_ms = 0;
};

// The actions that the caller of TwoPhaseCommit::step() must perform. It must complete each request
// with exactly one call of on_results() or on_unavailable(), and append the proposals to the log in
// order.
struct CoordinatorActions {
  std::vector<BatchRequest> requests;
  std::vector<Command> proposals;
  // When to call step() again if nothing else happens. Empty if no timer is needed.
  std::optional<base::SteadyMs> wake_at_ms;
};

// The two-phase commit coordinator (docs/protocol.md E1 to E8), run by the Raft leader, which
// ensures that an order either takes both the stock and the money or neither. It performs no I/O:
// its actions are a function of the applied state, the participants' results and the time. It holds
// only volatile state (calls in flight and retry timers), so each new leader creates a new
// instance. Begin, Decide, Finish and Retire are log commands (state_machine/commands.h).
//
//   undecided:      hold stock → payment's vote → Decide COMMIT (or Decide ABORT on a no vote)
//   decided COMMIT: capture payment → consume stock → Finish
//   decided ABORT:  void authorisation → release stock (each if in the AbortScope) → Finish
//
// An unavailable participant pauses calls to it and the Begin of new orders. An order is marked as
// needing attention from an operator only on a protocol violation or a permanently
// declined capture, never because of an outage.
//
// Not thread-safe; owned by the node thread.
class TwoPhaseCommit {
 public:
  struct Config {
    // Maximum concurrent calls per method. An order is in at most one of them, and the orders that
    // wait form the next call. Inventory gets fewer, because calls for the same book commit one
    // after the other, so that on a slow disk each further call delays the rest.
    size_t payment_calls_in_flight_max = 4;
    size_t inventory_calls_in_flight_max = 2;
    // Bounds of the backoff between retries. The number of retries is unlimited.
    base::DurationMs retry_min_ms = 100;
    base::DurationMs retry_max_ms = 5'000;
  };
  explicit TwoPhaseCommit(Config config) : config_(config) {}

  // Returns the actions that are due. Call it after entries were applied, after a call completed,
  // and at `wake_at_ms`.
  CoordinatorActions step(const OrderStateMachine& state_machine, base::SteadyMs now_ms);

  // Must be called for every entry that the state machine has applied.
  void on_applied(const Command& command);
  // Handles the response to `request`. Orders that are missing from `results` are retried.
  void on_results(const OrderStateMachine& state_machine, const BatchRequest& request,
                  const std::vector<ParticipantResult>& results, base::SteadyMs now_ms);
  // Handles a call whose outcome is unknown: unavailable, timed out, or rejected by the breaker.
  void on_unavailable(const BatchRequest& request, base::SteadyMs now_ms);
  // Records that the final states of `orders` are durable in PostgreSQL. The next step() proposes
  // their Retire, which drops their details from the state machine.
  void on_projected(const std::vector<RetiredOrder>& orders);

  // Returns true if the last call to `participant` failed. Until a call succeeds, only one probe
  // call at a time is sent.
  bool paused(Participant participant) const { return call_state(participant).failures > 0; }
  // Returns nullopt if the order is not executing.
  std::optional<Progress> progress(const ids::OrderId& id, base::SteadyMs now_ms) const;
  // Returns true once a participant has reported a stale fence, which means that a newer leader
  // exists. From then on step() returns no actions.
  bool fenced_off() const { return fenced_off_; }

  // Serialises the state that determines future actions, except timers and retry counts. Once all
  // timers have expired, coordinators with equal fingerprints act identically on equal state
  // machines.
  std::string fingerprint() const;

 private:
  // The next step of an executing order. kProposed waits for a proposed entry to be applied.
  enum class Stage : uint8_t { kHold, kAuthorise, kCapture, kConsume, kVoid, kRelease, kProposed };

  // Volatile state of one executing order.
  struct Execution {
    Stage stage = Stage::kHold;
    Decision decision = Decision::kNone;  // The decision that `stage` was derived from.
    bool in_flight = false;
    base::SteadyMs next_try_ms = 0;
    uint32_t tries = 0;  // Retries in the current stage.
  };

  // Calls in flight to one participant, and its backoff.
  struct CallState {
    std::array<size_t, 3> in_flight{};  // Indexed by Call.
    uint32_t failures = 0;              // Consecutive failed calls.
    base::SteadyMs resume_at_ms = 0;
  };

  static std::optional<Stage> first_stage(const Order& order);
  static BatchRequest request_for(Stage stage);
  void sync_with(const OrderStateMachine& state_machine);
  void begin(const OrderStateMachine& state_machine, base::SteadyMs now_ms,
             CoordinatorActions& actions);
  void dispatch_stage(Stage stage, base::SteadyMs now_ms, CoordinatorActions& actions);
  void retire(CoordinatorActions& actions);
  std::optional<base::SteadyMs> next_wake(const OrderStateMachine& state_machine,
                                          base::SteadyMs now_ms) const;

  void on_result(const Order& order, Execution& execution, const ParticipantResult& result,
                 base::SteadyMs now_ms);
  void on_prepare(const Order& order, Execution& execution, const ParticipantResult& result,
                  base::SteadyMs now_ms);
  void on_commit(const Order& order, Execution& execution, const ParticipantResult& result,
                 base::SteadyMs now_ms);
  void on_abort(const Order& order, Execution& execution, const ParticipantResult& result,
                base::SteadyMs now_ms);
  static void advance(Execution& execution, Stage stage);
  void propose(Execution& execution, Command command);
  void decide_abort(const Order& order, Execution& execution, AbortScope scope, std::string reason);
  void mark_needs_attention(const Order& order, Execution& execution, AttentionKind kind,
                            const ParticipantResult& result);
  void schedule_retry(Execution& execution, base::SteadyMs now_ms) const;
  base::DurationMs backoff_ms(uint32_t tries) const;
  bool may_send(const BatchRequest& request, base::SteadyMs now_ms) const;
  CallState& call_state(Participant participant) {
    return call_states_[static_cast<size_t>(participant)];
  }
  const CallState& call_state(Participant participant) const {
    return call_states_[static_cast<size_t>(participant)];
  }

  const Config config_;
  std::map<ids::OrderId, Execution> executions_;  // Exactly the executing orders after sync_with().
  std::array<CallState, 2> call_states_;
  std::vector<Command> proposals_;                  // Returned by the next step().
  std::map<ids::OrderId, base::WallMs> to_retire_;  // Maps to RetiredOrder::accept_before_ms.
  bool begin_proposed_ = false;                     // At most one Begin is in flight.
  bool fenced_off_ = false;
};

}  // namespace bookstore::order_executor
