#include "embedding/batching.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <atomic>
#include <numeric>
#include <set>

namespace bookstore::embedding {
namespace {

RC_GTEST_PROP(Batching, PlacesEveryTextOnceWithinTokenBudget,
              (std::vector<uint8_t> input, uint8_t budget)) {
  const std::vector<size_t> lengths(input.begin(), input.end());
  std::set<size_t> seen;
  size_t longest_before = 255;
  for (const Batch& batch : plan_batches(lengths, budget)) {
    RC_ASSERT(!batch.empty());
    size_t tokens = 0;
    for (const size_t index : batch) {
      RC_ASSERT(seen.insert(index).second);
      RC_ASSERT(lengths[index] <= longest_before);
      longest_before = lengths[index];
      tokens += lengths[index];
    }
    RC_ASSERT(tokens <= budget || batch.size() == 1);
  }
  RC_ASSERT(seen.size() == lengths.size());
}

RC_GTEST_PROP(Batching, StartsNewBatchOnlyWhenBudgetIsExceeded,
              (std::vector<uint8_t> input, uint8_t budget)) {
  const std::vector<size_t> lengths(input.begin(), input.end());
  const auto batches = plan_batches(lengths, budget);
  for (size_t i = 1; i < batches.size(); ++i) {
    size_t tokens = lengths[batches[i].front()];
    for (const size_t index : batches[i - 1]) tokens += lengths[index];
    RC_ASSERT(tokens > budget);
  }
}

TEST(Jobs, RunsEachJobOnceForAnyThreadCount) {
  for (const size_t threads : {0, 1, 2, 7, 64}) {
    for (const size_t count : {0, 1, 2, 50}) {
      std::vector<std::atomic<int>> runs(count);
      size_t reported = 0;
      EXPECT_TRUE(run_jobs(
          count, threads, [&](size_t index) { ++runs[index]; },
          [&](size_t done) {
            EXPECT_GT(done, reported);
            reported = done;
            return true;
          }));
      EXPECT_EQ(reported, count);
      for (const auto& times : runs) EXPECT_EQ(times, 1);
    }
  }
}

// Job n waits for on_progress(n), so the worker is at most two jobs ahead of the callback: one that
// is waiting and one that started before the cancellation was recorded.
TEST(Jobs, StartsNoJobAfterCancellation) {
  constexpr size_t kStopAt = 3;
  std::atomic<size_t> started = 0, reported_done = 0;
  EXPECT_FALSE(run_jobs(
      1'000, 1,
      [&](size_t index) {
        ++started;
        for (size_t seen = reported_done; seen < index; seen = reported_done)
          reported_done.wait(seen);
      },
      [&](size_t done) {
        reported_done = done;
        reported_done.notify_all();
        return done < kStopAt;
      }));
  EXPECT_GE(started, kStopAt);
  EXPECT_LE(started, kStopAt + 2);
}

}  // namespace
}  // namespace bookstore::embedding
