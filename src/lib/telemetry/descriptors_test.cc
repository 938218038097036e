#include "telemetry/descriptors.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "tests/fakes/telemetry/captured_log.h"

namespace bookstore::telemetry {
namespace {

TEST(Descriptors, CountIncludesNewDescriptor) {
  const int64_t before = open_descriptors();
  const int added = dup(STDERR_FILENO);
  EXPECT_EQ(open_descriptors(), before + 1);
  close(added);
}

TEST(AcceptLog, AlternatingResultsAreLoggedAsOneEpisode) {
  const CapturedLog captured;
  AcceptLog accept_log("127.0.0.1:7101");
  for (base::SteadyMs now_ms = 0; now_ms < 10'000; now_ms += 100) {
    accept_log.failed("Too many open files", now_ms);
    accept_log.accepted(now_ms + 50);
  }
  EXPECT_THAT(captured.lines_of("accept_failed"), ::testing::SizeIs(1));
  EXPECT_THAT(captured.lines_of("accept_resumed"), ::testing::IsEmpty());
  accept_log.accepted(11'000);
  accept_log.accepted(12'000);
  EXPECT_THAT(captured.lines_of("accept_resumed"), ::testing::SizeIs(1));
  accept_log.failed("Too many open files", 13'000);
  EXPECT_THAT(captured.lines_of("accept_failed"), ::testing::SizeIs(2));
}

}  // namespace
}  // namespace bookstore::telemetry
