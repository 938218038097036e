#include "terminal/local_time.h"

#include <gtest/gtest.h>

namespace bookstore::terminal {
namespace {

TEST(LocalTime, ParseAndFormatRoundTrip) {
  const auto time = parse_local_time("2026-03-14 18:05");
  ASSERT_TRUE(time);
  EXPECT_EQ(format_local_time(*time), "2026-03-14 18:05");
  EXPECT_EQ(parse_local_time("2026-03-14T18:05"), time);
  EXPECT_EQ(parse_local_time("2026-03-14 18:05:00"), time);
  EXPECT_EQ(parse_local_time("2026-03-14T18:05:30"), *time + 30'000);
  EXPECT_EQ(parse_local_time("1970-01-02 00:00Z"), 86'400'000);
}

TEST(LocalTime, RejectsInvalidOrIncompleteTimes) {
  for (const char* text : {"", "yesterday", "2026-03-14", "2026-06-31 10:00", "2026-13-01 10:00",
                           "2026-03-14 25:00", "2026-03-14 18:05 or so"})
    EXPECT_EQ(parse_local_time(text), std::nullopt) << text;
}

}  // namespace
}  // namespace bookstore::terminal
