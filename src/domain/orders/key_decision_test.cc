#include "orders/key_decision.h"

#include <map>
#include <vector>

#include "gtest/gtest.h"
#include "orders/order.h"

namespace bookstore::orders {
namespace {

using Verdict = KeyVerdict;

TEST(KeyDecision, UnusedKeyIsNew) {
  EXPECT_EQ(decide_key(std::nullopt).verdict, Verdict::kNew);
}

// Compares every combination of record fields with a hand-written table.
TEST(KeyDecision, MatchesDecisionTable) {
  struct Expected {
    Verdict same_running, same_lapsed, other_running, other_lapsed;
  };
  const Expected bought = {Verdict::kReplay, Verdict::kReplay, Verdict::kReused, Verdict::kReused};
  const Expected refused = {Verdict::kTryAgain, Verdict::kTryAgain, Verdict::kTryAgain,
                            Verdict::kTryAgain};
  const std::map<State, Expected> table = {
      {State::kReceived,
       {Verdict::kInProgress, Verdict::kRetake, Verdict::kInProgress, Verdict::kSupersede}},
      {State::kSubmitting,
       {Verdict::kAskExecutor, Verdict::kAskExecutor, Verdict::kInProgress, Verdict::kInProgress}},
      {State::kRejected, refused},
      {State::kFailed, refused},
      {State::kInReview, bought},
      {State::kAccepted, bought},
      {State::kExecuting, bought},
      {State::kCompleted, bought},
      {State::kNeedsAttention, bought},
      {State::kCanceled, bought},
  };
  ASSERT_EQ(table.size(), kStateCount);
  for (const auto& [state, expected] : table) {
    for (const bool same : {false, true}) {
      for (const bool reviewed : {false, true}) {
        for (const base::DurationMs lease_left_ms : {0, 1, 4'999}) {
          const FoundKey found{same, state, "order_declined", reviewed, lease_left_ms, 60'000};
          Verdict want = same
                             ? (lease_left_ms > 0 ? expected.same_running : expected.same_lapsed)
                             : (lease_left_ms > 0 ? expected.other_running : expected.other_lapsed);
          if (state == State::kSubmitting && reviewed) {
            want = same ? Verdict::kReplay : Verdict::kReused;
          }
          EXPECT_EQ(decide_key(found).verdict, want)
              << to_text(state) << " same=" << same << " reviewed=" << reviewed
              << " lease=" << lease_left_ms;
        }
      }
    }
  }
}

TEST(KeyDecision, RejectionIsReplayedBrieflyThenRetried) {
  for (const State state : {State::kRejected, State::kFailed}) {
    FoundKey found{true, state, "card_declined", false, 0, 300};
    EXPECT_EQ(decide_key(found).verdict, Verdict::kReplay);
    found.ended_ago_ms = kRefusalReplayedMs;
    EXPECT_EQ(decide_key(found).verdict, Verdict::kTryAgain);
    found.ended_ago_ms = -3'600'000;
    EXPECT_EQ(decide_key(found).verdict, Verdict::kTryAgain) << "the clock went back by an hour";
    found.ended_ago_ms = 300;
    found.names_security_code = true;
    EXPECT_EQ(decide_key(found).verdict, Verdict::kTryAgain) << "the CVC may have changed";
    found.names_security_code = false;
    found.same_form = false;
    EXPECT_EQ(decide_key(found).verdict, Verdict::kTryAgain) << "a corrected request is not replayed";
  }
}

TEST(KeyDecision, OnlyBusinessRejectionsCountTowardLimit) {
  FoundKey found{false, State::kRejected, "card_invalid", false, 0, 60'000};
  for (int32_t refusals = 0; refusals + 1 < kRefusalsMax; ++refusals) {
    found.refusals = refusals;
    const KeyDecision decision = decide_key(found);
    ASSERT_EQ(decision.verdict, Verdict::kTryAgain);
    EXPECT_EQ(decision.refusals, refusals + 1);
  }
  found.refusals = kRefusalsMax - 1;
  EXPECT_EQ(decide_key(found).verdict, Verdict::kTooManyTries);
  for (const std::string_view reason : {kReasonUnavailable, kReasonNoLeader, kReasonQueueFull,
                                        kReasonExpired, kReasonAbandoned, kReasonSuperseded}) {
    found.reason = reason;
    for (const bool same : {false, true}) {
      found.same_form = same;
      found.ended_ago_ms = 1;
      EXPECT_EQ(decide_key(found).verdict, Verdict::kTryAgain) << reason;
      EXPECT_EQ(decide_key(found).refusals, kRefusalsMax - 1) << reason << " must not count";
    }
  }
}

TEST(KeyDecision, RetryAfterIsCappedByRemainingLease) {
  FoundKey found{true, State::kReceived, "", false, 3'210};
  EXPECT_EQ(decide_key(found).retry_after_ms, 1'000) << "a live attempt finishes by then";
  found.lease_left_ms = 321;
  EXPECT_EQ(decide_key(found).retry_after_ms, 321);
}

TEST(KeyStatus, ReportsNoPurchaseOnlyWhenCertain) {
  EXPECT_EQ(report_key(std::nullopt), KeyReport::kNothing);
  for (const State state : kStates) {
    const FoundKey found{false, state, "card_declined", false, 100, 0};
    const KeyReport want = state == State::kReceived || state == State::kSubmitting
                               ? KeyReport::kInProgress
                           : state == State::kRejected ? KeyReport::kRefused
                                                       : KeyReport::kOrder;
    EXPECT_EQ(report_key(found), want) << to_text(state);
  }
  EXPECT_EQ(report_key(FoundKey{false, State::kReceived, "", false, 0}), KeyReport::kNothing);
  EXPECT_EQ(report_key(FoundKey{false, State::kSubmitting, "", false, 0}), KeyReport::kInProgress)
      << "lease recovery will resubmit it";
  EXPECT_EQ(report_key(FoundKey{false, State::kSubmitting, "", true, 0}), KeyReport::kOrder);
  EXPECT_EQ(report_key(FoundKey{false, State::kRejected, "review_declined", true, 0}),
            KeyReport::kOrder);
  EXPECT_EQ(report_key(FoundKey{false, State::kRejected, std::string(kReasonExpired), false, 0}),
            KeyReport::kNothing);
}

TEST(KeyDecision, SubmittingOrderDependsOnExecutorLookup) {
  using Says = ExecutorSays;
  using Then = SubmittingVerdict;
  struct Case {
    Says says;
    base::DurationMs lease_left_ms;
    Then then;
  };
  for (const Case& c : std::vector<Case>{
           {Says::kKnown, 100, Then::kReplay},
           {Says::kKnown, 0, Then::kReplay},
           {Says::kUnknown, 100, Then::kInProgress},
           {Says::kUnknown, 0, Then::kTakeOver},
           {Says::kUnreachable, 100, Then::kOutcomeUnknown},
           {Says::kUnreachable, 0, Then::kOutcomeUnknown},
       }) {
    EXPECT_EQ(decide_submitting(c.says, c.lease_left_ms), c.then)
        << static_cast<int>(c.says) << " with " << c.lease_left_ms << " ms";
  }
}

TEST(OrderTotal, SumsLinesAndDetectsOverflow) {
  const std::vector<Line> lines = {{"a", "A", 2, 1299}, {"b", "B", 1, 50}};
  EXPECT_EQ(total_of(lines, "EUR"), (base::Money{"EUR", 2648}));
  EXPECT_EQ(total_of({{"a", "A", 99, INT64_MAX / 2}}, "EUR"), std::nullopt);
}

}  // namespace
}  // namespace bookstore::orders
