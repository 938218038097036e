#include "causality/timeline.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "base/random.h"
#include "causality/shiviz.h"

namespace bookstore::causality {
namespace {

// Returns the events of five hosts that exchange random messages.
std::vector<Event> random_execution(base::SeededRandom& random) {
  std::vector<History> hosts;
  for (const char* name : {"a", "b", "c", "d", "e"}) hosts.emplace_back(name);
  std::vector<VectorClock> sent;
  for (int i = 0; i < 80; ++i) {
    History& host = hosts[random.below(hosts.size())];
    if (sent.empty() || random.below(2) == 0) {
      sent.push_back(host.send("send"));
    } else {
      host.receive("recv", sent[random.below(sent.size())]);
    }
  }
  std::vector<Event> all;
  for (const History& host : hosts) {
    for (Event& event : host.events()) all.push_back(std::move(event));
  }
  return all;
}

TEST(Timeline, SortsCausallyAndDropsDuplicates) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    base::SeededRandom random(seed);
    std::vector<Event> events = random_execution(random);
    for (size_t i = events.size(); i > 1; --i) std::swap(events[i - 1], events[random.below(i)]);
    events.push_back(events.front());  // A duplicate.
    const Timeline timeline = make_timeline(events);
    EXPECT_TRUE(timeline.complete());
    ASSERT_EQ(timeline.events.size(), 80u);
    for (size_t i = 0; i < 80; ++i) {
      for (size_t j = 0; j < i; ++j) {
        ASSERT_NE(timeline.events[i].clock.compare(timeline.events[j].clock), Order::kBefore);
      }
    }
  }
}

// Whichever events are lost, the rest form a valid ShiViz log with the same happens-before
// relation.
TEST(Timeline, RenumberingPreservesHappensBefore) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    base::SeededRandom random(seed);
    const std::vector<Event> events = random_execution(random);
    std::vector<Event> kept;
    const uint64_t crashed_host = random.below(6);  // This host loses all its events; 5 means none.
    for (const Event& event : events) {
      const bool lost =
          event.host[0] == static_cast<char>('a' + crashed_host) || random.below(8) == 0;
      if (!lost) kept.push_back(event);
    }
    const Timeline timeline = make_timeline(kept);
    ASSERT_EQ(timeline.events.size(), kept.size());
    const ShivizLog log = read_shiviz(shiviz_header() + shiviz_execution("order", timeline));
    ASSERT_TRUE(log.errors.empty()) << "seed " << seed << ": " << log.errors.front();
    ASSERT_EQ(log.executions.at(0).comments.size(), timeline.complete() ? 0u : 1u);
    std::map<std::pair<std::string, uint64_t>, const Event*> renumbered;
    for (const Event& event : timeline.events) {
      renumbered[{event.host, event.clock.at(event.host)}] = &event;
    }
    std::map<std::string, uint64_t> rank;
    std::vector<const Event*> same;
    same.reserve(kept.size());
    for (const Event& event : kept) same.push_back(renumbered.at({event.host, ++rank[event.host]}));
    for (size_t i = 0; i < kept.size(); ++i) {
      for (size_t j = 0; j < i; ++j) {
        ASSERT_EQ(kept[i].clock.compare(kept[j].clock), same[i]->clock.compare(same[j]->clock))
            << "seed " << seed;
      }
    }
  }
}

TEST(Timeline, ReportsMissingEvents) {
  History fraud("fraud"), orchestrator("orchestrator-1");
  fraud.send("one");
  orchestrator.receive("recv", fraud.send("two"));
  const Timeline timeline = make_timeline(orchestrator.events());
  EXPECT_EQ(timeline.missing, (std::vector<Timeline::Missing>{{"fraud", 2}}));
  EXPECT_EQ(timeline.events.at(0).clock.to_json(), R"({"orchestrator-1":1})");
  EXPECT_EQ(missing_text(timeline),
            "2 events of fraud missing (lost in a crash or not stored yet); the rest are "
            "renumbered");
}

}  // namespace
}  // namespace bookstore::causality
