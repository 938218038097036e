#include "base/expiring_map.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"

namespace bookstore::base {
namespace {

using Map = ExpiringMap<int>;

TEST(ExpiringMap, EntryExpiresAfterLifetime) {
  Map map({.lifetime_ms = 100, .capacity = 10});
  ASSERT_TRUE(map.put("a", 1, 0));
  EXPECT_EQ(map.find("a", 99), 1);
  EXPECT_EQ(map.find("a", 100), std::nullopt);
  EXPECT_EQ(map.size(), 0u);
}

TEST(ExpiringMap, ReplacingValueRestartsLifetime) {
  Map map({.lifetime_ms = 100, .capacity = 10});
  ASSERT_TRUE(map.put("a", 1, 0));
  ASSERT_TRUE(map.put("a", 2, 60));
  EXPECT_EQ(map.find("a", 120), 2);
  EXPECT_EQ(map.find("a", 160), std::nullopt);
}

TEST(ExpiringMap, FullMapRejectsNewKeysUntilEntryExpires) {
  Map map({.lifetime_ms = 100, .capacity = 2});
  ASSERT_TRUE(map.put("a", 1, 0));
  ASSERT_TRUE(map.put("b", 2, 50));
  EXPECT_FALSE(map.put("c", 3, 99));
  EXPECT_TRUE(map.put("b", 4, 99)) << "replacing a value must succeed in a full map";
  EXPECT_TRUE(map.put("c", 3, 100));
}

TEST(ExpiringMap, MatchesReferenceModelOnRandomOperations) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    SeededRandom random(seed);
    const Map::Config config{.lifetime_ms = 50, .capacity = 5};
    Map map(config);
    std::map<std::string, std::pair<int, SteadyMs>> model;  // Value and expiry time.
    SteadyMs now_ms = 0;
    for (int step = 0; step < 2'000; ++step) {
      now_ms += static_cast<SteadyMs>(random.below(15));
      std::erase_if(model, [&](const auto& entry) { return entry.second.second <= now_ms; });
      const std::string key(1, static_cast<char>('a' + random.below(8)));
      if (random.below(2) == 0) {
        const bool fits = model.contains(key) || model.size() < config.capacity;
        ASSERT_EQ(map.put(key, step, now_ms), fits) << "seed " << seed << " step " << step;
        if (fits) model[key] = {step, now_ms + config.lifetime_ms};
      } else {
        const auto found = map.find(key, now_ms);
        ASSERT_EQ(found.has_value(), model.contains(key)) << "seed " << seed << " step " << step;
        if (found) {
          ASSERT_EQ(*found, model[key].first);
        }
      }
    }
  }
}

TEST(ExpiringMap, EraseRemovesEntryAndFreesCapacity) {
  ExpiringMap<int> map({.lifetime_ms = 1'000, .capacity = 1});
  for (int i = 0; i < 1'000; ++i) {
    ASSERT_TRUE(map.put("key", i, 0));
    map.erase("key");
    EXPECT_FALSE(map.find("key", 0));
  }
  EXPECT_EQ(map.size(), 0u);
  ASSERT_TRUE(map.put("key", 7, 500));
  EXPECT_EQ(map.find("key", 1'499), 7) << "a reinserted key must get a new lifetime";
}

}  // namespace
}  // namespace bookstore::base
