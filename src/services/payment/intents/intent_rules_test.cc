// Tests the rules docs/protocol.md A1 to A7 on the decision core, without a database.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "payment/intents/intent_calls.h"
#include "payment/intents/intent_operations.h"
#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/in_memory_payments.h"
#include "tests/fakes/payment/intent_provider_contract.h"

namespace bookstore::payment {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class IntentRules : public ::testing::Test {
 protected:
  using enum AuthorisationStatus;
  using Fault = FlakyIntents::Fault;

  IntentRules() { place("pm_card_visa"); }
  void place(const std::string& payment_method) {
    order_ = {"ord_" + std::to_string(++orders_), "token", {"EUR", 2599}};
    payments_.add_card("token", {order_.order_id, payment_method, provider_.name()});
    set_order(OrderStatus::kAwaitingPayment);
    flaky_.take_calls();
  }
  void set_order(OrderStatus status) { payments_.set_order_status(order_.order_id, status); }
  // Runs `before` ahead of the next call of that name, which then fails with `fault`.
  void fail_once(
      std::string_view name, Fault fault, const std::function<void()>& before = [] {}) {
    flaky_.fault = [name, fault, before, armed = true](std::string_view call,
                                                       const std::string&) mutable {
      if (call != name || !std::exchange(armed, false)) return Fault::kNone;
      before();
      return fault;
    };
  }

  Authorisation authorise() { return payments_.authorise(flaky_, order_); }
  void hold() {
    ASSERT_EQ(authorise().status, kAuthorised);
    flaky_.take_calls();
  }
  void end_and_sweep() {
    set_order(OrderStatus::kEndedUnsold);
    payments_.sweep(flaky_, order_.order_id);
  }
  OrderResult call(Phase phase) {
    const std::vector<OrderCall> orders = {{order_.order_id, order_.token, order_.amount, {}}};
    const BeginResult begun = payments_.begin(phase, 1, orders);
    for (const ProviderTask& task : begun.tasks) payments_.run_task(flaky_, order_.order_id, task);
    return payments_.finish(phase, 1, orders, begun)[0];
  }
  State state() { return payments_.state_of(order_.order_id); }
  PaymentIntent& intent() { return *provider_.intent_of(order_.order_id); }
  void capture_in_dashboard(int64_t minor) {
    apply_sandbox_request(IntentRequest::kCapture, intent());
    intent().received_minor = minor;
  }

  InMemoryIntents provider_;
  FlakyIntents flaky_{provider_};
  InMemoryPayments payments_;
  AuthoriseCall order_;
  int orders_ = 0;
};

TEST_F(IntentRules, InMemoryProviderSatisfiesContract) {
  base::SeededRandom random(1);
  check_intent_provider_contract(provider_, provider_, base::SystemClock(), random);
}

TEST_F(IntentRules, GoodOrderTakesThreeProviderCalls) {
  EXPECT_EQ(authorise().status, kAuthorised);
  EXPECT_EQ(authorise().status, kAuthorised);
  EXPECT_EQ(call(Phase::kPrepare).code, ResultCode::kPrepared);
  EXPECT_EQ(call(Phase::kCommit).code, ResultCode::kCommitted);
  EXPECT_THAT(flaky_.take_calls(), ElementsAre("create", "confirm", "capture"));
}

TEST_F(IntentRules, OrderThatDoesNotAwaitPaymentGetsNoIntent) {
  for (const OrderStatus status : {OrderStatus::kOther, OrderStatus::kEndedUnsold}) {
    set_order(status);
    EXPECT_EQ(authorise().status, kUnavailable);
    EXPECT_EQ(state(), State::kNone);
  }
  EXPECT_THAT(flaky_.take_calls(), IsEmpty());
}

TEST_F(IntentRules, AuthoriseWithAnotherAmountOrTokenIsUnavailable) {
  hold();
  EXPECT_EQ(payments_.authorise(flaky_, {order_.order_id, "token", {"EUR", 1}}).status,
            kUnavailable);
  payments_.set_order_status("ord_other", OrderStatus::kAwaitingPayment);
  EXPECT_EQ(payments_.authorise(flaky_, {"ord_other", "token", order_.amount}).status,
            kUnavailable);
}

TEST_F(IntentRules, A1IntentIsNotConfirmedIfOrderEndsDuringCreation) {
  for (const bool swept : {false, true}) {
    place("pm_card_visa");
    fail_once("create", Fault::kNone, [&] {
      set_order(OrderStatus::kEndedUnsold);
      if (swept) end_and_sweep();
    });
    EXPECT_EQ(authorise().status, kPending);
    EXPECT_THAT(flaky_.take_calls(), ElementsAre("create"));
    end_and_sweep();
    EXPECT_EQ(state(), State::kAborted);
  }
}

TEST_F(IntentRules, A1OnlyStoredIntentIsConfirmedAfterKeyExpired) {
  place("pm_card_threeDSecure2Required");
  fail_once("create", Fault::kNone, [&] {
    EXPECT_EQ(authorise().status, kActionRequired);
    provider_.expire_keys();
  });
  EXPECT_EQ(authorise().status, kActionRequired);
  EXPECT_EQ(intent().status, IntentStatus::kRequiresConfirmation);
  EXPECT_EQ(provider_.list_operations("", 10, base::Deadline::at(0))->operations.size(), 1u);
}

TEST_F(IntentRules, LateConfirmAfterSweepHoldsNothing) {
  fail_once("confirm", Fault::kNone, [&] { end_and_sweep(); });
  EXPECT_EQ(authorise().status, kUnavailable);
  EXPECT_EQ(intent().status, IntentStatus::kCanceled);
}

TEST_F(IntentRules, A2LostConfirmIsReadBeforeItIsSentAgain) {
  for (const Fault fault : {Fault::kRequestLost, Fault::kReplyLost}) {
    place("pm_card_visa");
    fail_once("confirm", fault);
    EXPECT_EQ(authorise().status, kPending);
    flaky_.take_calls();
    EXPECT_EQ(authorise().status, kAuthorised);
    const auto calls = flaky_.take_calls();
    EXPECT_EQ(calls.front(), "read");
    EXPECT_EQ(calls.size(), fault == Fault::kRequestLost ? 2u : 1u);
  }
}

TEST_F(IntentRules, A2FailedResponseEndsAuthorisationUnlessReadShowsHold) {
  const std::tuple<const char*, Fault, AuthorisationStatus> cases[] = {
      {"create", Fault::kServerError, kUnavailable},
      {"create", Fault::kInvalid, kUnavailable},
      {"confirm", Fault::kServerError, kUnavailable},
      {"confirm", Fault::kInvalid, kUnavailable},
      {"confirm", Fault::kDeclined, kDeclined},
      {"confirm", Fault::kServerErrorAfter, kAuthorised}};
  for (const auto& [name, fault, expected] : cases) {
    place("pm_card_visa");
    fail_once(name, fault);
    EXPECT_EQ(authorise().status, expected) << name << " " << static_cast<int>(fault);
  }
}

TEST_F(IntentRules, A2FailedCaptureIsReadAndThenSentWithNewKey) {
  hold();
  fail_once("capture", Fault::kServerError);
  EXPECT_EQ(call(Phase::kCommit).code, ResultCode::kPending);
  EXPECT_EQ(call(Phase::kCommit).code, ResultCode::kCommitted);
  EXPECT_THAT(flaky_.take_calls(), ElementsAre("capture", "read", "read", "capture"));
}

TEST_F(IntentRules, A3HoldThatIsNotOursIsDeclinedAndReleased) {
  const std::function<void(PaymentIntent&)> changes[] = {
      [](PaymentIntent& held) { held.payment_method_id = "pm_card_amex"; },
      [](PaymentIntent& held) { held.amount.currency = "USD"; },
      [](PaymentIntent& held) { held.amount.minor += 1; },
      [](PaymentIntent& held) { held.capturable_minor -= 1; }};
  for (const auto& change : changes) {
    place("pm_card_threeDSecure2Required");
    EXPECT_EQ(authorise().status, kActionRequired);
    apply_sandbox_request(IntentRequest::kPassChallenge, intent());
    change(intent());
    EXPECT_EQ(authorise().decline_code, kHoldDiffers);
    EXPECT_EQ(state(), State::kPreparing);
    end_and_sweep();
    EXPECT_EQ(intent().status, IntentStatus::kCanceled);
  }
}

TEST_F(IntentRules, A3RetriedCaptureCancelsHoldOnAnotherCard) {
  hold();
  fail_once("capture", Fault::kRequestLost);
  call(Phase::kCommit);
  intent().payment_method_id = "pm_card_amex";
  EXPECT_EQ(call(Phase::kCommit).reason, "capture_declined");
  EXPECT_EQ(intent().status, IntentStatus::kCanceled);
}

TEST_F(IntentRules, A4DeclineKeepsRowPreparingUntilIntentIsCanceled) {
  place("pm_card_chargeDeclinedLostCard");
  for (int repeat = 0; repeat < 2; ++repeat) EXPECT_EQ(authorise().decline_code, "lost_card");
  EXPECT_EQ(state(), State::kPreparing);
  end_and_sweep();
  EXPECT_EQ(state(), State::kAborted);
  EXPECT_EQ(intent().status, IntentStatus::kCanceled);
}

TEST_F(IntentRules, A6SweeperLeavesPaymentOfUnfinishedOrder) {
  hold();
  for (const OrderStatus status : {OrderStatus::kAwaitingPayment, OrderStatus::kOther}) {
    set_order(status);
    payments_.sweep(flaky_, order_.order_id);
    EXPECT_EQ(state(), State::kPrepared);
  }
}

TEST_F(IntentRules, A6ExpiredHoldIsCaptureRefusedAndCanBeAborted) {
  hold();
  apply_sandbox_request(IntentRequest::kCancel, intent());
  EXPECT_EQ(call(Phase::kCommit).reason, "capture_declined");
  EXPECT_EQ(call(Phase::kAbort).code, ResultCode::kAborted);
}

TEST_F(IntentRules, A7DeclinedCaptureIsRefusedOnlyAfterCancel) {
  hold();
  flaky_.fault = [](std::string_view name, const std::string&) {
    return name == "capture" ? Fault::kDeclined : Fault::kRequestLost;
  };
  EXPECT_EQ(call(Phase::kCommit).code, ResultCode::kPending);
  fail_once("capture", Fault::kDeclined);
  EXPECT_EQ(call(Phase::kCommit).reason, "capture_declined");
  EXPECT_EQ(intent().status, IntentStatus::kCanceled);
}

TEST_F(IntentRules, A7DashboardCaptureStaysOpenUntilFullyRefunded) {
  for (const Phase phase : {Phase::kCommit, Phase::kAbort}) {
    place("pm_card_visa");
    hold();
    capture_in_dashboard(phase == Phase::kCommit ? 2000 : 2599);
    EXPECT_EQ(call(phase).code, ResultCode::kPending);
    intent().refunded_minor = intent().received_minor - 1;
    EXPECT_EQ(call(phase).code, ResultCode::kPending);
    intent().refunded_minor += 1;
    call(phase);
    EXPECT_EQ(state(), phase == Phase::kCommit ? State::kCaptureDeclined : State::kAborted);
    EXPECT_EQ(call(Phase::kAbort).code, ResultCode::kAborted);
  }
}

TEST_F(IntentRules, CommitAcceptsDashboardCaptureOfSameAmountUnlessRefunded) {
  for (const int64_t refunded_minor : {0, 2599}) {
    place("pm_card_visa");
    hold();
    capture_in_dashboard(2599);
    intent().refunded_minor = refunded_minor;
    call(Phase::kCommit);
    EXPECT_EQ(state(), refunded_minor == 0 ? State::kCommitted : State::kCaptureDeclined);
  }
}

TEST_F(IntentRules, PrepareNeverAuthorisesPaymentMethod) {
  EXPECT_EQ(call(Phase::kPrepare).reason, "unknown_token");
  EXPECT_THAT(flaky_.take_calls(), IsEmpty());

  place("pm_card_threeDSecure2Required");
  EXPECT_EQ(authorise().status, kActionRequired);
  flaky_.take_calls();
  EXPECT_EQ(call(Phase::kPrepare).code, ResultCode::kAborted);
  EXPECT_THAT(flaky_.take_calls(), IsEmpty());
  end_and_sweep();
  EXPECT_EQ(intent().status, IntentStatus::kCanceled);
}

TEST_F(IntentRules, CaptureOperationHasReceivedAmountAndShowsFullRefund) {
  hold();
  capture_in_dashboard(2000);
  EXPECT_EQ(operations_of(intent(), "ord_1", "", 0).at(1).reason, "");
  intent().refunded_minor = 2000;
  const ProviderOperation capture = operations_of(intent(), "ord_1", "", 0).at(1);
  EXPECT_EQ(capture.key, "ord_1:capture");
  EXPECT_EQ(capture.amount.minor, 2000);
  EXPECT_EQ(capture.reason, "refunded");
}

}  // namespace
}  // namespace bookstore::payment
