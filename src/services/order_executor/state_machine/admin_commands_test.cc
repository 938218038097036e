// Tests the retry, abort and cancel plans and describe() in every order state.
#include "order_executor/state_machine/admin_commands.h"

#include <gtest/gtest.h>

namespace bookstore::order_executor {
namespace {

class AdminTest : public testing::Test {
 protected:
  AdminTest() {
    apply(
        Submit{id_, {{"book", 1}}, {"EUR", 100}, "token", ShippingClass::kStandard, "", 1'000'000});
  }
  void apply(Command command) {
    ++index_;
    EXPECT_EQ(state_machine_.apply(index_, {kNow, std::move(command)}).verdict, Verdict::kApplied);
  }
  void begin() { apply(Begin{{id_}}); }
  void decide(Decision decision) { apply(Decide{id_, decision, AbortScope::kBoth, "no", ""}); }
  void mark_needs_attention(AttentionKind kind) {
    apply(MarkNeedsAttention{id_, kind, "payment: strange", ""});
  }

  // Returns the name of the planned command, or the rejection code.
  static std::string outcome(const Plan& plan) {
    if (const auto* rejection = std::get_if<Rejection>(&plan)) {
      EXPECT_NE(rejection->message, "");
      return rejection->code;
    }
    return command_name(std::get<Command>(plan));
  }
  std::string retry() { return outcome(plan_retry(state_machine_, id_)); }
  std::string abort() { return outcome(plan_abort(state_machine_, id_)); }
  void apply_plan(const Plan& plan) { apply(std::get<Command>(plan)); }
  OrderDetail detail() { return *describe(state_machine_, TwoPhaseCommit({}), id_, 0); }

  static constexpr base::WallMs kNow = 500'000;
  const ids::OrderId id_{"a"};
  OrderStateMachine state_machine_;
  uint64_t index_ = 0;
};

TEST_F(AdminTest, UnknownOrderIsRejected) {
  EXPECT_EQ(outcome(plan_retry(state_machine_, {"b"})), "unknown_order");
  EXPECT_EQ(outcome(plan_abort(state_machine_, {"b"})), "unknown_order");
  EXPECT_FALSE(describe(state_machine_, TwoPhaseCommit({}), {"b"}, 0).has_value());
}

TEST_F(AdminTest, AbortCancelsWaitingOrder) {
  EXPECT_EQ(retry(), "no_attention_needed");
  EXPECT_EQ(abort(), "cancel");
  apply_plan(plan_abort(state_machine_, id_));
  EXPECT_EQ(state_machine_.order(id_)->state, State::kCanceled);
  EXPECT_EQ(retry(), "finished");
  EXPECT_EQ(abort(), "finished");
}

TEST_F(AdminTest, CustomerCanCancelOnlyBeforeBegin) {
  EXPECT_EQ(outcome(plan_cancel(state_machine_, {"b"})), "unknown_order");
  EXPECT_EQ(outcome(plan_cancel(state_machine_, id_)), "cancel");
  begin();
  EXPECT_EQ(outcome(plan_cancel(state_machine_, id_)), "begun");
  mark_needs_attention(AttentionKind::kProtocolViolation);
  EXPECT_EQ(outcome(plan_cancel(state_machine_, id_)), "begun");
}

TEST_F(AdminTest, CustomerCancellationRecordsReason) {
  apply_plan(plan_cancel(state_machine_, id_));
  EXPECT_EQ(state_machine_.order(id_)->state, State::kCanceled);
  EXPECT_EQ(state_machine_.order(id_)->reason, "canceled_by_customer");
  EXPECT_EQ(outcome(plan_cancel(state_machine_, id_)), "finished");
}

TEST_F(AdminTest, AbortOfUndecidedOrderDecidesAbort) {
  begin();
  EXPECT_EQ(retry(), "no_attention_needed");
  EXPECT_EQ(abort(), "decide");
  apply_plan(plan_abort(state_machine_, id_));
  EXPECT_EQ(state_machine_.order(id_)->decision, Decision::kAbort);
  EXPECT_EQ(abort(), "decided_abort");
}

TEST_F(AdminTest, AbortIsRejectedAfterCommitDecision) {
  begin();
  decide(Decision::kCommit);
  EXPECT_EQ(abort(), "decided_commit");
  mark_needs_attention(AttentionKind::kProtocolViolation);
  EXPECT_EQ(abort(), "decided_commit");
  EXPECT_EQ(retry(), "resume");
}

TEST_F(AdminTest, AbortFailsOrderWithDeclinedCapture) {
  begin();
  decide(Decision::kCommit);
  mark_needs_attention(AttentionKind::kCaptureDeclined);
  EXPECT_EQ(retry(), "resume");
  EXPECT_EQ(abort(), "fail");
  apply_plan(plan_abort(state_machine_, id_));
  EXPECT_EQ(state_machine_.order(id_)->decision, Decision::kAbort);
  EXPECT_EQ(state_machine_.order(id_)->abort_scope, AbortScope::kBoth);
}

TEST_F(AdminTest, UndecidedOrderNeedingAttentionAllowsRetryAndAbort) {
  begin();
  mark_needs_attention(AttentionKind::kProtocolViolation);
  EXPECT_EQ(retry(), "resume");
  EXPECT_EQ(abort(), "decide");
  apply_plan(plan_abort(state_machine_, id_));
  EXPECT_EQ(state_machine_.order(id_)->state, State::kExecuting);
}

TEST_F(AdminTest, AbortedOrderNeedingAttentionAllowsOnlyRetry) {
  begin();
  decide(Decision::kAbort);
  mark_needs_attention(AttentionKind::kProtocolViolation);
  EXPECT_EQ(abort(), "decided_abort");
  EXPECT_EQ(retry(), "resume");
}

TEST_F(AdminTest, RetiredOrderIsReportedAsFinished) {
  begin();
  decide(Decision::kCommit);
  apply(Finish{id_, ""});
  apply(Retire{{{id_, 0}}});
  EXPECT_EQ(retry(), "finished");
  EXPECT_EQ(abort(), "finished");
  EXPECT_TRUE(detail().retired);
  EXPECT_EQ(detail().summary.state, State::kCompleted);
}

TEST_F(AdminTest, DescribeReportsQueuePositionAndAllowedActions) {
  apply(Submit{{"b"}, {}, {"EUR", 1}, "t", ShippingClass::kEconomy, "", 1'000'000});
  apply(Submit{{"c"}, {}, {"EUR", 1}, "t", ShippingClass::kExpress, "", 1'000'000});
  EXPECT_EQ(describe(state_machine_, TwoPhaseCommit({}), {"c"}, 0)->queue_position, 1u);
  EXPECT_EQ(describe(state_machine_, TwoPhaseCommit({}), {"b"}, 0)->queue_position, 3u);
  EXPECT_EQ(detail().queue_position, 2u);
  EXPECT_EQ(detail().queue_length, 3u);
  EXPECT_EQ(detail().abort_rejection, "");
  EXPECT_NE(detail().retry_rejection, "");
  begin();
  EXPECT_EQ(detail().queue_position, 0u);
  decide(Decision::kCommit);
  mark_needs_attention(AttentionKind::kCaptureDeclined);
  EXPECT_EQ(detail().decision, Decision::kCommit);
  EXPECT_EQ(detail().attention_kind, AttentionKind::kCaptureDeclined);
  EXPECT_EQ(detail().retry_rejection, "");
  EXPECT_EQ(detail().since_ms, kNow);
}

TEST_F(AdminTest, DescribeReportsPendingCall) {
  TwoPhaseCommit coordinator({});
  begin();
  const CoordinatorActions actions = coordinator.step(state_machine_, 0);
  ASSERT_EQ(actions.requests.size(), 1u);
  auto detail = *describe(state_machine_, coordinator, id_, 0);
  EXPECT_EQ(detail.progress->waits_for, "inventory prepare");
  EXPECT_TRUE(detail.progress->in_flight);
  coordinator.on_unavailable(actions.requests[0], 0);
  detail = *describe(state_machine_, coordinator, id_, 0);
  EXPECT_FALSE(detail.progress->in_flight);
  EXPECT_TRUE(detail.inventory_paused);
  EXPECT_FALSE(detail.payment_paused);
  EXPECT_GT(detail.progress->next_try_in_ms, 0);
}

}  // namespace
}  // namespace bookstore::order_executor
