// Tests PaymentIntents against PostgreSQL and the sandbox. intent_rules_test.cc has the rules.
#include <gmock/gmock.h>

#include <algorithm>
#include <atomic>
#include <future>

#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/fakes/payment/intent_provider_contract.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

class IntentPaymentsTest : public IntentFixture {
 protected:
  using enum AuthorisationStatus;
  using Fault = FlakyIntents::Fault;

  void SetUp() override {
    IntentFixture::SetUp();
    if (IsSkipped()) return;
    flaky_ = std::make_unique<FlakyIntents>(*sandbox_);
    start(*flaky_);
  }
  IntentStatus status_of(const AuthoriseCall& order) {
    return sandbox_->read_intent(intent_id(order), {deadline()}).value().status;
  }
  void change_intent(const AuthoriseCall& order, const std::function<void(PaymentIntent&)>& edit) {
    const auto change = [&](PaymentIntent& intent) { return edit(intent), IntentResponse{}; };
    ASSERT_EQ(sandbox_->change_from_outside(intent_id(order), change, deadline()),
              absl::OkStatus());
  }
  void capture_in_dashboard(const AuthoriseCall& order) {
    change_intent(order,
                  [](auto& intent) { apply_sandbox_request(IntentRequest::kCapture, intent); });
  }
  void arm(const AuthoriseCall& order, const std::string& step, const std::string& kind) {
    sql({"INSERT INTO sandbox.fault (authorisation, step, kind) VALUES ($1, $2, $3)"},
        {order.order_id + ":authorise", step, kind});
  }
  std::string closed_code() {
    return sql({"SELECT closed_code FROM executor.cluster"}).row_or_die().text("closed_code");
  }
  // Simulates a restore: reinserts the payment rows that `copy` selects, and keeps the ledger.
  void restore_rows(postgres::Statement copy) {
    const auto work = [&](postgres::Transaction& transaction) {
      for (const postgres::Statement statement :
           {copy,
            {"TRUNCATE payment.participant"},
            {"INSERT INTO payment.participant (order_id, state, fencing_token, token, currency,"
             " amount_minor, clock, payment_method_id) SELECT order_id, 'preparing', "
             "fencing_token, token,"
             " currency, amount_minor, clock, payment_method_id FROM restored"}}) {
        if (const auto result = transaction.query(statement); !result.ok()) return result.status();
      }
      return absl::OkStatus();
    };
    ASSERT_EQ(postgres::in_transaction(*pool_, deadline(), work), absl::OkStatus());
  }

  std::unique_ptr<FlakyIntents> flaky_;
  InMemoryIntents stripe_{selling::PaymentProvider::kStripeTest};
};

TEST_F(IntentPaymentsTest, SandboxSatisfiesContract) {
  check_intent_provider_contract(*sandbox_, *sandbox_, clock_, random_);
}

TEST_F(IntentPaymentsTest, PassedChallengeIsCapturedWithoutVaultRow) {
  const AuthoriseCall order = place("pm_card_threeDSecure2Required_1");
  EXPECT_THAT(authorise(order).client_secret, ::testing::StartsWith(intent_id(order)));
  EXPECT_EQ(ledger_of(order), "authorise unknown");
  EXPECT_EQ(authorise(order, {.challenge_passed = true}).status, kAuthorised);
  sql({"DELETE FROM payment.vault"});
  EXPECT_EQ(call(Phase::kPrepare, order).code, ResultCode::kPrepared);
  EXPECT_EQ(call(Phase::kCommit, order).code, ResultCode::kCommitted);
  EXPECT_EQ(ledger_of(order), "authorise approved, capture approved");
}

TEST_F(IntentPaymentsTest, FailedChallengeIsDeclined) {
  const AuthoriseCall order = place("pm_card_threeDSecure2Required");
  EXPECT_EQ(authorise(order).status, kActionRequired);
  EXPECT_EQ(authorise(order, {.challenge_passed = false}).decline_code, "authentication_failed");
}

TEST_F(IntentPaymentsTest, SandboxFaultsApplyToIntents) {
  const AuthoriseCall lost = place(), other_amount = place();
  arm(lost, "create", "lost_after");
  arm(lost, "authorise", "lost_after");
  arm(lost, "capture", "refused");
  EXPECT_EQ(authorise(lost).status, kPending);
  EXPECT_EQ(authorise(lost).status, kPending);
  EXPECT_EQ(authorise(lost).status, kAuthorised);
  EXPECT_EQ(call(Phase::kCommit, lost).reason, "capture_declined");
  arm(other_amount, "authorise", "other_amount");
  EXPECT_EQ(authorise(other_amount).decline_code, kHoldDiffers);
  EXPECT_EQ(call(Phase::kCommit, place_held("pm_card_captureDeclined")).reason, "capture_declined");
}

TEST_F(IntentPaymentsTest, RepeatedCommitDoesNotHideAWrongCaptureFromTheAudit) {
  const AuthoriseCall order = place_held();
  arm(order, "capture", "other_amount");
  call(Phase::kCommit, order);
  ASSERT_EQ(row_state(order), "committing");
  sql({"UPDATE payment.participant SET changed_at = '2000-01-01'"});
  call(Phase::kCommit, order);
  EXPECT_EQ(sql({"SELECT FROM payment.participant WHERE changed_at = '2000-01-01'"}).rows(), 1u);
}

// https://github.com/medusajs/medusa/issues/13301
TEST_F(IntentPaymentsTest, ConcurrentAuthoriseFromSeveralReplicasCapturesOnce) {
  const AuthoriseCall order = place("pm_card_threeDSecure2Required");
  for (const AuthorisationStatus expected : {kActionRequired, kAuthorised}) {
    std::vector<std::future<AuthorisationStatus>> replies;
    replies.reserve(4);
    for (int replica = 0; replica < 4; ++replica) {
      replies.push_back(std::async(std::launch::async, [&] {
        return Authoriser(*pool_, *flaky_, nullptr).authorise(order, {}, deadline()).value().status;
      }));
    }
    for (auto& reply : replies) EXPECT_EQ(reply.get(), expected);
    ASSERT_OK(sandbox_->complete_challenge(intent_id(order), true, {deadline()}));
  }
  EXPECT_EQ(call(Phase::kCommit, order).code, ResultCode::kCommitted);
  EXPECT_EQ(authorise(order).status, kAuthorised);
  EXPECT_EQ(sql({"SELECT FROM sandbox.intent"}).rows(), 1u);
  EXPECT_EQ(std::ranges::count(flaky_->take_calls(), "capture"), 1);
}

TEST_F(IntentPaymentsTest, AuthoriseDuringAnotherOfTheSameOrderDoesNotCallProvider) {
  const AuthoriseCall order = place();
  bool nested = false;
  flaky_->fault = [&](std::string_view, const std::string&) {
    if (!std::exchange(nested, true)) {
      const auto reply = authoriser_->authorise(order, {}, in_ms(350));
      EXPECT_TRUE(reply.ok() && reply->status == kPending);
    }
    return Fault::kNone;
  };
  EXPECT_EQ(authorise(order).status, kAuthorised);
  EXPECT_EQ(authorise(order).status, kAuthorised);
  EXPECT_THAT(flaky_->take_calls(), ::testing::ElementsAre("create", "confirm"));
}

// https://github.com/medusajs/medusa/issues/15623
TEST_F(IntentPaymentsTest, FailedCancelKeepsRowAbortingUntilReadShowsCanceled) {
  const AuthoriseCall order = place_held();
  set_order_state(order, "canceled");
  for (const Fault fault : {Fault::kServerError, Fault::kRequestLost, Fault::kReplyLost}) {
    flaky_->fault = [fault](std::string_view name, const std::string&) {
      return name == "cancel" ? fault : Fault::kNone;
    };
    sweep();
    EXPECT_EQ(row_state(order), "aborting");
    EXPECT_EQ(call(Phase::kCommit, order).reason, "was_aborted");
  }
  flaky_->take_calls();
  sweep();
  EXPECT_THAT(flaky_->take_calls(), ::testing::ElementsAre("read"));
  EXPECT_EQ(row_state(order), "aborted");
  EXPECT_EQ(ledger_of(order), "authorise approved, cancel closed, void approved");
}

// https://github.com/solidusio/solidus/issues/1529
TEST_F(IntentPaymentsTest, SweeperReleasesHoldOnlyIfOrderEndedUnsold) {
  for (const std::string state : {"rejected", "canceled", "failed", "in_review", "accepted"}) {
    const AuthoriseCall order = place_held();
    set_order_state(order, state);
    sql({"UPDATE payment.participant SET created_at = '2000-01-01', changed_at = '2000-01-01'"});
    sweep();
    const bool ended = state != "in_review" && state != "accepted";
    EXPECT_EQ(row_state(order), ended ? "aborted" : "prepared");
    EXPECT_EQ(status_of(order), ended ? IntentStatus::kCanceled : IntentStatus::kRequiresCapture);
  }
  EXPECT_EQ(sweeper_->backlog().open_holds, 2);
  EXPECT_EQ(sweeper_->backlog().unreleased, 0);
}

TEST_F(IntentPaymentsTest, StuckRowIsPostponedAndReportedButDelaysNoOther) {
  const AuthoriseCall stuck = place_held(), other = place_held();
  flaky_->fault = [id = intent_id(stuck)](std::string_view, const std::string& subject) {
    return subject == id ? Fault::kRequestLost : Fault::kNone;
  };
  set_order_state(stuck, "rejected");
  sql({"UPDATE payment.participant SET sweep_tries = 12 WHERE order_id = $1"}, {stuck.order_id});
  sweep();
  EXPECT_TRUE(sweeper_->issue().empty());
  flaky_->take_calls();
  set_order_state(other, "rejected");
  sql({"UPDATE orders.orders SET updated_at = now() - interval '6 minutes'"});
  ASSERT_EQ(sweeper_->sweep(deadline()), absl::OkStatus());
  EXPECT_THAT(flaky_->take_calls(), ::testing::ElementsAre("cancel"));
  EXPECT_EQ(row_state(other), "aborted");
  EXPECT_EQ(sweeper_->issue().code, "hold_not_released");
  EXPECT_GE(sweeper_->backlog().oldest_unreleased_seconds, 360);
}

TEST_F(IntentPaymentsTest, DashboardCaptureAlertsUntilRefundedAndKeepsCheckoutOpen) {
  const AuthoriseCall order = place_held();
  capture_in_dashboard(order);
  set_order_state(order, "canceled");
  sweep();
  EXPECT_EQ(ledger_of(order), "authorise approved, cancel unknown, void unknown");
  EXPECT_EQ(sweeper_->issue().code, "foreign_capture");
  EXPECT_THAT(sweeper_->issue().reason, ::testing::HasSubstr(order.order_id));
  EXPECT_EQ(LedgerCheck(*pool_, *sandbox_, {kNeverMs}).compare(deadline()), absl::OkStatus());
  change_intent(order, [](PaymentIntent& intent) { intent.refunded_minor = kAmount.minor; });
  sweep();
  EXPECT_EQ(row_state(order), "aborted");
  EXPECT_TRUE(sweeper_->issue().empty());
}

TEST_F(IntentPaymentsTest, DatabaseRejectsSecondIntentId) {
  place_held();
  EXPECT_FALSE(
      pool_->query({"UPDATE payment.participant SET intent_id = 'pi_2'"}, {}, deadline()).ok());
}

TEST_F(IntentPaymentsTest, LostIntentStopsPaymentsUntilReconcileCancelsIt) {
  const AuthoriseCall lost = place_held(), ended = place_held();
  const std::string id = intent_id(lost);
  set_order_state(ended, "rejected");
  sql({"DELETE FROM payment.ledger WHERE order_id = $1"}, {lost.order_id});
  restore_rows(
      {"CREATE TEMP TABLE restored ON COMMIT DROP AS SELECT p.* FROM payment.participant p"
       " JOIN orders.orders o USING (order_id) WHERE o.state = 'rejected'"});
  LedgerCheck check(*pool_, *sandbox_, {kNeverMs, flaky_.get()});
  start(*flaky_, &check);
  flaky_->take_calls();
  EXPECT_TRUE(absl::IsUnavailable(authoriser_->authorise(lost, {}, deadline()).status()));
  sweep();
  EXPECT_EQ(closed_code(), "provider_ahead");
  EXPECT_TRUE(
      absl::IsFailedPrecondition(payments_->void_authorisation(lost.order_id, deadline(), id)));
  EXPECT_THAT(flaky_->take_calls(), ::testing::IsEmpty());

  sql({"UPDATE executor.cluster SET closed_code = 'reconciling'"});
  for (int repeat = 0; repeat < 2; ++repeat)
    EXPECT_EQ(payments_->void_authorisation(lost.order_id, deadline(), id), absl::OkStatus());
  EXPECT_EQ(sandbox_->read_intent(id, {deadline()})->status, IntentStatus::kCanceled);
  EXPECT_EQ(ledger_of(lost), "authorise closed, cancel closed, void approved");
  EXPECT_EQ(authorise(lost).status, kUnavailable);
  // The row of `ended` had lost only the id of its intent, which the check has stored again.
  sweep();
  EXPECT_EQ(status_of(ended), IntentStatus::kCanceled);
  stop();
}

TEST_F(IntentPaymentsTest, VoidOfCapturedOrSecondIntentLeavesLedgerUnchanged) {
  const AuthoriseCall order = place_held();
  const auto second = sandbox_->create_intent({order.order_id, kAmount, "pm_card_visa", ""},
                                              "another key", {deadline()});
  sql({"UPDATE executor.cluster SET closed_code = 'reconciling'"});
  EXPECT_EQ(payments_->void_authorisation(order.order_id, deadline(), second->intent.id),
            absl::OkStatus());
  EXPECT_EQ(status_of(order), IntentStatus::kRequiresCapture);
  capture_in_dashboard(order);
  EXPECT_TRUE(
      absl::IsFailedPrecondition(payments_->void_authorisation(order.order_id, deadline())));
  EXPECT_EQ(ledger_of(order), "authorise approved");
}

TEST_F(IntentPaymentsTest, StripeRefusesRawCardsAndSandboxTokens) {
  const std::string order = new_order();
  const AuthoriseCall raw{order, vault_card(order), kAmount}, registered = place();
  start(stripe_);
  const auto tokenised = vault_->tokenise(
      {order, {2, 0}, {"4242424242424242", 12, 2040, "Ada"}, "123", {}}, deadline());
  EXPECT_TRUE(absl::IsFailedPrecondition(tokenised.status()));
  EXPECT_EQ(call(Phase::kPrepare, raw).reason, "unknown_token");
  EXPECT_EQ(authorise(registered).status, kUnavailable);
  EXPECT_TRUE(absl::IsInvalidArgument(
      authoriser_->authorise(place(), {.challenge_passed = true}, deadline()).status()));
}

TEST_F(IntentPaymentsTest, SwitchOfProviderWaitsOnlyForPaymentsThatCanStillBeCharged) {
  const AuthoriseCall held = place_held(), challenged = place("pm_card_threeDSecure2Required");
  authorise(challenged);
  const absl::Status refused = check_provider_switch(*pool_, stripe_.name(), deadline());
  EXPECT_TRUE(absl::IsFailedPrecondition(refused));
  EXPECT_THAT(std::string(refused.message()), ::testing::HasSubstr(held.order_id));
  set_order_state(held, "canceled");
  EXPECT_EQ(check_provider_switch(*pool_, stripe_.name(), deadline()), absl::OkStatus());

  LedgerCheck check(*pool_, stripe_, {kNeverMs, &stripe_, kNeverMs});
  EXPECT_EQ(check.compare(deadline()), absl::OkStatus());
  EXPECT_TRUE(check.issue().empty());
  start(stripe_, &check);
  EXPECT_EQ(authorise(challenged).status, kUnavailable);
  set_order_state(challenged, "rejected");
  sweep();
  EXPECT_EQ(status_of(held), IntentStatus::kCanceled);
  EXPECT_EQ(status_of(challenged), IntentStatus::kCanceled);
  place_held();
  EXPECT_FALSE(check_provider_switch(*pool_, flaky_->name(), deadline()).ok());
  stop();

  InMemoryIntents other_account(stripe_.name());
  LedgerCheck other_check(*pool_, other_account, {kNeverMs, &other_account, kNeverMs});
  EXPECT_EQ(other_check.compare(deadline()), absl::OkStatus());
  EXPECT_EQ(other_check.issue().code, "provider_behind");
}

// A provider without operations that counts its reads.
class CountingLedger final : public ProviderLedger {
 public:
  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(size_t,
                                                                   base::Deadline) override {
    if (++reads == 2) second_read.set_value();
    return std::vector<ProviderOperation>{};
  }
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string&, size_t,
                                                        base::Deadline) override {
    return ProviderOperationPage{};
  }
  std::atomic<int> reads = 0;
  std::promise<void> second_read;
};

TEST_F(IntentPaymentsTest, ProviderWithReadLimitIsComparedAgainOnlyOnNewInstance) {
  CountingLedger ledger;
  LedgerCheck check(*pool_, ledger, {kNeverMs, &stripe_, kNeverMs, 20'000});
  ASSERT_EQ(check.compare(deadline()), absl::OkStatus());
  for (int round = 0; round < 20; ++round) {
    EXPECT_TRUE(absl::IsUnavailable(check.request_comparison(deadline())));
    sql({"SELECT 1"});
  }
  EXPECT_EQ(ledger.reads, 1);
  sql({"TRUNCATE payment.ledger"});
  check.request_comparison(deadline()).IgnoreError();
  EXPECT_EQ(ledger.second_read.get_future().wait_for(std::chrono::seconds(60)),
            std::future_status::ready);
}

}  // namespace
}  // namespace bookstore::payment
