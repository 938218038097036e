#include "orders/key_decision.h"

#include <map>
#include <vector>

#include "gtest/gtest.h"
#include "orders/order.h"

namespace bookstore::orders {
namespace {

using Action = KeyAction;

TEST(KeyDecision, UnusedKeyIsNew) {
  EXPECT_EQ(decide_key(std::nullopt).action, Action::kNew);
}

TEST(KeyDecision, LostChargeBlocksKeyUnlessItsOrderIsAPurchase) {
  for (const State state : kStates) {
    const bool lost = state == State::kReceived || state == State::kRejected ||
                      state == State::kFailed || state == State::kCanceled;
    const FoundKey found{.state = state, .lost_charge = true};
    EXPECT_EQ(decide_key(found).action == Action::kLost, lost) << to_text(state);
    EXPECT_EQ(key_status(found) == KeyStatus::kLost, lost) << to_text(state);
  }
}

// Compares every combination of record fields with a hand-written table.
TEST(KeyDecision, MatchesDecisionTable) {
  struct Expected {
    Action same_running, same_expired, other_running, other_expired;
  };
  const Expected bought = {Action::kReplay, Action::kReplay, Action::kReused, Action::kReused};
  const Expected rejected = {Action::kTryAgain, Action::kTryAgain, Action::kTryAgain,
                             Action::kTryAgain};
  const std::map<State, Expected> table = {
      {State::kReceived,
       {Action::kInProgress, Action::kRetake, Action::kInProgress, Action::kSupersede}},
      {State::kSubmitting, bought},
      {State::kRejected, rejected},
      {State::kFailed, rejected},
      {State::kAwaitingPayment,
       {Action::kReplay, Action::kReplay, Action::kPaymentInProgress, Action::kPaymentInProgress}},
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
          Action want = same
                            ? (lease_left_ms > 0 ? expected.same_running : expected.same_expired)
                            : (lease_left_ms > 0 ? expected.other_running : expected.other_expired);
          EXPECT_EQ(decide_key(found).action, want)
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
    EXPECT_EQ(decide_key(found).action, Action::kReplay);
    found.ended_ago_ms = kRejectionReplayMs;
    EXPECT_EQ(decide_key(found).action, Action::kTryAgain);
    found.ended_ago_ms = -3'600'000;
    EXPECT_EQ(decide_key(found).action, Action::kTryAgain) << "the clock went back by an hour";
    found.ended_ago_ms = 300;
    found.rejected_security_code = true;
    EXPECT_EQ(decide_key(found).action, Action::kTryAgain) << "the CVC may have changed";
    found.rejected_security_code = false;
    found.same_request = false;
    EXPECT_EQ(decide_key(found).action, Action::kTryAgain) << "a corrected request is not replayed";
  }
}

TEST(KeyDecision, OnlyBusinessRejectionsCountTowardLimit) {
  FoundKey found{false, State::kRejected, "card_invalid", false, 0, 60'000};
  for (int32_t rejections = 0; rejections + 1 < kRejectionsMax; ++rejections) {
    found.rejections = rejections;
    const KeyDecision decision = decide_key(found);
    ASSERT_EQ(decision.action, Action::kTryAgain);
    EXPECT_EQ(decision.rejections, rejections + 1);
  }
  found.rejections = kRejectionsMax - 1;
  EXPECT_EQ(decide_key(found).action, Action::kTooManyTries);
  for (const std::string_view reason : {kReasonUnavailable, kReasonAbandoned, kReasonSuperseded}) {
    found.reason = reason;
    for (const bool same : {false, true}) {
      found.same_request = same;
      found.ended_ago_ms = 1;
      EXPECT_EQ(decide_key(found).action, Action::kTryAgain) << reason;
      EXPECT_EQ(decide_key(found).rejections, kRejectionsMax - 1) << reason << " must not count";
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
  EXPECT_EQ(key_status(std::nullopt), KeyStatus::kNoPurchase);
  for (const State state : kStates) {
    const FoundKey found{false, state, "card_declined", false, 100, 0};
    const KeyStatus want = state == State::kReceived   ? KeyStatus::kInProgress
                           : state == State::kRejected ? KeyStatus::kRejected
                                                       : KeyStatus::kOrder;
    EXPECT_EQ(key_status(found), want) << to_text(state);
  }
  EXPECT_EQ(key_status(FoundKey{false, State::kReceived, "", false, 0}), KeyStatus::kNoPurchase);
  EXPECT_EQ(key_status(FoundKey{false, State::kSubmitting, "", true, 0}), KeyStatus::kOrder);
  EXPECT_EQ(key_status(FoundKey{false, State::kRejected, "review_declined", true, 0}),
            KeyStatus::kOrder);
  EXPECT_EQ(key_status(FoundKey{false, State::kRejected, std::string(kReasonAbandoned), false, 0}),
            KeyStatus::kNoPurchase);
}

}  // namespace
}  // namespace bookstore::orders
