// Tests batching, error isolation and deadlines of Combiner.
#include "postgres/combiner.h"

#include <future>
#include <map>
#include <set>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::postgres {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

// Fakes a database that doubles numbers and blocks until unblock() is called.
class CombinerTest : public ::testing::Test {
 protected:
  using Numbers = Combiner<int, int>;

  absl::StatusOr<std::vector<int>> run(Numbers::Requests requests, base::Deadline) {
    std::vector<int> numbers;
    for (const int* number : requests) numbers.push_back(*number);
    std::unique_lock lock(mutex_);
    runs_.push_back(numbers);
    changed_.notify_all();
    changed_.wait(lock, [this] { return unblocked_; });
    for (const int number : numbers) {
      if (number == failing_number_) return failure_;
    }
    for (int& number : numbers) number *= 2;
    return numbers;
  }
  std::future<absl::StatusOr<int>> call(int number, base::DurationMs timeout_ms = 60'000) {
    return std::async(std::launch::async, [=, this] {
      return combiner_.call(number, base::Deadline::after(clock_, timeout_ms));
    });
  }
  void wait_for_runs(size_t runs) {
    std::unique_lock lock(mutex_);
    ASSERT_TRUE(
        changed_.wait_for(lock, std::chrono::minutes(1), [&] { return runs_.size() >= runs; }));
  }
  void unblock() {
    const std::lock_guard lock(mutex_);
    unblocked_ = true;
    changed_.notify_all();
  }
  // Starts one call that blocks, queues `numbers` behind it with long deadlines, and then unblocks
  // the database. Returns the futures of all calls.
  std::vector<std::future<absl::StatusOr<int>>> queue_behind_first_call(
      const std::vector<int>& numbers) {
    std::vector<std::future<absl::StatusOr<int>>> calls;
    calls.push_back(call(0));
    wait_for_runs(1);
    for (const int number : numbers) calls.push_back(call(number));
    const auto timeout = base::Deadline::after(clock_, 60'000);
    while (combiner_.waiting() < numbers.size() && !timeout.passed(clock_))
      std::this_thread::yield();
    EXPECT_EQ(combiner_.waiting(), numbers.size());
    unblock();
    return calls;
  }

  base::SystemClock clock_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::vector<int>> runs_;
  bool unblocked_ = false;
  int failing_number_ = -1;
  absl::Status failure_;
  Numbers::Run runner() {
    return [this](auto requests, auto deadline) { return run(requests, deadline); };
  }
  Numbers combiner_{clock_, runner(), {.batch_size_max = 3, .run_alone_below_ms = 0}};
};

TEST_F(CombinerTest, SequentialCallsRunUnbatched) {
  unblock();
  EXPECT_EQ(*call(21).get(), 42);
  EXPECT_EQ(*call(4).get(), 8);
  EXPECT_THAT(runs_, ElementsAre(ElementsAre(21), ElementsAre(4)));
}

TEST_F(CombinerTest, QueuedCallsAreBatchedAndGetOwnReplies) {
  auto calls = queue_behind_first_call({1, 2, 3, 4});
  for (size_t i = 0; i < calls.size(); ++i) EXPECT_EQ(*calls[i].get(), 2 * static_cast<int>(i));
  EXPECT_THAT(runs_, ElementsAre(SizeIs(1), SizeIs(3), SizeIs(1)));  // At most three per batch.
}

TEST_F(CombinerTest, RejectedRequestDoesNotFailOthers) {
  failing_number_ = 2;
  failure_ = make_status("23505", "duplicate key", "a_key");
  auto calls = queue_behind_first_call({1, 2, 3});
  EXPECT_EQ(*calls[1].get(), 2);
  EXPECT_EQ(calls[2].get().status().code(), absl::StatusCode::kAlreadyExists);
  EXPECT_EQ(*calls[3].get(), 6);
}

TEST_F(CombinerTest, DamagedRowFailsOnlyItsRequest) {
  failing_number_ = 2;
  failure_ = damaged_row_error("2", "size", "is NULL");
  auto calls = queue_behind_first_call({1, 2});
  EXPECT_EQ(*calls[1].get(), 2);
  EXPECT_EQ(calls[2].get().status(), failure_);
}

TEST_F(CombinerTest, BatchWithUnknownOutcomeIsNotRerun) {
  failing_number_ = 2;
  failure_ = absl::UnavailableError("connection lost");
  auto calls = queue_behind_first_call({1, 2, 3});
  for (size_t i = 1; i < calls.size(); ++i)
    EXPECT_TRUE(absl::IsUnavailable(calls[i].get().status()));
  EXPECT_THAT(runs_, SizeIs(2));
}

TEST_F(CombinerTest, QueuedCallTimesOutAtItsDeadline) {
  auto first = call(0);
  wait_for_runs(1);
  EXPECT_TRUE(absl::IsDeadlineExceeded(call(1, /*timeout_ms=*/20).get().status()));
  unblock();
  EXPECT_OK(first.get());
  EXPECT_EQ(*call(5).get(), 10);  // The timed-out request is never run.
  EXPECT_THAT(runs_, ElementsAre(ElementsAre(0), ElementsAre(5)));
}

// Otherwise its short deadline would apply to the whole batch.
TEST_F(CombinerTest, CallWithShortDeadlineRunsAlone) {
  Numbers combiner(clock_, runner(), {.run_alone_below_ms = 30'000});
  auto first = std::async(std::launch::async,
                          [&] { return combiner.call(0, base::Deadline::after(clock_, 60'000)); });
  wait_for_runs(1);
  auto urgent = std::async(std::launch::async,
                           [&] { return combiner.call(1, base::Deadline::after(clock_, 20'000)); });
  wait_for_runs(2);  // The first call is still running.
  unblock();
  EXPECT_OK(first.get());
  EXPECT_EQ(*urgent.get(), 2);
}

TEST_F(CombinerTest, CallWhoseDeadlineNearsInQueueRunsAlone) {
  base::FakeClock clock;
  Numbers combiner(clock, runner(), {.run_alone_below_ms = 30'000});
  std::vector<std::future<absl::StatusOr<int>>> calls;
  const auto timeout = base::Deadline::after(clock_, 30'000);
  for (int number = 0; number < 5; ++number) {
    const auto deadline = base::Deadline::after(clock, number % 2 == 1 ? 40'000 : 90'000);
    calls.push_back(std::async(std::launch::async, [&combiner, number, deadline] {
      return combiner.call(number, deadline);
    }));
    wait_for_runs(1);
    while (combiner.waiting() < calls.size() - 1 && !timeout.passed(clock_))
      std::this_thread::yield();
  }
  clock.advance(20'000);
  unblock();
  for (auto& call : calls) EXPECT_OK(call.get());
  EXPECT_THAT(runs_, ::testing::UnorderedElementsAre(ElementsAre(0), ElementsAre(1), ElementsAre(3),
                                                     ElementsAre(2, 4)));
}

TEST_F(CombinerTest, QueuesOnlyWhileAllConcurrentBatchesRun) {
  Numbers combiner(clock_, runner(), {.concurrent_batches_max = 2});
  std::vector<std::future<absl::StatusOr<int>>> calls;
  for (const int number : {1, 2, 3, 4, 5}) {
    calls.push_back(std::async(std::launch::async, [&, number] {
      return combiner.call(number, base::Deadline::after(clock_, 60'000));
    }));
  }
  while (combiner.waiting() < 3) std::this_thread::yield();
  EXPECT_EQ(combiner.waiting(), 3u);
  unblock();
  for (auto& call : calls) EXPECT_OK(call.get());
  EXPECT_LT(runs_.size(), calls.size());
}

TEST_F(CombinerTest, ConcurrentCallersEachGetOwnReply) {
  unblock();
  std::vector<std::thread> threads;
  threads.reserve(100);
  for (int thread = 0; thread < 100; ++thread) {
    threads.emplace_back([this, thread] {
      for (int i = 0; i < 50; ++i) {
        const int number = thread * 100 + i;
        EXPECT_EQ(*combiner_.call(number, base::Deadline::after(clock_, 60'000)), 2 * number);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  std::multiset<int> all;
  for (const auto& run : runs_) all.insert(run.begin(), run.end());
  EXPECT_THAT(all, SizeIs(5'000));
}

}  // namespace
}  // namespace bookstore::postgres
