#include "platform/supervisor/background_writer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <latch>
#include <vector>

namespace bookstore::platform {
namespace {

TEST(BackgroundWriter, BlockedSinkDropsLinesAndReportsTheirNumber) {
  std::latch blocked(1), released(1);
  std::vector<std::string> written;
  BackgroundWriter writer(
      [&](const std::string& service, const std::string& line) {
        if (written.empty()) blocked.count_down();
        released.wait();
        written.push_back(service + ": " + line);
      },
      /*bytes_max=*/1);
  writer.add("payment", "being written");
  blocked.wait();
  for (const char* line : {"queued", "lost", "also lost"}) writer.add("payment", line);
  EXPECT_FALSE(writer.flush(0));
  released.count_down();
  ASSERT_TRUE(writer.flush(20'000));
  writer.add("payment", "later");
  ASSERT_TRUE(writer.flush(20'000));
  EXPECT_THAT(written,
              testing::ElementsAre("payment: being written", "payment: queued",
                                   "payment: -- dropped 2 lines because this output was blocked",
                                   "payment: later"));
}

}  // namespace
}  // namespace bookstore::platform
