#include "order_executor/storage/posix_disk.h"

#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <limits>

#include "base/random.h"
#include "order_executor/replication/replica.h"
#include "order_executor/storage/bootstrap.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

class PosixDiskTest : public testing::Test {
 protected:
  PosixDiskTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "posix_disk_XXXXXX").string();
    folder_ = mkdtemp(pattern.data());
  }
  ~PosixDiskTest() override { std::filesystem::remove_all(folder_); }
  std::unique_ptr<PosixDisk> open() {
    auto disk = PosixDisk::open_directory(folder_ + "/log");
    EXPECT_OK(disk);
    return std::move(*disk);
  }

  std::string folder_;
};

TEST_F(PosixDiskTest, FileOperationsRoundTrip) {
  auto disk = open();
  {
    auto file = disk->create("a.tmp");
    ASSERT_OK((*file)->preallocate(1'000));
    ASSERT_OK((*file)->write(10, "hello"));
    ASSERT_OK((*file)->sync());
    ASSERT_OK(disk->rename("a.tmp", "a"));
    ASSERT_OK(disk->sync_directory());
  }
  auto file = disk->open("a");
  EXPECT_EQ(*(*file)->size(), 1'000u);
  EXPECT_EQ(*(*file)->read(10, 5), "hello");
  EXPECT_EQ(*(*file)->read(15, 3), std::string(3, '\0'));
  EXPECT_EQ((*file)->read(998, 10)->size(), 2u);
  ASSERT_OK((*file)->truncate(12));
  EXPECT_EQ(*(*file)->read(0, 100), std::string(10, '\0') + "he");
  EXPECT_EQ(*disk->list(), std::vector<std::string>{"a"});
  ASSERT_OK(disk->remove("a"));
  EXPECT_TRUE(disk->list()->empty());
  EXPECT_EQ(disk->open("a").status().code(), absl::StatusCode::kNotFound);
}

TEST_F(PosixDiskTest, FilesAreAccessibleOnlyToOwner) {
  auto disk = open();
  ASSERT_OK(disk->create("a"));
  struct stat status {};
  ASSERT_EQ(::stat((folder_ + "/log").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0700u);
  ASSERT_EQ(::stat((folder_ + "/log/a").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
}

TEST_F(PosixDiskTest, LockedDirectoryCannotBeOpenedAgain) {
  auto disk = open();
  const auto second = PosixDisk::open_directory(folder_ + "/log");
  EXPECT_EQ(second.status().code(), absl::StatusCode::kFailedPrecondition);
  disk.reset();
  EXPECT_OK(PosixDisk::open_directory(folder_ + "/log"));
}

TEST_F(PosixDiskTest, MissingParentReturnsNotFound) {
  const auto disk = PosixDisk::open_directory(folder_ + "/not/there");
  EXPECT_EQ(disk.status().code(), absl::StatusCode::kNotFound);
}

// Runs the log on the real file system; the other storage tests use SimulatedDisk.
TEST_F(PosixDiskTest, LogRollsSegmentsAndRecoversAfterRestart) {
  Replica::Config config;
  config.driver.log.segment_size = 4'096;
  base::SeededRandom random(1);
  std::vector<std::string> notes;
  uint64_t orders = 0, accepted = 0, term = 0;
  for (int run = 1; run <= 3; ++run) {
    auto disk = open();
    ASSERT_OK(bootstrap_if_empty(*disk, config.driver));
    auto replica = Replica::start(*disk, config, random, 0, notes);
    ASSERT_OK(replica);
    EXPECT_GT((*replica)->term(), term);
    term = (*replica)->term();
    for (uint64_t order = 0; order < orders; ++order)
      EXPECT_TRUE((*replica)->state_machine().find({std::to_string(order)})) << order;
    for (int batch = 0; batch < 50; ++batch) {
      Submit submit{{std::to_string(orders++)}, {{"book", 1}}, {"EUR", 100}, "token"};
      submit.accept_before_ms = std::numeric_limits<base::WallMs>::max();
      (*replica)->submit(
          submit, false,
          [&](const absl::StatusOr<Replica::Submitted>& result) {
            accepted += result.ok() && result->outcome == Replica::Outcome::kAccepted;
          },
          0);
      (*replica)->step(0);
      while (const auto write = (*replica)->next_write())
        (*replica)->written(*write, (*replica)->write(*write), 0);
    }
    EXPECT_EQ(accepted, orders);
  }
  EXPECT_TRUE(notes.empty());
}

}  // namespace
}  // namespace bookstore::order_executor
