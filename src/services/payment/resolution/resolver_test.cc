// Tests the resolution of wrong captures against PostgreSQL and the sandbox.
#include "payment/resolution/resolver.h"

#include <gmock/gmock.h>

#include <future>

#include "payment/refunds/sandbox_refunds.h"
#include "payment/resolution/correction.h"
#include "tests/fakes/payment/intent_fixture.h"

namespace bookstore::payment {
namespace {

TEST(Correction, UnsoldCaptureIsRefundedLessOtherRefundsAndLostDisputes) {
  const ProviderRefund refunds[] = {{"re_1", "", {"EUR", 100}, ProviderRefundStatus::kPending},
                                    {"re_2", "", {"EUR", 200}, ProviderRefundStatus::kFailed}};
  const ProviderDispute disputes[] = {{"dp_1", DisputeStatus::kLost, "", {"EUR", 30}},
                                      {"dp_2", DisputeStatus::kWon, "", {"EUR", 40}}};
  const Correction correction =
      plan_correction({{"ord_1", ""}, false, 900, 800, refunds, disputes});
  ASSERT_TRUE(correction.refund);
  EXPECT_EQ(correction.refund->amount_minor, 670);
  EXPECT_EQ(correction.written_off_minor, 0);
}

TEST(Correction, ExcessGetsNewKeyOnlyAfterItsRefundHasFailed) {
  std::vector<ProviderRefund> refunds;
  const auto plan = [&] { return plan_correction({{"ord_1", ""}, true, 900, 950, refunds}); };
  const std::string first_key = plan().refund.value().attempt_id;
  refunds.push_back({"re_1", "att_1", {"EUR", 300}, ProviderRefundStatus::kSucceeded});
  EXPECT_EQ(plan().refund.value().attempt_id, first_key);
  refunds.push_back({"re_2", first_key, {"EUR", 50}, ProviderRefundStatus::kPending});
  EXPECT_FALSE(plan().refund);
  EXPECT_EQ(plan().refunded_minor, 50);
  refunds.back().status = ProviderRefundStatus::kFailed;
  EXPECT_NE(plan().refund.value().attempt_id, first_key);
  EXPECT_EQ(plan().refund.value().amount_minor, 50);
}

class ResolverTest : public IntentFixture {
 protected:
  void SetUp() override {
    IntentFixture::SetUp();
    if (IsSkipped()) return;
    start(*sandbox_);
    refunds_ = std::make_unique<SandboxRefunds>(*sandbox_pool_, random_);
    resolver_ = std::make_unique<Resolver>(*pool_, *sandbox_, *refunds_);
  }
  void TearDown() override {
    if (pool_) {
      EXPECT_TRUE(sql({"SELECT FROM payment.published_audit WHERE name = 'ledger'"}).empty());
    }
    IntentFixture::TearDown();
  }
  void arm(const AuthoriseCall& order, const std::string& step, const std::string& kind) {
    sql({"INSERT INTO sandbox.fault (authorisation, step, kind) VALUES ($1, $2, $3) "
         "ON CONFLICT (authorisation, step) DO UPDATE SET kind = $3, calls = 1"},
        {order.order_id + ":authorise", step, kind});
  }
  AuthoriseCall captured_with_excess() {
    const AuthoriseCall order = place_held();
    arm(order, "capture", "excess");
    EXPECT_EQ(call(Phase::kCommit, order).reason, "capture_differs");
    return order;
  }
  AuthoriseCall captured_in_dashboard(int64_t minor) {
    const AuthoriseCall order = place_held();
    const auto capture = [&](PaymentIntent& intent) {
      const IntentResponse response = apply_sandbox_request(IntentRequest::kCapture, intent);
      intent.received_minor = minor;
      return response;
    };
    EXPECT_EQ(sandbox_->change_from_outside(intent_id(order), capture, deadline()),
              absl::OkStatus());
    return order;
  }
  void refund_in_dashboard(const AuthoriseCall& order, int64_t minor) {
    const NewRefund refund{{order.order_id, intent_id(order)}, order.order_id + "-other", minor};
    EXPECT_EQ(refunds_->create_refund(refund, {deadline()}).value().kind,
              IntentResponse::Kind::kOk);
  }
  // Returns "resolved", the code of the rejection or "error".
  std::string resolve(const AuthoriseCall& order) {
    const auto rejection = resolver_->resolve(order.order_id, deadline());
    if (!rejection.ok()) return "error";
    return rejection->code.empty() ? "resolved" : rejection->code;
  }
  std::vector<int64_t> refunded(const AuthoriseCall& order) {
    std::vector<int64_t> minors;
    const auto listed = refunds_->list_refunds({order.order_id, intent_id(order)}, {deadline()});
    for (const ProviderRefund& refund : listed.value()) {
      if (refund.status != ProviderRefundStatus::kFailed) minors.push_back(refund.amount.minor);
    }
    return minors;
  }
  // Returns the open discrepancy, or the captured, refunded and written-off amounts.
  std::string published(const AuthoriseCall& order) {
    return sql({"SELECT concat((SELECT discrepancy FROM payment.published_discrepancies"
                "  WHERE order_id = $1), (SELECT concat_ws(' ', captured_minor, refunded_minor,"
                "  written_off_minor) FROM payment.published_resolutions WHERE order_id = $1)) "
                "AS text"},
               {order.order_id})
        .row_or_die()
        .text("text");
  }

  std::unique_ptr<SandboxRefunds> refunds_;
  std::unique_ptr<Resolver> resolver_;
};

TEST_F(ResolverTest, ExcessIsRefundedAndCommitSucceeds) {
  const AuthoriseCall order = captured_with_excess();
  EXPECT_EQ(published(order), "capture_differs");
  EXPECT_EQ(resolve(order), "resolved");
  EXPECT_EQ(published(order), "2600 1 0");
  EXPECT_EQ(call(Phase::kCommit, order).code, ResultCode::kCommitted);
  EXPECT_EQ(call(Phase::kAbort, order).reason, "was_committed");
  EXPECT_THAT(refunded(order), ::testing::ElementsAre(1));
}

TEST_F(ResolverTest, LostMessagesAndConcurrentCallsRefundOnce) {
  const AuthoriseCall order = captured_with_excess();
  for (const char* fault : {"lost_before", "lost_after"}) {
    arm(order, "refund", fault);
    EXPECT_EQ(resolve(order), "error") << fault;
    EXPECT_EQ(call(Phase::kCommit, order).reason, "capture_differs");
  }
  const AuthoriseCall raced = captured_with_excess();
  std::vector<std::future<std::string>> results;
  for (const AuthoriseCall* each : {&order, &order, &raced, &raced, &raced, &raced})
    results.push_back(std::async(std::launch::async, [this, each] { return resolve(*each); }));
  for (auto& result : results) EXPECT_EQ(result.get(), "resolved");
  EXPECT_THAT(refunded(order), ::testing::ElementsAre(1));
  EXPECT_THAT(refunded(raced), ::testing::ElementsAre(1));
}

TEST_F(ResolverTest, ShortCaptureOfSoldOrderIsWrittenOff) {
  const AuthoriseCall order = captured_in_dashboard(2000);
  EXPECT_EQ(call(Phase::kCommit, order).code, ResultCode::kPending);
  EXPECT_EQ(published(order), "capture_differs");
  EXPECT_EQ(resolve(order), "resolved");
  EXPECT_EQ(published(order), "2000 0 599");
  EXPECT_EQ(call(Phase::kCommit, order).code, ResultCode::kCommitted);
  EXPECT_THAT(refunded(order), ::testing::IsEmpty());
}

TEST_F(ResolverTest, RestOfUnsoldCaptureIsRefundedAndAbortSucceeds) {
  const AuthoriseCall order = captured_in_dashboard(2000);
  refund_in_dashboard(order, 300);
  EXPECT_EQ(call(Phase::kAbort, order).code, ResultCode::kPending);
  EXPECT_EQ(published(order), "unsold_capture");
  EXPECT_EQ(resolve(order), "resolved");
  EXPECT_EQ(resolve(order), "resolved");
  EXPECT_EQ(published(order), "2000 1700 0");
  EXPECT_EQ(call(Phase::kAbort, order).code, ResultCode::kAborted);
  EXPECT_THAT(refunded(order), ::testing::ElementsAre(300, 1700));
}

TEST_F(ResolverTest, RefusedRefundLeavesPaymentOpen) {
  const AuthoriseCall order = captured_in_dashboard(2599);
  set_order_state(order, "canceled");
  sweep();
  arm(order, "refund", "refused");
  EXPECT_EQ(resolve(order), "refund_refused");
  EXPECT_EQ(row_state(order), "aborting");
  EXPECT_EQ(published(order), "unsold_capture");
}

TEST_F(ResolverTest, PaymentWithoutDiscrepancyIsUnchanged) {
  const AuthoriseCall held = place_held(), committed = place_held(), aborted = place_held();
  call(Phase::kCommit, committed);
  call(Phase::kAbort, aborted);
  const AuthoriseCall undecided = captured_in_dashboard(2000);
  const AuthoriseCall returned = captured_in_dashboard(2000);
  call(Phase::kCommit, returned);
  refund_in_dashboard(returned, 2000);
  for (const AuthoriseCall& order :
       {held, committed, aborted, undecided, returned, AuthoriseCall{new_order(), "", {}}}) {
    const std::string state = row_state(order);
    EXPECT_EQ(resolve(order), "nothing_to_resolve") << state;
    EXPECT_EQ(row_state(order), state);
  }
  EXPECT_EQ(call(Phase::kCommit, returned).reason, "capture_declined");
  EXPECT_EQ(published(returned), "");
}

}  // namespace
}  // namespace bookstore::payment
