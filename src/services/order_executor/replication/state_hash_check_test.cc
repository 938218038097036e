#include "order_executor/replication/state_hash_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "order_executor/storage/snapshot_store.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using testing::HasSubstr;

constexpr uint64_t kRight = 7, kWrong = 8, kOther = 9;

// Returns the mismatches that an observer finds after receiving `hashes`.
std::vector<StateHashCheck::Mismatch> mismatches_of(std::map<raft::NodeId, uint64_t> hashes,
                                                    const std::vector<raft::NodeId>& voters) {
  StateHashCheck check(99);
  check.merge({1, 100, std::move(hashes)});
  return check.find_mismatches(voters);
}

TEST(StateHashCheck, MinorityHashIsMismatchOnAnyMember) {
  EXPECT_TRUE(mismatches_of({{1, kRight}, {2, kRight}, {3, kRight}}, {1, 2, 3}).empty());
  for (raft::NodeId diverged = 1; diverged <= 3; ++diverged) {
    std::map<raft::NodeId, uint64_t> hashes{{1, kRight}, {2, kRight}, {3, kRight}};
    hashes[diverged] = kWrong;
    const auto mismatches = mismatches_of(hashes, {1, 2, 3});
    ASSERT_EQ(mismatches.size(), 1u) << "the leader can be the diverged member too";
    EXPECT_EQ(mismatches[0].member, diverged);
    EXPECT_EQ(mismatches[0].index, 100u);
    EXPECT_EQ(mismatches[0].hash, kWrong);
    EXPECT_EQ(mismatches[0].majority_hash, kRight);
    EXPECT_FALSE(mismatches[0].undecided);
    EXPECT_THAT(describe(mismatches[0]), HasSubstr("after entry 100"));
  }
}

TEST(StateHashCheck, NoMismatchBeforeMajorityAgrees) {
  EXPECT_TRUE(mismatches_of({{1, kRight}, {2, kWrong}}, {1, 2, 3}).empty());
  EXPECT_TRUE(mismatches_of({{1, kRight}, {2, kRight}, {3, kWrong}}, {1, 2, 3, 4, 5}).empty());
  EXPECT_EQ(
      mismatches_of({{1, kRight}, {2, kRight}, {3, kWrong}, {4, kRight}}, {1, 2, 3, 4, 5}).size(),
      1u);
  EXPECT_TRUE(mismatches_of({}, {}).empty());
}

TEST(StateHashCheck, LearnerIsCheckedButDoesNotVote) {
  const auto mismatches = mismatches_of({{1, kRight}, {4, kWrong}}, {1});
  ASSERT_EQ(mismatches.size(), 1u);
  EXPECT_EQ(mismatches[0].member, 4u);
}

TEST(StateHashCheck, NoMajorityIsUndecided) {
  const auto two = mismatches_of({{1, kRight}, {2, kWrong}}, {1, 2});
  ASSERT_EQ(two.size(), 2u);
  EXPECT_TRUE(two[0].undecided && two[1].undecided);
  EXPECT_THAT(describe(two[0]), HasSubstr("audit"));
  EXPECT_EQ(mismatches_of({{1, kRight}, {2, kWrong}, {3, kOther}}, {1, 2, 3}).size(), 3u);
}

TEST(StateHashCheck, MergeKeepsNewestRoundAndOwnHash) {
  StateHashCheck check(2);
  check.merge({3, 100, {{1, kRight}}});
  EXPECT_FALSE(check.has_own_hash());
  check.record_hash(kWrong);
  check.merge({2, 500, {{3, kOther}}});  // from a deposed leader
  check.merge({3, 90, {{3, kOther}}});
  check.merge({3, 100, {{2, kOther}, {3, kRight}}});
  EXPECT_EQ(check.round().hashes,
            (std::map<raft::NodeId, uint64_t>{{1, kRight}, {2, kWrong}, {3, kRight}}));
  check.merge({3, 101, {}});
  EXPECT_TRUE(check.round().hashes.empty());
}

TEST(DivergedState, DiscardSurvivesPowerLoss) {
  for (uint64_t crash_at = 0;; ++crash_at) {
    SimulatedDisk disk(crash_at);
    for (const uint64_t index : {10, 20}) {
      ASSERT_OK(SnapshotStore(disk).save({index, 1, "state"}));
    }
    ASSERT_TRUE(discard_diverged_state(disk).value().empty())
        << "the state is not marked as diverged yet";
    ASSERT_OK(mark_state_diverged(disk, "why"));
    disk.crash_after(crash_at);
    (void)discard_diverged_state(disk);
    const bool died = disk.crashed();
    disk.power_loss();
    ASSERT_OK(discard_diverged_state(disk));
    EXPECT_TRUE(SnapshotStore(disk).indexes()->empty()) << "crash at " << crash_at;
    EXPECT_EQ(discard_diverged_state(disk).value(), "");
    if (!died) break;
  }
}

}  // namespace
}  // namespace bookstore::order_executor
