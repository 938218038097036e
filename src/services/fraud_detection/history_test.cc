// Tests History against a real PostgreSQL server.
#include "fraud_detection/history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <mutex>
#include <thread>

#include "tests/fakes/postgres/test_database.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

using postgres::TestDatabase;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class HistoryTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_ = std::make_unique<TestDatabase>();
  }

  // The counters and history of one service instance.
  struct Process {
    Process(postgres::Pool& pool, History::Config config)
        : history(pool, config, metrics, [this](const History::Page& page) { load(page); }) {}
    void load(const History::Page& page) {
      const std::lock_guard lock(mutex);
      for (const Attempt& attempt : page.attempts) counters.record(attempt);
      for (const auto& [order, at_ms] : page.declined_orders) counters.decline(order, at_ms);
    }
    void attempt(const Attempt& attempt) {
      {
        const std::lock_guard lock(mutex);
        counters.record(attempt);
      }
      history.record(attempt);
    }
    void decline(uint64_t order, base::WallMs at_ms) {
      const std::lock_guard lock(mutex);
      if (counters.decline(order, at_ms)) history.decline({counters.intent_of(order), at_ms});
    }
    Counts get_counts(const Attempt& attempt, base::WallMs now_ms) {
      const std::lock_guard lock(mutex);
      return counters.get_counts(attempt, now_ms);
    }

    std::mutex mutex;  // Guards `counters`.
    Counters counters{{}};
    telemetry::Registry metrics;
    History history;
  };
  std::unique_ptr<Process> start(History::Config config = {}) {
    return std::make_unique<Process>(database_->pool(), config);
  }
  // Returns true if the counts of card 9 reach the given values before the deadline.
  bool wait_for_counts(Process& process, uint32_t attempts, uint32_t declines) {
    const base::Deadline deadline = database_->deadline();
    while (!deadline.passed(database_->clock())) {
      const SubjectCounts card = process.get_counts(attempt(1, 9), now_ms_).by_subject[0];
      EXPECT_LE(card.attempts[3], attempts) << "counted twice";
      if (card.attempts[3] == attempts && card.declines[3] == declines) return true;
      std::this_thread::yield();
    }
    return false;
  }
  Attempt attempt(uint64_t intent, uint64_t card) {
    return {.intent = intent,
            .order_key = 1'000 + intent,
            .at_ms = now_ms_ - static_cast<base::WallMs>(intent),
            .keys = {card, ~uint64_t{0} - 7, 30, 40, 50},  // The second key exceeds INT64_MAX.
            .currency = 0x455552,
            .amount_minor = 1'000};
  }

  std::unique_ptr<TestDatabase> database_;
  base::WallMs now_ms_ = base::SystemClock().wall_ms();
};

TEST_F(HistoryTest, RestartRestoresCounters) {
  auto first = start({.flush_ms = 5});
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  EXPECT_EQ(first->history.degraded_reason(), "");
  for (uint64_t intent = 1; intent <= 700; ++intent)
    first->attempt(attempt(intent, intent % 9 + 1));
  for (uint64_t intent = 1; intent <= 5; ++intent) first->attempt(attempt(intent, intent % 9 + 1));
  for (uint64_t order = 1'001; order <= 1'040; ++order) first->decline(order, now_ms_);
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  const Counts before = first->get_counts(attempt(700, 3), now_ms_);
  first.reset();

  auto second = start();
  ASSERT_TRUE(second->history.wait_until_idle(database_->deadline()));
  const Counts after = second->get_counts(attempt(700, 3), now_ms_);
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    EXPECT_EQ(after.by_subject[subject].attempts, before.by_subject[subject].attempts) << subject;
    EXPECT_EQ(after.by_subject[subject].declines, before.by_subject[subject].declines) << subject;
    EXPECT_EQ(after.by_subject[subject].distinct, before.by_subject[subject].distinct) << subject;
  }
  EXPECT_EQ(after.by_subject[1].attempts[1], 700u);
  EXPECT_EQ(after.by_subject[1].declines[1], 40u);
  EXPECT_EQ(after.by_subject[1].other_orders, before.by_subject[1].other_orders);
  EXPECT_THAT(second->metrics.render(), HasSubstr("history_loaded_total 700\n"));
  EXPECT_FALSE(second->counters.record(attempt(1, 2))) << "the intent was counted before";
}

TEST_F(HistoryTest, DestructorFlushesQueue) {
  auto first = start({.flush_ms = 60'000});
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  first->attempt(attempt(1, 1));
  first.reset();
  auto second = start();
  ASSERT_TRUE(second->history.wait_until_idle(database_->deadline()));
  EXPECT_THAT(second->metrics.render(), HasSubstr("history_loaded_total 1\n"));
}

TEST_F(HistoryTest, LoadsOnlyNewestAttemptsAndDeletesExpiredOnes) {
  auto first = start({.flush_ms = 5});
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  for (uint64_t intent = 1; intent <= 50; ++intent) first->attempt(attempt(intent, intent));
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  first.reset();
  auto second = start({.load_max = 10});
  ASSERT_TRUE(second->history.wait_until_idle(database_->deadline()));
  EXPECT_THAT(second->metrics.render(), HasSubstr("history_loaded_total 10\n"));
  EXPECT_TRUE(second->get_counts(attempt(1, 1), now_ms_).by_subject[0].attempts[1] == 1);
  EXPECT_TRUE(second->get_counts(attempt(50, 50), now_ms_).by_subject[0].attempts[1] == 0);
  second.reset();
  // With a negative retention, every row has expired.
  auto third = start({.retention_ms = -1'000});
  ASSERT_TRUE(third->history.wait_until_idle(database_->deadline()));
  third.reset();
  const auto rows = database_->pool().query({"SELECT count(*) AS n FROM fraud.attempt"}, {},
                                            database_->deadline());
  ASSERT_OK(rows);
  EXPECT_EQ(rows->row_or_die().int64("n"), 0);
}

TEST_F(HistoryTest, CountersOfSeveralInstancesConverge) {
  auto first = start({.poll_interval_ms = 5});
  auto second = start({.poll_interval_ms = 5});
  ASSERT_TRUE(first->history.wait_until_idle(database_->deadline()));
  ASSERT_TRUE(second->history.wait_until_idle(database_->deadline()));
  // Thirty attempts with one card alternate between the instances. One is then recorded again.
  for (uint64_t intent = 1; intent <= 30; ++intent)
    (intent % 2 == 0 ? first : second)->attempt(attempt(intent, 9));
  second->attempt(attempt(2, 9));
  EXPECT_TRUE(wait_for_counts(*first, 30, 0));
  EXPECT_TRUE(wait_for_counts(*second, 30, 0));
  first->decline(1'002, now_ms_);
  second->decline(1'001, now_ms_);
  EXPECT_TRUE(wait_for_counts(*first, 30, 2));
  EXPECT_TRUE(wait_for_counts(*second, 30, 2));
  EXPECT_EQ(first->history.degraded_reason(), "");
}

// An index build or an import can keep PostgreSQL's oldest transaction open for a long time.
TEST_F(HistoryTest, UnrelatedLongTransactionDoesNotDelayPolling) {
  auto connection =
      postgres::Connection::open(database_->conninfo(), database_->clock(), database_->deadline());
  ASSERT_OK(connection);
  ASSERT_OK((*connection)
                ->run("SET idle_in_transaction_session_timeout = 0; BEGIN;"
                      " SELECT pg_current_xact_id()",
                      database_->deadline()));
  auto first = start({.poll_interval_ms = 5});
  auto second = start({.poll_interval_ms = 5});
  ASSERT_TRUE(second->history.wait_until_idle(database_->deadline()));
  for (uint64_t intent = 1; intent <= 3; ++intent) {
    first->attempt(attempt(intent, 9));
    EXPECT_TRUE(wait_for_counts(*second, static_cast<uint32_t>(intent), 0));
  }
}

TEST_F(HistoryTest, LogsOutageOnceAndThenRecovery) {
  auto process = start({.flush_ms = 5});
  ASSERT_TRUE(process->history.wait_until_idle(database_->deadline()));
  const telemetry::CapturedLog log;  // An earlier test may have ended during an outage.
  database_->allow_connections(false);
  process->attempt(attempt(1, 1));
  while (log.lines_of("attempt_write_failed").empty()) std::this_thread::yield();
  database_->allow_connections(true);
  ASSERT_TRUE(process->history.wait_until_idle(database_->deadline()));
  process.reset();
  EXPECT_THAT(log.lines_of("attempt_write_failed"),
              ElementsAre(HasSubstr("error=\"UNAVAILABLE: writing: ")));
  EXPECT_THAT(log.lines_of("attempt_write_resumed"), ElementsAre(HasSubstr(" down_ms=")));
}

TEST(History, DropsOldestItemsWithoutBlockingWhenDatabaseIsDown) {
  const telemetry::CapturedLog log;
  const base::SystemClock clock;
  postgres::Pool pool({"host=/nowhere", 1}, clock);
  telemetry::Registry metrics;
  History history(pool, {.queue_max = 100}, metrics, [](const History::Page&) {});
  for (uint64_t intent = 1; intent <= 1'000; ++intent) {
    history.record({.intent = intent, .at_ms = 1});
  }
  EXPECT_THAT(metrics.render(), HasSubstr("history_queued 100\n"));
  EXPECT_THAT(metrics.render(), HasSubstr("history_dropped_total 900\n"));
  EXPECT_NE(history.degraded_reason(), "");
  EXPECT_THAT(log.lines_of("attempts_dropped"),
              ElementsAre("attempts_dropped queued=100 dropped=1"));
}

}  // namespace
}  // namespace bookstore::fraud_detection
