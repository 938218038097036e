#include "payment/payments.h"

#include <map>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "tests/fakes/payment/flaky_provider.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

const base::Money kPaymentsPrice{"EUR", 2599};

class PaymentsTest : public PaymentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    flaky_provider_ = std::make_unique<FlakyProvider>(*sandbox_);
    restart();
  }
  void TearDown() override {
    if (flaky_provider_) flaky_provider_->resume();
    payments_.reset();
  }
  // Simulates a restart: only the database rows survive.
  void restart(base::DurationMs pending_after_ms = 10'000) {
    payments_.reset();
    payments_ = std::make_unique<Payments>(*pool_, *flaky_provider_,
                                           Payments::Config{.pending_after_ms = pending_after_ms});
  }
  std::vector<OrderResult> send_batch(Phase phase, uint64_t fence,
                                      const std::vector<OrderCall>& orders) {
    auto results = payments_->call(phase, fence, orders, deadline());
    EXPECT_TRUE(results.ok()) << results.status();
    return results.ok() ? *std::move(results) : std::vector<OrderResult>(orders.size());
  }
  OrderResult send_one(Phase phase, uint64_t fence, const OrderCall& order) {
    return send_batch(phase, fence, {order})[0];
  }
  OrderCall new_call(const std::string& number = "4242424242424242") {
    const std::string order = new_order();
    return {order, vault_card(order, number), kPaymentsPrice, {}};
  }
  // Returns the provider's ledger for `order`, e.g. "authorise approved; void approved".
  std::string provider_ledger(const OrderCall& order) {
    std::string text;
    const auto rows = sql({"SELECT kind, outcome FROM sandbox.published_ledger "
                           "WHERE authorisation LIKE $1 || ':%' ORDER BY sequence"},
                          {order.order_id});
    for (const auto row : rows) {
      absl::StrAppend(&text, text.empty() ? "" : "; ", row.text("kind"), " ", row.text("outcome"));
    }
    return text;
  }
  std::string ledger(const OrderCall& order) {
    std::string text;
    const auto rows = sql({"SELECT step, outcome FROM payment.ledger WHERE order_id = $1 "
                           "ORDER BY step"},
                          {order.order_id});
    for (const auto row : rows) {
      absl::StrAppend(&text, text.empty() ? "" : "; ", row.text("step"), " ", row.text("outcome"));
    }
    return text;
  }

  std::unique_ptr<FlakyProvider> flaky_provider_;
  std::unique_ptr<Payments> payments_;
};

TEST_F(PaymentsTest, AuthorisesThenCapturesOnce) {
  const OrderCall order = new_call();
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kPrepared);
  }
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kCommitted);
  }
  EXPECT_EQ(provider_ledger(order), "authorise approved; capture approved");
  EXPECT_EQ(ledger(order), "authorise approved; capture approved");
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kProtocolViolation);
}

TEST_F(PaymentsTest, CallFromForeignClusterAuthorisesNothingAndKeepsFence) {
  sql({"UPDATE payment.fencing_token SET cluster_id = 'ours'"});
  const OrderCall order = new_call();
  const auto prepare = [&](uint64_t fence, const char* cluster_id) {
    return payments_->call(Phase::kPrepare, fence, {order}, deadline(), cluster_id).value()[0].code;
  };
  EXPECT_EQ(prepare(9, "theirs"), ResultCode::kStaleFence);
  EXPECT_EQ(provider_ledger(order), "");
  EXPECT_EQ(prepare(1, "ours"), ResultCode::kPrepared);
}

TEST_F(PaymentsTest, VoidAuthorisationOfLostOrderNeedsReconciliationAndIsIdempotent) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  sql({"TRUNCATE payment.participant, payment.ledger"});
  EXPECT_TRUE(
      absl::IsFailedPrecondition(payments_->void_authorisation(order.order_id, deadline())));
  sql({"SELECT executor.close_checkout('reconciling')"});
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(payments_->void_authorisation(order.order_id, deadline()), absl::OkStatus());
  }
  EXPECT_EQ(provider_ledger(order), "authorise approved; void approved");
  EXPECT_EQ(ledger(order), "authorise approved; cancel closed; void approved");
}

TEST_F(PaymentsTest, VoidAuthorisationOfCapturedPaymentChangesNothing) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  send_one(Phase::kCommit, 1, order);
  sql({"SELECT executor.close_checkout('reconciling')"});
  EXPECT_TRUE(
      absl::IsFailedPrecondition(payments_->void_authorisation(order.order_id, deadline())));
  EXPECT_EQ(ledger(order), "authorise approved; capture approved");
}

TEST_F(PaymentsTest, DeclinedCardIsRefusedPermanently) {
  const OrderCall order = new_call("4000000000000002");
  const auto refused = send_one(Phase::kPrepare, 1, order);
  EXPECT_EQ(refused.code, ResultCode::kVotedNo);
  EXPECT_EQ(refused.reason, "card_declined");
  EXPECT_EQ(send_one(Phase::kPrepare, 2, order).reason, "card_declined");
  EXPECT_EQ(send_one(Phase::kAbort, 2, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "authorise declined");
}

TEST_F(PaymentsTest, AbortVoidsAuthorisation) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "authorise approved; void approved");
  EXPECT_EQ(ledger(order), "authorise approved; cancel closed; void approved");
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).reason, "was_aborted");
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kAborted);
}

TEST_F(PaymentsTest, PrepareAfterAbortAuthorisesNothing) {
  const OrderCall order = new_call();
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "");
}

TEST_F(PaymentsTest, RefusesTokenOfAnotherOrder) {
  OrderCall order = new_call();
  order.order_id = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).reason, "unknown_token");
  EXPECT_EQ(provider_ledger(order), "");
}

TEST_F(PaymentsTest, DifferentAmountIsProtocolViolation) {
  OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  order.amount.minor += 1;
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).reason, "amount_differs");
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).reason, "amount_differs");
  order.amount.minor -= 1;
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kCommitted);
}

TEST_F(PaymentsTest, DeclinedCaptureAllowsOnlyAbort) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  flaky_provider_->decline_captures = true;
  for (int i = 0; i < 2; ++i) {
    const auto refused = send_one(Phase::kCommit, 1, order);
    EXPECT_EQ(refused.code, ResultCode::kProtocolViolation);
    EXPECT_EQ(refused.reason, "capture_declined");
  }
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "authorise approved; void approved");
}

TEST_F(PaymentsTest, PrepareIsPendingUntilProviderResponds) {
  restart(/*pending_after_ms=*/30);
  const OrderCall order = new_call();
  flaky_provider_->pause();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kPending);
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kPending);
  EXPECT_EQ(payments_->provider_counters().started, 1u);  // The second call joined the first.
  EXPECT_EQ(ledger(order), "authorise unknown");          // The intent precedes the call.
  flaky_provider_->resume();
  while (send_one(Phase::kPrepare, 1, order).code == ResultCode::kPending) {
  }
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kPrepared);
  EXPECT_EQ(provider_ledger(order), "authorise approved");
}

TEST_F(PaymentsTest, RestartAfterLostResponseChargesOnce) {
  const OrderCall order = new_call();
  for (const Phase phase : {Phase::kPrepare, Phase::kCommit}) {
    flaky_provider_->fault = [] { return FlakyProvider::Fault::kReplyLost; };
    EXPECT_EQ(send_one(phase, 1, order).code, ResultCode::kPending);
    restart();
    EXPECT_EQ(send_one(phase, 1, order).code, ResultCode::kPending);
    flaky_provider_->fault = [] { return FlakyProvider::Fault::kNone; };
    const ResultCode done =
        phase == Phase::kPrepare ? ResultCode::kPrepared : ResultCode::kCommitted;
    EXPECT_EQ(send_one(phase, 1, order).code, done);
  }
  EXPECT_EQ(provider_ledger(order), "authorise approved; capture approved");
}

TEST_F(PaymentsTest, PendingOrderDoesNotBlockItsBatch) {
  restart(/*pending_after_ms=*/30);
  const OrderCall refused = new_call();
  const OrderCall waiting = new_call();
  OrderCall foreign = refused;
  foreign.order_id = new_order();
  flaky_provider_->pause();
  const auto results = send_batch(Phase::kPrepare, 1, {foreign, waiting});
  EXPECT_EQ(results[0].code, ResultCode::kVotedNo);
  EXPECT_EQ(results[1].code, ResultCode::kPending);
}

TEST_F(PaymentsTest, AbortDuringAuthorisationWaitsForProvider) {
  restart(/*pending_after_ms=*/30);
  const OrderCall order = new_call();
  flaky_provider_->pause();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kPending);
  EXPECT_EQ(send_one(Phase::kAbort, 2, order).code, ResultCode::kPending);
  flaky_provider_->resume();
  // Authorise and cancel now race. In either order, no authorisation may stay open.
  while (send_one(Phase::kAbort, 2, order).code == ResultCode::kPending) {
  }
  EXPECT_EQ(send_one(Phase::kAbort, 2, order).code, ResultCode::kAborted);
  payments_.reset();  // Waits for the authorisation if it is still in flight.
  const std::string end = provider_ledger(order);
  EXPECT_TRUE(end == "authorise closed" || end == "authorise approved; void approved") << end;
}

TEST_F(PaymentsTest, StaleFencingTokenHasNoEffect) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 5, order);
  const OrderCall unknown = new_call();
  EXPECT_EQ(send_one(Phase::kCommit, 4, order).code, ResultCode::kStaleFence);
  EXPECT_EQ(send_one(Phase::kPrepare, 4, unknown).code, ResultCode::kStaleFence);
  EXPECT_EQ(provider_ledger(unknown), "");
  EXPECT_EQ(send_one(Phase::kCommit, 6, order).code, ResultCode::kCommitted);
}

TEST_F(PaymentsTest, LeaderReplacedDuringProviderCallGetsStaleFence) {
  restart(/*pending_after_ms=*/10'000);
  const OrderCall order = new_call();
  flaky_provider_->pause();
  OrderResult old_result;
  std::thread old_leader([&] { old_result = send_one(Phase::kPrepare, 1, order); });
  // Once the intent exists, the old leader's first transaction has committed.
  while (ledger(order).empty()) {
  }
  send_one(Phase::kPrepare, 2, OrderCall{order.order_id, "another", kPaymentsPrice, {}});
  flaky_provider_->resume();
  old_leader.join();
  EXPECT_EQ(old_result.code, ResultCode::kStaleFence);
  EXPECT_EQ(send_one(Phase::kPrepare, 2, order).code, ResultCode::kPrepared);
  EXPECT_EQ(provider_ledger(order), "authorise approved");
}

TEST_F(PaymentsTest, VectorClockPersistsAcrossCalls) {
  OrderCall order = new_call();
  causality::Recorder leader("executor-1.1");
  order.clock = leader.send("send Prepare");
  const auto prepared = send_one(Phase::kPrepare, 1, order);
  std::vector<std::string> texts;
  for (const auto& event : prepared.events) texts.push_back(event.text);
  EXPECT_THAT(texts, ElementsAre("recv Prepare", "preparing", "prepared", "send Prepare reply"));
  EXPECT_EQ(prepared.clock.to_json(), "{\"executor-1.1\":1, \"payment\":4}");
  order.clock = leader.send("send Commit");
  const auto committed = send_one(Phase::kCommit, 1, order);
  EXPECT_EQ(committed.clock.to_json(), "{\"executor-1.1\":2, \"payment\":8}");
  order.order_id = new_order();
  EXPECT_THAT(send_one(Phase::kCommit, 1, order).events, IsEmpty());
}

TEST_F(PaymentsTest, RejectsMalformedCallEntirely) {
  const OrderCall order = new_call();
  const auto refused = [&](Phase phase, uint64_t fence, const std::vector<OrderCall>& orders) {
    return payments_->call(phase, fence, orders, deadline()).status().code() ==
           absl::StatusCode::kInvalidArgument;
  };
  EXPECT_TRUE(refused(Phase::kPrepare, 0, {order}));
  EXPECT_TRUE(refused(Phase::kPrepare, 1, {{order.order_id, "", kPaymentsPrice, {}}}));
  EXPECT_TRUE(refused(Phase::kPrepare, 1, {{order.order_id, order.token, {"EUR", 0}, {}}}));
  EXPECT_TRUE(refused(Phase::kCommit, 1, {{order.order_id, "", {"euro", 5}, {}}}));
  EXPECT_TRUE(refused(Phase::kAbort, 1, {{"ord_1", "", {}, {}}}));
  EXPECT_TRUE(refused(Phase::kAbort, 1, {order, order}));
}

TEST_F(PaymentsTest, DatabaseAllowsOnlyLegalTransitions) {
  const std::set<std::pair<std::string, std::string>> allowed = {
      {"preparing", "prepared"},   {"preparing", "voted_no"},
      {"preparing", "committing"}, {"preparing", "aborting"},
      {"prepared", "committing"},  {"prepared", "aborting"},
      {"committing", "committed"}, {"committing", "capture_declined"},
      {"committing", "aborting"},  {"capture_declined", "aborting"},
      {"aborting", "aborted"}};
  const std::vector<std::string> states = {"preparing",  "prepared",  "voted_no",
                                           "committing", "committed", "capture_declined",
                                           "aborting",   "aborted"};
  for (const auto& from : states) {
    for (const auto& to : states) {
      const auto row = sql({"SELECT payment.is_legal_transition($1, $2) AS legal"}, {from, to});
      EXPECT_EQ(row[0].boolean("legal"), from == to || allowed.contains({from, to}))
          << from << " → " << to;
    }
  }
}

TEST_F(PaymentsTest, RowIsUnfinishedUntilItsStateIsFinal) {
  const auto unfinished = [&] {
    return sql({"SELECT FROM payment.participant WHERE unfinished"}).rows();
  };
  const OrderCall sold = new_call(), unsold = new_call();
  send_batch(Phase::kPrepare, 1, {sold, unsold});
  send_one(Phase::kAbort, 1, new_call());
  EXPECT_EQ(unfinished(), 2u);
  send_one(Phase::kCommit, 1, sold);
  send_one(Phase::kAbort, 1, unsold);
  EXPECT_EQ(unfinished(), 0u);
}

TEST_F(PaymentsTest, UpdatesOfOpenStateAndOutcomeAreHeapOnly) {
  send_one(Phase::kPrepare, 1, new_call());
  const postgres::Statement count{
      "SELECT sum(n_tup_hot_upd)::bigint AS n FROM pg_stat_xact_user_tables "
      "WHERE schemaname = 'payment'"};
  auto lease = pool_->acquire(deadline()).value();
  postgres::Batch batch(*lease);
  batch.add(count, {});
  batch.add({"UPDATE payment.participant SET state = 'committing'"}, {});
  batch.add({"UPDATE payment.ledger SET outcome = 'unknown'"}, {});
  batch.add(count, {});
  const auto results = batch.run(deadline()).value();
  EXPECT_EQ(results.back()[0].int64("n") - results.front()[0].int64("n"), 2);
}

TEST_F(PaymentsTest, PrepareThatConflictsWithConcurrentInsertIsRetried) {
  const OrderCall order = new_call();
  std::jthread prepare;
  const auto insert = [&](postgres::Transaction& transaction) {
    const auto inserted = transaction.query({"INSERT INTO payment.participant (order_id, state, "
                                             "fencing_token, token, currency, amount_minor,"
                                             " clock) VALUES ($1, 'aborted', 0, '', '', 0, '')"},
                                            {order.order_id});
    prepare = std::jthread(
        [&] { EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kAborted); });
    const postgres::Statement blocked{
        "SELECT FROM pg_locks WHERE NOT granted AND transactionid = pg_current_xact_id()::xid"};
    while (transaction.query(blocked).value().empty()) continue;
    return inserted.status();
  };
  EXPECT_EQ(postgres::in_transaction(*pool_, deadline(), insert), absl::OkStatus());
}

TEST_F(PaymentsTest, BatchWritesAllOutcomesInOneTransaction) {
  std::vector<OrderCall> batch;
  for (size_t i = 0; i < kBatchOrdersMax; ++i) batch.push_back(new_call());
  for (const Phase phase : {Phase::kPrepare, Phase::kCommit}) {
    for (const auto& result : send_batch(phase, 1, batch)) {
      EXPECT_EQ(result.code,
                phase == Phase::kPrepare ? ResultCode::kPrepared : ResultCode::kCommitted);
    }
    // The second transaction wrote all order rows and all ledger outcomes.
    const auto written = sql({"SELECT count(*) AS rows, count(DISTINCT p.xmin::text) AS n, "
                              "  count(DISTINCT l.xmin::text) AS ledger "
                              "FROM payment.participant p JOIN payment.ledger l USING (order_id) "
                              "WHERE l.step = $1"},
                             {phase == Phase::kPrepare ? "authorise" : "capture"});
    EXPECT_EQ(written[0].int64("rows"), 32);
    EXPECT_EQ(written[0].int64("n"), 1);
    EXPECT_EQ(written[0].int64("ledger"), 1);
  }
}

}  // namespace
}  // namespace bookstore::payment
