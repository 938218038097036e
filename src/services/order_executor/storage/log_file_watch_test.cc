#include "order_executor/storage/log_file_watch.h"

#include <gtest/gtest.h>

#include "order_executor/storage/wal_format.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

class LogFileWatchTest : public testing::Test {
 protected:
  void SetUp() override {
    add_segment(1, 4'096);
    ASSERT_OK(watch_.check(disk_));
  }
  void add_segment(uint64_t number, uint64_t size_bytes) {
    ASSERT_OK(disk_.create(segment_name(number)).value()->preallocate(size_bytes));
  }

  SimulatedDisk disk_{1};
  LogFileWatch watch_;
};

TEST_F(LogFileWatchTest, SmallerSuccessorAndCompactionAreNoLoss) {
  add_segment(2, 1'024);
  ASSERT_OK(disk_.remove(segment_name(1)));
  EXPECT_OK(watch_.check(disk_));
}

TEST_F(LogFileWatchTest, DeletedSegmentIsDataLoss) {
  ASSERT_OK(disk_.remove(segment_name(1)));
  EXPECT_TRUE(absl::IsDataLoss(watch_.check(disk_)));
}

TEST_F(LogFileWatchTest, TruncatedSegmentIsDataLoss) {
  ASSERT_OK(disk_.open(segment_name(1)).value()->truncate(4'095));
  EXPECT_TRUE(absl::IsDataLoss(watch_.check(disk_)));
}

}  // namespace
}  // namespace bookstore::order_executor
