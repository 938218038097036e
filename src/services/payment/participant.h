#pragma once

#include <optional>
#include <string_view>

#include "participant/result.h"

namespace bookstore::payment {

// The state machine of an order at the payment service, which is a participant in the order's
// two-phase commit: Prepare votes yes if the amount is authorised, Commit
// captures it and Abort voids the authorisation. Performs no I/O.

// State of an order's row. kNone means that there is no row, and kVotedNo is a vote to abort. In
// kPreparing, kCommitting and kAborting, the order waits for the provider. kCaptureDeclined means
// that the provider declined the capture; only Abort leaves that state.
enum class State {
  kNone,
  kPreparing,
  kPrepared,
  kVotedNo,
  kCommitting,
  kCommitted,
  kCaptureDeclined,
  kAborting,
  kAborted
};
using participant::name_of;
using participant::Phase;
using participant::ResultCode;
// The provider calls that an order needs next. kCancelAndVoid cancels the intent, which
// also voids its authorisation. Only Authorise (intents/intent_calls.h) uses kAuthorise.
enum class ProviderAction { kNone, kAuthorise, kCapture, kCancelAndVoid };

// Outcome of one provider step, as stored in the table payment.ledger. kClosed means that the
// intent was canceled, and kNotNeeded that there was nothing to void. kAmountMismatch
// means that the provider approved a different amount than requested; it never counts as an
// approval.
enum class Outcome { kUnknown, kApproved, kDeclined, kClosed, kNotNeeded, kAmountMismatch };

// The ledger outcomes of one order, by step.
struct StepOutcomes {
  Outcome authorise = Outcome::kUnknown;
  Outcome capture = Outcome::kUnknown;
  Outcome cancel = Outcome::kUnknown;  // kClosed once the intent is canceled.
  Outcome void_ = Outcome::kUnknown;   // kNotNeeded if nothing was authorised.
};

// Inputs of decide() that are derived from the request, the order's row and the
// ledger.
struct DecisionContext {
  // False if the request's amount or token differs from the one in the order's row.
  bool same_payment = true;
  StepOutcomes outcomes = {};
};

struct Decision {
  ResultCode code;  // kPending if and only if `action` is not kNone.
  State next;
  ProviderAction action = ProviderAction::kNone;
  // Set for a vote to abort without a provider call, and for a protocol violation.
  std::string_view reason = {};
  State resolved = State::kNone;  // State after apply_outcomes(), before the request is applied.
};

// Returns the result, next state and provider action of `phase` for an order in `state`. First
// applies the ledger outcomes (see apply_outcomes()), then the request:
//
//   Prepare: none → voted_no; preparing → aborting
//   Commit:  prepared → committing
//   Abort:   preparing, prepared, capture_declined → aborting; none → aborted
//
// A repeated request returns the same result. Abort of an order that voted no returns kAborted, but
// its row is unchanged. The result is kProtocolViolation if the request is impossible in the
// order's state, or if the provider did something that no retry can repair: it
// captured a different amount, or declined a capture.
Decision decide(State state, Phase phase, const DecisionContext& context = {});

// Returns the state that follows from the provider's outcomes. Other states, and states whose
// outcome is still unknown, are returned unchanged.
//
//   committing → committed | capture_declined
//   aborting   → aborted
State apply_outcomes(State state, const StepOutcomes& outcomes);

// Convert between values and their names in the database. The parse functions return nullopt for an
// unknown name.
std::string_view name_of(State state);
std::string_view name_of(Outcome outcome);
std::optional<State> parse_state(std::string_view name);
std::optional<Outcome> parse_outcome(std::string_view name);

}  // namespace bookstore::payment
