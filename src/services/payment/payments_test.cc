#include "payment/payments.h"

#include <map>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

const money::Money kPaymentsPrice{"EUR", 2599};

class PaymentsTest : public IntentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    flaky_provider_ = std::make_unique<FlakyIntents>(*sandbox_);
    flaky_provider_->fault = [this](auto&&...) {
      paused_.wait(true);
      return fault_;
    };
    start(*flaky_provider_);
  }
  void TearDown() override {
    resume();
    IntentFixture::TearDown();
  }
  void resume() {
    paused_ = false;
    paused_.notify_all();
  }
  // Simulates a restart: only the database rows survive.
  void restart(base::DurationMs pending_after_ms = 10'000) {
    restart_payments({.pending_after_ms = pending_after_ms});
  }
  std::vector<OrderResult> send_batch(Phase phase, uint64_t fence,
                                      const std::vector<OrderCall>& orders) {
    auto results = payments_->call(phase, fence, orders, deadline());
    EXPECT_OK(results);
    return results.ok() ? *std::move(results) : std::vector<OrderResult>(orders.size());
  }
  OrderResult send_one(Phase phase, uint64_t fence, const OrderCall& order) {
    return send_batch(phase, fence, {order})[0];
  }
  static OrderCall call_of(const AuthoriseCall& order) {
    return {order.order_id, order.token, order.amount, {}};
  }
  OrderCall new_call(const std::string& number = "4242424242424242") {
    return call_of(place_held(number));
  }
  std::string ledger(const OrderCall& order) {
    std::string text;
    const auto rows = sql({"SELECT step, outcome FROM payment.ledger WHERE order_id = $1 "
                           "ORDER BY step"},
                          {order.order_id});
    for (const auto& row : rows.rows_or_die()) {
      absl::StrAppend(&text, text.empty() ? "" : "; ", row.text("step"), " ", row.text("outcome"));
    }
    return text;
  }

  std::unique_ptr<FlakyIntents> flaky_provider_;
  FlakyIntents::Fault fault_ = FlakyIntents::Fault::kNone;
  std::atomic<bool> paused_ = false;  // Blocks the provider's calls.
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

TEST_F(PaymentsTest, CallFromForeignClusterCapturesNothingAndKeepsFence) {
  sql({"UPDATE payment.fencing_token SET cluster_id = 'ours'"});
  const OrderCall order = new_call();
  const auto commit = [&](uint64_t fence, const char* cluster_id) {
    return payments_->call(Phase::kCommit, fence, {order}, deadline(), cluster_id).value()[0].code;
  };
  EXPECT_EQ(commit(9, "theirs"), ResultCode::kStaleFence);
  EXPECT_EQ(provider_ledger(order), "authorise approved");
  EXPECT_EQ(commit(1, "ours"), ResultCode::kCommitted);
}

TEST_F(PaymentsTest, DamagedRowLeavesOnlyItsOrderPending) {
  const std::vector<OrderCall> orders = {new_call(), new_call()};
  sql({"UPDATE payment.participant SET clock = '\\xff' WHERE order_id = $1"}, {orders[0].order_id});
  const auto results = send_batch(Phase::kCommit, 1, orders);
  EXPECT_EQ(results[0].code, ResultCode::kPending);
  EXPECT_EQ(results[1].code, ResultCode::kCommitted);
  EXPECT_EQ(provider_ledger(orders[0]), "authorise approved");
}

TEST_F(PaymentsTest, VoidAuthorisationNeedsReconciliationAndIsIdempotent) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  EXPECT_TRUE(
      absl::IsFailedPrecondition(payments_->void_authorisation(order.order_id, deadline())));
  sql({"SELECT executor.close_checkout('reconciling')"});
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(payments_->void_authorisation(order.order_id, deadline()), absl::OkStatus());
  }
  EXPECT_EQ(provider_ledger(order), "authorise closed");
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

TEST_F(PaymentsTest, AbortVoidsAuthorisation) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 1, order);
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "authorise closed");
  EXPECT_EQ(ledger(order), "authorise approved; cancel closed; void approved");
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).reason, "was_aborted");
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order).code, ResultCode::kAborted);
}

TEST_F(PaymentsTest, NothingIsAuthorisedAfterAbort) {
  const AuthoriseCall placed = place();
  const OrderCall order = call_of(placed);
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(authorise(placed).status, AuthorisationStatus::kUnavailable);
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
  const OrderCall order = new_call("4000009910000002");
  for (int i = 0; i < 2; ++i) {
    const auto refused = send_one(Phase::kCommit, 1, order);
    EXPECT_EQ(refused.code, ResultCode::kProtocolViolation);
    EXPECT_EQ(refused.reason, "capture_declined");
  }
  EXPECT_EQ(send_one(Phase::kAbort, 1, order).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(order), "authorise closed");
}

TEST_F(PaymentsTest, CommitIsPendingUntilProviderResponds) {
  restart(/*pending_after_ms=*/30);
  const OrderCall order = new_call();
  paused_ = true;
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kPending);
  EXPECT_EQ(payments_->provider_counters().started, 1u);  // The second call joined the first.
  EXPECT_EQ(ledger(order), "authorise approved; capture unknown");  // The entry precedes the call.
  resume();
  while (send_one(Phase::kCommit, 1, order).code == ResultCode::kPending) continue;
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kCommitted);
}

TEST_F(PaymentsTest, RestartAfterLostResponseChargesOnce) {
  const OrderCall order = new_call();
  fault_ = FlakyIntents::Fault::kReplyLost;
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kPending);
  restart();
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kPending);
  fault_ = FlakyIntents::Fault::kNone;
  EXPECT_EQ(send_one(Phase::kCommit, 1, order).code, ResultCode::kCommitted);
  EXPECT_THAT(flaky_provider_->take_calls(),
              ElementsAre("create", "confirm", "capture", "read", "read"));
}

TEST_F(PaymentsTest, PendingOrderDoesNotBlockItsBatch) {
  restart(/*pending_after_ms=*/30);
  const OrderCall refused = new_call();
  const OrderCall waiting = new_call();
  OrderCall foreign = refused;
  foreign.order_id = new_order();
  paused_ = true;
  const auto results = send_batch(Phase::kAbort, 1, {foreign, waiting});
  EXPECT_EQ(results[0].code, ResultCode::kAborted);
  EXPECT_EQ(results[1].code, ResultCode::kPending);
}

TEST_F(PaymentsTest, StaleFencingTokenHasNoEffect) {
  const OrderCall order = new_call();
  send_one(Phase::kPrepare, 5, order);
  const OrderCall unknown = call_of(place());
  EXPECT_EQ(send_one(Phase::kCommit, 4, order).code, ResultCode::kStaleFence);
  EXPECT_EQ(send_one(Phase::kPrepare, 4, unknown).code, ResultCode::kStaleFence);
  EXPECT_EQ(row_state({unknown.order_id}), "");
  EXPECT_EQ(send_one(Phase::kCommit, 6, order).code, ResultCode::kCommitted);
}

TEST_F(PaymentsTest, LeaderReplacedDuringProviderCallGetsStaleFence) {
  restart(/*pending_after_ms=*/10'000);
  const OrderCall order = new_call();
  paused_ = true;
  OrderResult old_result;
  std::thread old_leader([&] { old_result = send_one(Phase::kCommit, 1, order); });
  // Once the entry exists, the old leader's first transaction has committed.
  while (ledger(order) == "authorise approved") {
  }
  send_one(Phase::kPrepare, 2, OrderCall{order.order_id, "another", kPaymentsPrice, {}});
  resume();
  old_leader.join();
  EXPECT_EQ(old_result.code, ResultCode::kStaleFence);
  EXPECT_EQ(send_one(Phase::kCommit, 2, order).code, ResultCode::kCommitted);
  EXPECT_EQ(provider_ledger(order), "authorise approved; capture approved");
}

TEST_F(PaymentsTest, VectorClockPersistsAcrossCalls) {
  OrderCall order = new_call();
  causality::Recorder leader("executor-1.1");
  order.clock = leader.send("send Prepare");
  const auto prepared = send_one(Phase::kPrepare, 1, order);
  std::vector<std::string> texts;
  texts.reserve(prepared.events.size());
  for (const auto& event : prepared.events) texts.push_back(event.text);
  EXPECT_THAT(texts, ElementsAre("recv Prepare", "send Prepare reply"));
  EXPECT_EQ(prepared.clock.to_json(), "{\"executor-1.1\":1, \"payment\":2}");
  order.clock = leader.send("send Commit");
  const auto committed = send_one(Phase::kCommit, 1, order);
  EXPECT_EQ(committed.clock.to_json(), "{\"executor-1.1\":2, \"payment\":6}");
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
      {"preparing", "prepared"},          {"preparing", "committing"},
      {"preparing", "aborting"},          {"prepared", "committing"},
      {"prepared", "aborting"},           {"committing", "committed"},
      {"committing", "capture_declined"}, {"committing", "aborting"},
      {"capture_declined", "aborting"},   {"aborting", "aborted"}};
  const std::vector<std::string> states = {"preparing",  "prepared",  "voted_no",
                                           "committing", "committed", "capture_declined",
                                           "aborting",   "aborted"};
  for (const auto& from : states) {
    for (const auto& to : states) {
      const auto row = sql({"SELECT payment.is_legal_transition($1, $2) AS legal"}, {from, to});
      EXPECT_EQ(row.row_or_die().boolean("legal"), from == to || allowed.contains({from, to}))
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
  EXPECT_EQ(results.back().row_or_die().int64("n") - results.front().row_or_die().int64("n"), 2);
}

TEST_F(PaymentsTest, PrepareThatConflictsWithConcurrentInsertIsRetried) {
  const OrderCall order = call_of(place());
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
  batch.reserve(kBatchOrdersMax);
  for (size_t i = 0; i < kBatchOrdersMax; ++i) batch.push_back(new_call());
  for (const auto& result : send_batch(Phase::kCommit, 1, batch))
    EXPECT_EQ(result.code, ResultCode::kCommitted);
  // The second transaction wrote all order rows and all ledger outcomes.
  const auto written =
      sql({"SELECT count(*) AS rows, count(DISTINCT p.xmin::text) AS n, "
           "  count(DISTINCT l.xmin::text) AS ledger "
           "FROM payment.participant p JOIN payment.ledger l USING (order_id) "
           "WHERE l.step = 'capture'"});
  EXPECT_EQ(written.row_or_die().int64("rows"), 32);
  EXPECT_EQ(written.row_or_die().int64("n"), 1);
  EXPECT_EQ(written.row_or_die().int64("ledger"), 1);
}

}  // namespace
}  // namespace bookstore::payment
