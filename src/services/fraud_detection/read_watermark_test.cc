#include "fraud_detection/read_watermark.h"

#include <gtest/gtest.h>

namespace bookstore::fraud_detection {
namespace {

TEST(ReadWatermark, StaysAtOldestRunningTransaction) {
  ReadWatermark watermark;
  watermark.on_read(/*oldest=*/7, /*next=*/12, 1'000);
  EXPECT_EQ(watermark.next_read_from(), 7)
      << "the rows of transaction 7 are invisible until it commits";
  watermark.on_read(12, 12, 1'100);
  EXPECT_EQ(watermark.next_read_from(), 12);
}

TEST(ReadWatermark, AdvancesPastLongRunningTransaction) {
  ReadWatermark watermark;
  int64_t next = 100;
  for (base::SteadyMs now_ms = 0; now_ms <= 3'600'000; now_ms += 100) {
    watermark.on_read(/*oldest=*/7, next, now_ms);
    if (now_ms < ReadWatermark::kWriteTimeMaxMs) {
      EXPECT_EQ(watermark.next_read_from(), 7);
    } else {
      EXPECT_EQ(watermark.next_read_from(), next - ReadWatermark::kWriteTimeMaxMs / 100)
          << "lags by ten seconds";
    }
    ++next;
  }
}

TEST(ReadWatermark, AdvancesOnlyAfterReadFollowingLongGap) {
  ReadWatermark watermark;
  watermark.on_read(50, 50, 1'000);
  EXPECT_EQ(watermark.next_read_from(), 50);
  // After an hour without polls, the watermark advances only once the backlog has been read.
  watermark.on_read(90'000, 90'001, 3'601'000);
  EXPECT_EQ(watermark.next_read_from(), 90'000);
}

}  // namespace
}  // namespace bookstore::fraud_detection
