#include "causality/vector_clock.h"

#include <gtest/gtest.h>

#include <string>

#include "base/random.h"

namespace bookstore::causality {
namespace {

TEST(VectorClock, AbsentHostCountsAsZero) {
  VectorClock a, b;
  EXPECT_EQ(a, b);
  ASSERT_TRUE(a.tick("fraud"));
  EXPECT_EQ(a.at("fraud"), 1u);
  EXPECT_EQ(a.at("payment"), 0u);
  EXPECT_EQ(b.compare(a), Order::kBefore);
  ASSERT_TRUE(b.tick("payment"));
  EXPECT_EQ(b.compare(a), Order::kConcurrent);
}

TEST(VectorClock, RejectsSeventeenthHostWithoutChange) {
  VectorClock clock;
  for (size_t i = 0; i < VectorClock::kHostsMax; ++i) {
    ASSERT_TRUE(clock.tick("host-" + std::to_string(i)));
  }
  const VectorClock before = clock;
  EXPECT_FALSE(clock.tick("one-more"));
  VectorClock other;
  ASSERT_TRUE(other.tick("host-0"));
  ASSERT_TRUE(other.tick("host-0"));
  ASSERT_TRUE(other.tick("one-more"));
  EXPECT_FALSE(clock.merge(other));
  EXPECT_EQ(clock, before) << "a failed merge changes nothing";
}

TEST(VectorClock, AcceptsOnlyValidHostNames) {
  VectorClock clock;
  EXPECT_FALSE(clock.tick(""));
  EXPECT_FALSE(clock.tick("has space"));
  EXPECT_FALSE(clock.tick(std::string(24, 'a')));
  EXPECT_TRUE(clock.tick("executor-1.12#3"));
}

TEST(VectorClock, TenHostsFitIn128Bytes) {
  VectorClock clock;
  for (const char* host :
       {"orchestrator-1", "orchestrator-2", "verification", "fraud", "suggestions", "inventory",
        "payment", "executor-1.9", "executor-2.10", "executor-3.11"}) {
    for (int i = 0; i < 100; ++i) ASSERT_TRUE(clock.tick(host));
  }
  EXPECT_LE(clock.encode().size(), 128u);
}

TEST(VectorClock, WireFormRoundTripsAndRejectsNonCanonicalInput) {
  VectorClock clock;
  ASSERT_TRUE(clock.tick("fraud"));
  ASSERT_TRUE(clock.tick("payment"));
  const std::string bytes = clock.encode();
  EXPECT_EQ(VectorClock::decode(bytes), clock);
  EXPECT_EQ(clock.to_json(), R"({"fraud":1, "payment":1})");
  for (size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(VectorClock::decode(bytes.substr(0, size))) << size;
  }
  base::SeededRandom random(3);
  for (int i = 0; i < 20'000; ++i) {
    std::string damaged = bytes;
    damaged[random.below(damaged.size())] = static_cast<char>(random.next());
    const auto read = VectorClock::decode(damaged);
    if (read) {
      EXPECT_EQ(read->encode(), damaged) << "accepted bytes are canonical";
    }
  }
}

// A response may omit the entries that the caller already sent.
TEST(VectorClock, MergingDeltaEqualsMergingWholeClock) {
  base::SeededRandom random(5);
  const auto tick_randomly = [&](VectorClock& clock) {
    for (uint64_t ticks = random.below(6); ticks > 0; --ticks) {
      ASSERT_TRUE(clock.tick("host-" + std::to_string(random.below(8))));
    }
  };
  for (int i = 0; i < 20'000; ++i) {
    VectorClock call, reply, caller;
    tick_randomly(call);
    tick_randomly(reply);
    if (i % 2 == 0) {
      ASSERT_TRUE(reply.merge(call));
    }
    tick_randomly(caller);
    ASSERT_TRUE(caller.merge(call));
    VectorClock merged_full = caller, merged_delta = caller;
    const VectorClock delta = reply.delta_since(call);
    ASSERT_TRUE(merged_full.merge(reply) && merged_delta.merge(delta));
    ASSERT_EQ(merged_delta, merged_full) << i;
    for (const auto& entry : delta) ASSERT_GT(entry.count, call.at(entry.host()));
  }
}

TEST(VectorClock, RejectsNonCanonicalEncodings) {
  VectorClock clock;
  ASSERT_TRUE(clock.tick("fraud"));
  const std::string bytes = clock.encode();
  std::string long_number = bytes;
  long_number.back() = static_cast<char>(0x81);
  long_number += '\0';
  EXPECT_FALSE(VectorClock::decode(long_number)) << "varint has a trailing zero byte";
  std::string no_prefix(
      "\x01\x01\xff\x05"
      "fraud\x01",
      10);
  EXPECT_FALSE(VectorClock::decode(no_prefix)) << "service prefix is not abbreviated";
}

TEST(VectorClock, TickAtTheMaximumFailsWithoutWrapping) {
  VectorClock clock;
  ASSERT_TRUE(clock.set("a", UINT64_MAX));
  EXPECT_FALSE(clock.tick("a"));
  EXPECT_EQ(clock.at("a"), UINT64_MAX);
}

TEST(VectorClock, SetRemovesAndReinsertsHost) {
  VectorClock clock;
  for (const char* host : {"b", "a", "c"}) ASSERT_TRUE(clock.tick(host));
  ASSERT_TRUE(clock.set("b", 0));
  EXPECT_EQ(clock.to_json(), R"({"a":1, "c":1})");
  ASSERT_TRUE(clock.set("b", 7));
  EXPECT_EQ(clock.to_json(), R"({"a":1, "b":7, "c":1})");
}

}  // namespace
}  // namespace bookstore::causality
