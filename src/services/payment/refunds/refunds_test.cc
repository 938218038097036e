// Tests refunds and disputes with PostgreSQL and the sandbox.
#include "payment/refunds/refunds.h"

#include <future>

#include "absl/strings/str_join.h"
#include "contracts/methods.h"
#include "payment/intents/daily_comparison.h"
#include "payment/service.h"
#include "rpc/client.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/fakes/payment/refund_provider_contract.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

class RefundsTest : public IntentFixture {
 protected:
  void SetUp() override {
    IntentFixture::SetUp();
    if (IsSkipped()) return;
    start(*sandbox_);
    const AuthoriseCall order = place_held();
    call(Phase::kCommit, order);
    ASSERT_EQ(row_state(order), "committed");
    order_ = order;
  }
  void TearDown() override {
    if (pool_) sql({"TRUNCATE orders.refund_sync, orders.dispute, orders.unmatched_refund"});
    IntentFixture::TearDown();
  }

  void request(const std::string& refund_id, int64_t amount_minor, std::string assigned = "") {
    for (RefundAttempt& older : requested_) older.replaced |= older.refund_id == refund_id;
    requested_.push_back({"try_" + std::to_string(requested_.size()), refund_id, amount_minor,
                          false, std::move(assigned)});
  }
  // Returns the attempts' statuses or failures, followed by the unmatched amounts.
  std::string sync() {
    state_ = refund_methods_->refunds.sync(order_.order_id, requested_, deadline()).value();
    std::vector<std::string> words;
    for (const RefundAttempt& attempt : state_.attempts) {
      words.push_back(
          std::vector<std::string>{"requested", "unknown", "pending", "succeeded",
                                   attempt.failure}[static_cast<size_t>(attempt.status)]);
    }
    for (const auto& refund : state_.unmatched)
      words.push_back(std::to_string(refund.amount.minor));
    return absl::StrJoin(words, " ");
  }
  absl::Status try_event(SandboxEvent event, int64_t amount_minor = 0) {
    return refund_methods_->sandbox.simulate(order_.order_id, event, amount_minor, deadline());
  }
  void simulate(SandboxEvent event, int64_t amount_minor = 0) {
    EXPECT_EQ(try_event(event, amount_minor), absl::OkStatus());
  }
  void arm(const char* kind, const char* step = "refund") {
    sql({"INSERT INTO sandbox.fault (authorisation, step, kind) VALUES ($1, $2, $3)"},
        {order_.order_id + ":authorise", step, kind});
  }
  void pass_hours(int hours) {
    sql({"UPDATE payment.refund_attempt SET first_sent_at = first_sent_at - $1 * interval '1 h'"},
        {hours});
  }
  int64_t refunded_minor() {
    return sql({"SELECT coalesce(sum(amount_minor), 0) AS sum FROM sandbox.published_refunds "
                "WHERE outcome <> 'declined'"})
        .row_or_die()
        .int64("sum");
  }

  AuthoriseCall order_;
  RefundAttempts requested_;
  RefundState state_;
};

// https://github.com/saleor/apps/issues/2446: a repeated request got a new idempotency key.
TEST_F(RefundsTest, LostResponseYieldsOneRefundAndEqualAmountsYieldTwo) {
  arm("lost_after");
  request("r", 500);
  EXPECT_EQ(sync(), "requested");
  EXPECT_EQ(sync(), "succeeded");
  EXPECT_EQ(refunded_minor(), 500);
  request("s", 500);
  EXPECT_EQ(sync(), "succeeded succeeded");
  EXPECT_EQ(refunded_minor(), 1000);
}

// https://github.com/woocommerce/woocommerce-gateway-stripe/issues/2724: the webhook overtook the
// response, and the refund was booked twice.
TEST_F(RefundsTest, ConcurrentSyncsSendOneRefundAndNeverReportItAsUnmatched) {
  arm("twice");
  request("r", 500);
  std::vector<std::future<RefundState>> syncs;
  syncs.reserve(6);
  for (int i = 0; i < 6; ++i) {
    syncs.push_back(std::async(std::launch::async, [&] {
      return refund_methods_->refunds.sync(order_.order_id, requested_, deadline()).value();
    }));
  }
  for (auto& result : syncs) {
    const RefundState state = result.get();
    EXPECT_EQ(state.attempts.at(0).status, AttemptStatus::kSucceeded);
    EXPECT_TRUE(state.unmatched.empty());
  }
  EXPECT_EQ(refunded_minor(), 500);
}

// https://github.com/woocommerce/woocommerce-gateway-stripe/issues/4405: a refund that failed later
// was still shown as paid.
TEST_F(RefundsTest, RefundThatFailsAfterSucceedingCanBeRetriedInFull) {
  simulate(SandboxEvent::kHoldRefunds);
  request("r", kAmount.minor);
  EXPECT_EQ(sync(), "pending");
  simulate(SandboxEvent::kSettleRefunds);
  EXPECT_EQ(sync(), "succeeded");
  simulate(SandboxEvent::kFailRefund);
  EXPECT_EQ(sync(), "expired_or_canceled_card");
  request("r", kAmount.minor);
  EXPECT_EQ(sync(), "expired_or_canceled_card succeeded");
  EXPECT_EQ(refunded_minor(), kAmount.minor);
  EXPECT_FALSE(
      pool_->query({"UPDATE payment.refund_attempt SET status = 'pending'"}, {}, deadline()).ok());
}

TEST_F(RefundsTest, DeclinedAndExcessiveAttemptsFailAndReserveNothing) {
  arm("refused");
  request("r", 2000);
  request("s", 600);
  EXPECT_EQ(sync(), "card_declined exceeds_capture");
  request("s", 600);
  EXPECT_EQ(sync(), "card_declined exceeds_capture succeeded");
}

TEST_F(RefundsTest, StoredServerErrorBecomesUnknownAfter12HoursAndALateRefundBlocksTheRetry) {
  sql({"INSERT INTO sandbox.intent_request (key, request, intent_id, http_code) "
       "VALUES ('try_0', $1, '', 500)"},
      {"refund " + order_.order_id + " 500"});
  request("r", 500);
  EXPECT_EQ(sync(), "requested");
  pass_hours(11);
  EXPECT_EQ(sync(), "requested");
  pass_hours(1);
  sql({"DELETE FROM sandbox.intent_request WHERE key = 'try_0'"});
  EXPECT_EQ(sync(), "unknown");
  EXPECT_EQ(refunded_minor(), 0);

  ASSERT_OK(
      refund_methods_->sandbox.create_refund({{order_.order_id, ""}, "try_0", 500}, {deadline()}));
  request("r", 500);
  ASSERT_EQ(sync(), "unknown requested 500");
  request("r", 500, state_.unmatched[0].id);
  EXPECT_EQ(sync(), "unknown requested succeeded");
  EXPECT_EQ(refunded_minor(), 500);
}

TEST_F(RefundsTest, DashboardRefundBlocksUntilItIsAssignedWithItsAmount) {
  simulate(SandboxEvent::kDashboardRefund, 300);
  request("r", 500);
  ASSERT_EQ(sync(), "requested 300");
  const std::string id = state_.unmatched[0].id;
  request("s", 301, id);
  EXPECT_EQ(sync(), "requested assignment_invalid 300");
  request("t", 300, id);
  request("u", 300, id);
  EXPECT_EQ(sync(), "succeeded assignment_invalid succeeded assignment_invalid");
  EXPECT_EQ(refunded_minor(), 800);
}

TEST_F(RefundsTest, RestoredDatabaseMatchesKnownAttemptsAndReportsLostOnesAsUnmatched) {
  request("r", 500);
  request("s", 400);
  EXPECT_EQ(sync(), "succeeded succeeded");
  sql({"TRUNCATE payment.refund_attempt"});
  requested_.pop_back();
  EXPECT_EQ(sync(), "succeeded 400");
}

TEST_F(RefundsTest, OpenDisputeDelaysARefundAndLostDisputeFailsIt) {
  EXPECT_TRUE(absl::IsFailedPrecondition(try_event(SandboxEvent::kWinDispute)));
  simulate(SandboxEvent::kOpenDispute);
  request("r", 500);
  EXPECT_EQ(sync(), "requested");
  EXPECT_EQ(state_.disputes.at(0).amount, kAmount);
  simulate(SandboxEvent::kWinDispute);
  EXPECT_EQ(sync(), "succeeded");
  simulate(SandboxEvent::kOpenDispute, 100);
  simulate(SandboxEvent::kLoseDispute);
  request("s", 500);
  EXPECT_EQ(sync(), "succeeded disputed");
}

// The remaining tests do not depend on how the order was paid.
class RefundServiceTest : public RefundsTest {};

TEST_F(RefundServiceTest, SandboxSatisfiesContract) {
  check_refund_provider_contract(*sandbox_, refund_methods_->sandbox, *sandbox_, clock_, random_);
}

TEST_F(RefundServiceTest, InvalidRequestOrUnreadableProviderSendsNothing) {
  Refunds& refunds = refund_methods_->refunds;
  request("r", 500);
  EXPECT_TRUE(absl::IsFailedPrecondition(refunds.sync(new_order(), {}, deadline()).status()));
  arm("lost_before", "lookup");
  EXPECT_FALSE(refunds.sync(order_.order_id, requested_, deadline()).ok());
  EXPECT_EQ(refunded_minor(), 0);
  EXPECT_EQ(sync(), "succeeded");
  for (const RefundAttempts& invalid :
       std::vector<RefundAttempts>{{{"try_0", "r", 501}},
                                   {{"a", "s", 0}},
                                   {{"a b", "s", 1}},
                                   {{"a", "s", 1}, {"a", "t", 1}},
                                   {{"a", "s", 1}, {"b", "s", 1}}}) {
    EXPECT_TRUE(
        absl::IsInvalidArgument(refunds.sync(order_.order_id, invalid, deadline()).status()));
  }
  EXPECT_EQ(refunded_minor(), 500);
}

TEST_F(RefundServiceTest, PaymentOfAFormerProviderCannotBeRefunded) {
  const std::string order = new_order();
  sql({"INSERT INTO payment.participant (order_id, state, fencing_token, token, currency, "
       "amount_minor,"
       " clock, provider) VALUES ($1, 'committed', 0, 't', 'EUR', 940, '', 'stripe_test')"},
      {order});
  order_.order_id = order;
  request("r", 500);
  EXPECT_EQ(sync(), "provider_changed");
}

TEST_F(RefundServiceTest, RefundsDoNotMakeTheProviderAppearAhead) {
  simulate(SandboxEvent::kDashboardRefund);
  EXPECT_EQ(LedgerCheck(*pool_, *sandbox_).compare(deadline()), absl::OkStatus());
}

TEST_F(RefundServiceTest, DailyComparisonRequestsASyncOnlyForDifferencesAndUnknownAttempts) {
  struct Disputes final : DisputeLedger {
    absl::StatusOr<DisputePage> list_recent_disputes(const std::string&, base::Deadline) override {
      return page;
    }
    DisputePage page;
  } ledger;
  DailyComparison comparison(*pool_, *sandbox_, ledger, base::PeriodicTask::kNever);
  const auto requests_sync = [&] {
    EXPECT_EQ(comparison.compare().value(), 0);
    return sql({"DELETE FROM orders.refund_sync"}).affected() > 0;
  };
  set_order_state(order_, "completed");
  request("r", 500);
  EXPECT_EQ(sync(), "succeeded");
  EXPECT_FALSE(requests_sync());
  simulate(SandboxEvent::kFailRefund);
  EXPECT_TRUE(requests_sync());
  sync();
  EXPECT_FALSE(requests_sync());

  simulate(SandboxEvent::kDashboardRefund, 300);
  EXPECT_TRUE(requests_sync());
  sql(
      {"INSERT INTO orders.unmatched_refund (order_id, provider_refund_id, amount_minor) SELECT"
       " order_id, provider_refund_id, 300 FROM sandbox.published_refunds WHERE attempt_id = ''"});
  EXPECT_FALSE(requests_sync());

  ledger.page.disputes.push_back({order_.order_id, {"dp_1", DisputeStatus::kWon, "", kAmount}});
  sql({"INSERT INTO orders.dispute (order_id, dispute_id, status, reason, amount_minor) "
       "VALUES ($1, 'dp_1', 'open', '', 1)"},
      {order_.order_id});
  EXPECT_TRUE(requests_sync());
  sql({"UPDATE orders.dispute SET status = 'won'"});
  EXPECT_FALSE(requests_sync());

  request("s", 100);
  sync();
  sql({"UPDATE payment.refund_attempt SET status = 'unknown' WHERE status = 'requested'"});
  EXPECT_TRUE(requests_sync());
}

TEST_F(RefundServiceTest, MethodsReturnAttemptsUnmatchedRefundsAndDisputes) {
  namespace v1 = contracts::payment;
  rpc::Server server({.listen = "127.0.0.1:0"}, clock_);
  add_service(server, *vault_, *payments_, refund_methods_->metrics);
  add_intent_methods(server, *vault_, *authoriser_, clock_, {.threads = 1});
  add_recovery_methods(server, *sandbox_, *payments_);
  refund_methods_->add_to(server);
  rpc::Client client(
      {.peer = "payment", .addresses = {"127.0.0.1:" + std::to_string(server.start().value())}},
      clock_, random_);
  const auto send_event = [&](v1::SandboxEvent event) {
    v1::SimulateSandboxEventRequest message;
    message.set_order_id(order_.order_id);
    message.set_event(event);
    message.set_amount_minor(300);
    return client.call_and_wait(v1::kSimulateSandboxEvent, message, {.deadline = deadline()}).ok();
  };
  EXPECT_FALSE(send_event(v1::SANDBOX_EVENT_UNSPECIFIED));
  EXPECT_TRUE(send_event(v1::SANDBOX_EVENT_DASHBOARD_REFUND));
  EXPECT_TRUE(send_event(v1::SANDBOX_EVENT_OPEN_DISPUTE));
  v1::SyncRefundsRequest message;
  message.set_order_id(order_.order_id);
  auto& attempt = *message.add_attempts();
  attempt.set_attempt_id("a");
  attempt.set_refund_id("r");
  attempt.set_amount_minor(kAmount.minor + 1);
  const auto reply =
      client.call_and_wait(v1::kSyncRefunds, message, {.deadline = deadline()}).value();
  EXPECT_EQ(reply.attempts().at(0).status(), v1::REFUND_STATUS_FAILED);
  EXPECT_EQ(reply.attempts().at(0).failure(), "exceeds_capture");
  EXPECT_EQ(reply.unmatched().at(0).amount_minor(), 300);
  EXPECT_EQ(reply.disputes().at(0).status(), "open");
}

}  // namespace
}  // namespace bookstore::payment
