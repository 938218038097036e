// End-to-end checkout tests with two instances each of verification and fraud detection.
#include <algorithm>
#include <array>
#include <atomic>
#include <latch>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

using testing::SizeIs;

constexpr base::DurationMs kRequestMs = 15'000;

class CheckerFailoverTest : public RunnerTest {
 protected:
  void SetUp() override {
    RunnerTest::SetUp();
    if (IsSkipped()) return;
    start_platform(kRequestMs, kThreads, /*two_instances=*/true);
    while (platform_->verification.available_peers() + platform_->fraud.available_peers() < 4)
      std::this_thread::yield();
  }

  // Applies `change` to the handlers of both instances, passing the instance's index (0 or 1).
  void set_both(const std::function<void(FakeServices::Handlers&, size_t)>& change) {
    const std::array<FakeServices*, 2> both = {&platform_->services, platform_->second.get()};
    for (size_t instance = 0; instance < both.size(); ++instance)
      both[instance]->set([&](auto& handlers) { change(handlers, instance); });
  }
  void record_call(const std::string& service, const std::string& order_id, size_t instance) {
    const std::lock_guard lock(mutex_);
    instances_called_[service][order_id].insert(instance);
  }
  // Returns the `instances` column of the first order, e.g. "verification=127.0.0.1:7101".
  static std::vector<std::string> instances_in_row() {
    return sql("SELECT instances FROM orders.orders").row_or_die().texts("instances");
  }

  std::mutex mutex_;  // Guards instances_called_.
  std::map<std::string, std::map<std::string, std::set<size_t>>> instances_called_;
};

TEST_F(CheckerFailoverTest, OrderSticksToItsInitInstanceAndLoadIsSpread) {
  set_both([this](FakeServices::Handlers& handlers, size_t instance) {
    handlers.billing = [this, instance](rpc::ServerCall& call, const auto&) {
      record_call("verification", call.order().order_id, instance);
      return contracts::verification::CheckReply();
    };
    handlers.card = [this, instance](rpc::ServerCall& call, const auto&) {
      record_call("verification", call.order().order_id, instance);
      return contracts::verification::CheckReply();
    };
    handlers.score = [this, instance](rpc::ServerCall& call, const auto&) {
      record_call("fraud", call.order().order_id, instance);
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
      return reply;
    };
  });
  constexpr int kOrders = 40;
  for (int i = 0; i < kOrders; ++i)
    EXPECT_EQ(checkout(cart(1), "one-of-many-orders-" + std::to_string(i)).status, 202);
  for (const auto& [service, orders] : instances_called_) {
    EXPECT_EQ(orders.size(), kOrders) << service;
    std::set<size_t> used;
    for (const auto& [order_id, instances] : orders) {
      EXPECT_THAT(instances, SizeIs(1)) << service << " " << order_id;
      used.insert(instances.begin(), instances.end());
    }
    EXPECT_THAT(used, SizeIs(2)) << service;
  }
  EXPECT_EQ(platform_->runner.counters().checker_restarts.value(), 0u);
}

// The first instance that receives a billing check or a score request fails from then on.
TEST_F(CheckerFailoverTest, StepsRestartOnOtherInstanceAfterFailure) {
  std::atomic<int> dead_verification{-1}, dead_fraud{-1};
  const auto should_fail = [](std::atomic<int>& dead, size_t instance) {
    int none = -1;
    dead.compare_exchange_strong(none, static_cast<int>(instance));
    return dead == static_cast<int>(instance);
  };
  set_both([&](FakeServices::Handlers& handlers, size_t instance) {
    handlers.billing = [&, instance](
                           rpc::ServerCall& call,
                           const auto&) -> absl::StatusOr<contracts::verification::CheckReply> {
      if (should_fail(dead_verification, instance)) return unavailable_error();
      EXPECT_EQ(call.order().epoch, (checkers::Epoch{1, 1}));
      return contracts::verification::CheckReply();
    };
    handlers.score = [&, instance](rpc::ServerCall&,
                                   const auto&) -> absl::StatusOr<contracts::fraud::OrderScore> {
      if (should_fail(dead_fraud, instance)) return unavailable_error();
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
      return reply;
    };
  });
  // The amount is large enough to need manual review if fraud detection is unavailable.
  const Response response = checkout(cart(20));
  EXPECT_EQ(response.status, 202) << response.body;
  EXPECT_EQ(text(parse(response), "status"), "accepted");
  EXPECT_THAT(response.body, testing::HasSubstr(R"("degraded":[])"));
  EXPECT_EQ(platform_->runner.counters().checker_restarts.value(), 2u);
  EXPECT_THAT(instances_in_row(), SizeIs(5))
      << "2 verification, 2 fraud and 1 suggestions instance";
  platform_->runner.start_workers();
  const auto wait_deadline = deadline();
  while (platform_->runner.counters().cleaned_up.value() == 0)
    ASSERT_FALSE(wait_deadline.passed(platform_->clock));
  EXPECT_EQ(count("orders.cleanup_pending"), 0);
}

// The instance hangs instead of failing, so only the call's deadline detects it.
TEST_F(CheckerFailoverTest, UnresponsiveInstanceCostsOneCallTimeout) {
  failure_policy::FailurePolicy policy;
  policy.calls[{"verification", failure_policy::TrafficClass::kCheckout}] = {.deadline_ms = 1'000,
                                                                             .mandatory = true};
  failure_policy::ActivePolicy::of_process().use(policy);
  std::atomic<int> unresponsive{-1};
  std::latch release(1);
  set_both([&](FakeServices::Handlers& handlers, size_t instance) {
    handlers.billing = [&, instance](rpc::ServerCall& call, const auto&) {
      int none = -1;
      unresponsive.compare_exchange_strong(none, static_cast<int>(instance));
      if (unresponsive == static_cast<int>(instance)) {
        release.wait();
      } else {
        EXPECT_GT(call.deadline().remaining_ms(platform_->clock), 2'000)
            << "the last instance gets the remaining time";
      }
      return contracts::verification::CheckReply();
    };
  });
  EXPECT_EQ(checkout().status, 202);
  EXPECT_EQ(platform_->runner.counters().checker_restarts.value(), 1u);
  release.count_down();
  platform_.reset();  // The latch must outlive the handlers.
  failure_policy::ActivePolicy::of_process().use({});
}

TEST_F(CheckerFailoverTest, Returns503WhenAllVerificationInstancesAreDown) {
  set_both([](FakeServices::Handlers& handlers, size_t) {
    handlers.billing = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 503);
  EXPECT_EQ(code(response), "verification_unavailable");
  EXPECT_NE(header(response, "Retry-After"), "");
}

// Each instance counts only the orders it scored, and the reporter does not track which one that
// was.
TEST_F(CheckerFailoverTest, DeclineIsReportedToAllFraudInstances) {
  std::latch received(2);
  set_both([&](FakeServices::Handlers& handlers, size_t) {
    handlers.report = [&](rpc::ServerCall&, const auto&) {
      received.count_down();
      return contracts::fraud::ReportReply();
    };
  });
  CheckoutRequest declined = cart();
  declined.card.number = "4000000000000127";
  ASSERT_EQ(checkout(declined).status, 422);
  received.wait();
  const auto wait_deadline = deadline();
  while (platform_->runner.counters().decline_reports_sent.value() == 0)
    ASSERT_FALSE(wait_deadline.passed(platform_->clock));
  EXPECT_EQ(platform_->runner.counters().decline_reports_sent.value(), 1u);
}

}  // namespace
}  // namespace bookstore::checkout
