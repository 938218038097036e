#include "cli/orders/order_trace.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/orders/event_descriptions.h"

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Renders each line as "12:00:03 executor …". Warnings start with "!"; the time is optional.
std::vector<std::string> render(const std::vector<TraceLine>& trace) {
  std::vector<std::string> lines;
  for (const TraceLine& line : trace) {
    const std::string time = line.time.empty() ? "" : line.time.substr(11, 8) + " ";
    lines.push_back((line.warning ? "! " : "") + time + line.service + " " + line.text);
  }
  return lines;
}

LogLine at_second(int second, const std::string& service, const std::string& rest) {
  const auto line =
      parse_log_line(service, "ts=2026-12-20T03:00:0" + std::to_string(second) + ".000Z " + rest);
  EXPECT_TRUE(line.has_value()) << rest;
  return line.value_or(LogLine{});
}

TEST(OrderTrace, DescribesTimelineOfSuccessfulOrder) {
  const auto trace = build_trace({{"orchestrator-1", "received", "2026-12-20T03:00:01.000Z"},
                                  {"orchestrator-1", "send Init", ""},
                                  {"fraud", "recv Init", ""},
                                  {"fraud", "scored", ""},
                                  {"fraud", "send Init reply", ""},
                                  {"orchestrator-1", "recv Init reply", ""},
                                  {"orchestrator-1", "submitting", ""},
                                  {"orchestrator-1#c1", "send Seal", ""},
                                  {"payment", "preparing", ""},
                                  {"payment", "prepared", ""},
                                  {"executor-1.1", "completed", "2026-12-20T03:00:02.000Z"}},
                                 {});
  EXPECT_THAT(
      render(trace),
      ElementsAre("03:00:01 orchestrator received the order", "fraud scored the fraud risk",
                  "orchestrator validated the order and submitted it to the "
                  "executor",
                  "payment authorised the payment", "03:00:02 executor completed the order"));
}

// The order waits while payment is down. The executor's log lines do not name the order, because
// they apply to every order in flight.
TEST(OrderTrace, WarningsFollowTheEventsTheyExplain) {
  const std::vector<LogLine> lines = {
      at_second(4, "executor", "level=info event=peer_recovered peer=payment down_ms=900"),
      at_second(1, "executor",
                "level=warning event=call_failed peer=payment method=Prepare "
                "status=\"UNAVAILABLE: Socket closed\" suppressed=2"),
      at_second(3, "payment",
                "level=warning event=provider_timed_out order_id=ord_1 step=authorise "
                "error=UNAVAILABLE")};
  const auto trace = build_trace({{"executor-1.1", "accepted", ""},
                                  {"executor-1.1", "send Prepare", ""},
                                  {"executor-1.1", "Prepare failed", ""},
                                  {"executor-1.1", "send Prepare", ""},
                                  {"executor-1.1", "Prepare failed", ""},
                                  {"executor-1.1", "send Prepare", ""},
                                  {"payment", "recv Prepare", ""},
                                  {"payment", "prepared", ""}},
                                 lines);
  EXPECT_THAT(render(trace),
              ElementsAre("executor stored the order durably in the Raft log",
                          "! 03:00:01 executor failed to call Prepare on payment: "
                          "UNAVAILABLE: Socket closed (and 2 more like this)",
                          "! 03:00:03 payment has no result from the provider for 'authorise': "
                          "UNAVAILABLE; will retry",
                          "03:00:04 executor reconnected to payment after 900 ms",
                          "payment authorised the payment"));
  EXPECT_THAT(describe_outages(lines), ElementsAre("payment, from 03:00:01 to 03:00:04"));
}

TEST(OrderTrace, IncludesSupervisorNotes) {
  const auto killed = parse_log_line(
      "payment", "-- 2026-12-20T03:00:01.000Z killed by signal 9 (Killed); restarting");
  ASSERT_TRUE(killed.has_value());
  EXPECT_TRUE(is_relevant(*killed, "ord_1"));
  EXPECT_THAT(render(build_trace({}, {*killed})),
              ElementsAre("! 03:00:01 payment killed by signal 9 (Killed); restarting"));
  EXPECT_THAT(describe_outages({*killed}), ElementsAre("payment, at 03:00:01"));
  EXPECT_FALSE(parse_log_line("payment", "-- a note without a time").has_value());
}

TEST(OrderTrace, CollapsesRepeatedEvents) {
  std::vector<ClockEvent> events;
  for (int i = 0; i < 12; ++i) {
    events.push_back({"executor-1.1", "send Commit", ""});
    events.push_back({"executor-1.1", "Commit failed", ""});
  }
  EXPECT_THAT(render(build_trace(events, {})),
              ElementsAre("! executor failed to call Commit (12 times)"));
}

TEST(OrderTrace, NamesPeerOfFailedCall) {
  const std::vector<ClockEvent> events = {{"orchestrator-1", "Init breaker_open (fraud)", ""},
                                          {"executor-1.1", "send Commit (payment)", ""},
                                          {"executor-1.1", "Commit failed (payment)", ""}};
  EXPECT_THAT(
      render(build_trace(events, {})),
      ElementsAre("! orchestrator skipped the call to Init on fraud: the circuit breaker is open",
                  "! executor failed to call Commit on payment"));
}

TEST(OrderTrace, FailedAuthoriseWithoutEventsPrecedesAuthorisation) {
  const std::vector<ClockEvent> events = {{"orchestrator-1", "awaiting_payment", ""},
                                          {"payment", "authorised", ""}};
  const LogLine failed =
      at_second(1, "orchestrator",
                "level=warning event=call_failed peer=payment method=Authorise order_id=o");
  EXPECT_EQ(render(build_trace(events, {failed})).back(), "payment authorised the payment");
}

// A line that explains no event is placed by the events that have timestamps.
TEST(OrderTrace, UnmatchedLineFollowsEarlierEvents) {
  const auto trace =
      build_trace({{"orchestrator-1", "received", "2026-12-20T03:00:01.000Z"},
                   {"executor-1.1", "completed", "2026-12-20T03:00:03.000Z"}},
                  {at_second(2, "fraud", "level=warning event=statement_slow duration_ms=700"),
                   at_second(4, "orchestrator", "level=warning event=cleanup_delayed orders=1")});
  EXPECT_THAT(render(trace), ElementsAre("03:00:01 orchestrator received the order",
                                         "! 03:00:02 fraud statement slow, duration ms 700",
                                         "03:00:03 executor completed the order",
                                         "! 03:00:04 orchestrator cleanup delayed, orders 1"));
}

TEST(OrderTrace, WithoutTimelineSortsLogLinesByTime) {
  const auto trace = build_trace(
      {}, {at_second(2, "executor", "level=error event=order_needs_attention reason=void_declined"),
           at_second(1, "orchestrator", "level=info event=something_new order_id=ord_1 shelf=7")});
  EXPECT_THAT(render(trace),
              ElementsAre("03:00:01 orchestrator something new, shelf 7",
                          "! 03:00:02 executor flagged the order for attention: void_declined"));
}

TEST(OrderTrace, OmitsOtherOrdersAndRoutineEvents) {
  const auto concerned = [](const char* rest) {
    return is_relevant(at_second(1, "executor", rest), "ord_1");
  };
  EXPECT_TRUE(concerned("level=info event=operator_action order_id=ord_1"));
  EXPECT_FALSE(concerned("level=error event=order_needs_attention order_id=ord_2"));
  EXPECT_TRUE(concerned("level=warning event=whatever"));
  EXPECT_TRUE(concerned("level=info event=database_recovered"));
  EXPECT_FALSE(concerned("level=info event=snapshot_saved"));
  EXPECT_THAT(
      describe_outages({at_second(1, "executor", "level=info event=peer_recovered peer=payment")}),
      IsEmpty())
      << "the outage began before this order was created";
}

TEST(OrderTrace, MapsClockHostToServiceName) {
  EXPECT_EQ(service_of("executor-1.3"), "executor");
  EXPECT_EQ(service_of("executor-2.3"), "executor-2");
  EXPECT_EQ(service_of("orchestrator-1#c2"), "orchestrator");
  EXPECT_EQ(service_of("fraud#1"), "fraud");
  EXPECT_EQ(service_of("fraud-1#1"), "fraud-1");
}

TEST(OrderTrace, OutageWithoutRecoveryIsOpenEnded) {
  const char* const failed = "level=warning event=call_failed peer=inventory";
  EXPECT_THAT(
      describe_outages({at_second(1, "executor", failed), at_second(6, "executor", failed)}),
      ElementsAre("inventory, from 03:00:01 to at least 03:00:06"));
}

TEST(OrderTrace, ReportsSeparateOutagesSeparately) {
  const char* const lost = "level=warning event=database_lost";
  const char* const back = "level=info event=database_recovered";
  EXPECT_THAT(describe_outages({at_second(1, "payment", lost), at_second(2, "payment", back),
                                at_second(7, "payment", lost), at_second(8, "payment", back)}),
              ElementsAre("the database, from 03:00:01 to 03:00:02, from 03:00:07 to 03:00:08"));
}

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
