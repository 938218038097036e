// Tests bootstrap, the golden directories in tests/data/order_executor, and unsupported formats.
#include "order_executor/storage/bootstrap.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/strings/match.h"
#include "base/bytes.h"
#include "base/status.h"
#include "order_executor/replication/replica.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

struct GoldenDirectory {
  const char* name;
  uint64_t state_hash;  // Hash of the encoded state when the directory was written.
};
constexpr uint64_t kGoldenTerm = 1;

class GoldenDirectoryTest : public testing::TestWithParam<GoldenDirectory> {
 protected:
  static void load(Disk& disk) {
    const std::string folder = BOOKSTORE_SOURCE_DIR "/tests/data/order_executor/";
    for (const auto& item : std::filesystem::directory_iterator(folder + GetParam().name)) {
      std::stringstream bytes;
      bytes << std::ifstream(item.path(), std::ios::binary).rdbuf();
      const auto file = disk.create(item.path().filename().string()).value();
      ASSERT_TRUE(file->write(0, bytes.str()).ok() && file->sync().ok());
    }
    ASSERT_TRUE(disk.sync_directory().ok());
  }
  absl::StatusOr<std::unique_ptr<Replica>> start(Disk& disk) {
    Replica::Config config;
    config.driver.log.segment_size = 4'096;
    notes_.clear();
    BOOKSTORE_RETURN_IF_ERROR(bootstrap_if_empty(disk, config.driver));
    return Replica::start(disk, config, random_, 0, notes_);
  }
  static void check(const Replica& replica) {
    EXPECT_EQ(base::hash64(replica.state_machine().encode()), GetParam().state_hash);
    EXPECT_EQ(replica.state_machine().format(), 3u);
    EXPECT_GT(replica.term(), kGoldenTerm)
        << "participants have already received that term as a fence";
    EXPECT_TRUE(replica.leading());
    EXPECT_EQ(replica.state_machine().find({"first"})->state, State::kExecuting);
    EXPECT_EQ(replica.state_machine().find({"second"})->state, State::kAccepted);
    EXPECT_EQ(replica.state_machine().find({"third"})->state, State::kAccepted);
  }

  base::SeededRandom random_{1};
  std::vector<std::string> notes_;
};

TEST_P(GoldenDirectoryTest, OpensWithItsUnfinishedOrders) {
  SimulatedDisk disk(1);
  load(disk);
  for (uint64_t term = kGoldenTerm + 1; term < kGoldenTerm + 4; ++term) {
    const auto replica = start(disk);
    ASSERT_TRUE(replica.ok()) << replica.status();
    check(**replica);
    EXPECT_EQ((*replica)->term(), term);
    EXPECT_TRUE(notes_.empty());
    disk.power_loss();
  }
}

TEST_P(GoldenDirectoryTest, OpensAfterPowerLossDuringStart) {
  for (uint64_t crash_at = 0;; ++crash_at) {
    SimulatedDisk disk(crash_at);
    load(disk);
    disk.crash_after(crash_at);
    (void)start(disk);
    if (!disk.crashed()) {
      EXPECT_GT(crash_at, 3u);
      break;
    }
    disk.power_loss();
    const auto replica = start(disk);
    ASSERT_TRUE(replica.ok()) << replica.status() << " crash at " << crash_at;
    check(**replica);
  }
}

TEST_P(GoldenDirectoryTest, OpensWithCorruptNewestSnapshot) {
  SimulatedDisk disk(1);
  load(disk);
  ASSERT_TRUE(start(disk).ok());
  std::vector<std::string> names = disk.list().value();
  std::erase_if(names, [](const auto& name) { return !absl::StartsWith(name, "snapshot-"); });
  if (names.size() < 2) GTEST_SKIP() << "the directory has only the bootstrap snapshot";
  disk.flip_bit(names.back(), 100);
  const auto replica = start(disk);
  ASSERT_TRUE(replica.ok()) << replica.status();
  check(**replica);
  EXPECT_EQ(notes_.size(), 1u);
}

INSTANTIATE_TEST_SUITE_P(Format3, GoldenDirectoryTest,
                         testing::Values(GoldenDirectory{"log_alone", 0x586fdc78b79e19fe},
                                         GoldenDirectory{"with_snapshots", 0x636a02deb2f0cf13}),
                         [](const auto& golden) { return std::string(golden.param.name); });

// Opens a log without a snapshot or hard state files.
std::unique_ptr<Wal> open_bare_log(Disk& disk) {
  const auto ignore_entry = [](const LogEntry&) {};
  Wal::Recovered recovered;
  return Wal::open(disk, {.segment_size = 4'096}, ignore_entry, recovered).value();
}

void expect_unsupported_format(Disk& disk) {
  const RaftDriver::Config config = Replica::Config().driver;
  const std::vector<std::string> files = disk.list().value();
  for (const absl::Status& status :
       {bootstrap_if_empty(disk, config), check_data_directory(disk, config)}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    EXPECT_TRUE(absl::StrContains(status.message(), "unsupported format")) << status;
  }
  EXPECT_EQ(disk.list().value(), files);
}

TEST(Bootstrap, LogEntriesWithoutSnapshotOrHardStateAreRejected) {
  SimulatedDisk disk(1);
  ASSERT_TRUE(
      open_bare_log(disk)->append(std::nullopt, {{1, 1, encode_entry({1, AdvanceTime{}})}}).ok());
  expect_unsupported_format(disk);
}

TEST(Bootstrap, SnapshotOfVersionOneIsRejected) {
  SimulatedDisk disk(1);
  ASSERT_TRUE(SnapshotStore(disk).save({.index = 9, .term = 1, .state = "x", .version = 1}).ok());
  expect_unsupported_format(disk);
}

// Commit cf6854a creates the log before the initial snapshot, and can crash between the two.
TEST(Bootstrap, LogWithoutEntriesIsBootstrapped) {
  SimulatedDisk disk(1);
  open_bare_log(disk);
  Replica::Config config;
  config.driver.log.segment_size = 4'096;
  ASSERT_TRUE(bootstrap_if_empty(disk, config.driver).ok());
  base::SeededRandom random(1);
  std::vector<std::string> notes;
  const auto replica = Replica::start(disk, config, random, 0, notes);
  ASSERT_TRUE(replica.ok()) << replica.status();
  EXPECT_TRUE((*replica)->leading());
}

TEST(Bootstrap, LeaderDurablyRaisesOlderFormat) {
  SimulatedDisk disk(1);
  ASSERT_TRUE(
      RaftStorage::bootstrap(disk, {.voters = {1}}, OrderStateMachine(kOldestFormat).encode())
          .ok());
  Replica::Config config;
  config.driver.log.segment_size = 4'096;
  base::SeededRandom random(1);
  std::vector<std::string> notes;
  auto replica = Replica::start(disk, config, random, 0, notes).value();
  replica->on_database_time(1, 1, 0);
  replica->step(0);
  EXPECT_EQ(replica->state_machine().format(), kOldestFormat) << "the entry is not applied yet";
  while (const auto write = replica->next_write()) {
    replica->written(*write, replica->write(*write), 0);
  }
  EXPECT_EQ(replica->state_machine().format(), kFormat);
  replica.reset();
  disk.power_loss();
  EXPECT_EQ(Replica::start(disk, config, random, 0, notes).value()->state_machine().format(),
            kFormat);
}

TEST(Bootstrap, EmptyDirectoryIsBootstrappedAfterCrashAtAnyPoint) {
  for (uint64_t crash_at = 0;; ++crash_at) {
    SimulatedDisk disk(crash_at);
    Replica::Config config;
    config.driver.log.segment_size = 4'096;
    base::SeededRandom random(1);
    std::vector<std::string> notes;
    disk.crash_after(crash_at);
    if (bootstrap_if_empty(disk, config.driver).ok())
      (void)Replica::start(disk, config, random, 0, notes);
    if (!disk.crashed()) break;
    disk.power_loss();
    notes.clear();
    const absl::Status bootstrapped = bootstrap_if_empty(disk, config.driver);
    ASSERT_TRUE(bootstrapped.ok()) << bootstrapped << " crash at " << crash_at;
    const auto replica = Replica::start(disk, config, random, 0, notes);
    ASSERT_TRUE(replica.ok()) << replica.status() << " crash at " << crash_at;
    EXPECT_TRUE((*replica)->leading());
  }
}

}  // namespace
}  // namespace bookstore::order_executor
