#include "telemetry/throttle.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "tests/fakes/telemetry/captured_log.h"

namespace bookstore::telemetry {
namespace {

using ::testing::ElementsAre;

// For any sequence of events, each line is either logged or included in one suppressed count.
TEST(ThrottleTable, EveryLineIsWrittenOrCounted) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    ThrottleTable table(/*max_windows=*/4);
    const int lines = 1 + static_cast<int>(random() % 3);
    uint64_t offered = 0;
    uint64_t accounted = 0;
    base::SteadyMs now_ms = 0;
    for (int step = 0; step < 300; ++step) {
      now_ms += random() % 30;
      const std::string id = "e " + std::to_string(random() % 8);
      ++offered;
      if (const auto suppressed = table.offer(id, 100, lines, {Level::kInfo, id}, now_ms)) {
        accounted += 1 + *suppressed;
      }
      if (random() % 10 == 0) {
        for (const auto& due : table.take_due(FlushScope::kExpired, now_ms))
          accounted += 1 + due.suppressed;
      }
    }
    for (const auto& due : table.take_due(FlushScope::kAll, now_ms))
      accounted += 1 + due.suppressed;
    EXPECT_EQ(accounted, offered);
  }
}

TEST(ThrottleTable, FlushesLastSuppressedLineWhenWindowEnds) {
  ThrottleTable table;
  EXPECT_EQ(table.offer("shed", 1'000, 1, {Level::kWarning, "first"}, 0), 0u);
  EXPECT_EQ(table.offer("shed", 1'000, 1, {Level::kWarning, "second"}, 10), std::nullopt);
  EXPECT_EQ(table.offer("shed", 1'000, 1, {Level::kWarning, "third"}, 20), std::nullopt);
  EXPECT_TRUE(table.take_due(FlushScope::kExpired, 999).empty());
  const auto due = table.take_due(FlushScope::kExpired, 1'000);
  ASSERT_EQ(due.size(), 1u);
  EXPECT_EQ(due[0].line.text, "third");
  EXPECT_EQ(due[0].suppressed, 1u);
  // The flushed line used up the next window's allowance.
  EXPECT_EQ(table.offer("shed", 1'000, 1, {Level::kWarning, "fourth"}, 1'500), std::nullopt);
}

TEST(ThrottleTable, AllowsConfiguredNumberOfLinesPerWindow) {
  ThrottleTable table;
  EXPECT_EQ(table.offer("timed_out", 1'000, 2, {Level::kWarning, "ord_1"}, 0), 0u);
  EXPECT_EQ(table.offer("timed_out", 1'000, 2, {Level::kWarning, "ord_2"}, 1), 0u);
  EXPECT_EQ(table.offer("timed_out", 1'000, 2, {Level::kWarning, "ord_3"}, 2), std::nullopt);
  EXPECT_EQ(table.offer("timed_out", 1'000, 2, {Level::kWarning, "ord_4"}, 1'001), 1u);
}

TEST(Throttle, LimitsEachKeySeparately) {
  const CapturedLog log;
  for (const char* peer : {"fraud", "payment", "fraud", "fraud"}) {
    Throttle("gave_up", peer, 60'000).log(Level::kWarning, {{"peer", peer}});
  }
  EXPECT_THAT(log.lines_of("gave_up"), ElementsAre("gave_up peer=fraud", "gave_up peer=payment"));
  flush_throttled(FlushScope::kAll);
  EXPECT_EQ(log.lines_of("gave_up").back(), "gave_up peer=fraud suppressed=1");
}

}  // namespace
}  // namespace bookstore::telemetry
