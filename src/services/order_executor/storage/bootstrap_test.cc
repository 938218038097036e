// Tests bootstrap, format upgrades and unsupported formats.
#include "order_executor/storage/bootstrap.h"

#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "base/status.h"
#include "order_executor/replication/replica.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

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
  ASSERT_OK(open_bare_log(disk)->append(std::nullopt, {{1, 1, encode_entry({1, AdvanceTime{}})}}));
  expect_unsupported_format(disk);
}

TEST(Bootstrap, SnapshotOfAnotherVersionIsRejected) {
  SimulatedDisk disk(1);
  ASSERT_OK(SnapshotStore(disk).save(
      {.index = 9, .term = 1, .state = "x", .version = Snapshot::kVersion - 1}));
  expect_unsupported_format(disk);
}

TEST(Bootstrap, LogWithoutEntriesIsBootstrapped) {
  SimulatedDisk disk(1);
  open_bare_log(disk);
  Replica::Config config;
  config.driver.log.segment_size = 4'096;
  ASSERT_OK(bootstrap_if_empty(disk, config.driver));
  base::SeededRandom random(1);
  std::vector<std::string> notes;
  const auto replica = Replica::start(disk, config, random, 0, notes);
  ASSERT_OK(replica);
  EXPECT_TRUE((*replica)->leading());
}

TEST(Bootstrap, LeaderDurablyRaisesOlderFormat) {
  SimulatedDisk disk(1);
  ASSERT_OK(
      RaftStorage::bootstrap(disk, {.voters = {1}}, OrderStateMachine(kOldestFormat).encode()));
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
