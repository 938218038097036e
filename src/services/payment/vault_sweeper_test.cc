#include "payment/vault_sweeper.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "payment/payments.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

constexpr postgres::Statement kOrder{
    "INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
    "tax_included, tax_country, delivery_days_min, delivery_days_max, "
    "key_hash,"
    " fingerprint, customer_name, customer_email, customer_key, billing_address, shipping_class,"
    " currency, total_minor, response_body, submit_bytes, accept_before, review_until,"
    " card_token, completed_transaction) "
    "VALUES ($1::text, $2::text, 1, 1, now(), true, 'DE', 0, 0, sha256($1::text::bytea),"
    " sha256($1::text::bytea), 'Ada', 'ada@example.org', '', '{a,b,c,d,e,f}', 'standard', 'EUR',"
    " 2599, '', '', now(),"
    " now() + interval '7 days', $3, CASE WHEN $2::text = 'completed' THEN 0 END)"};

class VaultSweeperTest : public PaymentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (!IsSkipped()) sql({"DELETE FROM orders.orders"});
  }
  // Creates an order in `state` that references a new card, and returns the card's token.
  std::string card_of_order_in(const std::string& state) {
    const std::string order = new_order();
    const std::string token = vault_card(order);
    sql(kOrder, {order, state, token});
    return token;
  }
  bool card_exists(const std::string& token) {
    return !sql({"SELECT FROM payment.vault WHERE token = $1"}, {token}).empty();
  }
  void make_old(const std::string& token) {
    sql({"UPDATE payment.vault SET created_at = now() - interval '61 minutes' WHERE token = $1"},
        {token});
  }
  static VaultSweeper::Config manual_config() { return {.interval_ms = 3'600'000, .rows_max = 3}; }
};

TEST_F(VaultSweeperTest, DeletesCardOnlyWhenOrderIsTerminal) {
  std::vector<std::string> kept, deleted;
  for (const char* state :
       {"received", "in_review", "submitting", "accepted", "executing", "needs_attention"}) {
    kept.push_back(card_of_order_in(state));
    make_old(kept.back());  // The age of a referenced card is irrelevant.
  }
  for (const char* state : {"rejected", "completed", "failed", "canceled"}) {
    for (int i = 0; i < 2; ++i) deleted.push_back(card_of_order_in(state));
  }
  telemetry::Registry metrics;
  VaultSweeper sweeper(*pool_, manual_config(), metrics);
  const auto swept = sweeper.sweep(deadline());
  ASSERT_TRUE(swept.ok()) << swept.status();
  EXPECT_EQ(swept->ended, 8u);
  EXPECT_EQ(swept->unreferenced, 0u);
  for (const auto& token : kept) EXPECT_TRUE(card_exists(token));
  for (const auto& token : deleted) EXPECT_FALSE(card_exists(token));
  EXPECT_EQ(sweeper.sweep(deadline())->ended, 0u);
  EXPECT_THAT(metrics.render(),
              ::testing::HasSubstr("vault_removed_total{reason=\"order_ended\"} 8\n"));
}

TEST_F(VaultSweeperTest, DeletesUnreferencedCardAfterOneHour) {
  const std::string young = vault_card(new_order());
  const std::string old = vault_card(new_order());
  make_old(old);
  // This order references the card of a later checkout attempt.
  const std::string order = new_order();
  const std::string earlier = vault_card(order);
  make_old(earlier);
  sql(kOrder, {order, "accepted", "the later one"});
  // This order is still being checked and references no card yet. Its card is kept at any age.
  const std::string checked = new_order();
  const std::string unreferenced = vault_card(checked);
  make_old(unreferenced);
  sql(kOrder, {checked, "received", ""});
  telemetry::Registry metrics;
  VaultSweeper sweeper(*pool_, manual_config(), metrics);
  const auto swept = sweeper.sweep(deadline());
  ASSERT_TRUE(swept.ok()) << swept.status();
  EXPECT_EQ(swept->ended, 0u);
  EXPECT_EQ(swept->unreferenced, 2u);
  EXPECT_TRUE(card_exists(young));
  EXPECT_FALSE(card_exists(old));
  EXPECT_FALSE(card_exists(earlier));
  EXPECT_TRUE(card_exists(unreferenced));
}

TEST_F(VaultSweeperTest, EndedPaymentTriggersSweep) {
  telemetry::Registry metrics;
  VaultSweeper sweeper(*pool_, {.interval_ms = 3'600'000, .wake_delay_ms = 1}, metrics);
  IntentSettlements settlements(*sandbox_, *sandbox_, clock_, random_);
  Payments payments(*pool_, settlements, {.payment_ended = [&] { sweeper.payment_ended(); }});
  const std::string order = new_order();
  const std::string token = vault_card(order);
  sql(kOrder, {order, "failed", token});
  const OrderCall call{order, token, {"EUR", 2599}, {}};
  EXPECT_TRUE(card_exists(token));
  ASSERT_TRUE(payments.call(Phase::kAbort, 1, {call}, deadline()).ok());
  const auto expiry = deadline();
  while (card_exists(token)) ASSERT_FALSE(expiry.passed(clock_));
}

TEST_F(VaultSweeperTest, CountsFailuresAndContinuesWhenDatabaseIsDown) {
  postgres::Pool unreachable({"host=/nonexistent", 1}, clock_);
  telemetry::Registry metrics;
  VaultSweeper sweeper(unreachable, {.interval_ms = 1}, metrics);
  const auto expiry = deadline();
  const auto& failures = metrics.counter("bookstore_payment_vault_sweep_failures_total",
                                         "Vault sweeps that failed with a database error");
  while (failures.value() < 2) ASSERT_FALSE(expiry.passed(clock_));
}

}  // namespace
}  // namespace bookstore::payment
