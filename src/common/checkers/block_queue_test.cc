#include "checkers/block_queue.h"

#include <gtest/gtest.h>

#include <deque>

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

}  // namespace
}  // namespace bookstore::checkers
