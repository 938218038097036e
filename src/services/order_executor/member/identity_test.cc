#include "order_executor/member/identity.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using testing::UnorderedElementsAre;

const Identity kSavedIdentity{"9f3a51c07be2d846-1798268400", 2, 17, Identity::Log::kLost};

TEST(IdentityFile, IsOldOrNewAfterCrashAtAnyPointOfSave) {
  Identity next = kSavedIdentity;
  next.incarnation = 18;
  for (uint64_t crash_at = 0;; ++crash_at) {
    SimulatedDisk disk(crash_at);
    ASSERT_OK(save_identity(disk, kSavedIdentity));
    disk.crash_after(crash_at);
    const bool saved = save_identity(disk, next).ok();
    disk.power_loss();
    const std::optional<Identity> loaded = load_identity(disk).value();
    EXPECT_TRUE(loaded == next || (!saved && loaded == kSavedIdentity)) << "crash at " << crash_at;
    if (saved) break;
  }
}

TEST(IdentityFile, CountsAsMissingIfAnyByteIsCorrupt) {
  SimulatedDisk disk(1);
  EXPECT_EQ(load_identity(disk).value(), std::nullopt);
  ASSERT_OK(save_identity(disk, kSavedIdentity));
  for (size_t offset = 0; offset < disk.contents("identity").size(); ++offset) {
    disk.flip_bit("identity", offset);
    EXPECT_EQ(load_identity(disk).value(), std::nullopt) << "offset " << offset;
    ASSERT_OK(save_identity(disk, kSavedIdentity));
  }
}

TEST(LogArchive, RenamesOnlyFilesOfTheLog) {
  SimulatedDisk disk(1);
  for (const char* name :
       {"identity", "lost+found", "wal-1.log", "wal-reserve", "hard-state-0.bin"}) {
    ASSERT_OK(disk.create(name));
  }
  ASSERT_OK(archive_log(disk, /*keep=*/true));
  EXPECT_THAT(disk.list().value(),
              UnorderedElementsAre("identity", "lost+found", "replaced-wal-1.log",
                                   "replaced-hard-state-0.bin"));
  ASSERT_OK(remove_archived_log(disk));
  EXPECT_THAT(disk.list().value(), UnorderedElementsAre("identity", "lost+found"));
}

TEST(LogArchive, RepeatedCallKeepsTheFirstCopy) {
  SimulatedDisk disk(1);
  for (const char* contents : {"old log", "half-written new log"}) {
    ASSERT_OK(disk.create("wal-1.log").value()->write(0, contents));
    ASSERT_OK(archive_log(disk, /*keep=*/true));
  }
  EXPECT_THAT(disk.list().value(), UnorderedElementsAre("replaced-wal-1.log"));
  EXPECT_EQ(disk.contents("replaced-wal-1.log"), "old log");
}

}  // namespace
}  // namespace bookstore::order_executor
