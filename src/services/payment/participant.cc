#include "payment/participant.h"

#include <array>

#include "base/check.h"
#include "base/enum_names.h"

namespace bookstore::payment {
namespace {

constexpr std::array<std::string_view, 9> kStateNames = {
    "none",      "preparing",        "prepared", "voted_no", "committing",
    "committed", "capture_declined", "aborting", "aborted"};
static_assert(base::names_match<State>(kStateNames));
constexpr std::array<std::string_view, 6> kOutcomeNames = {"unknown", "approved",   "declined",
                                                           "closed",  "not_needed", "differs"};
static_assert(base::names_match<Outcome>(kOutcomeNames, {Outcome::kAmountMismatch}));

template <class Enum, size_t N>
std::optional<Enum> find_name(const std::array<std::string_view, N>& names, std::string_view name) {
  for (size_t i = 0; i < N; ++i) {
    if (names[i] == name) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

Decision protocol_violation(State state, std::string_view reason) {
  return {ResultCode::kProtocolViolation, state, ProviderAction::kNone, reason};
}

Decision prepare(State state, const DecisionContext& context) {
  if (!context.same_payment) return protocol_violation(state, "amount_differs");
  switch (state) {
    // Only a restore leaves these two states, and no shopper is present to complete a challenge.
    case State::kNone:
      return {ResultCode::kVotedNo, State::kVotedNo, ProviderAction::kNone, "unknown_token"};
    case State::kPreparing:
      return {ResultCode::kAborted, State::kAborting};
    case State::kPrepared:
    case State::kCommitting:
    case State::kCaptureDeclined:
      return {ResultCode::kPrepared, state};
    case State::kVotedNo:
      return {ResultCode::kVotedNo, state};
    case State::kCommitted:
      return {ResultCode::kCommitted, state};
    case State::kAborting:
    case State::kAborted:
      return {ResultCode::kAborted, state};
  }
  BOOKSTORE_CHECK(false, "invalid payment state");
}

Decision commit(State state, const DecisionContext& context) {
  switch (state) {
    case State::kNone:
      return protocol_violation(state, "unknown_order");
    case State::kPreparing:
      return protocol_violation(state, "not_prepared");
    case State::kVotedNo:
      return protocol_violation(state, "was_refused");
    case State::kAborting:
    case State::kAborted:
      return protocol_violation(state, "was_aborted");
    case State::kCaptureDeclined:
      return protocol_violation(state, "capture_declined");
    case State::kPrepared:
    case State::kCommitting:
    case State::kCommitted:
      break;
  }
  if (!context.same_payment) return protocol_violation(state, "amount_differs");
  if (state == State::kCommitted) return {ResultCode::kCommitted, state};
  if (state == State::kCommitting && context.outcomes.capture == Outcome::kAmountMismatch)
    return protocol_violation(state, "capture_differs");
  return {ResultCode::kPending, State::kCommitting, ProviderAction::kCapture};
}

Decision abort(State state) {
  switch (state) {
    case State::kNone:
      return {ResultCode::kAborted, State::kAborted};
    case State::kPreparing:
    case State::kPrepared:
    case State::kCaptureDeclined:
    case State::kAborting:
      return {ResultCode::kPending, State::kAborting, ProviderAction::kCancelAndVoid};
    case State::kVotedNo:
    case State::kAborted:
      return {ResultCode::kAborted, state};
    case State::kCommitting:
    case State::kCommitted:
      return protocol_violation(state, "was_committed");
  }
  BOOKSTORE_CHECK(false, "invalid payment state");
}

Decision decide_request(State state, Phase phase, const DecisionContext& context) {
  switch (phase) {
    case Phase::kPrepare:
      return prepare(state, context);
    case Phase::kCommit:
      return commit(state, context);
    case Phase::kAbort:
      return abort(state);
  }
  BOOKSTORE_CHECK(false, "invalid two-phase commit phase");
}

}  // namespace

Decision decide(State state, Phase phase, const DecisionContext& context) {
  const State resolved = apply_outcomes(state, context.outcomes);
  Decision decision = decide_request(resolved, phase, context);
  decision.resolved = resolved;
  return decision;
}

State apply_outcomes(State state, const StepOutcomes& outcomes) {
  if (state == State::kCommitting && outcomes.capture == Outcome::kApproved)
    return State::kCommitted;
  if (state == State::kCommitting && outcomes.capture == Outcome::kDeclined) {
    return State::kCaptureDeclined;
  }
  const bool released =
      outcomes.void_ == Outcome::kApproved || outcomes.void_ == Outcome::kNotNeeded;
  if (state == State::kAborting && outcomes.cancel == Outcome::kClosed && released) {
    return State::kAborted;
  }
  return state;
}

std::string_view name_of(State state) {
  return kStateNames[static_cast<size_t>(state)];
}
std::string_view name_of(Outcome outcome) {
  return kOutcomeNames[static_cast<size_t>(outcome)];
}
std::optional<State> parse_state(std::string_view name) {
  return find_name<State>(kStateNames, name);
}
std::optional<Outcome> parse_outcome(std::string_view name) {
  return find_name<Outcome>(kOutcomeNames, name);
}

}  // namespace bookstore::payment
