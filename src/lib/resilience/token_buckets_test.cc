#include "resilience/token_buckets.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace bookstore::resilience {
namespace {

TEST(TokenBuckets, AllowsBurstAndThenTheRate) {
  TokenBuckets buckets({.per_minute = 60, .burst = 3});
  for (int i = 0; i < 3; ++i) EXPECT_EQ(buckets.take(1, 1, 5'000), 0);
  EXPECT_EQ(buckets.take(1, 1, 5'000), 1'000);
  EXPECT_EQ(buckets.take(1, 1, 5'999), 1) << "a rejected request takes no token";
  EXPECT_EQ(buckets.take(1, 1, 6'000), 0);
  EXPECT_EQ(buckets.take(2, 3, 6'000), 0) << "another client has its own bucket";
}

TEST(TokenBuckets, IdleClientSavesAtMostTheBurst) {
  TokenBuckets buckets({.per_minute = 60, .burst = 3});
  EXPECT_EQ(buckets.take(1, 1, 0), 0);
  EXPECT_EQ(buckets.take(1, 100, 3'600'000), 0) << "a cost above the burst empties the bucket";
  EXPECT_EQ(buckets.take(1, 2, 3'600'000), 2'000);
}

TEST(TokenBuckets, DebtsAddUp) {
  TokenBuckets buckets({.per_minute = 60, .burst = 3});
  buckets.charge(1, 2, 0);
  EXPECT_EQ(buckets.wait_ms(1, 0), 0);
  buckets.charge(1, 5, 0);
  EXPECT_EQ(buckets.wait_ms(1, 0), 5'000);
  buckets.charge(1, 5, 0);
  EXPECT_EQ(buckets.wait_ms(1, 0), 10'000);
}

TEST(TokenBuckets, ChargesThatFillTheTableDoNotMakeANewClientWait) {
  TokenBuckets buckets({.per_minute = 60, .burst = 3});
  for (uint64_t client = 1; client <= 2 * TokenBuckets::kBuckets; ++client)
    buckets.charge(client, 3, 0);
  const uint64_t newcomer = 3 * TokenBuckets::kBuckets;
  EXPECT_EQ(buckets.wait_ms(newcomer, 0), 0);
  buckets.charge(newcomer, 1, 0);
  EXPECT_GT(buckets.wait_ms(newcomer, 0), 0);
}

TEST(TokenBuckets, RateOfZeroAllowsEverything) {
  TokenBuckets buckets({.per_minute = 0, .burst = 1});
  for (int i = 0; i < 100; ++i) EXPECT_EQ(buckets.take(1, 1, 0), 0);
}

TEST(TokenBuckets, CollidingClientsCannotRefillAnEmptyBucket) {
  TokenBuckets buckets({.per_minute = 60, .burst = 3});
  ASSERT_EQ(buckets.take(7, 3, 0), 0);
  // These all fall into the set of client 7, and end with emptier buckets, so that it is evicted.
  for (uint64_t i = 1; i <= 100; ++i) {
    for (int attempt = 0; attempt < 3; ++attempt)
      (void)buckets.take(7 + i * TokenBuckets::kBuckets, 1, 1'000);
  }
  EXPECT_GT(buckets.take(7, 2, 1'000), 0) << "only one token was added in one second";
}

TEST(TokenBuckets, MillionClientsAtOnceAreAllAdmitted) {
  TokenBuckets buckets({.per_minute = 60, .burst = 60});
  base::SeededRandom random(1);
  int rejected = 0;
  for (int i = 0; i < 1'000'000; ++i) rejected += buckets.take(random.next(), 1, 0) > 0;
  EXPECT_EQ(rejected, 0);
}

}  // namespace
}  // namespace bookstore::resilience
