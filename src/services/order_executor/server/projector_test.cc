#include "order_executor/server/projector.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <thread>

#include "base/concurrency/liveness.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

// A fake orders table that can fail writes and records the on_durable callbacks.
class Rows {
 public:
  Projector::Write write() {
    return [this](const std::vector<orders::Transition>& batch,
                  base::Deadline) -> absl::StatusOr<orders::ProjectionReport> {
      const std::lock_guard lock(mutex_);
      changed_.notify_all();
      ++writes_;
      if (failures_left_ > 0) {
        --failures_left_;
        return absl::UnavailableError("the database is unavailable");
      }
      largest_ = std::max(largest_, batch.size());
      for (const auto& transition : batch) rows_[transition.order_id.value] = transition;
      orders::ProjectionReport report;
      report.applied = batch.size();
      for (const auto& transition : batch) {
        if (!orders::terminal(transition.state)) continue;
        if (transition.order_id.value == "rejected") continue;
        report.settled.push_back(
            {transition.order_id, static_cast<base::WallMs>(transition.index)});
      }
      return report;
    };
  }
  Projector::OnDurable on_durable() {
    return [this](const std::vector<RetiredOrder>& orders) {
      const std::lock_guard lock(mutex_);
      for (const auto& order : orders) {
        durable_.push_back(order.id.value);
        accept_before_[order.id.value] = order.accept_before_ms;
      }
      changed_.notify_all();
    };
  }
  void fail(int times) {
    const std::lock_guard lock(mutex_);
    failures_left_ = times;
  }
  bool wait_durable(size_t count) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(20),
                             [&] { return durable_.size() >= count; });
  }
  bool wait_writes(int count) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(20), [&] { return writes_ >= count; });
  }
  int writes() {
    const std::lock_guard lock(mutex_);
    return writes_;
  }
  State state(const std::string& id) {
    const std::lock_guard lock(mutex_);
    return rows_.at(id).state;
  }
  std::vector<std::string> durable() {
    const std::lock_guard lock(mutex_);
    return durable_;
  }
  base::WallMs accept_before(const std::string& id) {
    const std::lock_guard lock(mutex_);
    return accept_before_.at(id);
  }
  size_t largest() {
    const std::lock_guard lock(mutex_);
    return largest_;
  }

 private:
  std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  std::map<std::string, orders::Transition> rows_;
  std::vector<std::string> durable_;
  std::map<std::string, base::WallMs> accept_before_;
  size_t largest_ = 0;
  int writes_ = 0;
  int failures_left_ = 0;
};

std::vector<Transition> transition_to(const std::string& id, State to, uint64_t index,
                                      State from = State::kSubmitting) {
  Transition transition;
  transition.id = {id};
  transition.from = from;
  transition.to = to;
  transition.index = index;
  return {transition};
}

TEST(Projector, ReportsOnlyTerminalStatesAsDurable) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({}, rows.write(), clock, metrics);
  ASSERT_OK(projector.start(rows.on_durable()));
  projector.add(transition_to("attention", State::kNeedsAttention, 1));
  projector.add(transition_to("done", State::kCompleted, 2));
  projector.add(transition_to("canceled", State::kCanceled, 3));
  ASSERT_TRUE(rows.wait_durable(2));
  projector.stop();
  std::vector<std::string> durable = rows.durable();
  std::ranges::sort(durable);  // The order depends on the batches.
  EXPECT_EQ(durable, (std::vector<std::string>{"canceled", "done"}));
  EXPECT_EQ(projector.counters().completed.value(), 1u);
  EXPECT_EQ(projector.counters().failed.value(), 0u);
  EXPECT_EQ(projector.counters().canceled.value(), 1u);
}

TEST(Projector, WriteFarPastItsDeadlineFailsTheLivenessCheck) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  const auto hangs_after = [&](base::DurationMs delay_ms) {
    return !base::liveness_failure(clock.steady_ms() + delay_ms).empty();
  };
  const auto write = [&](const auto& batch, base::Deadline deadline) {
    EXPECT_FALSE(hangs_after(deadline.remaining_ms(clock)));
    EXPECT_TRUE(hangs_after(60'000));
    return rows.write()(batch, deadline);
  };
  Projector projector({}, write, clock, metrics);
  ASSERT_OK(projector.start(rows.on_durable()));
  projector.add(transition_to("done", State::kCompleted, 1));
  ASSERT_TRUE(rows.wait_durable(1));
  while (hangs_after(60'000)) std::this_thread::yield();  // An idle projector has no deadline.
}

TEST(Projector, RepeatsOnlyTheTransitionOfADamagedRow) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  std::atomic<bool> repaired = false;
  const auto write = [&](const auto& batch,
                         base::Deadline deadline) -> absl::StatusOr<orders::ProjectionReport> {
    if (!repaired &&
        std::ranges::count(batch, ids::OrderId{"damaged"}, &orders::Transition::order_id) > 0)
      return absl::DataLossError("damaged row");
    return rows.write()(batch, deadline);
  };
  Projector projector({.retry_max_ms = 200}, write, clock, metrics);
  projector.add(transition_to("damaged", State::kCompleted, 1));
  projector.add(transition_to("other", State::kCompleted, 2));
  ASSERT_OK(projector.start(rows.on_durable()));
  ASSERT_TRUE(rows.wait_durable(1));
  repaired = true;
  ASSERT_TRUE(rows.wait_durable(2));
  EXPECT_EQ(rows.durable(), (std::vector<std::string>{"other", "damaged"}));
}

TEST(Projector, ReportsOnlyOrdersConfirmedByDatabase) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({}, rows.write(), clock, metrics);
  ASSERT_OK(projector.start(rows.on_durable()));
  // the fake table does not confirm this row
  projector.add(transition_to("rejected", State::kCompleted, 1));
  projector.add(transition_to("done", State::kCompleted, 77));
  ASSERT_TRUE(rows.wait_durable(1));
  projector.stop();
  EXPECT_EQ(rows.durable(), std::vector<std::string>{"done"});
  EXPECT_EQ(rows.accept_before("done"), 77);
  EXPECT_EQ(projector.counters().completed.value(), 1u);
}

TEST(Projector, NewestTransitionWinsAfterDatabaseOutage) {
  Rows rows;
  rows.fail(2);
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({.intermediate_delay_ms = 1, .retry_min_ms = 1}, rows.write(), clock,
                      metrics);
  projector.add(transition_to("a", State::kAccepted, 1));
  ASSERT_OK(projector.start(rows.on_durable()));
  ASSERT_TRUE(rows.wait_writes(1));
  projector.add(transition_to("a", State::kCompleted, 9));
  ASSERT_TRUE(rows.wait_durable(1));
  EXPECT_EQ(rows.state("a"), State::kCompleted);
  EXPECT_EQ(projector.counters().failures.value(), 2u);
  EXPECT_EQ(projector.waiting(), 0u);
}

TEST(Projector, PromptOrderIsWrittenOnceWithItsTerminalState) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({.intermediate_delay_ms = 600'000}, rows.write(), clock, metrics);
  projector.add(transition_to("a", State::kAccepted, 1));
  projector.add(transition_to("a", State::kExecuting, 2, State::kAccepted));
  projector.add(transition_to("resumed", State::kExecuting, 3, State::kNeedsAttention));
  projector.add(transition_to("of an earlier leader", State::kAccepted, 4, State::kAccepted));
  projector.add(transition_to("b", State::kCompleted, 5));
  ASSERT_OK(projector.start(rows.on_durable()));
  ASSERT_TRUE(rows.wait_durable(1));
  EXPECT_EQ(projector.counters().applied.value(), 3u);
  EXPECT_EQ(projector.waiting(), 1u);
  projector.add(transition_to("a", State::kCompleted, 6));
  ASSERT_TRUE(rows.wait_durable(2));
  EXPECT_EQ(projector.counters().applied.value(), 4u);
}

TEST(Projector, BatchSizeIsBounded) {
  Rows rows;
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({}, rows.write(), clock, metrics);
  for (int i = 0; i < 200; ++i) {
    projector.add(transition_to(std::to_string(i), State::kFailed, 1 + static_cast<uint64_t>(i)));
  }
  ASSERT_OK(projector.start(rows.on_durable()));
  ASSERT_TRUE(rows.wait_durable(200));
  EXPECT_EQ(rows.largest(), orders::Store::kBatchMax);
  EXPECT_LE(rows.writes(), 8);
}

TEST(Projector, StopsDuringDatabaseOutage) {
  Rows rows;
  rows.fail(1'000'000);
  base::SystemClock clock;
  telemetry::Registry metrics;
  Projector projector({.retry_min_ms = 60'000, .retry_max_ms = 60'000}, rows.write(), clock,
                      metrics);
  ASSERT_OK(projector.start(rows.on_durable()));
  projector.add(transition_to("a", State::kCompleted, 1));
  ASSERT_TRUE(rows.wait_writes(1));
  projector.stop();
  EXPECT_TRUE(rows.durable().empty());
}

}  // namespace
}  // namespace bookstore::order_executor
