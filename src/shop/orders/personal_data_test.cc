#include "orders/personal_data.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "absl/strings/str_split.h"
#include "orders/history.h"
#include "orders/operator_view.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

constexpr base::DurationMs kRetentionDayMs = 86'400'000;
constexpr RetentionRule kAllRetentionRules[] = {
    RetentionRule::kRejectedOrders, RetentionRule::kUnsoldKeys, RetentionRule::kHistories,
    RetentionRule::kPersonalData};

// Columns that describe or identify a buyer. Anonymisation must clear each of them.
const std::set<std::string> kPersonalColumns = absl::StrSplit(
    "card_attempt.card card_attempt.cardholder card_attempt.client "
    "lost_order.note orders.response_body orders.billing_address orders.card_last4 "
    "orders.card_token orders.customer_email orders.customer_id orders.customer_key "
    "orders.customer_name orders.fingerprint orders.fraud_reasons orders.fraud_verdict "
    "orders.recovery_hash orders.review_note orders.shipping_address "
    "orders.submit_bytes orders.language refund.reason refund.request_hash "
    "shipment.request_hash shipment.tracking_number shipment.tracking_url withdrawal.note",
    ' ');
// Columns of codes, accounting figures, host names, operators' names and hashes of random keys.
const std::set<std::string> kImpersonalColumns = absl::StrSplit(
    "card_attempt.order_id cleanup_pending.clock cleanup_pending.final_clock "
    "cleanup_pending.instances cleanup_pending.order_id "
    "event.compressed event.host event.order_id "
    "forced_breakers.mode forced_breakers.reason forced_breakers.set_by forced_breakers.target "
    "forced_breakers.traffic_class idempotency_key.key_hash idempotency_key.order_id "
    "key_check.value shipment.voided "
    "lost_order.cause lost_order.currency lost_order.items lost_order.key_hash "
    "lost_order.order_id lost_order.source order_line.book_id order_line.condition "
    "order_line.order_id order_line.subtitle order_line.authors order_line.series "
    "order_line.volume order_line.publisher order_line.edition order_line.binding "
    "order_line.language order_line.isbn13 order_line.condition_note "
    "order_line.title orders.card_brand orders.clock orders.currency orders.degraded "
    "orders.instances orders.key_hash orders.order_id orders.policies orders.policy_reason "
    "orders.reason orders.reviewed_by orders.shipping_class orders.state "
    "orders.seller orders.tax_country orders.tax_jurisdiction orders.tax_region "
    "retention_period.rule refund_due.order_id "
    "change.change_id change.data change.order_id change.type destination.last_error "
    "destination.sealed_secret destination.types destination.url message.body message.kind "
    "message.last_error message.order_id message.reference message.status "
    "orders.fulfilment dispute.dispute_id dispute.order_id dispute.reason dispute.status "
    "refund.assigned_refund_ids refund.attempt_amounts refund.attempt_ids refund.failure "
    "refund.order_id refund.refund_id refund.request_key refund.status refund_part.book_id "
    "refund_part.refund_id refund_sync.order_id shipment.book_ids shipment.carrier "
    "shipment.order_id shipment.quantities shipment.request_key shipment.shipment_id "
    "unmatched_refund.order_id unmatched_refund.provider_refund_id withdrawal.order_id "
    "orders.voucher_code voucher.code voucher.currency voucher.excluded_book_ids",
    ' ');

class PersonalData : public OrdersStore {
 protected:
  void SetUp() override {
    OrdersStore::SetUp();
    if (!IsSkipped()) sql("TRUNCATE orders.event, orders.cleanup_pending, orders.lost_order");
  }
  void TearDown() override {
    if (!IsSkipped()) sql("TRUNCATE orders.event, orders.cleanup_pending, orders.lost_order");
  }

  static std::vector<std::string> texts(const std::string& query) {
    const std::string array = "SELECT ARRAY(" + query + ")::text[] AS texts";
    const auto rows = database().pool().query({array}, {}, deadline());
    EXPECT_TRUE(rows.ok()) << rows.status() << " in " << query;
    return rows.ok() ? rows->row_or_die().texts("texts") : std::vector<std::string>();
  }

  // Creates an order that has been in `state` for `days`, with a value in every personal column.
  Claim place(const std::string& state, int days, const std::string& email = "ada@example.org") {
    Claim placed = new_claim("key" + std::to_string(++keys_));
    placed.customer.email = email;
    placed.customer_id = "cus_" + placed.order_id.value.substr(4);
    placed.recovery_hash = "recovery";
    placed.shipping_address = {"Grace Hopper", {"1 Navy Yard", "", "Arlington", "VA", "1", "US"}};
    Outcome checked = outcome(claim(placed), State::kSubmitting);
    checked.needs_cleanup = false;
    checked.card_token = "token";
    checked.card_last4 = "4242";
    checked.fraud_verdict = "review";
    checked.fraud_reasons = {"new_card"};
    EXPECT_TRUE(write(checked));
    const std::string id = "'" + placed.order_id.value + "'";
    sql("UPDATE orders.orders SET state = '" + state +
        "', completed_transaction = 1, review_until = now(), review_note = 'Ada phoned', "
        "pay_until = now(), payment_due_at = now(), fulfilment = 'shipped', language = 'et', "
        "acknowledged = false, "
        "updated_at = now() - interval '" +
        std::to_string(days) + " days' WHERE order_id = " + id +
        "; INSERT INTO orders.event VALUES (" + id + ", 1, 'host', '')" +
        "; INSERT INTO orders.card_attempt VALUES (" + id +
        ", 1, 'client', 'card', 'holder', 1, 1)");
    return placed;
  }
  // Gives every order a shipment, a succeeded refund and a closed withdrawal.
  static void fulfil() {
    sql("INSERT INTO orders.shipment SELECT order_id, order_id, 'DHL', '1Z', 'https://dhl.example',"
        " '{dune}', '{1}', 'key', 'hash' FROM orders.orders;"
        "INSERT INTO orders.refund SELECT order_id, order_id, 'Ada phoned', 5, 'succeeded', '', "
        " '{}', '{}', NULL, 'key', 'hash' FROM orders.orders;"
        "INSERT INTO orders.withdrawal SELECT order_id, 'I moved', now(), now() FROM "
        "orders.orders");
  }
  static void lose(const Claim& order, const std::string& resolved_at, const std::string& note) {
    sql("INSERT INTO orders.lost_order VALUES ('" + order.order_id.value +
        "', true, NULL, 'EUR', 1, '', 'provider', '', now(), " + resolved_at + ", " + note + ")");
  }

  size_t apply(RetentionRule rule, int days, size_t orders_max = 100) {
    const auto applied =
        apply_retention(database().pool(), {rule, days * kRetentionDayMs, orders_max}, deadline());
    EXPECT_OK(applied);
    return applied.value_or(0);
  }
  Erasure erase(const std::string& email, ErasureMode mode = ErasureMode::kApply) {
    const auto erased = erase_customer(database().pool(), email, mode, deadline());
    EXPECT_OK(erased);
    return erased.value_or(Erasure());
  }
  static OperatorView view(const Claim& order) {
    return read_operator_view(database().pool(), order.order_id, deadline()).value();
  }
};

TEST_F(PersonalData, EveryColumnThatCanHoldTextIsClassified) {
  std::set<std::string> classified = kPersonalColumns;
  classified.insert(kImpersonalColumns.begin(), kImpersonalColumns.end());
  const auto columns = texts(
      "SELECT table_name || '.' || column_name FROM information_schema.columns "
      "JOIN information_schema.tables USING (table_schema, table_name) "
      "WHERE table_schema = 'orders' AND table_type = 'BASE TABLE' AND udt_name NOT IN "
      "('bool', 'int2', 'int4', 'int8', 'float8', 'timestamptz')");
  EXPECT_THAT(std::set(columns.begin(), columns.end()), testing::ContainerEq(classified))
      << "List a new column above. If it is personal, clear it in personal_data.cc.";
}

TEST_F(PersonalData, ErasureClearsEveryPersonalColumn) {
  lose(place("completed", 0), "now()", "'refunded to Ada'");
  fulfil();
  const auto values_of = [](const std::string& column) {
    return texts("SELECT " + column + "::text FROM orders." + column.substr(0, column.find('.')) +
                 " WHERE " + column + " IS NOT NULL");
  };
  std::map<std::string, std::vector<std::string>> before;
  for (const std::string& column : kPersonalColumns) before[column] = values_of(column);
  erase("ada@example.org");
  for (const auto& [column, values] : before) {
    ASSERT_EQ(values.size(), 1u) << "place() must fill " << column;
    EXPECT_NE(values_of(column), values) << column;
  }
  EXPECT_THAT(texts("SELECT billing_address::text || shipping_address::text FROM orders.orders"),
              testing::ElementsAre(R"({"","","","","",GB}{"","","","","",US,""})"));
}

TEST_F(PersonalData, ErasureKeepsAccountingFiguresAndOtherCustomers) {
  const Claim own = place("completed", 3), other = place("completed", 3, "bob@example.org");
  const Order before = read(own.order_id);
  EXPECT_THAT(erase("ADA@Example.org").finished, testing::ElementsAre(own.order_id.value));
  const OperatorView after = view(own);
  EXPECT_TRUE(after.anonymised_at_ms);
  EXPECT_EQ(after.order.total, before.total);
  EXPECT_EQ(after.order.lines.size(), before.lines.size());
  EXPECT_EQ(after.order.updated_at_ms, before.updated_at_ms);
  EXPECT_GT(after.order.revision, before.revision) << "cached copies must become stale";
  EXPECT_EQ(view(other).customer.name, "Ada Lovelace");
  EXPECT_THAT(erase("ada@example.org").finished, testing::IsEmpty());
  EXPECT_THAT(erase("").finished, testing::IsEmpty());
}

TEST_F(PersonalData, KeyOfAnonymisedPurchaseIsReusedAndOtherKeysAreDeleted) {
  const Claim sold = place("completed", 0), rejected = place("rejected", 0);
  erase("ada@example.org");
  const auto record = find(sold);
  ASSERT_TRUE(record);
  EXPECT_EQ(decide_key(record->found).action, KeyAction::kReused);
  EXPECT_EQ(record->customer.id, "");
  EXPECT_FALSE(find(rejected));
}

TEST_F(PersonalData, UnfinishedOrdersAreNeitherErasedNorExpired) {
  std::vector<std::string> unfinished;
  for (const State state : kStates) {
    if (!terminal(state))
      unfinished.push_back(place(std::string(to_text(state)), 999).order_id.value);
  }
  const Claim lost = place("failed", 999);
  lose(lost, "NULL", "NULL");
  unfinished.push_back(lost.order_id.value);
  const Claim finished = place("completed", 0);
  EXPECT_THAT(erase("ada@example.org").unfinished, testing::UnorderedElementsAreArray(unfinished));
  EXPECT_FALSE(view(finished).anonymised_at_ms);
  for (const RetentionRule rule : kAllRetentionRules) EXPECT_EQ(apply(rule, 1), 0u);
}

TEST_F(PersonalData, OwedParcelAndOpenClaimsBlockErasureAndRetention) {
  const Claim order = place("completed", 30);
  fulfil();
  const std::pair<std::string, std::string> opened_and_settled[] = {
      {"UPDATE orders.refund SET status = 'failed'",
       "UPDATE orders.refund SET status = 'paid_outside'"},
      {"UPDATE orders.withdrawal SET closed_at = NULL",
       "UPDATE orders.withdrawal SET closed_at = now()"},
      {"INSERT INTO orders.dispute SELECT order_id, 'dp', 'open', '', 1 FROM orders.orders",
       "UPDATE orders.dispute SET status = 'won'"},
      {"UPDATE orders.orders SET fulfilment = 'partly_shipped'",
       "UPDATE orders.dispute SET status = 'lost', amount_minor = 2599"},
      {"UPDATE orders.dispute SET amount_minor = 100",
       "UPDATE orders.dispute SET amount_minor = 2599;"
       "UPDATE orders.refund SET status = 'failed';"
       "SELECT orders.store_balance(order_id) FROM orders.dispute"}};
  for (const auto& [open, settle] : opened_and_settled) {
    sql(open);
    EXPECT_THAT(erase("ada@example.org").unfinished, testing::ElementsAre(order.order_id.value))
        << open;
    EXPECT_EQ(apply(RetentionRule::kPersonalData, 1), 0u) << open;
    sql(settle);
    EXPECT_THAT(erase("ada@example.org", ErasureMode::kDryRun).unfinished, testing::IsEmpty());
  }
  EXPECT_EQ(apply(RetentionRule::kPersonalData, 1), 1u);
  EXPECT_THAT(texts("SELECT amount_minor FROM orders.refund"), testing::ElementsAre("5"));
}

TEST_F(PersonalData, UnshippedOrderDelaysRetentionFor90DaysAtMost) {
  const Claim old = place("completed", 91), recent = place("completed", 89);
  sql("UPDATE orders.orders SET fulfilment = 'unshipped'");
  EXPECT_EQ(apply(RetentionRule::kPersonalData, 1), 1u);
  EXPECT_TRUE(view(old).anonymised_at_ms);
  EXPECT_FALSE(view(recent).anonymised_at_ms);
}

TEST_F(PersonalData, DryRunListsOwnAndRelatedOrdersAndChangesNothing) {
  const Claim own = place("completed", 0), related = place("completed", 0, "bob@example.org");
  sql("UPDATE orders.orders SET customer_id = '" + own.customer_id + "'");
  const Erasure planned = erase("ada@example.org", ErasureMode::kDryRun);
  EXPECT_THAT(planned.finished, testing::ElementsAre(own.order_id.value));
  EXPECT_THAT(planned.related, testing::ElementsAre(related.order_id.value));
  EXPECT_FALSE(view(own).anonymised_at_ms);
}

TEST_F(PersonalData, LateProjectionDoesNotChangeAnonymisedOrder) {
  const Claim order = place("completed", 0);
  erase("ada@example.org");
  const auto before = texts("SELECT o::text FROM orders.orders o");
  const Transition late{order.order_id, State::kCompleted, "", 9};
  const auto report = store_->project({&late, 1}, deadline());
  ASSERT_OK(report);
  EXPECT_EQ(report->missing, 0u);
  EXPECT_EQ(texts("SELECT o::text FROM orders.orders o"), before);
}

TEST_F(PersonalData, RejectedOrderIsDeletedAfterItsPeriodUnlessItWasInReview) {
  const Claim declined = place("rejected", 8);
  sql("UPDATE orders.orders SET acknowledged = true");
  const Claim old = place("rejected", 8), recent = place("rejected", 6),
              failed = place("failed", 8);
  EXPECT_EQ(apply(RetentionRule::kRejectedOrders, 7), 1u);
  for (const std::string table : {"orders", "event", "idempotency_key", "card_attempt"}) {
    EXPECT_THAT(texts("SELECT order_id FROM orders." + table),
                testing::UnorderedElementsAre(declined.order_id.value, recent.order_id.value,
                                              failed.order_id.value));
  }
}

TEST_F(PersonalData, OnlyKeysWithoutPurchaseExpire) {
  const Claim rejected = place("rejected", 2), failed = place("failed", 2);
  const Claim kept[] = {place("rejected", 0), place("completed", 999), place("canceled", 999)};
  EXPECT_EQ(apply(RetentionRule::kUnsoldKeys, 1), 2u);
  EXPECT_EQ(apply(RetentionRule::kUnsoldKeys, 1), 0u);
  EXPECT_FALSE(find(rejected));
  EXPECT_FALSE(find(failed));
  for (const Claim& order : kept) EXPECT_TRUE(find(order));
}

TEST_F(PersonalData, KeyThatALaterOrderTookOverDoesNotExpire) {
  const Claim rejected = place("rejected", 2);
  Claim retry = rejected;
  retry.order_id = ids::make_order_id(clock_, random_);
  retry.replaces = {rejected.order_id, 1, false, 1};
  claim(retry);
  EXPECT_EQ(apply(RetentionRule::kUnsoldKeys, 1), 1u);
  EXPECT_TRUE(find(retry));
}

TEST_F(PersonalData, DeletedHistoryIsReportedAsExpired) {
  const Claim old = place("completed", 31), recent = place("completed", 29);
  EXPECT_EQ(apply(RetentionRule::kHistories, 30), 1u);
  EXPECT_THAT(texts("SELECT order_id FROM orders.event"),
              testing::ElementsAre(recent.order_id.value));
  const auto stored = read_timeline(database().pool(), old.order_id, deadline());
  ASSERT_OK(stored);
  EXPECT_TRUE(stored->expired);
  EXPECT_FALSE(stored->timeline.in_progress);
}

TEST_F(PersonalData, BatchAnonymisesOldestOrdersFirst) {
  const Claim second = place("failed", 20), first = place("completed", 30);
  const Claim recent = place("completed", 5);
  EXPECT_EQ(apply(RetentionRule::kPersonalData, 10, 1), 1u);
  EXPECT_TRUE(view(first).anonymised_at_ms);
  EXPECT_FALSE(view(second).anonymised_at_ms);
  EXPECT_EQ(apply(RetentionRule::kPersonalData, 10), 1u);
  EXPECT_FALSE(view(recent).anonymised_at_ms);
}

TEST_F(PersonalData, PseudonymsAreDeletedWithTheLastOrderThatHasThem) {
  const Claim first = place("completed", 30), second = place("completed", 5);
  sql("UPDATE orders.orders SET customer_id = '" + first.customer_id +
      "'; TRUNCATE suggestions.purchase, suggestions.buyer_name; "
      "INSERT INTO suggestions.purchase SELECT '" +
      first.order_id.value +
      "', order_id, customer_id, order_id FROM orders.orders; "
      "INSERT INTO suggestions.buyer_name "
      "SELECT unnest(ARRAY[customer_id, encode(customer_key, 'hex')]), order_id "
      "FROM orders.orders ORDER BY updated_at LIMIT 2");
  apply(RetentionRule::kPersonalData, 10);
  EXPECT_THAT(texts("SELECT order_id FROM suggestions.purchase JOIN suggestions.buyer_name "
                    "USING (buyer) WHERE buyer NOT LIKE 'ord%'"),
              testing::ElementsAre(second.order_id.value, second.order_id.value));
  apply(RetentionRule::kPersonalData, 1);
  EXPECT_THAT(texts("SELECT buyer FROM suggestions.purchase "
                    "UNION SELECT buyer FROM suggestions.buyer_name"),
              testing::IsEmpty());
}

TEST_F(PersonalData, RulesAndErasureDoNotScanOtherOrders) {
  postgres::Pool pool({database().conninfo(), 1}, clock_);
  const auto run_all = [&] {
    for (const RetentionRule rule : kAllRetentionRules) {
      const auto applied = apply_retention(pool, {rule, kRetentionDayMs, 100}, deadline());
      EXPECT_GT(applied.value_or(0), 0u) << applied.status();
    }
    EXPECT_OK(orders_of_email(pool, "ada@example.org", "", 10, deadline()));
    EXPECT_OK(erase_customer(pool, "ada@example.org", ErasureMode::kApply, deadline()));
  };
  const auto place_due_orders = [&] {
    for (const char* state : {"rejected", "failed", "completed"}) place(state, 2);
    place("completed", 0);
  };
  place_due_orders();
  sql("ANALYZE orders.orders");
  run_all();  // Caches the plans while the tables are small.
  // In the select list, PostgreSQL would call the function once for each column.
  sql("INSERT INTO orders.orders SELECT c.* FROM orders.orders o, generate_series(1, 5000) i, "
      "jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0'), 'customer_email', i || '@example.org', "
      "'customer_id', 'cus_' || lpad(i::text, 26, '0'), 'updated_at', now(), 'anonymised_at', "
      "NULL, "
      "'key_deleted', false, 'history_deleted', false, "
      "'state', CASE WHEN i % 2 = 0 THEN 'rejected' ELSE 'completed' END)) c "
      "WHERE o.order_id = (SELECT min(order_id) FROM orders.orders)");
  place_due_orders();
  const int64_t before = postgres::rows_read(pool);
  run_all();
  EXPECT_LT(postgres::rows_read(pool) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::orders
