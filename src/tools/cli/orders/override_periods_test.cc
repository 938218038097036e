#include "cli/orders/override_periods.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::string second(int number) {
  return "2026-12-20T03:00:0" + std::to_string(number) + ".000Z";
}

LogLine warning_at(int number, const std::string& service, const std::string& rest) {
  return parse_log_line(service, "ts=" + second(number) + " level=warning event=" + rest).value();
}

const std::string kHeld = "breaker_set peer=payment traffic_class=execution mode=forced_open";
const std::string kReleased = "breaker_set peer=payment traffic_class=execution mode=automatic";
const std::string kPaused = "participant_paused participant=payment";

TEST(OverridePeriods, MergesLinesFromAllProcesses) {
  const auto holds =
      holds_in({warning_at(2, "executor", kHeld), warning_at(5, "executor", kReleased),
                warning_at(8, "executor", kHeld), warning_at(1, "orchestrator", kHeld),
                warning_at(4, "orchestrator", kReleased)});
  ASSERT_EQ(holds.size(), 2u);
  EXPECT_EQ(to_text(holds[0]), "payment/execution, from 03:00:01 to 03:00:04");
  EXPECT_EQ(to_text(holds[1]), "payment/execution, since 03:00:08");
  EXPECT_TRUE(holds[0].overlaps(second(2), second(3))) << "the override began before the order was created";
  EXPECT_FALSE(holds[0].overlaps(second(5), second(9)));
  EXPECT_FALSE(holds[1].overlaps(second(5), second(7)));
}

TEST(OverridePeriods, OverriddenServiceIsNotReportedAsUnavailable) {
  const std::vector lines = {
      warning_at(1, "orchestrator", "operator_action action=breaker peer=payment"),
      warning_at(1, "executor", kHeld), warning_at(2, "executor", kPaused)};
  EXPECT_THAT(who_was_away(without_echoes(lines, holds_in(lines))), IsEmpty());
}

TEST(OverridePeriods, OutageAfterReleaseIsReported) {
  const std::vector lines = {warning_at(1, "executor", kHeld), warning_at(2, "executor", kReleased),
                             warning_at(3, "executor", kPaused)};
  EXPECT_THAT(who_was_away(without_echoes(lines, holds_in(lines))),
              ElementsAre("payment, at 03:00:03"));
}

}  // namespace
}  // namespace bookstore::cli
