#include "fraud_detection/read_watermark.h"

#include <gtest/gtest.h>

namespace bookstore::fraud_detection {
namespace {

TEST(ReadWatermark, StaysAtOldestRunningTransaction) {
  Unread unread;
  unread.on_read(/*oldest=*/7, /*next=*/12, 1'000);
  EXPECT_EQ(unread.from(), 7) << "the rows of transaction 7 are invisible until it commits";
  unread.on_read(12, 12, 1'100);
  EXPECT_EQ(unread.from(), 12);
}

TEST(ReadWatermark, AdvancesPastLongRunningTransaction) {
  Unread unread;
  int64_t next = 100;
  for (base::SteadyMs now_ms = 0; now_ms <= 3'600'000; now_ms += 100) {
    unread.on_read(/*oldest=*/7, next, now_ms);
    if (now_ms < Unread::kWritingMaxMs) {
      EXPECT_EQ(unread.from(), 7);
    } else {
      EXPECT_EQ(unread.from(), next - Unread::kWritingMaxMs / 100) << "lags by ten seconds";
    }
    ++next;
  }
}

TEST(ReadWatermark, AdvancesOnlyAfterReadFollowingLongGap) {
  Unread unread;
  unread.on_read(50, 50, 1'000);
  EXPECT_EQ(unread.from(), 50);
  // After an hour without polls, the watermark advances only once the backlog has been read.
  unread.on_read(90'000, 90'001, 3'601'000);
  EXPECT_EQ(unread.from(), 90'000);
}

}  // namespace
}  // namespace bookstore::fraud_detection
