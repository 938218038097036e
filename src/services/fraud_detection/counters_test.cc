#include "fraud_detection/counters.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "base/random.h"

namespace bookstore::fraud_detection {
namespace {

// For events in any order, the count equals the number of events in the last ten spans, less those
// that were already outside the ring when they arrived.
TEST(WindowCounter, EventCountsOnceIfWindowBeginsBefore1970) {
  for (base::WallMs at_ms = 0; at_ms < 8 * kDayMs; at_ms += kHourMs) {
    WindowCounter counter;
    counter.add(at_ms);
    ASSERT_EQ(counter.counts(at_ms), (WindowCounts{1, 1, 1, 1, 1})) << at_ms;
  }
}

TEST(RingCounter, MatchesListOfAllEvents) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    base::SeededRandom random(seed);
    RingCounter<1'000, 10> ring;
    std::vector<base::WallMs> events;
    base::WallMs now_ms = 1'000'000 + static_cast<base::WallMs>(random.below(5'000));
    base::WallMs newest_ms = 0;
    for (int step = 0; step < 500; ++step) {
      now_ms += static_cast<base::WallMs>(random.below(random.below(10) == 0 ? 20'000 : 700));
      if (random.below(3) > 0) {
        const base::WallMs at_ms = now_ms - static_cast<base::WallMs>(random.below(15'000));
        newest_ms = std::max(newest_ms, at_ms);
        ring.add(at_ms);
        if (at_ms / 1'000 > newest_ms / 1'000 - 10) events.push_back(at_ms);
      }
      uint32_t expected = 0;
      for (const base::WallMs at_ms : events) {
        expected += at_ms / 1'000 > now_ms / 1'000 - 10 && at_ms / 1'000 > newest_ms / 1'000 - 10;
      }
      ASSERT_EQ(ring.count(now_ms), expected) << "seed " << seed << " step " << step;
    }
  }
}

TEST(RingCounter, BucketSaturatesAtMaximum) {
  RingCounter<1'000, 2> ring;
  for (int i = 0; i < 70'000; ++i) ring.add(1'000'000);
  EXPECT_EQ(ring.count(1'000'000), 65'535u);
}

TEST(WindowCounter, EventExpiresFromEachWindowInTurn) {
  const base::WallMs start_ms = 1'790'000'000'000 / (24 * kHourMs) * (24 * kHourMs);
  WindowCounter counter;
  counter.add(start_ms);
  EXPECT_EQ(counter.counts(start_ms), (WindowCounts{1, 1, 1, 1, 1}));
  EXPECT_EQ(counter.counts(start_ms + kMinuteMs), (WindowCounts{0, 1, 1, 1, 1}));
  EXPECT_EQ(counter.counts(start_ms + 10 * kMinuteMs), (WindowCounts{0, 0, 1, 1, 1}));
  EXPECT_EQ(counter.counts(start_ms + kHourMs), (WindowCounts{0, 0, 0, 1, 1}));
  EXPECT_EQ(counter.counts(start_ms + 24 * kHourMs), (WindowCounts{0, 0, 0, 0, 1}));
  EXPECT_EQ(counter.counts(start_ms + 7 * 24 * kHourMs), (WindowCounts{0, 0, 0, 0, 0}));
}

constexpr base::WallMs kNow = 1'790'000'000'000 / (24 * kHourMs) * (24 * kHourMs);
constexpr size_t kCard = static_cast<size_t>(Subject::kCard);
constexpr size_t kEmail = static_cast<size_t>(Subject::kEmail);
constexpr size_t kNetwork = static_cast<size_t>(Subject::kNetwork);
constexpr size_t kCards = 0;  // Index into SubjectCounts::distinct.
constexpr size_t kEmails = 1;
constexpr size_t kHour = static_cast<size_t>(Window::k1h);
constexpr size_t kDay = static_cast<size_t>(Window::k24h);

Attempt attempt(uint64_t intent, uint64_t card = 10, uint64_t email = 20) {
  return {.intent = intent,
          .order_key = 1'000 + intent,
          .at_ms = kNow,
          .keys = {card, email, 30, 40, 50},
          .currency = 1,
          .amount_minor = 1'000};
}

TEST(Counters, CountsIncludeCurrentAttempt) {
  Counters counters({});
  EXPECT_TRUE(counters.record(attempt(1)));
  const Counts counts = counters.get_counts(attempt(1), kNow);
  for (const SubjectCounts& subject_counts : counts.by_subject) {
    EXPECT_EQ(subject_counts.attempts, (WindowCounts{1, 1, 1, 1, 1}));
    EXPECT_EQ(subject_counts.declines, (WindowCounts{}));
    for (const WindowCounts& distinct_counts : subject_counts.distinct)
      EXPECT_EQ(distinct_counts[kDay], 1u);
    EXPECT_TRUE(subject_counts.first_use);
  }
}

// During an outage a shopper retries with the same idempotency key, and each retry is a new order.
TEST(Counters, RetriesOfOneIntentCountOnce) {
  Counters counters({});
  for (uint64_t round = 0; round < 50; ++round) {
    Attempt retry = attempt(1);
    retry.order_key = 1'000 + round;
    retry.at_ms += static_cast<base::WallMs>(round);
    EXPECT_EQ(counters.record(retry), round == 0);
  }
  const Counts counts = counters.get_counts(attempt(1), kNow);
  EXPECT_EQ(counts.by_subject[kCard].attempts[kHour], 1u);
  EXPECT_TRUE(counts.by_subject[kCard].first_use);
  EXPECT_TRUE(counters.decline(1'049, kNow)) << "the newest order is linked to the intent";
  EXPECT_FALSE(counters.decline(1'000, kNow)) << "an intent is declined at most once";
  EXPECT_EQ(counters.get_counts(attempt(1), kNow).by_subject[kCard].declines[kHour], 1u);
}

TEST(Counters, CountsDistinctLinkedSubjectsPerWindow) {
  Counters counters({});
  for (uint64_t card = 1; card <= 5; ++card) {
    Attempt item = attempt(card, 100 + card);
    item.at_ms = kNow - static_cast<base::WallMs>(card - 1) * 30 * kMinuteMs;
    counters.record(item);
  }
  const SubjectCounts email = counters.get_counts(attempt(1), kNow).by_subject[kEmail];
  EXPECT_EQ(email.distinct[kCards], (WindowCounts{1, 1, 2, 5, 5}));
  EXPECT_EQ(email.distinct[kEmails][kDay], 1u);
  EXPECT_EQ(
      counters.get_counts(attempt(1), kNow + 25 * kHourMs).by_subject[kEmail].distinct[kCards],
      (WindowCounts{0, 0, 0, 0, 5}));
}

TEST(Counters, DeclineCountsForEverySubjectOfAttempt) {
  Counters counters({});
  counters.record(attempt(1, 101));
  counters.record(attempt(2, 102));
  EXPECT_TRUE(counters.decline(1'001, kNow));
  EXPECT_FALSE(counters.decline(1'001, kNow)) << "duplicate report";
  EXPECT_FALSE(counters.decline(9'999, kNow)) << "unknown order";
  const Counts second = counters.get_counts(attempt(2, 102), kNow);
  EXPECT_EQ(second.by_subject[kCard].declines[kHour], 0u);
  EXPECT_EQ(second.by_subject[kEmail].declines[kHour], 1u);
  EXPECT_EQ(second.by_subject[kNetwork].declines[kHour], 1u);
}

TEST(Counters, CustomerMeanExcludesCurrentAndDeclinedOrders) {
  Counters counters({});
  for (uint64_t intent = 1; intent <= 4; ++intent) {
    Attempt item = attempt(intent);
    item.amount_minor = intent == 4 ? 50'000 : 1'000 * static_cast<int64_t>(intent);
    counters.record(item);
  }
  const Counts counts = counters.get_counts(attempt(4), kNow);
  EXPECT_EQ(counts.by_subject[kEmail].other_orders, 3u);
  EXPECT_DOUBLE_EQ(counts.by_subject[kEmail].mean_minor, 2'000);
  counters.decline(1'003, kNow);
  EXPECT_EQ(counters.get_counts(attempt(4), kNow).by_subject[kEmail].other_orders, 2u);
  EXPECT_DOUBLE_EQ(counters.get_counts(attempt(4), kNow).by_subject[kEmail].mean_minor, 1'500);
}

TEST(Counters, AbsentSubjectsAreNotCounted) {
  Counters counters({});
  for (uint64_t intent = 1; intent <= 9; ++intent) {
    counters.record({.intent = intent, .at_ms = kNow});
  }
  EXPECT_EQ(counters.subject_count(), 0u);
  EXPECT_EQ(counters.intent_count(), 9u);
}

TEST(Counters, EvictsLeastRecentlyUsedSubjectAtLimit) {
  Counters counters({.subjects_max = 100, .intents_max = 1'000});
  uint64_t intent = 0;
  const auto record_card = [&](uint64_t card) {
    counters.record({.intent = ++intent, .at_ms = kNow, .keys = {card, 0, 0, 0}});
    return counters.get_counts({.intent = intent, .keys = {card, 0, 0, 0}}, kNow).by_subject[kCard];
  };
  for (uint64_t card = 1; card <= 100; ++card) record_card(card);
  record_card(1);  // Makes card 1 the most recently used.
  for (uint64_t card = 101; card <= 199; ++card) record_card(card);
  EXPECT_EQ(counters.subject_count(), 100u);
  EXPECT_EQ(counters.evictions(), 99u);
  EXPECT_EQ(record_card(1).attempts[kHour], 3u);
  EXPECT_EQ(record_card(2).attempts[kHour], 1u) << "card 2 was evicted, so its count restarts";
}

TEST(Counters, DistinctCountIsCappedAtSixteen) {
  Counters counters({.subjects_max = 10, .intents_max = 10});
  for (uint64_t card = 1; card <= 10'000; ++card) counters.record(attempt(card, card));
  EXPECT_EQ(
      counters.get_counts(attempt(10'000, 10'000), kNow).by_subject[kEmail].distinct[kCards][kDay],
      Counters::kLinkedMax);
}

// After a restart, attempts are loaded in a different order than they happened, and some are loaded
// more than once.
TEST(Counters, CountsAreIndependentOfArrivalOrder) {
  for (uint64_t seed = 0; seed < 30; ++seed) {
    base::SeededRandom random(seed);
    std::vector<Attempt> attempts;
    for (uint64_t intent = 1; intent <= 200; ++intent) {
      Attempt item = attempt(intent, 1 + random.below(20), 1 + random.below(10));
      item.at_ms = kNow - static_cast<base::WallMs>(random.below(3 * kHourMs)) - 1;
      item.keys[2] = 1 + random.below(5);
      item.amount_minor = static_cast<int64_t>(random.below(10'000));
      attempts.push_back(item);
    }
    std::vector<Attempt> shuffled = attempts;
    for (size_t i = shuffled.size() - 1; i > 0; --i) {
      std::swap(shuffled[i], shuffled[random.below(i + 1)]);
    }
    Counters live({});
    Counters rebuilt({});
    for (const Attempt& item : attempts) live.record(item);
    for (const Attempt& item : shuffled) rebuilt.record(item);
    for (const Attempt& item : attempts) rebuilt.record(item);
    for (const Attempt& item : attempts) {
      if (item.amount_minor % 3 != 0) continue;
      live.decline(item.order_key, item.at_ms + 50);
      rebuilt.decline(item.order_key, item.at_ms + 50);
    }
    for (const Attempt& item : attempts) {
      const Counts a = live.get_counts(item, kNow);
      const Counts b = rebuilt.get_counts(item, kNow);
      ASSERT_EQ(a.by_subject[kEmail].other_orders, b.by_subject[kEmail].other_orders);
      ASSERT_DOUBLE_EQ(a.by_subject[kEmail].mean_minor, b.by_subject[kEmail].mean_minor);
      for (size_t subject = 0; subject < kSubjectCount; ++subject) {
        ASSERT_EQ(a.by_subject[subject].attempts, b.by_subject[subject].attempts)
            << "seed " << seed;
        ASSERT_EQ(a.by_subject[subject].declines, b.by_subject[subject].declines)
            << "seed " << seed;
        ASSERT_EQ(a.by_subject[subject].distinct, b.by_subject[subject].distinct)
            << "seed " << seed;
        ASSERT_EQ(a.by_subject[subject].first_use, b.by_subject[subject].first_use)
            << "seed " << seed;
      }
    }
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
