#include "checkers/order_lifecycle.h"

#include <gtest/gtest.h>

namespace bookstore::checkers {
namespace {

using InitResult = OrderLifecycle::InitResult;
using SealResult = OrderLifecycle::SealResult;
using ClearResult = OrderLifecycle::ClearResult;
using BeginResult = OrderLifecycle::BeginResult;

class OrderLifecycleTest : public ::testing::Test {
 protected:
  void init(Epoch epoch) {
    ASSERT_EQ(lifecycle_.init(epoch, now()), InitResult::kCreated);
    history_.local("recv Init");
    lifecycle_.end(epoch);
  }
  static OrderLifecycle::InitTimes now() { return {1'000, 1'000, 0, 60'000}; }
  SealResult seal(uint32_t attempt) { return lifecycle_.seal(attempt, {}, &history_); }
  ClearResult clear(uint32_t attempt, const causality::VectorClock& final) {
    return lifecycle_.clear(attempt, final, &history_);
  }

  OrderLifecycle lifecycle_;
  causality::History history_{"fraud"};
};

TEST_F(OrderLifecycleTest, TransitionsFromActiveToSealedToTombstone) {
  init({1, 0});
  ASSERT_EQ(lifecycle_.begin({1, 0}), BeginResult::kBegun);
  lifecycle_.end({1, 0});
  ASSERT_EQ(seal(1), SealResult::kSealed);
  EXPECT_EQ(lifecycle_.begin({1, 0}), BeginResult::kSealed);
  ASSERT_EQ(clear(1, history_.clock()), ClearResult::kCleared);
  EXPECT_EQ(lifecycle_.begin({1, 0}), BeginResult::kCleared);
  EXPECT_EQ(lifecycle_.init({1, 7}, now()), InitResult::kStaleEpoch)
      << "a cleared attempt cannot be restarted";
}

TEST_F(OrderLifecycleTest, SealWaitsForRunningCallsAndRejectsNewOnes) {
  init({1, 0});
  ASSERT_EQ(lifecycle_.begin({1, 0}), BeginResult::kBegun);
  EXPECT_EQ(seal(1), SealResult::kBusy);
  EXPECT_EQ(lifecycle_.begin({1, 0}), BeginResult::kSealed);
  lifecycle_.end({1, 0});
  EXPECT_EQ(seal(1), SealResult::kSealed);
}

TEST_F(OrderLifecycleTest, RepeatedSealDoesNotTick) {
  init({1, 0});
  ASSERT_EQ(seal(1), SealResult::kSealed);
  const causality::VectorClock before = history_.clock();
  ASSERT_EQ(seal(1), SealResult::kSealed);
  EXPECT_EQ(history_.clock(), before);
}

TEST_F(OrderLifecycleTest, ClearWithStaleClockConflictsWithoutTicking) {
  init({1, 0});
  const causality::VectorClock early = history_.clock();
  ASSERT_EQ(seal(1), SealResult::kSealed);
  const causality::VectorClock local = history_.clock();
  EXPECT_EQ(clear(1, early), ClearResult::kConflict);
  EXPECT_EQ(history_.clock(), local);
  EXPECT_EQ(clear(1, local), ClearResult::kCleared);
  EXPECT_EQ(clear(1, local), ClearResult::kCleared) << "Clear is idempotent";
}

TEST_F(OrderLifecycleTest, ClearWithRunningCallConflicts) {
  init({1, 0});
  ASSERT_EQ(lifecycle_.begin({1, 0}), BeginResult::kBegun);
  EXPECT_EQ(clear(1, history_.clock()), ClearResult::kConflict);
}

TEST_F(OrderLifecycleTest, SealOfUnknownOrderCreatesTombstone) {
  EXPECT_EQ(seal(1), SealResult::kUnknown);
  EXPECT_EQ(lifecycle_.init({1, 0}, now()), InitResult::kStaleEpoch);
  EXPECT_EQ(seal(1), SealResult::kCleared);
}

TEST_F(OrderLifecycleTest, CleanUpOfEarlierAttemptLeavesLaterAttemptActive) {
  init({2, 0});
  EXPECT_EQ(seal(1), SealResult::kCleared);
  EXPECT_EQ(clear(1, history_.clock()), ClearResult::kCleared);
  EXPECT_EQ(lifecycle_.begin({2, 0}), BeginResult::kBegun);
  EXPECT_EQ(lifecycle_.begin({1, 0}), BeginResult::kCleared) << "lower epochs count as cleared";
}

TEST_F(OrderLifecycleTest, IgnoresEndOfCallFromEarlierEpoch) {
  ASSERT_EQ(lifecycle_.init({1, 0}, now()), InitResult::kCreated);  // This Init is still running.
  init({1, 1});
  lifecycle_.end({1, 0});
  EXPECT_EQ(lifecycle_.running, 0u);
}

TEST_F(OrderLifecycleTest, RejectsInitIssuedBeforeProcessStartOrTooLongAgo) {
  EXPECT_EQ(lifecycle_.init({1, 0}, {999, 1'000, 1'000, 60'000}), InitResult::kTooOld);
  EXPECT_EQ(lifecycle_.init({1, 0}, {1'000, 61'001, 0, 60'000}), InitResult::kTooOld);
  EXPECT_EQ(lifecycle_.init({1, 0}, {1'000, 61'000, 0, 60'000}), InitResult::kCreated);
}

}  // namespace
}  // namespace bookstore::checkers
