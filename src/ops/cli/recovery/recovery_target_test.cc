#include "cli/recovery/recovery_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::cli {
namespace {

TEST(RecoveryTarget, TimeNeedsAnOffset) {
  for (const char* text : {"1970-01-02T00:00:00Z", "1970-01-02 02:00+02", "1970-01-02 00:00 UTC",
                           "1970-01-01 18:30:00.0004 -05:30", "1970-01-02T01:00:00+0100"})
    EXPECT_EQ(parse_recovery_time(text), 86'400'000) << text;
  for (const char* text : {"", "1970-01-02", "1970-01-02 00:00:00", "1970-02-30T00:00Z",
                           "1970-01-02 00:00 CET", "infinite-past"})
    EXPECT_EQ(parse_recovery_time(text), std::nullopt) << text;
}

TEST(RecoveryTarget, ChoosesNewestBaseBackupThatCertainlyEndedBeforeTheTime) {
  const auto chosen = [](const RecoveryTarget& target) {
    const auto backup = choose_base_backup(
        {{.label = "a", .finished_ms = 1'000}, {.label = "b", .finished_ms = 5'000}}, target);
    return backup.ok() ? backup->label : backup.status().ToString();
  };
  EXPECT_EQ(chosen({}), "b");
  EXPECT_EQ(chosen({.time_ms = 6'000}), "b");
  EXPECT_EQ(chosen({.time_ms = 5'999}), "a");
  EXPECT_EQ(chosen({.base_backup = "a"}), "a");
  EXPECT_THAT(chosen({.time_ms = 1'999}), testing::HasSubstr("from 1970-01-01T00:00:02.000Z"));
  EXPECT_THAT(chosen({.base_backup = "c"}), testing::HasSubstr("--base-backup is unknown"));
}

TEST(RecoveryTarget, SegmentIsReplayedOnlyUpToItsLastRecord) {
  EXPECT_TRUE(has_replayed_segment(0x400'0000, 3));
  EXPECT_TRUE(has_replayed_segment(0x3FF'E000, 3));
  EXPECT_FALSE(has_replayed_segment(0x300'1BE8, 3));
  EXPECT_FALSE(has_replayed_segment(0x400'0000, 4));
}

TEST(RecoveryTarget, UnreachedTimeIsExplainedWithTheLastReachableOne) {
  EXPECT_THAT(explain_recovery_failure(
                  "LOG:  last completed transaction was at log time 2026-12-26 14:05:30.25+02\n"
                  "FATAL:  recovery ended before configured recovery target was reached\n"),
              testing::HasSubstr("--time 2026-12-26T12:05:30.249Z"));
}

}  // namespace
}  // namespace bookstore::cli
