#include "base/concurrency/batch_writer.h"

#include <gtest/gtest.h>

#include <optional>

#include "tests/harness/assert_ok.h"

namespace bookstore::base {
namespace {

class BatchWriterTest : public testing::Test {
 protected:
  using Batches = std::vector<std::vector<int>>;

  void create(Overflow overflow, std::initializer_list<int> items) {
    writer_.emplace(BatchWriter<int>::Limits{.batch_max = 2, .queue_max = 3, .overflow = overflow},
                    clock_, [this](const std::vector<int>& batch, Deadline) {
                      batches_.push_back(batch);
                      return batches_.size() == 1 ? first_write_() : absl::OkStatus();
                    });
    for (const int item : items) EXPECT_TRUE(writer_->add(item));
  }
  Deadline deadline() const { return Deadline::after(clock_, 60'000); }

  SystemClock clock_;
  Batches batches_;
  std::function<absl::Status()> first_write_ = absl::OkStatus;
  std::optional<BatchWriter<int>> writer_;
};

TEST_F(BatchWriterTest, FullQueueDropsNewest) {
  create(Overflow::kDropNewest, {1, 2, 3});
  EXPECT_FALSE(writer_->add(4));
  EXPECT_OK(writer_->flush(deadline()));
  EXPECT_EQ(batches_, (Batches{{1, 2}, {3}}));
}

TEST_F(BatchWriterTest, FullQueueDropsOldest) {
  create(Overflow::kDropOldest, {1, 2, 3});
  EXPECT_FALSE(writer_->add(4));
  EXPECT_OK(writer_->flush(deadline()));
  EXPECT_EQ(batches_, (Batches{{2, 3}, {4}}));
}

TEST_F(BatchWriterTest, FullBatchDoesNotLingerAndDestructorWritesTheRest) {
  create(Overflow::kDropNewest, {1});
  writer_->start("test", {.linger_ms = PeriodicTask::kNever});
  writer_->add(2);
  ASSERT_TRUE(writer_->wait_until_empty(deadline()));
  writer_->add(3);
  writer_.reset();
  EXPECT_EQ(batches_, (Batches{{1, 2}, {3}}));
}

TEST_F(BatchWriterTest, FailedBatchCountsTowardsLimitAndIsRetriedFirst) {
  first_write_ = [this] {
    EXPECT_TRUE(writer_->add(3));
    EXPECT_FALSE(writer_->add(4));
    return absl::UnavailableError("down");
  };
  create(Overflow::kDropNewest, {1, 2});
  writer_->start("test", {.linger_ms = 1, .retry_ms = 1});
  ASSERT_TRUE(writer_->wait_until_empty(deadline()));
  EXPECT_EQ(batches_, (Batches{{1, 2}, {1, 2}, {3}}));
  EXPECT_OK(writer_->last_status());
}

TEST_F(BatchWriterTest, FlushStopsAtFailureAndUnstartedWriterWritesNothingMore) {
  first_write_ = [] { return absl::UnavailableError("down"); };
  create(Overflow::kDropNewest, {1, 2, 3});
  EXPECT_FALSE(writer_->flush(deadline()).ok());
  EXPECT_FALSE(writer_->last_status().ok());
  EXPECT_EQ(writer_->size(), 3u);
  writer_.reset();
  EXPECT_EQ(batches_.size(), 1u);
}

}  // namespace
}  // namespace bookstore::base
