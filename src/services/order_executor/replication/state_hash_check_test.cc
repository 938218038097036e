#include "order_executor/replication/state_hash_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "order_executor/storage/snapshot_store.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

using testing::HasSubstr;

constexpr uint64_t kRight = 7, kWrong = 8, kOther = 9;

// Returns the mismatches that an observer finds after receiving `hashes`.
std::vector<StateCheck::Difference> judged(std::map<raft::NodeId, uint64_t> answers,
                                           const std::vector<raft::NodeId>& voters) {
  StateCheck check(99);
  check.hear({1, 100, std::move(answers)});
  return check.judge(voters);
}

TEST(StateHashCheck, MinorityHashIsMismatchOnAnyMember) {
  EXPECT_TRUE(judged({{1, kRight}, {2, kRight}, {3, kRight}}, {1, 2, 3}).empty());
  for (raft::NodeId odd = 1; odd <= 3; ++odd) {
    std::map<raft::NodeId, uint64_t> answers{{1, kRight}, {2, kRight}, {3, kRight}};
    answers[odd] = kWrong;
    const auto differences = judged(answers, {1, 2, 3});
    ASSERT_EQ(differences.size(), 1u) << "the leader can be the diverged member too";
    EXPECT_EQ(differences[0].member, odd);
    EXPECT_EQ(differences[0].index, 100u);
    EXPECT_EQ(differences[0].hash, kWrong);
    EXPECT_EQ(differences[0].right, kRight);
    EXPECT_FALSE(differences[0].undecided);
    EXPECT_THAT(describe(differences[0]), HasSubstr("after entry 100"));
  }
}

TEST(StateHashCheck, NoMismatchBeforeMajorityAgrees) {
  EXPECT_TRUE(judged({{1, kRight}, {2, kWrong}}, {1, 2, 3}).empty());
  EXPECT_TRUE(judged({{1, kRight}, {2, kRight}, {3, kWrong}}, {1, 2, 3, 4, 5}).empty());
  EXPECT_EQ(judged({{1, kRight}, {2, kRight}, {3, kWrong}, {4, kRight}}, {1, 2, 3, 4, 5}).size(),
            1u);
  EXPECT_TRUE(judged({}, {}).empty());
}

TEST(StateHashCheck, LearnerIsCheckedButDoesNotVote) {
  const auto differences = judged({{1, kRight}, {4, kWrong}}, {1});
  ASSERT_EQ(differences.size(), 1u);
  EXPECT_EQ(differences[0].member, 4u);
}

TEST(StateHashCheck, NoMajorityIsUndecided) {
  const auto two = judged({{1, kRight}, {2, kWrong}}, {1, 2});
  ASSERT_EQ(two.size(), 2u);
  EXPECT_TRUE(two[0].undecided && two[1].undecided);
  EXPECT_THAT(describe(two[0]), HasSubstr("audit"));
  EXPECT_EQ(judged({{1, kRight}, {2, kWrong}, {3, kOther}}, {1, 2, 3}).size(), 3u);
}

TEST(StateHashCheck, MergeKeepsNewestRoundAndOwnHash) {
  StateCheck check(2);
  check.hear({3, 100, {{1, kRight}}});
  EXPECT_FALSE(check.answered());
  check.answer(kWrong);
  check.hear({2, 500, {{3, kOther}}});  // from a deposed leader
  check.hear({3, 90, {{3, kOther}}});
  check.hear({3, 100, {{2, kOther}, {3, kRight}}});
  EXPECT_EQ(check.question().answers,
            (std::map<raft::NodeId, uint64_t>{{1, kRight}, {2, kWrong}, {3, kRight}}));
  check.hear({3, 101, {}});
  EXPECT_TRUE(check.question().answers.empty());
}

TEST(DivergedState, DiscardSurvivesPowerLoss) {
  for (uint64_t crash_at = 0;; ++crash_at) {
    SimulatedDisk disk(crash_at);
    for (const uint64_t index : {10, 20}) {
      ASSERT_TRUE(SnapshotStore(disk).save({index, 1, "state"}).ok());
    }
    ASSERT_TRUE(give_up_wrong_state(disk).value().empty()) << "the state is not marked as diverged yet";
    ASSERT_TRUE(mark_state_as_wrong(disk, "why").ok());
    disk.die_after(crash_at);
    (void)give_up_wrong_state(disk);
    const bool died = disk.died();
    disk.power_loss();
    ASSERT_TRUE(give_up_wrong_state(disk).ok());
    EXPECT_TRUE(SnapshotStore(disk).indexes()->empty()) << "crash at " << crash_at;
    EXPECT_EQ(give_up_wrong_state(disk).value(), "");
    if (!died) break;
  }
}

}  // namespace
}  // namespace bookstore::order_executor
