#include "cli/recovery/reconcile_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "payment/intents/intent_calls.h"

namespace bookstore::cli::reconcile {
namespace {

using orders::State;
using ::testing::HasSubstr;

const money::Money kPrice{"EUR", 940};
const Operation kApproved{
    .outcome = Outcome::kApproved, .amount = kPrice, .key_hash = "key", .intent_id = "pi_1"};
const Operations kAuthorised = {{"authorise", kApproved}};
const Operations kCaptured = {{"authorise", kApproved}, {"capture", kApproved}};
const Operations kVoided = {{"authorise", kApproved}, {"void", kApproved}};
const Operations kOpen = {{"authorise", {.intent_id = "pi_1"}}};
const Operations kClosed = {
    {"authorise", {.outcome = Outcome::kClosed, .closed = true, .intent_id = "pi_1"}}};
const Operations kCaptureDeclined = {{"authorise", kApproved}, {"capture", {Outcome::kDeclined}}};

StoredOrder row_in(State state, std::string key = "key") {
  return {.state = state, .key_hash = std::move(key), .amount = kPrice, .lines = {{"emma", 1}}};
}

Records shop_with(OrderRecords order, int64_t copies = 1) {
  return {.orders = {{"a", std::move(order)}}, .free_stock = {{"emma", copies}}};
}

OrderPlan plan_for(const Records& records, const std::string& id = "a") {
  for (const OrderPlan& plan : make_plan(records).orders) {
    if (plan.order_id == id) return plan;
  }
  return {id};
}

// Returns the action and its writes, such as "abort executing lost_card void".
std::string summary(const OrderPlan& plan) {
  std::string text(name_of(plan.action));
  if (plan.row) text.append(" ").append(orders::to_text(plan.row->state));
  if (plan.row && !plan.row->reason.empty()) text += " " + plan.row->reason;
  if (plan.void_first) text += " void";
  if (plan.hold) text.append(" hold=").append(name_of(*plan.hold));
  if (plan.payment) text.append(" payment=").append(name_of(*plan.payment));
  if (plan.lost) text += plan.lost->charged ? " charged" : " uncharged";
  return text;
}

TEST(ReconcilePlan, SingleOrderMatchesDecisionTable) {
  const LoggedOrder queued{State::kAccepted}, begun{State::kExecuting};
  const LoggedOrder canceled{State::kCanceled, "canceled_by_customer"};
  const LoggedOrder aborting{State::kExecuting, "aborted_by_operator", 0, true};
  const StoredOrder accepted = row_in(State::kAccepted), executing = row_in(State::kExecuting);
  StoredOrder newer = accepted, without_card = accepted;
  newer.executor_index = 9;
  without_card.has_card = false;
  const std::pair<OrderRecords, std::string> cases[] = {
      {{.row = accepted}, "resubmit"},
      {{.row = row_in(State::kSubmitting)}, "resubmit"},
      {{.row = row_in(State::kInReview)}, "none"},
      {{.row = row_in(State::kReceived)}, "none"},
      {{.row = row_in(State::kInReview), .log = queued}, "resubmit accepted"},
      {{.row = row_in(State::kNeedsAttention)}, "continue executing"},
      {{.row = accepted, .log = begun}, "continue executing"},
      {{.row = accepted, .log = canceled}, "cancel canceled canceled_by_customer"},
      {{.row = newer, .log = canceled}, "resubmit"},
      {{.row = accepted, .provider = kAuthorised}, "continue executing"},
      {{.row = accepted, .log = canceled, .provider = kCaptured},
       "complete executing hold=prepared payment=committed"},
      {{.row = accepted, .log = aborting, .provider = kAuthorised},
       "abort executing aborted_by_operator void"},
      {{executing, aborting, HoldState::kPrepared, PaymentState::kPrepared, "", kAuthorised},
       "abort executing aborted_by_operator hold=aborted"},
      {{executing, aborting, HoldState::kPrepared, PaymentState::kCommitting, "", kAuthorised},
       "abort executing aborted_by_operator void hold=aborted payment=aborting"},
      {{.row = accepted, .provider = kClosed}, "abort executing aborted"},
      {{.row = accepted, .provider = kClosed, .ledger = kCaptureDeclined},
       "abort executing capture_declined"},
      {{.row = without_card, .provider = kCaptured}, "record_lost failed order_lost charged"},
      {{.row = executing, .hold = HoldState::kVotedNo, .provider = kCaptured},
       "record_lost failed order_lost charged"},
      {{.row = row_in(State::kReceived), .provider = kCaptured},
       "record_lost rejected order_lost charged"},
      {{.row = row_in(State::kCanceled), .provider = kCaptured},
       "record_lost canceled order_lost charged"},
      {{.row = row_in(State::kReceived), .log = queued},
       "record_lost rejected abandoned uncharged"},
      {{.row = row_in(State::kFailed), .provider = kAuthorised}, "repair void"},
      {{.row = row_in(State::kCompleted), .hold = HoldState::kPrepared, .provider = kCaptured},
       "repair hold=committed payment=committed"},
      {{.provider = kCaptured}, "record_lost charged"},
      {{.provider = kAuthorised}, "record_lost void uncharged"},
      {{.log = begun, .hold = HoldState::kPrepared}, "record_lost hold=aborted uncharged"},
      {{.log = canceled}, "none"},
  };
  for (const auto& entry : cases)
    EXPECT_EQ(summary(plan_for(shop_with(entry.first))), entry.second) << "case " << &entry - cases;
}

Operations intent_with(Outcome authorisation, std::optional<std::string> capture_reason = {}) {
  Operations operations = {
      {"authorise", {authorisation, "", kPrice, authorisation == Outcome::kClosed, "key", "pi_1"}}};
  if (capture_reason)
    operations["capture"] = {Outcome::kApproved, *capture_reason, kPrice, false, "key", "pi_1"};
  return operations;
}

OrderRecords paying(State state, PaymentState payment, Operations provider,
                    std::string stored_id = "pi_1") {
  OrderRecords order{.row = row_in(state),
                     .payment = payment,
                     .provider = std::move(provider),
                     .intent_id = std::move(stored_id)};
  if (payment != PaymentState::kNone) order.ledger["authorise"] = {};
  return order;
}

TEST(ReconcilePlan, HealthyPaymentIntentsNeedNoNewCluster) {
  const Operations open = intent_with(Outcome::kUnknown), held = intent_with(Outcome::kApproved),
                   canceled = intent_with(Outcome::kClosed);
  const OrderRecords cases[] = {
      paying(State::kAwaitingPayment, PaymentState::kNone, {}, ""),
      paying(State::kAwaitingPayment, PaymentState::kPreparing, open),
      paying(State::kAwaitingPayment, PaymentState::kPreparing, held),
      paying(State::kInReview, PaymentState::kPrepared, held),
      paying(State::kInReview, PaymentState::kPrepared, canceled),
      paying(State::kAccepted, PaymentState::kPrepared, held),
      paying(State::kRejected, PaymentState::kPreparing, open),
      paying(State::kCanceled, PaymentState::kAborting, held),
      paying(State::kRejected, PaymentState::kAborted, canceled),
      paying(State::kRejected, PaymentState::kAborted, intent_with(Outcome::kApproved, "refunded")),
  };
  for (const OrderRecords& order : cases) {
    Records records = shop_with(order);
    records.checkout_open = true;
    const Plan plan = make_plan(records);
    EXPECT_FALSE(plan.needs_new_cluster) << "case " << &order - cases;
    EXPECT_TRUE(plan.orders.empty()) << "case " << &order - cases;
  }
}

TEST(ReconcilePlan, PaymentIntentsAfterRollbackMatchDecisionTable) {
  const Operations open = intent_with(Outcome::kUnknown), held = intent_with(Outcome::kApproved),
                   canceled = intent_with(Outcome::kClosed),
                   captured = intent_with(Outcome::kApproved, ""),
                   refunded = intent_with(Outcome::kApproved, "refunded");
  OrderRecords submitted = paying(State::kAwaitingPayment, PaymentState::kPrepared, held);
  submitted.log = LoggedOrder{};
  const std::pair<OrderRecords, std::string> cases[] = {
      {paying(State::kAccepted, PaymentState::kPrepared, held), "resubmit"},
      {submitted, "resubmit accepted"},
      {paying(State::kAwaitingPayment, PaymentState::kNone, captured, ""),
       "complete executing hold=prepared payment=committed"},
      {paying(State::kAwaitingPayment, PaymentState::kPreparing, held, ""),
       "record_lost rejected abandoned void payment=aborted uncharged"},
      {paying(State::kAwaitingPayment, PaymentState::kNone, open, ""),
       "abort rejected abandoned void"},
      // The orchestrator would otherwise create a new intent for an order that had ended.
      {paying(State::kAwaitingPayment, PaymentState::kNone, canceled, ""),
       "abort rejected abandoned"},
      {paying(State::kRejected, PaymentState::kPreparing, held, ""), "repair void payment=aborted"},
      {{.provider = open}, "repair void"},
      {{.provider = held}, "record_lost void uncharged"},
      {{.provider = canceled, .ledger = kVoided}, "record_lost uncharged"},
      {{.provider = canceled}, "repair"},
      {{.provider = captured}, "record_lost charged"},
      {{.provider = refunded}, "repair"},
  };
  for (const auto& entry : cases) {
    const OrderPlan plan = plan_for(shop_with(entry.first));
    EXPECT_EQ(summary(plan), entry.second) << "case " << &entry - cases;
    EXPECT_EQ(plan.intent_id, "pi_1") << "case " << &entry - cases;
  }
}

TEST(ReconcilePlan, LastCopyGoesToOneCapturedOrder) {
  Records records = shop_with({.row = row_in(State::kAccepted), .provider = kCaptured});
  records.orders["b"] = {.row = row_in(State::kAccepted, "other"), .provider = kCaptured};
  EXPECT_EQ(plan_for(records, "a").action, Action::kComplete);
  EXPECT_EQ(summary(plan_for(records, "b")), "record_lost failed order_lost charged");
}

TEST(ReconcilePlan, CapturedOrderGetsStockOfAbortedOrder) {
  Records records = shop_with({.row = row_in(State::kAccepted), .provider = kCaptured}, 0);
  records.orders["b"] = {
      .row = row_in(State::kExecuting, "other"), .hold = HoldState::kPrepared, .provider = kClosed};
  EXPECT_EQ(plan_for(records).action, Action::kComplete);
}

TEST(ReconcilePlan, TwoCapturesUnderOneKeyAreNamedForRefund) {
  Records records = shop_with({.row = row_in(State::kAccepted), .provider = kCaptured});
  records.orders["b"] = {.provider = kCaptured};
  EXPECT_THAT(plan_for(records).explanation, HasSubstr("also charged as b"));
}

TEST(ReconcilePlan, CompletedOrderWithoutCaptureHasUnknownCharge) {
  const OrderPlan plan = plan_for(shop_with({.log = LoggedOrder{State::kCompleted}}));
  EXPECT_THAT(plan.explanation, testing::StartsWith("charge unknown"));
  EXPECT_TRUE(plan.lost->charge_unknown);
  EXPECT_FALSE(plan_for(shop_with({.log = LoggedOrder{}})).lost->charge_unknown);
}

TEST(ReconcilePlan, LostOrderHasKeyAmountAndLoggedItems) {
  const LoggedOrder logged{.lines = {{"emma", 2}, {"dune", 1}}};
  const auto lost = plan_for(shop_with({.log = logged, .provider = kCaptured})).lost;
  ASSERT_TRUE(lost);
  EXPECT_EQ(lost->key_hash, "key");
  EXPECT_EQ(lost->amount, kPrice);
  EXPECT_EQ(lost->items, "2 x emma, 1 x dune");
}

TEST(ReconcilePlan, OtherAmountIsNotWrittenAsApproval) {
  OrderRecords order{.row = row_in(State::kAccepted), .provider = kAuthorised};
  order.provider["authorise"].amount.minor = 1;
  const Operation written = plan_for(shop_with(order)).ledger.at("authorise");
  EXPECT_EQ(written.outcome, Outcome::kAmountMismatch);
  EXPECT_EQ(written.amount, kPrice);
}

TEST(ReconcilePlan, OpenCheckoutWithLaggingRowsNeedsNothing) {
  Records records = shop_with({.row = row_in(State::kAccepted),
                               .log = LoggedOrder{State::kExecuting},
                               .hold = HoldState::kPrepared,
                               .payment = PaymentState::kCommitting,
                               .provider = kCaptured,
                               .ledger = {{"authorise", kApproved}, {"capture", {}}}});
  records.orders["known"] = {.provider = kCaptured, .ledger = kCaptured, .lost = LostOrder{true}};
  records.checkout_open = true;
  EXPECT_FALSE(make_plan(records).needs_new_cluster);
  EXPECT_TRUE(make_plan(records).orders.empty());
  records.orders["a"].ledger.erase("capture");
  EXPECT_TRUE(make_plan(records).needs_new_cluster);
}

TEST(ReconcilePlan, OpenCheckoutGetsNewClusterOnlyIfParticipantContradictsLog) {
  Records records = shop_with({.row = row_in(State::kNeedsAttention),
                               .payment = PaymentState::kCommitted,
                               .provider = kCaptured,
                               .ledger = kCaptured});
  records.checkout_open = true;
  records.orders["a"].row->reason = "payment: capture_differs";
  EXPECT_FALSE(make_plan(records).needs_new_cluster);
  records.orders["a"].row->reason = "inventory: unknown_order";
  EXPECT_TRUE(make_plan(records).needs_new_cluster);
  EXPECT_EQ(summary(plan_for(records)), "complete executing hold=prepared");
}

// --- Properties of every combination -------------------------------------------------------------

std::vector<OrderRecords> all_combinations() {
  std::vector<std::optional<StoredOrder>> rows = {std::nullopt};
  for (const State state : orders::kStates) rows.push_back(row_in(state));
  std::vector<std::optional<LoggedOrder>> logs = {std::nullopt,
                                                  LoggedOrder{State::kExecuting, "why", 0, true}};
  for (const State state : {State::kAccepted, State::kExecuting, State::kCompleted, State::kFailed,
                            State::kNeedsAttention, State::kCanceled}) {
    logs.push_back(LoggedOrder{state});
  }
  std::vector<OrderRecords> all;
  for (const Operations& provider : {Operations{}, kAuthorised, kCaptured, kOpen, kClosed}) {
    for (int hold = 0; hold <= static_cast<int>(HoldState::kAborted); ++hold) {
      for (int paid = 0; paid <= static_cast<int>(PaymentState::kAborted); ++paid) {
        for (const auto& row : rows) {
          for (const auto& log : logs) {
            OrderRecords order{row, log, HoldState(hold), PaymentState(paid), "", provider};
            // A payment is prepared only after its intent id is stored (docs/protocol.md A1).
            if (order.payment != PaymentState::kPrepared || provider.empty()) all.push_back(order);
            order.intent_id = "pi_1";
            if (order.payment != PaymentState::kNone && !provider.empty()) all.push_back(order);
          }
        }
      }
    }
  }
  return all;
}

Outcome outcome_of(const Operations& operations, const char* step) {
  const auto found = operations.find(step);
  return found == operations.end() ? Outcome::kUnknown : found->second.outcome;
}

bool is_captured(const OrderRecords& order) {
  return outcome_of(order.provider, "capture") == Outcome::kApproved ||
         order.payment == PaymentState::kCommitted;
}

// Voids and applies as the command does, and returns the records of order "a" afterwards.
OrderRecords after_reconcile(Records records) {
  OrderRecords& order = records.orders["a"];
  if (plan_for(records).void_first) {
    EXPECT_FALSE(is_captured(order));
    order.provider = kClosed;
  }
  const OrderPlan plan = plan_for(records);
  EXPECT_FALSE(plan.void_first);
  if (plan.row) {
    EXPECT_TRUE(plan.row->state == order.row->state ||
                orders::legal_path(order.row->state, plan.row->state));
    order.row->state = plan.row->state;
    order.row->reason = plan.row->reason;
  }
  order.hold = plan.hold.value_or(order.hold);
  order.payment = plan.payment.value_or(order.payment);
  order.ledger = plan.ledger;
  order.lost = plan.lost;
  order.log.reset();
  return order;
}

// True if the new cluster, or an approval of the review, would execute the order.
bool proceeds(const OrderRecords& order) {
  return order.row && !orders::terminal(order.row->state) && order.row->reason.empty();
}

// True if the production participants commit the order, given the ledger.
bool participants_commit(const OrderRecords& order) {
  using participant::Phase;
  const payment::DecisionContext context{
      .outcomes = {outcome_of(order.ledger, "authorise"), outcome_of(order.ledger, "capture")}};
  PaymentState paid = order.payment;
  HoldState hold = order.hold;
  for (const Phase phase : {Phase::kPrepare, Phase::kPrepare, Phase::kCommit, Phase::kCommit}) {
    paid = payment::decide(paid, phase, context).next;
    hold = inventory::decide(hold, phase, "out_of_stock").next;
  }
  return paid == PaymentState::kCommitted && hold == HoldState::kCommitted;
}

TEST(ReconcilePlan, CapturedOrderCompletesOrIsRecordedAsCharged) {
  for (const OrderRecords& before : all_combinations()) {
    if (!is_captured(before) || (before.row && before.row->state == State::kCompleted)) continue;
    const OrderRecords after = after_reconcile(shop_with(before));
    if (after.lost) {
      ASSERT_TRUE(after.lost->charged && after.hold != HoldState::kPrepared);
      ASSERT_TRUE(!after.row || orders::terminal(after.row->state));
    } else {
      ASSERT_TRUE(proceeds(after) && after.row->state == State::kExecuting);
      ASSERT_TRUE(participants_commit(after));
    }
  }
}

TEST(ReconcilePlan, OrderWithKeyOfCapturedOrderIsNeverCharged) {
  for (const OrderRecords& before : all_combinations()) {
    if (is_captured(before)) continue;
    Records records = shop_with(before);
    records.orders["b"] = {.provider = kCaptured};
    ASSERT_FALSE(proceeds(after_reconcile(records)));
  }
}

TEST(ReconcilePlan, OpenAuthorisationIsVoidedOrLeftToPayment) {
  for (const OrderRecords& before : all_combinations()) {
    const OrderRecords after = after_reconcile(shop_with(before));
    if (outcome_of(after.provider, "authorise") != Outcome::kApproved || is_captured(after) ||
        (after.row && after.row->state == State::kCompleted)) {
      continue;
    }
    ASSERT_TRUE(after.row);
    ASSERT_TRUE(!orders::terminal(after.row->state) ||
                payment::should_sweep(after.payment, payment::OrderStatus::kEndedUnsold));
    ASSERT_TRUE(proceeds(after) ||
                payment::decide(after.payment, participant::Phase::kAbort).action ==
                    payment::ProviderAction::kCancelAndVoid);
  }
}

TEST(ReconcilePlan, OrderWithoutRowIsAlwaysNamed) {
  for (const OrderRecords& order : all_combinations()) {
    if (order.row || (!order.log && order.provider.empty())) continue;
    ASSERT_NE(plan_for(shop_with(order)).explanation, "");
  }
}

TEST(ReconcilePlan, SecondRunChangesNothing) {
  for (const OrderRecords& before : all_combinations()) {
    Records records = shop_with(after_reconcile(shop_with(before)));
    records.checkout_open = true;
    ASSERT_EQ(records.orders["a"].ledger.size(), records.orders["a"].provider.size());
    ASSERT_FALSE(make_plan(records).needs_new_cluster) << summary(plan_for(records));
  }
}

}  // namespace
}  // namespace bookstore::cli::reconcile
