#include "payment/participant.h"

#include <gtest/gtest.h>

#include <set>

namespace bookstore::payment {
namespace {

constexpr State kStates[] = {
    State::kNone,       State::kPreparing, State::kPrepared,        State::kVotedNo,
    State::kCommitting, State::kCommitted, State::kCaptureDeclined, State::kAborting,
    State::kAborted};
constexpr Phase kPhases[] = {Phase::kPrepare, Phase::kCommit, Phase::kAbort};
constexpr Outcome kOutcomes[] = {Outcome::kUnknown, Outcome::kApproved,  Outcome::kDeclined,
                                 Outcome::kClosed,  Outcome::kNotNeeded, Outcome::kAmountMismatch};

// Calls `check` for every combination of state, phase and same_payment.
template <class Check>
void for_each_call(Check check) {
  for (const State state : kStates) {
    for (const Phase phase : kPhases) {
      for (const bool same : {true, false}) check(state, phase, decide(state, phase, {same}));
    }
  }
}

std::vector<StepOutcomes> all_outcomes() {
  std::vector<StepOutcomes> all;
  for (const Outcome authorise : kOutcomes) {
    for (const Outcome capture : kOutcomes) {
      for (const Outcome cancel : kOutcomes) {
        for (const Outcome voiding : kOutcomes)
          all.push_back({authorise, capture, cancel, voiding});
      }
    }
  }
  return all;
}

TEST(PaymentParticipant, ResultIsPendingExactlyWhenProviderActionIsNeeded) {
  for_each_call([](State, Phase, const Decision& decision) {
    EXPECT_EQ(decision.code == ResultCode::kPending, decision.action != ProviderAction::kNone);
  });
}

TEST(PaymentParticipant, TerminalStatesNeverChange) {
  for (const State end : {State::kVotedNo, State::kCommitted, State::kAborted}) {
    for_each_call([&](State state, Phase, const Decision& decision) {
      EXPECT_TRUE(state != end || decision.next == end);
    });
    for (const StepOutcomes& outcomes : all_outcomes())
      EXPECT_EQ(apply_outcomes(end, outcomes), end);
  }
}

TEST(PaymentParticipant, ProtocolViolationKeepsState) {
  for_each_call([](State state, Phase, const Decision& decision) {
    if (decision.code != ResultCode::kProtocolViolation) return;
    EXPECT_EQ(decision.next, state);
    EXPECT_FALSE(decision.reason.empty());
  });
}

TEST(PaymentParticipant, CaptureAndVoidAreMutuallyExclusive) {
  // Once a capture may have been sent, Abort is a protocol violation unless the capture is
  // declined. Once a void may have been sent, Commit is a protocol violation.
  for (const State state : {State::kCommitting, State::kCommitted}) {
    EXPECT_EQ(decide(state, Phase::kAbort).code, ResultCode::kProtocolViolation);
  }
  for (const State state : {State::kAborting, State::kAborted, State::kVotedNo, State::kNone,
                            State::kPreparing, State::kCaptureDeclined}) {
    EXPECT_EQ(decide(state, Phase::kCommit).code, ResultCode::kProtocolViolation);
  }
  EXPECT_EQ(decide(State::kCaptureDeclined, Phase::kAbort).action, ProviderAction::kCancelAndVoid);
}

TEST(PaymentParticipant, CommitWithDifferentAmountIsProtocolViolation) {
  for (const State state : {State::kPrepared, State::kCommitting, State::kCommitted}) {
    const Decision decision = decide(state, Phase::kCommit, {.same_payment = false});
    EXPECT_EQ(decision.code, ResultCode::kProtocolViolation);
    EXPECT_EQ(decision.reason, "amount_differs");
    EXPECT_EQ(decision.next, state);
  }
}

TEST(PaymentParticipant, UnexpectedProviderOutcomeIsProtocolViolation) {
  // A capture of the wrong amount can be neither committed nor aborted; it needs an operator.
  for (const Phase phase : {Phase::kCommit, Phase::kAbort}) {
    EXPECT_EQ(
        decide(State::kCommitting, phase, {.outcomes = {.capture = Outcome::kAmountMismatch}}).code,
        ResultCode::kProtocolViolation);
  }
}

TEST(PaymentParticipant, RepeatedRequestReturnsSameDecision) {
  for_each_call([](State state, Phase phase, const Decision& first) {
    if (first.next == State::kNone || first.code == ResultCode::kProtocolViolation) return;
    const Decision second = decide(first.next, phase);
    EXPECT_EQ(second.code, first.code) << name_of(state);
    EXPECT_EQ(second.next, first.next) << name_of(state);
    EXPECT_EQ(second.action, first.action) << name_of(state);
  });
}

TEST(PaymentParticipant, AbortCompletesOnlyAfterKeyIsClosedAndAuthorisationVoided) {
  for (const StepOutcomes& outcomes : all_outcomes()) {
    const bool still_authorised =
        outcomes.void_ != Outcome::kApproved && outcomes.void_ != Outcome::kNotNeeded;
    const bool done = outcomes.cancel == Outcome::kClosed && !still_authorised;
    EXPECT_EQ(apply_outcomes(State::kAborting, outcomes) == State::kAborted, done);
  }
}

TEST(PaymentParticipant, ProducesExactlyTheLegalTransitions) {
  // A call applies the outcomes and the request in one write, so a row can skip a state.
  std::set<std::pair<std::string_view, std::string_view>> transitions;
  for (const State state : kStates) {
    for (const StepOutcomes& outcomes : all_outcomes()) {
      const State resolved = apply_outcomes(state, outcomes);
      if (resolved != state) transitions.emplace(name_of(state), name_of(resolved));
      for (const Phase phase : kPhases) {
        const Decision decision = decide(state, phase, {.outcomes = outcomes});
        EXPECT_EQ(decision.resolved, resolved);
        const State next = decision.next;
        if (next != state && state != State::kNone)
          transitions.emplace(name_of(state), name_of(next));
      }
    }
  }
  const std::set<std::pair<std::string_view, std::string_view>> expected = {
      {"preparing", "aborting"},          {"prepared", "committing"},
      {"prepared", "aborting"},           {"committing", "committed"},
      {"committing", "capture_declined"}, {"committing", "aborting"},
      {"capture_declined", "aborting"},   {"aborting", "aborted"}};
  EXPECT_EQ(transitions, expected);
}

TEST(PaymentParticipant, NamesRoundTrip) {
  for (const State state : kStates) EXPECT_EQ(parse_state(name_of(state)), state);
  for (const Outcome outcome : kOutcomes) EXPECT_EQ(parse_outcome(name_of(outcome)), outcome);
  EXPECT_EQ(parse_state("paid"), std::nullopt);
}

}  // namespace
}  // namespace bookstore::payment
