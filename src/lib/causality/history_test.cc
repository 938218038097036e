#include "causality/history.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace bookstore::causality {
namespace {

void expect_same(const std::vector<Event>& a, const std::vector<Event>& b) {
  ASSERT_EQ(a.size(), b.size());
  for (size_t i = 0; i < a.size(); ++i) {
    EXPECT_EQ(a[i].host, b[i].host);
    EXPECT_EQ(a[i].clock, b[i].clock) << a[i].clock.to_json() << " " << b[i].clock.to_json();
    EXPECT_EQ(a[i].text, b[i].text);
  }
}

TEST(History, EventsRoundTrip) {
  base::SeededRandom random(7);
  VectorClock initial;
  ASSERT_TRUE(initial.tick("payment"));
  History history("fraud", initial);
  std::vector<Event> expected;
  VectorClock other = initial;
  for (int i = 0; i < 50; ++i) {
    const std::string text = "step " + std::to_string(i);
    if (random.below(2) == 0) {
      ASSERT_TRUE(other.tick("orchestrator-" + std::to_string(random.below(3))));
      history.receive(text, other);
    } else {
      history.local(text);
    }
    expected.push_back({"fraud", history.clock(), text});
  }
  const auto read = decode_events("fraud", history.encode());
  ASSERT_TRUE(read.has_value());
  expect_same(*read, expected);
  const auto again = decode_events("fraud", encode_events(expected));
  ASSERT_TRUE(again.has_value());
  expect_same(*again, expected);
}

TEST(History, ConcatenatedChunksDecodeAsOneHistory) {
  History history("payment");
  history.local("prepared");
  std::string stored = history.take();
  EXPECT_TRUE(history.empty());
  history.local("committed");
  stored += history.take();
  const auto events = decode_events("payment", stored);
  ASSERT_TRUE(events.has_value());
  ASSERT_EQ(events->size(), 2u);
  EXPECT_EQ((*events)[1].clock.to_json(), R"({"payment":2})");
}

TEST(History, EventAveragesAtMost40Bytes) {
  History history("verification");
  VectorClock incoming;
  for (int i = 0; i < 6; ++i) {
    ASSERT_TRUE(incoming.tick("orchestrator-1"));
    history.receive("recv CheckCard", incoming);
    history.send("send CheckCard reply");
  }
  EXPECT_LE(history.encode().size(), 12u * 40);
}

TEST(History, HostLimitDropsEventOrSkipsMerge) {
  VectorClock full;
  for (int i = 0; i < 16; ++i) ASSERT_TRUE(full.tick("host-" + std::to_string(i)));
  History history("fraud", full);
  history.local("score");
  EXPECT_EQ(history.dropped_events(), 1u);
  EXPECT_EQ(history.clock(), full);
  EXPECT_TRUE(history.empty());
  History other("fraud");
  other.local("one");
  other.receive("recv", full);
  const auto events = decode_events("fraud", other.encode());
  ASSERT_TRUE(events.has_value());
  EXPECT_EQ(events->back().text, "recv (clock too large, not merged)");
}

TEST(History, CorruptInputIsRejectedOrDecodesToValidEvents) {
  History history("fraud");
  VectorClock incoming;
  ASSERT_TRUE(incoming.tick("orchestrator-1"));
  history.receive("recv Init", incoming);
  history.send("send Init reply");
  const std::string bytes = history.encode();
  for (size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_events("fraud", bytes.substr(0, size))) << size;
  }
  base::SeededRandom random(5);
  for (int i = 0; i < 20'000; ++i) {
    std::string damaged = bytes;
    damaged[random.below(damaged.size())] = static_cast<char>(random.next());
    const auto read = decode_events("fraud", damaged);  // Must not crash or hang.
    if (!read) continue;
    for (const Event& event : *read) EXPECT_GT(event.clock.at("fraud"), 0u);
  }
}

TEST(History, BundlesPreserveHosts) {
  History orchestrator("orchestrator-1"), fraud("fraud");
  fraud.receive("recv Init", orchestrator.send("send Init"));
  const std::string both =
      bundle("orchestrator-1", orchestrator.encode()) + bundle("fraud", fraud.encode());
  const auto events = decode_bundles(both);
  ASSERT_TRUE(events.has_value());
  ASSERT_EQ(events->size(), 2u);
  EXPECT_EQ((*events)[0].host, "orchestrator-1");
  EXPECT_EQ((*events)[1].host, "fraud");
  EXPECT_EQ((*events)[1].clock.at("orchestrator-1"), 1u);
  EXPECT_FALSE(decode_bundles(fraud.encode())) << "chunks outside a bundle are malformed";
  for (size_t size = 1; size < both.size(); ++size) {
    const auto part = decode_bundles(both.substr(0, size));
    EXPECT_TRUE(!part || part->size() == 1) << size;
  }
  EXPECT_FALSE(decode_bundles(bundle("No host", fraud.encode())));
}

}  // namespace
}  // namespace bookstore::causality
