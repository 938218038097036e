#include "causality/vector_clock.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/random.h"

namespace bookstore::causality {
namespace {

std::string written(const HostName& host) {
  std::array<char, HostName::kWireMax> bytes;
  return {bytes.data(), host.write(bytes.data())};
}

// Returns a name of any valid length with a service prefix, a near miss or no prefix.
std::string random_name(base::SeededRandom& random) {
  constexpr std::array<std::string_view, 8> kPrefixes = {
      "", "executor", "executo", "fraud", "orchestrator", "verification", "x", "payments-of-"};
  std::string name(kPrefixes[random.below(kPrefixes.size())]);
  const size_t room = HostName::kLengthMax - name.size();
  for (size_t remaining = random.below(room + 1); remaining > 0; --remaining)
    name += "az09._#-"[random.below(8)];
  return name.empty() ? "a" : name;
}

TEST(HostName, TextAndWireFormRoundTrip) {
  base::SeededRandom random(1);
  for (int i = 0; i < 100'000; ++i) {
    const std::string name = random_name(random);
    const auto host = HostName::of(name);
    ASSERT_TRUE(host) << name;
    ASSERT_EQ(host->text(), name);
    const std::string wire = written(*host);
    HostName read;
    ASSERT_TRUE(read.read(static_cast<uint8_t>(wire[0]), std::string_view(wire).substr(2))) << name;
    ASSERT_EQ(read, *host) << name;
  }
}

TEST(HostName, ServiceNamesSortLexicographicallyAfterOtherNames) {
  const std::vector<std::string> names = {
      "executor-1",     "executor-1.10",          "executor-1.9", "fraud",      "fraud#2",
      "orchestrator-1", "orchestrator-1.2.3.4.5", "payment",      "suggestions"};
  ASSERT_TRUE(std::is_sorted(names.begin(), names.end()));
  for (size_t i = 1; i < names.size(); ++i) {
    EXPECT_LT(*HostName::of(names[i - 1]), *HostName::of(names[i])) << names[i];
  }
  EXPECT_LT(*HostName::of("zebra"), *HostName::of("executor"));
}

TEST(HostName, RejectsInvalidCharactersAndLengths) {
  for (const std::string& name : {std::string(), std::string("has space"), std::string("Upper"),
                                  std::string(24, 'a'), "executor-" + std::string(15, '1')}) {
    EXPECT_FALSE(HostName::of(name)) << name;
  }
}

TEST(HostName, RejectsNonCanonicalWireForm) {
  constexpr uint8_t kNoService = 0xff, kUnknownCode = 7;
  HostName host;
  EXPECT_FALSE(host.read(kNoService, "fraud")) << "service prefix is not abbreviated";
  EXPECT_FALSE(host.read(kNoService, "")) << "empty name";
  EXPECT_FALSE(host.read(kUnknownCode, "-1")) << "unknown service code";
  EXPECT_TRUE(host.read(kNoService, "fraught"));
}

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
