#include "payment/drill_guard.h"

#include "payment/refunds/sandbox_refunds.h"
#include "tests/fakes/payment/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

using DrillGuardTest = PaymentFixture;

TEST_F(DrillGuardTest, DrillReadsTheSandboxButChangesNothingUntilItEnds) {
  const std::string order = new_order();
  const NewPaymentIntent intent{order, {"EUR", 2599}, "pm_card_visa"};
  const std::string id = sandbox_->create_intent(intent, "create", {deadline()}).value().intent.id;
  sql({"SELECT executor.begin_drill()"});
  DrillGuard guard(*pool_);
  const ChangePermit permit = std::bind_front(&DrillGuard::permit_change, &guard);
  SandboxProvider sandbox(*sandbox_pool_, random_, 0, permit);
  SandboxRefunds refunds(*sandbox_pool_, random_, permit);
  for (const absl::Status& status :
       {sandbox.create_intent(intent, "again", {deadline()}).status(),
        sandbox.confirm_intent(id, "confirm", {deadline()}).status(),
        sandbox.capture_intent(id, "capture", {deadline()}).status(),
        sandbox.cancel_intent(id, "cancel", {deadline()}).status(),
        sandbox.complete_challenge(id, true, {deadline()}),
        refunds.create_refund({{order, id}, "refund", 1}, {deadline()}).status(),
        refunds.simulate(order, SandboxEvent::kOpenDispute, 0, deadline())}) {
    EXPECT_EQ(status.message(), "not sent to the provider: this shop is a restore drill");
  }
  EXPECT_EQ(sandbox.read_intent(id, {deadline()}).value().status,
            IntentStatus::kRequiresConfirmation);
  sql({"SELECT executor.end_drill()"});
  EXPECT_OK(sandbox.confirm_intent(id, "confirm", {deadline()}));
}

TEST_F(DrillGuardTest, UnreadableDatabaseAllowsNoChange) {
  postgres::Pool unreachable({"host=/nonexistent", 1}, clock_);
  EXPECT_TRUE(absl::IsUnavailable(DrillGuard(unreachable).permit_change(deadline())));
}

}  // namespace
}  // namespace bookstore::payment
