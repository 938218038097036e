// End-to-end checkout tests with two instances each of verification and fraud detection.
#include <algorithm>
#include <array>
#include <atomic>
#include <latch>
#include <map>
#include <mutex>
#include <set>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

using testing::SizeIs;

constexpr base::DurationMs kRequestMs = 15'000;

class TwoOfEach : public RunnerTest {
 protected:
  void SetUp() override {
    RunnerTest::SetUp();
    if (IsSkipped()) return;
    start_platform(kRequestMs, kThreads, /*two_checkers=*/true);
  }

  // Applies `change` to the handlers of both instances, passing the instance's index (0 or 1).
  void set_both(const std::function<void(FakeServices::Answers&, size_t)>& change) {
    const std::array<FakeServices*, 2> both = {&platform_->services, platform_->second.get()};
    for (size_t instance = 0; instance < both.size(); ++instance)
      both[instance]->set([&](auto& answers) { change(answers, instance); });
  }
  void note(const std::string& service, const std::string& order_id, size_t instance) {
    const std::lock_guard lock(mutex_);
    asked_[service][order_id].insert(instance);
  }
  // Returns the `instances` column of the first order, e.g. "verification=127.0.0.1:7101".
  static std::vector<std::string> instances_in_row() {
    return sql("SELECT instances FROM orders.orders")[0].texts("instances");
  }

  std::mutex mutex_;  // Guards instances_called_.
  std::map<std::string, std::map<std::string, std::set<size_t>>> asked_;
};

TEST_F(TwoOfEach, OrderSticksToItsInitInstanceAndLoadIsSpread) {
  set_both([this](FakeServices::Answers& answers, size_t instance) {
    answers.billing = [this, instance](rpc::ServerCall& call, const auto&) {
      note("verification", call.order().order_id, instance);
      return contracts::verification::CheckReply();
    };
    answers.card = [this, instance](rpc::ServerCall& call, const auto&) {
      note("verification", call.order().order_id, instance);
      return contracts::verification::CheckReply();
    };
    answers.score = [this, instance](rpc::ServerCall& call, const auto&) {
      note("fraud", call.order().order_id, instance);
      contracts::fraud::ScoreOrderReply reply;
      reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
      return reply;
    };
  });
  constexpr int kOrders = 40;
  for (int i = 0; i < kOrders; ++i)
    EXPECT_EQ(checkout(cart(1), "one-of-many-orders-" + std::to_string(i)).status, 202);
  for (const auto& [service, orders] : asked_) {
    EXPECT_EQ(orders.size(), kOrders) << service;
    std::set<size_t> used;
    for (const auto& [order_id, instances] : orders) {
      EXPECT_THAT(instances, SizeIs(1)) << service << " " << order_id;
      used.insert(instances.begin(), instances.end());
    }
    EXPECT_THAT(used, SizeIs(2)) << service;
  }
  EXPECT_EQ(platform_->runner.counters().begun_anew, 0u);
}

// The first instance that receives a billing check or a score request fails from then on.
TEST_F(TwoOfEach, StepsRestartOnOtherInstanceAfterFailure) {
  std::atomic<int> dead_verification{-1}, dead_fraud{-1};
  const auto dies = [](std::atomic<int>& dead, size_t instance) {
    int nobody = -1;
    dead.compare_exchange_strong(nobody, static_cast<int>(instance));
    return dead == static_cast<int>(instance);
  };
  set_both([&](FakeServices::Answers& answers, size_t instance) {
    answers.billing = [&, instance](
                          rpc::ServerCall& call,
                          const auto&) -> absl::StatusOr<contracts::verification::CheckReply> {
      if (dies(dead_verification, instance)) return down();
      EXPECT_EQ(call.order().epoch, (causality::Epoch{1, 1}));
      return contracts::verification::CheckReply();
    };
    answers.score = [&, instance](
                        rpc::ServerCall&,
                        const auto&) -> absl::StatusOr<contracts::fraud::ScoreOrderReply> {
      if (dies(dead_fraud, instance)) return down();
      contracts::fraud::ScoreOrderReply reply;
      reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
      return reply;
    };
  });
  // The amount is large enough to need manual review if fraud detection is unavailable.
  const Answer answer = checkout(cart(20));
  EXPECT_EQ(answer.status, 202) << answer.body;
  EXPECT_EQ(text(parse(answer), "status"), "accepted");
  EXPECT_THAT(answer.body, testing::HasSubstr(R"("degraded":[])"));
  EXPECT_EQ(platform_->runner.counters().begun_anew, 2u);
  EXPECT_THAT(instances_in_row(), SizeIs(5)) << "2 verification, 2 fraud and 1 suggestions instance";
  platform_->runner.start_workers();
  const auto by = deadline();
  while (platform_->runner.counters().cleaned_up == 0) ASSERT_FALSE(by.passed(platform_->clock));
  EXPECT_EQ(count("orders.cleanup_pending"), 0);
}

// The instance hangs instead of failing, so only the call's deadline detects it.
TEST_F(TwoOfEach, UnresponsiveInstanceCostsOneCallTimeout) {
  resilience::FailurePolicy policy;
  policy.calls[{"verification", resilience::Work::kCheckout}].deadline_ms = 1'000;
  resilience::PolicyInForce::of_process().use(policy);
  std::atomic<int> silent{-1};
  std::latch release(1);
  set_both([&](FakeServices::Answers& answers, size_t instance) {
    answers.billing = [&, instance](rpc::ServerCall&, const auto&) {
      int nobody = -1;
      silent.compare_exchange_strong(nobody, static_cast<int>(instance));
      if (silent == static_cast<int>(instance)) release.wait();
      return contracts::verification::CheckReply();
    };
  });
  EXPECT_EQ(checkout().status, 202);
  EXPECT_EQ(platform_->runner.counters().begun_anew, 1u);
  release.count_down();
  platform_.reset();  // The latch must outlive the handlers.
  resilience::PolicyInForce::of_process().use({});
}

TEST_F(TwoOfEach, Returns503WhenAllVerificationInstancesAreDown) {
  set_both([](FakeServices::Answers& answers, size_t) {
    answers.billing = [](rpc::ServerCall&, const auto&) { return down(); };
  });
  const Answer answer = checkout();
  EXPECT_EQ(answer.status, 503);
  EXPECT_EQ(code(answer), "verification_unavailable");
  EXPECT_NE(header(answer, "Retry-After"), "");
}

// Each instance counts only the orders it scored, and the reporter does not track which one that
// was.
TEST_F(TwoOfEach, DeclineIsReportedToAllFraudInstances) {
  std::latch heard(2);
  set_both([&](FakeServices::Answers& answers, size_t) {
    answers.report = [&](rpc::ServerCall&, const auto&) {
      heard.count_down();
      return contracts::fraud::ReportReply();
    };
  });
  platform_->runner.report_decline("ord_1");
  heard.wait();
  const auto by = deadline();
  while (platform_->runner.decline_reports().sent == 0) ASSERT_FALSE(by.passed(platform_->clock));
  EXPECT_EQ(platform_->runner.decline_reports().sent, 1u);
}

}  // namespace
}  // namespace bookstore::checkout
