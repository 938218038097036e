#include "fraud_detection/read_watermark.h"

#include <gtest/gtest.h>

namespace bookstore::fraud_detection {
namespace {

TEST(Unread, WhateverMayStillBeWrittenIsReadAgain) {
  Unread unread;
  unread.on_read(/*oldest=*/7, /*next=*/12, 1'000);
  EXPECT_EQ(unread.from(), 7) << "it runs, and what it has written is seen only when it has ended";
  unread.on_read(12, 12, 1'100);
  EXPECT_EQ(unread.from(), 12);
}

TEST(Unread, ATransactionThatRunsForAnHourIsNotWaitedFor) {
  Unread unread;
  int64_t next = 100;
  for (base::SteadyMs now_ms = 0; now_ms <= 3'600'000; now_ms += 100) {
    unread.on_read(/*oldest=*/7, next, now_ms);
    if (now_ms < Unread::kWritingMaxMs) {
      EXPECT_EQ(unread.from(), 7);
    } else {
      EXPECT_EQ(unread.from(), next - Unread::kWritingMaxMs / 100) << "ten seconds of it";
    }
    ++next;
  }
}

TEST(Unread, AfterASilenceItGoesOnWhereItWas) {
  Unread unread;
  unread.on_read(50, 50, 1'000);
  EXPECT_EQ(unread.from(), 50);
  // Nobody read for an hour; all since then is read now, and only then is the mark moved.
  unread.on_read(90'000, 90'001, 3'601'000);
  EXPECT_EQ(unread.from(), 90'000);
}

}  // namespace
}  // namespace bookstore::fraud_detection
