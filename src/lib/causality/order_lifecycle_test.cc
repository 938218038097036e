#include "causality/order_lifecycle.h"

#include <gtest/gtest.h>

namespace bookstore::causality {
namespace {

using Init = OrderLife::Init;
using Seal = OrderLife::Seal;
using Clear = OrderLife::Clear;
using Work = OrderLife::Work;

class OrderLifeTest : public ::testing::Test {
 protected:
  void init(Epoch epoch) {
    ASSERT_EQ(life_.init(epoch, now()), Init::kMade);
    history_.local("recv Init");
    life_.end(epoch);
  }
  static OrderLife::InitTimes now() { return {1'000, 1'000, 0, 60'000}; }
  Seal seal(uint32_t attempt) { return life_.seal(attempt, {}, &history_); }
  Clear clear(uint32_t attempt, const VectorClock& final) {
    return life_.clear(attempt, final, &history_);
  }

  OrderLife life_;
  History history_{"fraud"};
};

TEST_F(OrderLifeTest, TransitionsFromActiveToSealedToTombstone) {
  init({1, 0});
  ASSERT_EQ(life_.begin({1, 0}), Work::kBegun);
  life_.end({1, 0});
  ASSERT_EQ(seal(1), Seal::kSealed);
  EXPECT_EQ(life_.begin({1, 0}), Work::kSealed);
  ASSERT_EQ(clear(1, history_.clock()), Clear::kCleared);
  EXPECT_EQ(life_.begin({1, 0}), Work::kCleared);
  EXPECT_EQ(life_.init({1, 7}, now()), Init::kStaleEpoch) << "a cleared attempt cannot be restarted";
}

TEST_F(OrderLifeTest, SealWaitsForRunningCallsAndRejectsNewOnes) {
  init({1, 0});
  ASSERT_EQ(life_.begin({1, 0}), Work::kBegun);
  EXPECT_EQ(seal(1), Seal::kBusy);
  EXPECT_EQ(life_.begin({1, 0}), Work::kSealed);
  life_.end({1, 0});
  EXPECT_EQ(seal(1), Seal::kSealed);
}

TEST_F(OrderLifeTest, RepeatedSealDoesNotTick) {
  init({1, 0});
  ASSERT_EQ(seal(1), Seal::kSealed);
  const VectorClock before = history_.clock();
  ASSERT_EQ(seal(1), Seal::kSealed);
  EXPECT_EQ(history_.clock(), before);
}

TEST_F(OrderLifeTest, ClearWithStaleClockConflictsWithoutTicking) {
  init({1, 0});
  const VectorClock early = history_.clock();
  ASSERT_EQ(seal(1), Seal::kSealed);
  const VectorClock local = history_.clock();
  EXPECT_EQ(clear(1, early), Clear::kConflict);
  EXPECT_EQ(history_.clock(), local);
  EXPECT_EQ(clear(1, local), Clear::kCleared);
  EXPECT_EQ(clear(1, local), Clear::kCleared) << "Clear is idempotent";
}

TEST_F(OrderLifeTest, ClearWithRunningCallConflicts) {
  init({1, 0});
  ASSERT_EQ(life_.begin({1, 0}), Work::kBegun);
  EXPECT_EQ(clear(1, history_.clock()), Clear::kConflict);
}

TEST_F(OrderLifeTest, SealOfUnknownOrderCreatesTombstone) {
  EXPECT_EQ(seal(1), Seal::kUnknown);
  EXPECT_EQ(life_.init({1, 0}, now()), Init::kStaleEpoch);
  EXPECT_EQ(seal(1), Seal::kCleared);
}

TEST_F(OrderLifeTest, CleanUpOfEarlierAttemptLeavesLaterAttemptActive) {
  init({2, 0});
  EXPECT_EQ(seal(1), Seal::kCleared);
  EXPECT_EQ(clear(1, history_.clock()), Clear::kCleared);
  EXPECT_EQ(life_.begin({2, 0}), Work::kBegun);
  EXPECT_EQ(life_.begin({1, 0}), Work::kCleared) << "lower epochs count as cleared";
}

TEST_F(OrderLifeTest, IgnoresEndOfCallFromEarlierEpoch) {
  ASSERT_EQ(life_.init({1, 0}, now()), Init::kMade);  // This Init is still running.
  init({1, 1});
  life_.end({1, 0});
  EXPECT_EQ(life_.running, 0u);
}

TEST_F(OrderLifeTest, RejectsInitIssuedBeforeProcessStartOrTooLongAgo) {
  EXPECT_EQ(life_.init({1, 0}, {999, 1'000, 1'000, 60'000}), Init::kTooOld);
  EXPECT_EQ(life_.init({1, 0}, {1'000, 61'001, 0, 60'000}), Init::kTooOld);
  EXPECT_EQ(life_.init({1, 0}, {1'000, 61'000, 0, 60'000}), Init::kMade);
}

}  // namespace
}  // namespace bookstore::causality
