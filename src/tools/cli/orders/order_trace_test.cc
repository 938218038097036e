#include "cli/orders/order_trace.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/orders/event_descriptions.h"

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// "12:00:03 executor could not …", and most events without a time.
std::vector<std::string> told(const std::vector<StoryLine>& story) {
  std::vector<std::string> lines;
  for (const StoryLine& line : story) {
    const std::string time = line.time.empty() ? "" : line.time.substr(11, 8) + " ";
    lines.push_back((line.warning ? "! " : "") + time + line.who + " " + line.text);
  }
  return lines;
}

LogLine at_second(int second, const std::string& service, const std::string& rest) {
  const auto line =
      parse_log_line(service, "ts=2026-12-20T03:00:0" + std::to_string(second) + ".000Z " + rest);
  EXPECT_TRUE(line.has_value()) << rest;
  return line.value_or(LogLine{});
}

TEST(OrderStory, AnOrderWithoutTroubleIsItsTimelineInWords) {
  const auto story = tell_story({{"orchestrator-1", "received", "2026-12-20T03:00:01.000Z"},
                                 {"orchestrator-1", "send Init", ""},
                                 {"fraud", "recv Init", ""},
                                 {"fraud", "send Init reply", ""},
                                 {"orchestrator-1", "recv Init reply", ""},
                                 {"orchestrator-1", "send ScoreOrder", ""},
                                 {"fraud", "recv ScoreOrder", ""},
                                 {"fraud", "send ScoreOrder reply", ""},
                                 {"orchestrator-1", "recv ScoreOrder reply", ""},
                                 {"orchestrator-1", "submitting", ""},
                                 {"orchestrator-1#c1", "send Seal", ""},
                                 {"payment", "preparing", ""},
                                 {"payment", "prepared", ""},
                                 {"executor-1.1", "completed", "2026-12-20T03:00:02.000Z"}},
                                {});
  EXPECT_THAT(told(story),
              ElementsAre("03:00:01 orchestrator took the order in, to have it checked",
                          "fraud judged the risk of fraud",
                          "orchestrator found the order good and handed it to the "
                          "executor",
                          "payment had the bank set the money aside",
                          "03:00:02 executor completed the order"));
}

// The order waits while payment is dead. Nothing but its timeline names it; the rest was true for
// every order of that time.
TEST(OrderStory, WarningsStandBehindTheEventsThatTheyExplain) {
  const std::vector<LogLine> lines = {
      at_second(4, "executor", "level=info event=peer_back peer=payment down_ms=900"),
      at_second(1, "executor",
                "level=warning event=call_failed peer=payment method=Prepare "
                "status=\"UNAVAILABLE: Socket closed\" more=2"),
      at_second(3, "payment",
                "level=warning event=provider_silent order_id=ord_1 step=authorise "
                "error=UNAVAILABLE")};
  const auto story = tell_story({{"executor-1.1", "accepted", ""},
                                 {"executor-1.1", "send Prepare", ""},
                                 {"executor-1.1", "Prepare failed", ""},
                                 {"executor-1.1", "send Prepare", ""},
                                 {"executor-1.1", "Prepare failed", ""},
                                 {"executor-1.1", "send Prepare", ""},
                                 {"payment", "recv Prepare", ""},
                                 {"payment", "prepared", ""}},
                                lines);
  EXPECT_THAT(told(story),
              ElementsAre("executor has the order on disk: it will be carried out, whatever dies",
                          "! 03:00:01 executor got no good answer from payment to Prepare: "
                          "UNAVAILABLE: Socket closed (and 2 more like this)",
                          "! 03:00:03 payment does not know what the bank did about 'authorise': "
                          "UNAVAILABLE; it will ask again",
                          "03:00:04 executor reaches payment again, after 900 ms",
                          "payment had the bank set the money aside"));
  EXPECT_THAT(who_was_away(lines), ElementsAre("payment, from 03:00:01 to 03:00:04"));
}

TEST(OrderStory, WhatTheSupervisorNotedIsTold) {
  const auto killed = parse_log_line(
      "payment", "-- 2026-12-20T03:00:01.000Z killed by signal 9 (Killed); starting it again");
  ASSERT_TRUE(killed.has_value());
  EXPECT_TRUE(concerns(*killed, "ord_1"));
  EXPECT_THAT(told(tell_story({}, {*killed})),
              ElementsAre("! 03:00:01 payment killed by signal 9 (Killed); starting it again"));
  EXPECT_THAT(who_was_away({*killed}), ElementsAre("payment, at 03:00:01"));
  EXPECT_FALSE(parse_log_line("payment", "-- a note without a time").has_value());
}

TEST(OrderStory, WhatHappensAgainAndAgainIsCounted) {
  std::vector<ClockEvent> events;
  for (int i = 0; i < 12; ++i) {
    events.push_back({"executor-1.1", "send Commit", ""});
    events.push_back({"executor-1.1", "Commit failed", ""});
  }
  EXPECT_THAT(told(tell_story(events, {})),
              ElementsAre("! executor got no answer to Commit (12 times)"));
}

// A line that explains no event stands between those whose times are known.
TEST(OrderStory, ALineStandsBehindWhatIsKnownToBeOlder) {
  const auto story =
      tell_story({{"orchestrator-1", "received", "2026-12-20T03:00:01.000Z"},
                  {"executor-1.1", "completed", "2026-12-20T03:00:03.000Z"}},
                 {at_second(2, "fraud", "level=warning event=statement_slow ms=700"),
                  at_second(4, "orchestrator", "level=warning event=clean_up_behind orders=1")});
  EXPECT_THAT(told(story),
              ElementsAre("03:00:01 orchestrator took the order in, to have it checked",
                          "! 03:00:02 fraud statement slow, ms 700",
                          "03:00:03 executor completed the order",
                          "! 03:00:04 orchestrator clean up behind, orders 1"));
}

TEST(OrderStory, WithoutATimelineTheLogIsToldByItsTimes) {
  const auto story = tell_story(
      {}, {at_second(2, "executor", "level=error event=order_needs_attention reason=void_refused"),
           at_second(1, "orchestrator", "level=info event=something_new order_id=ord_1 shelf=7")});
  EXPECT_THAT(told(story),
              ElementsAre("03:00:01 orchestrator something new, shelf 7",
                          "! 03:00:02 executor stopped, a person must decide: void_refused"));
}

TEST(OrderStory, LinesOfOtherOrdersAndOfDailyWorkAreLeftOut) {
  const auto concerned = [](const char* rest) {
    return concerns(at_second(1, "executor", rest), "ord_1");
  };
  EXPECT_TRUE(concerned("level=info event=operator_action order_id=ord_1"));
  EXPECT_FALSE(concerned("level=error event=order_needs_attention order_id=ord_2"));
  EXPECT_TRUE(concerned("level=warning event=whatever"));
  EXPECT_TRUE(concerned("level=info event=database_back"));
  EXPECT_FALSE(concerned("level=info event=snapshot"));
  EXPECT_THAT(who_was_away({at_second(1, "executor", "level=info event=peer_back peer=payment")}),
              IsEmpty())
      << "it was away before this order came";
}

TEST(OrderStory, AHostOfAClockIsCalledAsItsProcessIs) {
  EXPECT_EQ(service_of("executor-1.3"), "executor");
  EXPECT_EQ(service_of("executor-2.3"), "executor-2");
  EXPECT_EQ(service_of("orchestrator-1#c2"), "orchestrator");
  EXPECT_EQ(service_of("fraud#1"), "fraud");
  EXPECT_EQ(service_of("fraud-1#1"), "fraud-1");
}

TEST(OrderStory, WhoIsNotKnownToBeBackMayStillBeAway) {
  const char* const failed = "level=warning event=call_failed peer=inventory";
  EXPECT_THAT(who_was_away({at_second(1, "executor", failed), at_second(6, "executor", failed)}),
              ElementsAre("inventory, from 03:00:01 to at least 03:00:06"));
}

TEST(OrderStory, TwoOutagesAreNotOneLongOne) {
  const char* const lost = "level=warning event=database_lost";
  const char* const back = "level=info event=database_back";
  EXPECT_THAT(who_was_away({at_second(1, "payment", lost), at_second(2, "payment", back),
                            at_second(7, "payment", lost), at_second(8, "payment", back)}),
              ElementsAre("the database, from 03:00:01 to 03:00:02, from 03:00:07 to 03:00:08"));
}

}  // namespace
}  // namespace bookstore::cli
