#include "cli/recovery/reconcile_store.h"

#include <gtest/gtest.h>

#include "cli/audit/damaged_orders.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli::reconcile {
namespace {

class ReconcileStore : public testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    database_ = std::make_unique<postgres::TestDatabase>();
    sql("SELECT inventory.import_stock('{emma}', '{9}')");
    ASSERT_OK(cluster_record::fence_cluster(pool(), deadline()));
  }
  postgres::Pool& pool() { return database_->pool(); }
  base::Deadline deadline() const { return database_->deadline(); }
  static std::string id(char name) { return "ord_" + std::string(26, name); }

  void sql(const std::string& text) {
    const absl::Status done = (*pool().acquire(deadline()))->run(text, deadline());
    ASSERT_OK(done);
  }
  // Returns the column `v` of all rows, sorted.
  std::string values(const std::string& query) {
    const auto rows = pool().query(
        {"SELECT string_agg(v, ', ' ORDER BY v) AS v FROM (" + query + ") q"}, {}, deadline());
    return rows.ok() ? std::string(rows->row_or_die().raw("v")) : rows.status().ToString();
  }
  std::string states(const std::string& table) {
    return values(
        "SELECT concat_ws(' ', right(order_id, 1), state, nullif(reason, '')) AS v FROM " + table);
  }

  // Adds an order for one copy with a card. Its key hash is 32 times the character `key`.
  void add_order(char name, const std::string& state, char key) {
    const std::string order = "'" + id(name) + "'", hash = "'" + std::string(32, key) + "'";
    sql("INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
        "tax_included, tax_country, delivery_days_min, delivery_days_max, "
        "key_hash, "
        "fingerprint, customer_name, customer_email, customer_key, billing_address, "
        "shipping_class, "
        "currency, total_minor, response_body, card_token, review_until, completed_transaction) "
        "VALUES (" +
        order + ", '" + state + "', 3, 1, now(), true, 'DE', 0, 0, " + hash +
        ", sha256(''), '', '', '', "
        "'{a,b,c,d,e,f}', 'standard', 'EUR', 940, '', " +
        order +
        ", now(), 0);"
        "INSERT INTO orders.order_line VALUES (" +
        order +
        ", 1, 'emma', 'Emma', 1, 940, 'new', 0, 0, 940, 0, 0, 0);"
        "INSERT INTO payment.vault VALUES (" +
        order + ", " + order + ", 1, 0, '', NULL, '', '', '')");
  }
  void add_participants(char name, const std::string& payment_state) {
    const std::string order = "'" + id(name) + "'";
    sql("INSERT INTO inventory.participant VALUES (" + order +
        ", 'prepared', '', 0, '{emma}', '{1}', '');"
        "UPDATE inventory.stock SET held = held + 1;"
        "INSERT INTO payment.participant VALUES (" +
        order + ", '" + payment_state +
        "', '', 0, '', 'EUR', 940, '');"
        "INSERT INTO payment.ledger VALUES (" +
        order + " || ':capture', " + order + ", 'capture', 'EUR', 940)");
  }
  // Adds the operations of a captured or voided intent.
  void at_provider(char name, const std::string& last_step, char key) {
    for (const std::string& step : {std::string("authorise"), last_step}) {
      if (step == "void") continue;
      auto& operation = *page_.add_operations();
      operation.set_key(id(name) + ":" + step);
      operation.set_intent_id("pi_" + id(name));
      operation.set_closed(last_step == "void");
      operation.set_order_id(id(name));
      operation.set_kind(step);
      operation.set_outcome(operation.closed() ? "closed" : "approved");
      operation.mutable_amount()->set_currency("EUR");
      operation.mutable_amount()->set_minor(940);
      operation.set_key_hash(std::string(32, key));
    }
  }

  Records read() {
    Records records;
    EXPECT_EQ(add_provider_page(pool(), page_, records, deadline()), absl::OkStatus());
    EXPECT_EQ(add_database_records(pool(), records, deadline()), absl::OkStatus());
    return records;
  }
  absl::Status apply(const Plan& plan) {
    return apply_plan(pool(), plan, {}, random_, deadline()).status();
  }

  std::unique_ptr<postgres::TestDatabase> database_;
  base::SystemRandom random_;
  ProviderPage page_;
};

TEST_F(ReconcileStore, OnlyRefundsThatDifferFromTheDatabaseRequestASync) {
  const auto add_refund = [&](char name, const std::string& outcome, const std::string& status) {
    auto& operation = *page_.add_operations();
    operation.set_key(id(name) + ":refund:re_1");
    operation.set_order_id(id(name));
    operation.set_kind("refund");
    operation.set_outcome(outcome);
    if (status.empty()) return;
    sql("INSERT INTO payment.refund_attempt VALUES ('" + id(name) + "', 'try', 0, 'ref', 1, '" +
        status + "', '', false, '', 're_1')");
  };
  for (const char name : {'A', 'B', 'C', 'D'}) add_order(name, "completed", name);
  add_order('E', "accepted", 'e');
  at_provider('E', "capture", 'e');
  add_refund('A', "approved", "succeeded");
  add_refund('B', "declined", "succeeded");
  add_refund('C', "open", "");
  add_refund('D', "declined", "");
  add_refund('E', "approved", "");
  add_refund('F', "approved", "");
  const Plan plan = make_plan(read());
  ASSERT_EQ(apply(plan), absl::OkStatus());
  ASSERT_EQ(request_refund_syncs(pool(), plan, deadline()), absl::OkStatus());
  EXPECT_EQ(values("SELECT right(order_id, 1) AS v FROM orders.refund_sync"), "B, C, E");
  EXPECT_EQ(values("SELECT step AS v FROM payment.ledger"), "authorise, capture");
}

TEST_F(ReconcileStore, ScanWithLongDeadlineGetsLongStatementTimeout) {
  sql("ALTER TABLE payment.ledger RENAME TO replaced; CREATE VIEW payment.ledger AS "
      "SELECT 'capture' AS step, 'approved' AS outcome, now() AS outcome_at "
      "WHERE current_setting('statement_timeout')::interval > '10 min'");
  const auto approvals = count_approvals(pool(), base::Deadline::after(pool().clock(), 900'000));
  ASSERT_OK(approvals);
  EXPECT_EQ(approvals->count, 1);
}

TEST_F(ReconcileStore, RolledBackDatabaseIsRepairedOnce) {
  add_order('A', "accepted", 'a');
  at_provider('A', "capture", 'a');
  add_order('B', "in_review", 'l');
  add_order('C', "completed", 'c');
  at_provider('C', "capture", 'c');
  add_order('D', "executing", 'd');
  add_participants('D', "committing");
  at_provider('D', "void", 'd');
  add_order('E', "received", 'e');
  at_provider('E', "capture", 'e');
  add_order('F', "accepted", 'f');
  add_participants('G', "prepared");
  at_provider('G', "void", 'g');
  at_provider('L', "capture", 'l');

  ASSERT_EQ(apply(make_plan(read())), absl::OkStatus());
  EXPECT_EQ(states("orders.orders"),
            "A executing, B executing superseded, C completed, D executing aborted, E rejected "
            "order_lost, F accepted");
  EXPECT_EQ(states("inventory.participant"), "A prepared, C committed, D aborted, G aborted");
  EXPECT_EQ(states("payment.participant"), "A committed, C committed, D aborting, G aborted");
  EXPECT_EQ(values("SELECT right(order_id, 1) || ' ' || charged AS v FROM orders.lost_order"),
            "E true, L true");
  EXPECT_EQ(values("SELECT outcome || ' ' || count(*) AS v FROM payment.ledger GROUP BY outcome"),
            "approved 8, closed 2, not_needed 2");
  EXPECT_EQ(values("SELECT name AS v FROM inventory.published_audit UNION SELECT name FROM "
                   "payment.published_audit"),
            "");
  EXPECT_EQ(values("SELECT phase || closed_code AS v FROM executor.cluster"), "pending");

  const Records again = read();
  EXPECT_FALSE(again.orders.contains(id('C'))) << "settled operations are discarded";
  for (const OrderPlan& order : make_plan(again).orders)
    EXPECT_FALSE(order.changes_anything()) << order.order_id;
}

TEST_F(ReconcileStore, UnknownChargeDoesNotDependOnTheWordingOfTheCause) {
  ASSERT_EQ(
      apply(make_plan({.orders = {{id('L'), {.log = LoggedOrder{orders::State::kCompleted}}}}})),
      absl::OkStatus());
  sql("UPDATE orders.lost_order SET cause = 'reworded'");
  EXPECT_TRUE(unresolved_lost_orders(pool(), deadline()).value().at(0).lost.charge_unknown);
}

TEST_F(ReconcileStore, PlanIsRejectedAfterItsOrderChanges) {
  add_order('A', "in_review", 'a');
  at_provider('A', "capture", 'a');
  const Plan plan = make_plan(read());
  sql("UPDATE orders.orders SET state = 'canceled', revision = revision + 1");
  EXPECT_TRUE(absl::IsAborted(apply(plan)));
  EXPECT_EQ(values("SELECT closed_code AS v FROM executor.cluster"), "reconciling");
}

TEST_F(ReconcileStore, PlanIsRejectedAfterLostOrderIsRepeated) {
  at_provider('L', "capture", 'l');
  const Plan plan = make_plan(read());
  add_order('A', "received", 'l');
  EXPECT_TRUE(absl::IsAborted(apply(plan)));
  EXPECT_EQ(apply(make_plan(read())), absl::OkStatus());
  EXPECT_EQ(states("orders.orders"), "A rejected superseded");
}

TEST_F(ReconcileStore, UnfinishedOrderWithoutLinesOrTokenIsDamaged) {
  add_order('A', "accepted", 'a');
  const auto check = [&] { return check_unfinished_orders(pool(), deadline()).ToString(); };
  EXPECT_EQ(check(), "OK");
  sql("DELETE FROM orders.order_line");
  EXPECT_THAT(check(), ::testing::HasSubstr(id('A') + ": order_line"));
  sql("UPDATE orders.orders SET card_token = NULL");
  EXPECT_THAT(check(), ::testing::HasSubstr(id('A') + ": card_token"));
}

TEST_F(ReconcileStore, ScanFindsEmptySubmitAndDamagedParticipants) {
  for (const char name : {'A', 'B', 'C', 'D'}) add_order(name, "accepted", name);
  for (const char name : {'B', 'C', 'D'}) add_participants(name, "prepared");
  const auto of = [&](char name) { return " WHERE order_id = '" + id(name) + "'"; };
  sql("UPDATE orders.orders SET state = 'submitting', submit_bytes = '', accept_before = now()" +
      of('A'));
  sql("UPDATE inventory.participant SET clock = '\\xff'" + of('B'));
  sql("UPDATE payment.participant SET clock = '\\xff'" + of('C'));
  using ::testing::Key;
  EXPECT_THAT(find_damaged_orders(pool(), "").value(),
              ::testing::ElementsAre(Key(id('A')), Key(id('B')), Key(id('C'))));
}

TEST_F(ReconcileStore, PlanIsRejectedWithoutFence) {
  ASSERT_EQ(apply({}), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(apply({})));
}

TEST_F(ReconcileStore, SecondRunCannotTakeLock) {
  const auto first = pool().acquire(deadline()), second = pool().acquire(deadline());
  EXPECT_EQ(lock_reconciliation(**first, deadline()), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(lock_reconciliation(**second, deadline())));
}

TEST_F(ReconcileStore, ResolvedLostOrderIsNoLongerListedOrPlanned) {
  at_provider('L', "capture", 'l');
  ASSERT_EQ(apply(make_plan(read())), absl::OkStatus());
  EXPECT_EQ(unresolved_lost_orders(pool(), deadline())->at(0).lost.key_hash, std::string(32, 'l'));
  EXPECT_TRUE(absl::IsNotFound(resolve_lost_order(pool(), id('X'), "refunded", deadline())));
  EXPECT_EQ(resolve_lost_order(pool(), id('L'), "refunded", deadline()), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(resolve_lost_order(pool(), id('L'), "other", deadline())));
  EXPECT_EQ(values("SELECT note AS v FROM orders.lost_order"), "refunded");
  EXPECT_TRUE(unresolved_lost_orders(pool(), deadline())->empty());
  EXPECT_TRUE(make_plan(read()).orders.empty());
}

TEST_F(ReconcileStore, LaterApprovalsDoNotHideThoseThatTheProviderLacks) {
  at_provider('A', "capture", 'a');
  at_provider('B', "capture", 'b');
  ASSERT_EQ(apply(make_plan(read())), absl::OkStatus());
  UnmatchedApprovals unmatched = *count_approvals(pool(), deadline());
  page_.Clear();
  at_provider('B', "capture", 'b');
  at_provider('C', "capture", 'c');
  ASSERT_OK(cluster_record::fence_cluster(pool(), deadline()));
  ASSERT_EQ(apply(make_plan(read())), absl::OkStatus());
  ASSERT_EQ(match_approvals(pool(), page_, unmatched, deadline()), absl::OkStatus());
  EXPECT_EQ(unmatched.count, 2);
}

}  // namespace
}  // namespace bookstore::cli::reconcile
