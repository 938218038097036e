#include "payment/ledger_check.h"

#include "gmock/gmock.h"
#include "payment/payments.h"
#include "tests/fakes/payment/intent_fixture.h"

namespace bookstore::payment {
namespace {

class LedgerCheckTest : public IntentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    check_ = std::make_unique<LedgerCheck>(*pool_, *sandbox_, LedgerCheckConfig{3'600'000});
    start(*sandbox_, check_.get());
  }
  absl::Status prepare_new_order() {
    const AuthoriseCall order = place();
    const absl::Status status = authoriser_->authorise(order, {}, deadline()).status();
    const OrderCall prepare{order.order_id, order.token, order.amount, {}};
    EXPECT_EQ(payments_->call(Phase::kPrepare, 1, {prepare}, deadline()).status(), status);
    return status;
  }
  std::string closed_code() {
    return sql({"SELECT closed_code FROM executor.cluster"}).row_or_die().text("closed_code");
  }
  size_t provider_operations() { return sandbox_->newest_operations(10, deadline())->size(); }

  std::unique_ptr<LedgerCheck> check_;
};

TEST_F(LedgerCheckTest, FirstCallOnMatchingDatabaseComparesAndSucceeds) {
  EXPECT_EQ(check_->issue().code, base::HealthIssue::kNotChecked);
  EXPECT_EQ(prepare_new_order(), absl::OkStatus());
  EXPECT_TRUE(check_->issue().empty());
  EXPECT_EQ(check_->compare(deadline()), absl::OkStatus());
  EXPECT_EQ(closed_code(), "");
}

TEST_F(LedgerCheckTest, ReplacedLedgerClosesCheckoutBeforeNextProviderCall) {
  ASSERT_EQ(prepare_new_order(), absl::OkStatus());
  sql({"TRUNCATE payment.ledger, payment.participant"});
  const absl::Status refused = prepare_new_order();
  EXPECT_EQ(refused.code(), absl::StatusCode::kUnavailable);
  EXPECT_THAT(std::string(refused.message()), ::testing::HasSubstr("reconcile"));
  EXPECT_EQ(closed_code(), "provider_ahead");
  EXPECT_EQ(check_->issue().code, "provider_ahead");
  EXPECT_EQ(provider_operations(), 1u);
}

TEST_F(LedgerCheckTest, MismatchOnSameInstancePausesCallsUntilRowsAreAdded) {
  ASSERT_EQ(prepare_new_order(), absl::OkStatus());
  sql({"DELETE FROM payment.ledger"});
  EXPECT_FALSE(check_->compare(deadline()).ok());
  EXPECT_FALSE(prepare_new_order().ok());
  sql(
      {"INSERT INTO payment.ledger (key, order_id, step, currency, amount_minor, outcome) "
       "SELECT key, split_part(key, ':', 1), kind, currency, amount_minor, outcome "
       "FROM sandbox.operation"});
  EXPECT_EQ(prepare_new_order(), absl::OkStatus());
}

TEST_F(LedgerCheckTest, MismatchDuringReconciliationDoesNotCloseCheckoutAgain) {
  ASSERT_EQ(prepare_new_order(), absl::OkStatus());
  sql({"DELETE FROM payment.ledger"});
  sql({"SELECT executor.close_checkout('reconciling')"});
  const auto reconcile = [&](postgres::Transaction& transaction) {
    const auto cleared = transaction.query({"UPDATE executor.cluster SET closed_code = ''"});
    EXPECT_EQ(check_->compare(deadline()).code(), absl::StatusCode::kUnavailable);
    return cleared.status();
  };
  ASSERT_EQ(postgres::in_transaction(*pool_, deadline(), reconcile), absl::OkStatus());
  EXPECT_EQ(closed_code(), "");
}

TEST_F(LedgerCheckTest, ApprovalThatProviderLacksStaysReportedAfterLaterPayments) {
  ASSERT_EQ(prepare_new_order(), absl::OkStatus());
  EXPECT_EQ(check_->compare(deadline()), absl::OkStatus());
  EXPECT_TRUE(check_->issue().empty());
  sql({"DELETE FROM sandbox.operation"});
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(check_->compare(deadline()), absl::OkStatus());
    EXPECT_EQ(check_->issue().code, "provider_behind");
    EXPECT_EQ(prepare_new_order(), absl::OkStatus());
  }
}

TEST_F(LedgerCheckTest, SandboxDatabaseWithoutSchemaNamesTheOption) {
  postgres::TestDatabase empty(/*migrated=*/false);
  SandboxProvider provider(empty.pool(), random_);
  const absl::Status status = LedgerCheck(*pool_, provider).compare(deadline());
  EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_THAT(std::string(status.message()), ::testing::HasSubstr("--sandbox-database"));
  EXPECT_EQ(closed_code(), "");
}

}  // namespace
}  // namespace bookstore::payment
