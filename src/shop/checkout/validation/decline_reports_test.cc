#include "checkout/validation/decline_reports.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>

#include "base/random.h"
#include "tests/fakes/checkout/fake_services.h"

namespace bookstore::checkout {
namespace {

// Runs against a fake fraud service that blocks its responses until open() is called.
class DeclineReportsTest : public ::testing::Test {
 protected:
  DeclineReportsTest() {
    services_.set([this](FakeServices::Handlers& handlers) {
      handlers.report = [this](rpc::ServerCall&, const contracts::fraud::ReportRequest& request) {
        std::unique_lock lock(mutex_);
        batches_.push_back(static_cast<size_t>(request.declined_order_ids_size()));
        for (const auto& id : request.declined_order_ids()) received_.insert(id);
        changed_.notify_all();
        changed_.wait(lock, [this] { return open_; });
        contracts::fraud::ReportReply reply;
        return absl::StatusOr<contracts::fraud::ReportReply>(reply);
      };
    });
  }
  ~DeclineReportsTest() override { open(); }
  void open() {
    const std::lock_guard lock(mutex_);
    open_ = true;
    changed_.notify_all();
  }
  template <class Condition>
  bool wait_until(Condition condition) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(20), condition);
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  const Counters counters_{metrics_};
  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  bool open_ = false;
  std::vector<size_t> batches_;
  std::set<std::string> received_;
  FakeServices services_{clock_};
  rpc::Client fraud_{{"fraud", {services_.fraud}}, clock_, random_};
  DeclineReports reports_{fraud_, clock_, counters_};
};

TEST_F(DeclineReportsTest, BatchesReportsQueuedDuringCall) {
  reports_.report("ord_first");
  ASSERT_TRUE(wait_until([this] { return batches_.size() == 1; }));
  for (int i = 0; i < 100; ++i) reports_.report("ord_" + std::to_string(i));
  open();
  ASSERT_TRUE(wait_until([this] { return received_.size() == 101; }));
  const std::lock_guard lock(mutex_);
  EXPECT_EQ(batches_, (std::vector<size_t>{1, 100}));
}

TEST_F(DeclineReportsTest, DropsAndCountsOldestWhenQueueIsFull) {
  reports_.report("ord_first");
  ASSERT_TRUE(wait_until([this] { return batches_.size() == 1; }));
  for (size_t i = 0; i < DeclineReports::kQueueMax + 7; ++i) {
    reports_.report("ord_" + std::to_string(i));
  }
  EXPECT_EQ(counters_.decline_reports_lost.value(), 7u);
  open();
  ASSERT_TRUE(wait_until([this] { return received_.size() == 1 + DeclineReports::kQueueMax; }));
  const std::lock_guard lock(mutex_);
  EXPECT_FALSE(received_.contains("ord_0"));
  EXPECT_EQ(*std::max_element(batches_.begin(), batches_.end()), DeclineReports::kBatchMax);
}

}  // namespace
}  // namespace bookstore::checkout
