#include "platform/supervisor/watchdog.h"

#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

class HangDetectorTest : public testing::Test {
 protected:
  // Fails a probe every second. Returns the seconds from the first one to the kill, or `limit`.
  int fail_probes(int limit = 1'000) {
    int seconds = 0;
    while (seconds < limit && !detector_.record(false, now_ms_ += 1'000)) ++seconds;
    return seconds;
  }

  HangDetector detector_;
  base::SteadyMs now_ms_ = 0;
};

TEST_F(HangDetectorTest, KillsAfterAMinuteWithoutAPassedProbe) {
  detector_.record(true, now_ms_);
  EXPECT_EQ(fail_probes(59), 59);
  detector_.record(true, now_ms_);
  EXPECT_EQ(fail_probes(), 60);
}

TEST_F(HangDetectorTest, AllowsFiveMinutesForStartup) {
  EXPECT_EQ(fail_probes(), 300);
}

TEST_F(HangDetectorTest, SuspensionOfTheSupervisorDoesNotCount) {
  detector_.record(true, now_ms_);
  fail_probes(11);
  now_ms_ += 3'600'000;
  EXPECT_EQ(fail_probes(), 50);
}

}  // namespace
}  // namespace bookstore::platform
