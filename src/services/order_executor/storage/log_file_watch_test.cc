#include "order_executor/storage/log_file_watch.h"

#include <gtest/gtest.h>

#include "order_executor/storage/wal_format.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

class LogFileWatchTest : public testing::Test {
 protected:
  void SetUp() override {
    add_segment(1, 4'096);
    ASSERT_TRUE(watch_.check(disk_).ok());
  }
  void add_segment(uint64_t number, uint64_t size_bytes) {
    ASSERT_TRUE(disk_.create(segment_name(number)).value()->preallocate(size_bytes).ok());
  }

  SimulatedDisk disk_{1};
  LogFileWatch watch_;
};

TEST_F(LogFileWatchTest, SmallerSuccessorAndCompactionAreNoLoss) {
  add_segment(2, 1'024);
  ASSERT_TRUE(disk_.remove(segment_name(1)).ok());
  EXPECT_TRUE(watch_.check(disk_).ok());
}

TEST_F(LogFileWatchTest, DeletedSegmentIsDataLoss) {
  ASSERT_TRUE(disk_.remove(segment_name(1)).ok());
  EXPECT_TRUE(absl::IsDataLoss(watch_.check(disk_)));
}

TEST_F(LogFileWatchTest, TruncatedSegmentIsDataLoss) {
  ASSERT_TRUE(disk_.open(segment_name(1)).value()->truncate(4'095).ok());
  EXPECT_TRUE(absl::IsDataLoss(watch_.check(disk_)));
}

}  // namespace
}  // namespace bookstore::order_executor
