// Tests RaftStorage recovery. A crash must lose nothing that was acknowledged. After corruption,
// the intact prefix must be recovered and the loss recorded.
#include "order_executor/storage/raft_storage.h"

#include <gtest/gtest.h>

#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

const raft::ConfState kThree{{1, 2, 3}, {}, {}, {}, false};
constexpr RaftStorage::Options kSmall{.segment_size = 2'048, .retained_entries = 10};

absl::StatusOr<std::unique_ptr<RaftStorage>> open_log(Disk& disk,
                                                      std::vector<std::string>* notes = nullptr) {
  std::vector<std::string> ignored_notes;
  return RaftStorage::open(disk, kSmall, notes == nullptr ? ignored_notes : *notes);
}

void bootstrap_three_members(Disk& disk) {
  ASSERT_OK(RaftStorage::bootstrap(disk, kThree, "nothing yet"));
}

RaftStorage::Write entries(raft::Index from, raft::Index to, raft::Term term,
                           raft::Index commit = 0) {
  raft::Message append{
      .type = raft::MessageType::kStorageAppend, .term = term, .commit = commit, .vote = 2};
  for (raft::Index index = from; index <= to; ++index) {
    append.entries.push_back(
        {term, index, raft::EntryKind::kNormal, raft::Payload("entry " + std::to_string(index))});
  }
  RaftStorage::Write write;
  write.appends.push_back(append);
  return write;
}

void write(RaftStorage& log, const RaftStorage::Write& request) {
  ASSERT_OK(log.write(request));
  log.written(request);
}

raft::Index last_index(const RaftStorage& log) {
  return log.storage().last_index();
}

TEST(RaftStorage, InitialMemberStartsWithBootstrapSnapshotAndJoinerStartsEmpty) {
  SimulatedDisk disk(1);
  bootstrap_three_members(disk);
  const auto initial_member = open_log(disk);
  ASSERT_OK(initial_member);
  EXPECT_EQ(last_index(**initial_member), 1u);
  EXPECT_EQ((*initial_member)->storage().initial_state().config, kThree);
  EXPECT_FALSE(RaftStorage::bootstrap(disk, kThree, "").ok())
      << "the directory is already bootstrapped";
  SimulatedDisk empty(2);
  const auto joiner = open_log(empty);
  ASSERT_OK(joiner);
  EXPECT_EQ(last_index(**joiner), 0u);
}

TEST(RaftStorage, OverwritingEntriesSurvivePowerLoss) {
  SimulatedDisk disk(3);
  bootstrap_three_members(disk);
  {
    auto log = open_log(disk);
    write(**log, entries(2, 9, 2));
    write(**log, entries(5, 6, 3));
  }
  disk.power_loss();
  const auto log = open_log(disk);
  ASSERT_OK(log);
  EXPECT_EQ(last_index(**log), 6u);
  EXPECT_EQ((*log)->storage().term(4), 2u);
  EXPECT_EQ((*log)->storage().term(5), 3u);
  EXPECT_EQ((*log)->storage().initial_state().hard_state, (raft::HardState{3, 2, 1}));
  EXPECT_FALSE((*log)->lost_after().has_value());
}

TEST(RaftStorage, LeaderSnapshotReplacesLog) {
  SimulatedDisk disk(4);
  bootstrap_three_members(disk);
  {
    auto log = open_log(disk);
    write(**log, entries(2, 9, 2));
    RaftStorage::Write install;
    install.appends.push_back({.type = raft::MessageType::kStorageAppend,
                               .term = 5,
                               .vote = 1,
                               .snapshot = std::make_shared<raft::Snapshot>(
                                   raft::Snapshot{{4, 50}, kThree, raft::Payload("state")})});
    write(**log, install);
    write(**log, entries(51, 52, 5));
  }
  disk.power_loss();
  const auto log = open_log(disk);
  ASSERT_OK(log);
  EXPECT_EQ((*log)->newest_snapshot()->last_included, (raft::EntryId{4, 50}));
  EXPECT_EQ((*log)->newest_snapshot()->data.bytes(), "state");
  EXPECT_EQ((*log)->storage().first_index(), 51u);
  EXPECT_EQ(last_index(**log), 52u);
}

// Corrupts every third byte of the log in turn. The member must start, keep the intact prefix,
// record the loss and never lower its term.
TEST(RaftStorage, CorruptionAtAnyOffsetIsRecordedAndTermIsPreserved) {
  uint64_t lost = 0;
  for (size_t at = 0; at < 1'100; at += 3) {
    SimulatedDisk disk(5);
    bootstrap_three_members(disk);
    {
      auto log = open_log(disk);
      for (raft::Index index = 2; index <= 9; ++index) {
        write(**log, entries(index, index, index, index - 1));
      }
    }
    disk.power_loss();
    if (at >= disk.contents(segment_name(1)).find_last_not_of('\0')) break;
    disk.flip_bit(segment_name(1), at);
    std::vector<std::string> notes;
    const auto log = open_log(disk, &notes);
    ASSERT_TRUE(log.ok()) << "byte " << at << ": " << log.status();
    EXPECT_EQ((*log)->storage().initial_state().hard_state.term, 9u) << "byte " << at;
    if (last_index(**log) == 9) continue;  // The corruption is after the last batch.
    ++lost;
    // The last readable batch has the preceding entry as its commit index.
    EXPECT_EQ((*log)->lost_after(), std::max<raft::Index>(last_index(**log) - 1, 1));
    EXPECT_FALSE(notes.empty());
    // The loss must still be recorded after a second start, although the log is now valid.
    const auto again = open_log(disk);
    ASSERT_OK(again);
    EXPECT_EQ((*again)->lost_after(), (*log)->lost_after());
  }
  EXPECT_GT(lost, 100u);
}

TEST(RaftStorage, LossIsClearedOnlyByRepair) {
  SimulatedDisk disk(6);
  bootstrap_three_members(disk);
  {
    auto log = open_log(disk);
    for (raft::Index index = 2; index <= 6; ++index) write(**log, entries(index, index, 2));
  }
  disk.power_loss();
  disk.flip_bit(segment_name(1), kSegmentHeaderSize + 20);
  {
    auto log = open_log(disk);
    ASSERT_TRUE((*log)->lost_after().has_value());
    write(**log, entries(2, 20, 3));
    EXPECT_TRUE((*open_log(disk))->lost_after().has_value())
        << "appending entries must not clear the loss";
  }
  {
    auto log = open_log(disk);
    RaftStorage::Write repaired;
    repaired.repaired = true;
    write(**log, repaired);
    EXPECT_FALSE((*log)->lost_after().has_value());
  }
  EXPECT_FALSE((*open_log(disk))->lost_after().has_value());
}

// A leader of term 3 overwrote entries 5 to 9 of term 2, and that batch is corrupt. The old entries
// reappear, so only those up to the commit index can be trusted.
TEST(RaftStorage, UncommittedEntriesBeforeCorruptionCountAsLost) {
  SimulatedDisk disk(10);
  bootstrap_three_members(disk);
  size_t end = 0;
  {
    auto log = open_log(disk);
    write(**log, entries(2, 9, 2, 4));
    end = disk.contents(segment_name(1)).find_last_not_of('\0') + 1;
    write(**log, entries(5, 6, 3, 4));
  }
  disk.power_loss();
  disk.flip_bit(segment_name(1), end + kBatchHeaderSize + 20);
  const auto log = open_log(disk);
  ASSERT_OK(log);
  EXPECT_EQ(last_index(**log), 9u);
  EXPECT_EQ((*log)->lost_after(), 4u);
}

// As above, but with a snapshot at entry 6 of term 3. Entry 7 of term 2 is stale and must not
// follow that snapshot.
TEST(RaftStorage, PossiblyStaleEntriesAfterSnapshotAreDiscarded) {
  SimulatedDisk disk(11);
  bootstrap_three_members(disk);
  size_t end = 0;
  {
    auto log = open_log(disk);
    write(**log, entries(2, 9, 2, 4));
    end = disk.contents(segment_name(1)).find_last_not_of('\0') + 1;
    write(**log, entries(5, 6, 3, 4));
    ASSERT_OK((*log)->save({{3, 6}, kThree, raft::Payload("state")}));
  }
  disk.power_loss();
  disk.flip_bit(segment_name(1), end + kBatchHeaderSize + 20);
  for (int start = 0; start < 2; ++start) {
    const auto log = open_log(disk);
    ASSERT_OK(log);
    EXPECT_EQ((*log)->lost_after(), 6u);
    EXPECT_EQ(last_index(**log), 6u);
    EXPECT_EQ((*log)->storage().term(6), 3u);
  }
}

TEST(RaftStorage, CorruptLogAndHardStateFileReturnDataLoss) {
  SimulatedDisk disk(7);
  bootstrap_three_members(disk);
  {
    auto log = open_log(disk);
    for (raft::Index index = 2; index <= 6; ++index) write(**log, entries(index, index, 2));
  }
  disk.power_loss();
  disk.flip_bit(segment_name(1), kSegmentHeaderSize + 20);
  disk.flip_bit("hard-state-0.bin", 20);
  const auto log = open_log(disk);
  EXPECT_EQ(log.status().code(), absl::StatusCode::kDataLoss);
  EXPECT_NE(log.status().ToString().find("rejoins"), std::string::npos) << log.status();
  EXPECT_EQ(open_log(disk).status(), log.status()) << "a second start must fail too";
}

TEST(RaftStorage, RecoversFromOneCorruptHardStateFile) {
  for (const char* name : {"hard-state-0.bin", "hard-state-1.bin"}) {
    SimulatedDisk disk(8);
    bootstrap_three_members(disk);
    {
      auto log = open_log(disk);
      write(**log, entries(2, 2, 7));
    }
    disk.power_loss();
    disk.flip_bit(name, 30);
    const auto log = open_log(disk);
    ASSERT_OK(log);
    EXPECT_EQ((*log)->storage().initial_state().hard_state.term, 7u);
  }
}

// The reserve segment lets a member vote and step down on a full disk. on_reserve() signals that it
// should accept no new orders.
TEST(RaftStorage, FullDiskFallsBackToReserveSegment) {
  SimulatedDisk disk(9);
  bootstrap_three_members(disk);
  auto log = open_log(disk);
  disk.set_no_space(true);
  raft::Index index = 2;
  while (!(*log)->wal().on_reserve()) {
    write(**log, entries(index, index, 2));
    ++index;
    ASSERT_LT(index, 200u);
  }
  write(**log, entries(index, index, 3));
  disk.set_no_space(false);
  RaftStorage::Write retry;
  retry.try_reserve = true;
  write(**log, retry);
  EXPECT_FALSE((*log)->wal().on_reserve());
  disk.power_loss();
  EXPECT_EQ(last_index(**open_log(disk)), index);
}

}  // namespace
}  // namespace bookstore::order_executor
