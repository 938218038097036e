#include "fraud_detection/learning/events.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/status.h"

namespace bookstore::fraud_detection {
namespace {

absl::StatusOr<std::vector<Event>> events_from(std::string text,
                                               const EventFileOptions& options = {}) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, learning::DataFile::parse("e.csv", std::move(text)));
  return read_events(file, options);
}

std::vector<float> replayed(std::string text, std::string_view feature,
                            const ReplayOptions& options = {}) {
  std::vector<float> values;
  for (const Example& example : replay(events_from(std::move(text)).value(), options)) {
    values.push_back(example.features[feature_index(feature).value()]);
  }
  return values;
}

TEST(EventFile, ExportIsSortedAndNormalised) {
  const auto events =
      events_from(
          "time,amount,currency,card,email,ip,fraud,known_at,country\n"
          "2026-01-02T10:00:00Z,12.45,,a,Ada@Yopmail.com,93.184.216.34,1,2026-01-02,de\n"
          "2026-01-01T10:00:00Z,1200,jpy,b,ada@yopmail.com,93.184.216.99,,,\n"
          "2026-01-03T10:00:00Z,1,EUR,,,10.0.0.1,0,,\n")
          .value();
  ASSERT_EQ(events.size(), 3u);
  EXPECT_EQ(events[0].currency, "JPY");
  EXPECT_EQ(events[0].amount_minor, 1'200);
  EXPECT_EQ(events[1].amount_minor, 1'245);
  EXPECT_EQ(events[1].email, "@yopmail.com");
  EXPECT_EQ(events[1].country, "DE");
  EXPECT_EQ(events[1].known_ms, events[1].at_ms);
  EXPECT_NE(events[0].keys[0], events[1].keys[0]);
  for (const Subject shared : {Subject::kEmail, Subject::kNetwork}) {
    const auto index = static_cast<size_t>(shared);
    EXPECT_NE(events[0].keys[index], kNoSubject);
    EXPECT_EQ(events[0].keys[index], events[1].keys[index]);
  }
  EXPECT_EQ(events[2].keys, Event().keys);
}

TEST(EventFile, AlternativeColumnsAreRead) {
  const auto gaps = events_from("gap,customer,terminal,cents,scenario\n7,1,1,50,0\n2,1,2,60,3\n",
                                {.start_ms = 100})
                        .value();
  EXPECT_EQ(gaps[1].at_ms, 9'100);
  EXPECT_FALSE(gaps[0].fraud);
  EXPECT_TRUE(gaps[1].fraud);
  const auto minutes =
      events_from("minute,customer,pence,units,items\n1,4,50,3,8 9\n2,4,50,5,8\n").value();
  EXPECT_EQ(minutes[1].at_ms, 2 * kMinuteMs);
  EXPECT_EQ(minutes[1].currency, "GBP");
  EXPECT_EQ(minutes[1].items, 5u);
}

TEST(EventFile, ErrorNamesLineAndColumn) {
  const std::pair<std::string, std::string> cases[] = {
      {"time,amount\n1,1\n", "card"},
      {"time,amount,card\n", "has no events"},
      {"time,amount,card\n1,1,a\nsoon,1,a\n", "line 3, column time"},
      {"time,amount,card\n1,-1,a\n", "line 2, column amount"},
      {"time,amount,card\n1,1e300,a\n", "line 2, column amount"},
      {"gap,cents,card\n9000000000000000000,1,a\n", "line 2, column gap"},
      {"time,amount,card,currency\n1,1,a,EURO\n", "line 2, column currency"},
      {"time,amount,card,fraud\n1,1,a,perhaps\n", "line 2, column fraud"},
      {"time,amount,card,fraud,known_at\n2026-01-02,1,a,1,2026-01-01\n", "line 2, column known_at"},
  };
  for (const auto& [text, error] : cases) {
    const absl::Status status = events_from(text).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << text;
    EXPECT_NE(base::str(status.message()).find(error), std::string::npos) << status;
  }
}

TEST(Replay, FraudCountsOnlyAfterItBecameKnown) {
  const std::string text = "time,cents,card,fraud\n0,1,a,1\n9,1,a,0\n10,1,a,0\n";
  EXPECT_EQ(replayed(text, "card_frauds_7d", {.label_delay_ms = 10'000}),
            (std::vector<float>{0, 0, 1}));
  EXPECT_EQ(replayed(text, "card_frauds_7d", {.label_delay_ms = 0}), (std::vector<float>{0, 1, 1}));
  EXPECT_EQ(replayed("time,cents,card,fraud,known_at\n0,1,a,1,5\n9,1,a,0,\n", "card_frauds_7d"),
            (std::vector<float>{0, 1}));
}

TEST(Replay, DeclineCountsOnlyForLaterOrders) {
  EXPECT_EQ(replayed("time,cents,card,declined\n0,1,a,1\n1,1,a,0\n", "card_declines_1h"),
            (std::vector<float>{0, 1}));
}

TEST(Replay, EventsBeforePeriodCountAsHistory) {
  EXPECT_EQ(replayed("minute,cents,card\n0,1,a\n4400,1,a\n4401,1,a\n4402,1,a\n", "card_attempts_7d",
                     {.from_ms = 1, .until_ms = 4'402 * kMinuteMs}),
            (std::vector<float>{2, 3}));
}

TEST(Replay, FeaturesDoNotDependOnLaterEventsOrOwnLabel) {
  base::SeededRandom random(1);
  std::vector<Event> events;
  events.reserve(300);
  for (int index = 0; index < 300; ++index) {
    events.push_back({.at_ms = 3 * kHourMs * index,
                      .keys = {1 + random.below(9), 1 + random.below(9), 0, 1},
                      .amount_minor = static_cast<int64_t>(random.below(9'000)),
                      .currency = "EUR",
                      .fraud = random.below(2) == 0});
  }
  const std::vector<Example> all = replay(events, {});
  for (size_t size = 200; size > 0; size -= 40) {
    events.resize(size);
    events.back().fraud = !events.back().fraud;
    EXPECT_EQ(replay(events, {}).back().features, all[size - 1].features) << size;
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
