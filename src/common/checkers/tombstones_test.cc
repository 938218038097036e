#include "checkers/tombstones.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <deque>
#include <map>
#include <string>

#include "base/random.h"

namespace bookstore::checkers {
namespace {

// Uses blocks of three elements, so that blocks are frequently allocated, emptied and reused.
TEST(BlockQueue, MatchesDequeUnderRandomOperations) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    base::SeededRandom random(seed);
    BlockQueue<int, 3> queue;
    std::deque<int> plain;
    for (int i = 0; i < 2'000; ++i) {
      // Alternate between growing and shrinking phases; the queue sometimes empties.
      const uint64_t pushes_of_ten = i / 200 % 2 == 0 ? 7 : 3;
      if (random.below(10) < pushes_of_ten) {
        queue.push_back(i);
        plain.push_back(i);
      } else if (!plain.empty()) {
        ASSERT_EQ(queue.front(), plain.front()) << "seed " << seed << " " << i;
        queue.pop_front();
        plain.pop_front();
      }
      ASSERT_EQ(queue.size(), plain.size()) << "seed " << seed << " " << i;
      ASSERT_EQ(queue.empty(), plain.empty());
      if (!plain.empty()) {
        const size_t any = random.below(plain.size());
        ASSERT_EQ(queue[any], plain[any]) << "seed " << seed << " " << i;
      }
    }
  }
}

TEST(Tombstones, AreFoundUntilExpiry) {
  Tombstones tombstones;
  tombstones.put("o1", {1, 0}, 100);
  tombstones.put("o2", {2, 3}, 200);
  EXPECT_EQ(tombstones.find("o1"), (Epoch{1, 0}));
  tombstones.drop_expired(100);
  EXPECT_FALSE(tombstones.find("o1"));
  EXPECT_EQ(tombstones.find("o2"), (Epoch{2, 3}));
  tombstones.put("o2", {2, 1}, 300);
  EXPECT_EQ(tombstones.find("o2"), (Epoch{2, 3})) << "the covered epoch never decreases";
}

// Compares with std::map over many rounds of insertion, removal and expiry.
TEST(Tombstones, MatchMapUnderRandomOperations) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    base::SeededRandom random(seed);
    Tombstones tombstones;
    struct Plain {
      Epoch covers;
      base::SteadyMs expires_at_ms;
    };
    std::map<std::string, Plain> plain;
    base::SteadyMs now_ms = 0;
    for (int i = 0; i < 5'000; ++i) {
      const std::string id = "o" + std::to_string(random.below(3'000));
      now_ms += static_cast<base::SteadyMs>(random.below(3));
      tombstones.drop_expired(now_ms);
      std::erase_if(plain, [&](const auto& one) { return one.second.expires_at_ms <= now_ms; });
      if (random.below(10) == 0) {
        tombstones.remove(id);
        plain.erase(id);
      } else if (random.below(2) == 0) {
        const Epoch covers{static_cast<uint32_t>(random.below(3)), 0};
        tombstones.put(id, covers, now_ms + 500);
        const auto [known, fresh] = plain.try_emplace(id, Plain{covers, now_ms + 500});
        if (!fresh) known->second.covers = std::max(known->second.covers, covers);
      }
      const auto known = plain.find(id);
      ASSERT_EQ(tombstones.find(id).has_value(), known != plain.end())
          << "seed " << seed << " " << i;
      if (known != plain.end()) {
        ASSERT_EQ(*tombstones.find(id), known->second.covers);
      }
      ASSERT_EQ(tombstones.size(), plain.size()) << "seed " << seed << " " << i;
    }
  }
}

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
size_t heap_bytes() {
#if __GLIBC_PREREQ(2, 33)
  const auto heap = mallinfo2();
#else
  const auto heap = mallinfo();
#endif
  return heap.uordblks + heap.hblkhd;
}

TEST(Tombstones, UseAtMost64HeapBytesEach) {
  for (const int count : {30'000, 100'000, 262'144, 300'000}) {
    const size_t before = heap_bytes();
    Tombstones tombstones;
    for (int i = 0; i < count; ++i) tombstones.put("ord_" + std::to_string(i), {1, 0}, 1'000);
    const size_t after = heap_bytes();
    EXPECT_LE((after - before) / static_cast<size_t>(count), Tombstones::kBytesMax) << count;
  }
}
#endif

}  // namespace
}  // namespace bookstore::checkers
