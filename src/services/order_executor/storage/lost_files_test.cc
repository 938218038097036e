// Tests that RaftStorage detects every shortened or missing file that may have held acknowledged
// entries, and that no crash looks like such a loss.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/raft_storage.h"
#include "raft/codec.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using testing::HasSubstr;

// The parameter is the number of voters.
class LostFiles : public testing::TestWithParam<int> {
 protected:
  static constexpr raft::Index kLast = 14;  // Fills two segments and a part of the third.

  bool alone() const { return GetParam() == 1; }
  void bootstrap(uint64_t seed = 1) {
    log_.reset();
    disk_ = std::make_unique<SimulatedDisk>(seed);
    raft::ConfState config;
    for (int id = 1; id <= GetParam(); ++id) config.voters.push_back(id);
    ASSERT_OK(RaftStorage::bootstrap(*disk_, config, "state"));
  }
  absl::Status open(uint64_t segment_size = 1'024) {
    notes_.clear();
    BOOKSTORE_ASSIGN_OR_RETURN(log_, RaftStorage::open(*disk_, {segment_size}, notes_));
    return absl::OkStatus();
  }
  raft::Index last() const { return log_->storage().last_index(); }
  absl::Status append(size_t size = 10) {
    RaftStorage::Write write;
    write.appends.push_back(
        {.type = raft::MessageType::kStorageAppend,
         .term = 2,
         .entries = {{2, last() + 1, {}, raft::Payload(std::string(size, 'x'))}},
         .commit = last()});
    BOOKSTORE_RETURN_IF_ERROR(log_->write(write));
    log_->written(write);
    return absl::OkStatus();
  }
  void fill(uint64_t segment_size = 1'024, raft::Index to = kLast) {
    bootstrap();
    ASSERT_OK(open(segment_size));
    while (last() < to) ASSERT_OK(append());
  }
  void truncate(const std::string& name, size_t size) {
    const auto file = disk_->open(name).value();
    ASSERT_OK(file->truncate(size));
    ASSERT_OK(file->sync());
  }
  size_t data_size(const std::string& name) {
    return disk_->contents(name).find_last_not_of('\0') + 1;
  }
  void remove_hard_state() {
    ASSERT_OK(disk_->remove("hard-state-0.bin"));
    ASSERT_OK(disk_->remove("hard-state-1.bin"));
  }
  // Rewrites the hard state as it is before the newest segment has been recorded.
  void forget_newest_segment() {
    const auto store = HardStateStore::open(*disk_).value();
    HardStateStore::StoredState stored = store->stored();
    stored.newest_segment = {};
    ASSERT_OK(store->save(stored));
  }

  void expect_refusal() {
    for (int start = 0; start < 2; ++start) {
      const absl::Status opened = open();
      ASSERT_TRUE(absl::IsDataLoss(opened)) << opened;
      EXPECT_THAT(opened.ToString(), HasSubstr("move the directory away"));
      EXPECT_THAT(
          opened.ToString(),
          HasSubstr(
              "if no majority of the members has a log, also run './bookstore cluster force-new'"));
    }
  }
  void expect_loss() {
    if (alone()) return expect_refusal();
    ASSERT_EQ(open(), absl::OkStatus());
    EXPECT_THAT(notes_, testing::Contains(HasSubstr("may be lost")));
    EXPECT_THAT(notes_, testing::Each(testing::Not(HasSubstr("never acknowledged"))));
    ASSERT_OK(append());
    const raft::Index appended = last();
    disk_->power_loss();
    ASSERT_EQ(open(), absl::OkStatus());
    EXPECT_THAT(notes_, testing::IsEmpty());
    EXPECT_TRUE(log_->lost_after().has_value());
    EXPECT_EQ(last(), appended);
    EXPECT_EQ(log_->storage().initial_state().hard_state.term, 2u);
  }
  void expect_intact(raft::Index at_least, uint64_t segment_size = 1'024) {
    ASSERT_EQ(open(segment_size), absl::OkStatus());
    EXPECT_FALSE(log_->lost_after().has_value());
    EXPECT_GE(last(), at_least);
  }

  std::unique_ptr<SimulatedDisk> disk_;
  std::unique_ptr<RaftStorage> log_;
  std::vector<std::string> notes_;
};

TEST_P(LostFiles, SegmentTruncatedAtAnyByteIsALossUnlessTheNextOneProvesItComplete) {
  for (uint64_t number = 1; number <= 3; ++number) {
    const std::string name = segment_name(number);
    for (size_t size = 0; size < 1'024 && !HasFailure(); ++size) {
      SCOPED_TRACE(absl::StrCat(name, " has ", size, " bytes"));
      fill();
      ASSERT_EQ(log_->wal().newest().number, 3u);
      const bool complete = number < 3 && size >= data_size(name);
      truncate(name, size);
      complete ? expect_intact(kLast) : expect_loss();
    }
  }
}

TEST_P(LostFiles, AnySetOfMissingSegmentsIsALoss) {
  for (int missing = 1; missing < 8; ++missing) {
    SCOPED_TRACE(missing);
    fill();
    for (int i = 0; i < 3; ++i) {
      if ((missing >> i & 1) != 0) disk_->remove(segment_name(i + 1)).IgnoreError();
    }
    expect_loss();
  }
}

TEST_P(LostFiles, MissingOnlySegmentIsALossEvenIfItWasNotRecorded) {
  fill(1'024, 2);
  forget_newest_segment();
  ASSERT_OK(disk_->remove(segment_name(1)));
  expect_loss();
}

TEST_P(LostFiles, UnrecordedSegmentIsALossOnlyIfItEndsInsideABatch) {
  for (const size_t cut : {0, 1}) {
    fill();
    forget_newest_segment();
    truncate(segment_name(3), data_size(segment_name(3)) - cut);
    cut == 0 ? expect_intact(kLast) : expect_loss();
  }
}

TEST_P(LostFiles, TruncatedOrMissingSnapshotIsALoss) {
  fill();
  const size_t size = disk_->contents(snapshot_name(1)).size();
  for (size_t keep = 0; keep <= size; ++keep) {
    fill();
    truncate(snapshot_name(1), keep);
    if (keep == size) disk_->remove(snapshot_name(1)).IgnoreError();
    expect_loss();
  }
}

TEST_P(LostFiles, OneTruncatedHardStateFileLosesNothing) {
  for (size_t size = 0; size < 120; ++size) {
    fill();
    truncate(absl::StrCat("hard-state-", size % 2, ".bin"), size / 2);
    expect_intact(kLast);
  }
}

TEST_P(LostFiles, MissingHardStateWithAnIntactLogNeedsConfirmationByPeers) {
  fill();
  remove_hard_state();
  ASSERT_EQ(open(), absl::OkStatus());
  EXPECT_EQ(last(), kLast);
  EXPECT_EQ(log_->lost_after().has_value(), !alone());
}

TEST_P(LostFiles, MissingHardStateWithADamagedLogIsRefused) {
  for (size_t size = 0; !HasFailure(); ++size) {
    SCOPED_TRACE(size);
    fill();
    remove_hard_state();
    const size_t data = data_size(segment_name(3));
    if (size > data) {
      disk_->flip_bit(segment_name(3), data - 1);
      return expect_refusal();
    }
    truncate(segment_name(3), size);
    expect_refusal();
  }
}

TEST_P(LostFiles, LaterSnapshotWithoutOtherFilesIsRefused) {
  bootstrap();
  const raft::Snapshot snapshot{{2, 50}, {.voters = {1, 2, 3}}, raft::Payload("state")};
  ASSERT_OK(SnapshotStore(*disk_).save({50, 2, raft::encode(snapshot)}));
  expect_refusal();
}

TEST_P(LostFiles, SnapshotWithValidChecksumAndImpossibleContentsIsRefused) {
  for (const raft::Snapshot& snapshot :
       {raft::Snapshot{{1, 0}, {.voters = {1}}},
        raft::Snapshot{{1, raft::kMaxIndex}, {.voters = {1}}},
        raft::Snapshot{{1, 1}, {.voters = {1}, .learners = {1}}}}) {
    disk_ = std::make_unique<SimulatedDisk>(1);
    const raft::EntryId id = snapshot.last_included;
    ASSERT_OK(SnapshotStore(*disk_).save({id.index, id.term, raft::encode(snapshot)}));
    expect_refusal();
  }
}

TEST_P(LostFiles, ChangedSegmentSizeIsNoLossAndHidesNone) {
  for (const uint64_t before : {512, 4'096}) {
    fill(before);
    expect_intact(kLast);
    while (last() < 2 * kLast) ASSERT_OK(append());
    const SegmentExtent newest = log_->wal().newest();
    expect_intact(2 * kLast, before);
    truncate(segment_name(newest.number), newest.size - 1);
    expect_loss();
  }
}

TEST_P(LostFiles, CrashAtAnyPointIsNoLossEvenDuringRecoveryOrOnAFullDisk) {
  for (uint64_t seed = 0; seed < 1'500 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    base::SeededRandom random(seed);
    bootstrap(seed);
    raft::Index acknowledged = 1;
    for (int run = 0; run < 6; ++run) {
      disk_->crash_after(random.below(run % 2 == 0 ? 70 : 15));
      const absl::Status opened = open(512 << random.below(3));
      ASSERT_TRUE(opened.ok() || disk_->crashed()) << opened;
      disk_->set_no_space(random.below(4) == 0);
      while (opened.ok() && append(random.below(8) == 0 ? 1'500 : 10).ok()) acknowledged = last();
      disk_->set_no_space(false);
      disk_->power_loss();
    }
    expect_intact(acknowledged);
  }
}

TEST_P(LostFiles, LossIsStillDetectedAfterACrashDuringRecovery) {
  for (uint64_t crash_at = 0; crash_at < 60; ++crash_at) {
    fill();
    truncate(segment_name(2 + crash_at % 2), 300);
    disk_->crash_after(crash_at / 2);
    open().IgnoreError();
    disk_->power_loss();
    const absl::Status opened = open();
    EXPECT_TRUE(alone() ? absl::IsDataLoss(opened) : opened.ok() && log_->lost_after()) << crash_at;
  }
}

TEST_P(LostFiles, NewLearnerOpensWithoutNotesAndKeepsOtherFiles) {
  disk_ = std::make_unique<SimulatedDisk>(1);
  ASSERT_OK(HardStateStore::open(*disk_).value()->save({.term = 7, .lost_after = 0}));
  const std::vector<std::string> others = {"identity.tmp", "replaced-wal-1.log.cut-52",
                                           "replaced-a.tmp", "replaced-" + segment_name(9)};
  for (const std::string& name : others) ASSERT_OK(disk_->create(name));
  ASSERT_EQ(open(), absl::OkStatus());
  EXPECT_THAT(notes_, testing::IsEmpty());
  EXPECT_EQ(log_->lost_after(), 0u);
  EXPECT_THAT(disk_->list().value(), testing::IsSupersetOf(others));
}

INSTANTIATE_TEST_SUITE_P(Voters, LostFiles, testing::Values(1, 3));

}  // namespace
}  // namespace bookstore::order_executor
