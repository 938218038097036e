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

const std::string kForcedOpen = "breaker_set peer=payment traffic_class=execution mode=forced_open";
const std::string kReleased = "breaker_set peer=payment traffic_class=execution mode=automatic";
const std::string kPaused = "participant_paused participant=payment";

TEST(OverridePeriods, MergesLinesFromAllProcesses) {
  const auto periods = find_override_periods(
      {warning_at(2, "executor", kForcedOpen), warning_at(5, "executor", kReleased),
       warning_at(8, "executor", kForcedOpen), warning_at(1, "orchestrator", kForcedOpen),
       warning_at(4, "orchestrator", kReleased)});
  ASSERT_EQ(periods.size(), 2u);
  EXPECT_EQ(to_text(periods[0]), "payment/execution, from 03:00:01 to 03:00:04");
  EXPECT_EQ(to_text(periods[1]), "payment/execution, since 03:00:08");
  EXPECT_TRUE(periods[0].overlaps(second(2), second(3)))
      << "the override began before the order was created";
  EXPECT_FALSE(periods[0].overlaps(second(5), second(9)));
  EXPECT_FALSE(periods[1].overlaps(second(5), second(7)));
}

TEST(OverridePeriods, OverriddenServiceIsNotReportedAsUnavailable) {
  const std::vector lines = {
      warning_at(1, "orchestrator", "operator_action action=breaker peer=payment"),
      warning_at(1, "executor", kForcedOpen), warning_at(2, "executor", kPaused)};
  EXPECT_THAT(describe_outages(remove_override_lines(lines, find_override_periods(lines))),
              IsEmpty());
}

TEST(OverridePeriods, OutageAfterReleaseIsReported) {
  const std::vector lines = {warning_at(1, "executor", kForcedOpen),
                             warning_at(2, "executor", kReleased),
                             warning_at(3, "executor", kPaused)};
  EXPECT_THAT(describe_outages(remove_override_lines(lines, find_override_periods(lines))),
              ElementsAre("payment, at 03:00:03"));
}

}  // namespace
}  // namespace bookstore::cli
