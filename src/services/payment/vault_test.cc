#include "payment/vault.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <latch>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "gmock/gmock.h"
#include "payment/payments.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kNumber[] = "4242424242424242";

class VaultTest : public PaymentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (!IsSkipped()) vault_ = make(*sandbox_);
  }
  std::unique_ptr<Vault> make(Provider& provider) {
    return std::make_unique<Vault>(*pool_, provider, random_, "payment");
  }
  TokeniseReply tokenise(const std::string& order, std::string_view number = kNumber,
                         checkers::Epoch epoch = {1, 0}, const causality::VectorClock& clock = {}) {
    const auto reply = vault_->tokenise({.order_id = order,
                                         .epoch = epoch,
                                         .card = {number, 12, 2040, "Ada Lovelace"},
                                         .cvc = "987",
                                         .clock = clock},
                                        deadline());
    EXPECT_OK(reply);
    return reply.ok() ? *reply : TokeniseReply{};
  }
  std::unique_ptr<Vault> vault_;
};

TEST_F(VaultTest, StoresOnlyProviderTokenBrandLastFourDigitsAndExpiry) {
  const auto reply = tokenise(new_order());
  EXPECT_EQ(reply.last4, "4242");
  EXPECT_EQ(reply.brand, "visa");
  const auto rows = sql(
      {"SELECT (to_jsonb(v) - '{token,order_id,attempt,restart,clock,created_at,payment_method_id}'"
       "::text[])::text AS card FROM payment.vault v WHERE payment_method_id IS NOT NULL"});
  EXPECT_EQ(rows.row_or_die().text("card"),
            R"({"brand": "visa", "last4": "4242", "provider": "sandbox", )"
            R"("expiry_year": 2040, "decline_code": null, "expiry_month": 12})");
}

TEST_F(VaultTest, StoresNoPlaintextCardData) {
  tokenise(new_order());
  tokenise(new_order(), "4000000000000127");
  for (const char* table : {"payment.vault", "sandbox.operation", "payment.ledger"}) {
    const auto rows = sql({absl::StrCat("SELECT t::text AS row FROM ", table, " t")});
    for (const auto& row : rows.rows_or_die()) {
      EXPECT_THAT(row.text("row"), Not(HasSubstr(kNumber)));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("4000000000000127")));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("987\"")));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("Lovelace")));
    }
  }
}

TEST_F(VaultTest, DeclineIsReturnedAndStored) {
  const std::string order = new_order();
  const auto declined = tokenise(order, "4000000000000127");
  EXPECT_EQ(declined.decline_code, "incorrect_cvc");
  EXPECT_EQ(declined.token, "");
  EXPECT_EQ(tokenise(order, "4000000000000127").decline_code, "incorrect_cvc");
  EXPECT_EQ(sql({"SELECT count(*) AS n FROM payment.vault"}).row_or_die().int64("n"), 1);
}

TEST_F(VaultTest, RetryReturnsSameTokenAndContinuesClock) {
  const std::string order = new_order();
  causality::History caller("orchestrator-1");
  const auto first = tokenise(order, kNumber, {1, 0}, caller.send("send Tokenise"));
  EXPECT_EQ(first.clock.to_json(), "{\"orchestrator-1\":1, \"payment\":2}");
  // Simulates a lost reply. The retry must not reuse the clock values of the lost events.
  const auto again = tokenise(order, kNumber, {1, 0}, caller.send("send Tokenise"));
  EXPECT_EQ(again.token, first.token);
  EXPECT_EQ(again.clock.to_json(), "{\"orchestrator-1\":2, \"payment\":4}");
  EXPECT_NE(tokenise(order, kNumber, {2, 0}).token, first.token);
}

TEST_F(VaultTest, RetrySucceedsWhileProviderIsUnavailable) {
  const std::string order = new_order();
  const std::string token = tokenise(order).token;
  InMemoryIntents unavailable;  // It fails every call of tokenise().
  vault_ = make(unavailable);
  EXPECT_EQ(tokenise(order).token, token);
  const auto first_call = vault_->tokenise({.order_id = new_order(),
                                            .epoch = {1, 0},
                                            .card = {kNumber, 12, 2040, "Ada Lovelace"},
                                            .cvc = "987",
                                            .clock = {}},
                                           deadline());
  EXPECT_EQ(first_call.status().code(), absl::StatusCode::kFailedPrecondition);
}

TEST_F(VaultTest, ConcurrentCallsReturnSameToken) {
  for (int round = 0; round < 20; ++round) {
    const std::string order = new_order();
    std::latch start(2);
    std::string other_token;
    std::thread other([&] {
      start.arrive_and_wait();
      other_token = tokenise(order).token;
    });
    start.arrive_and_wait();
    const std::string token = tokenise(order).token;
    other.join();
    EXPECT_EQ(token, other_token);
  }
}

TEST_F(VaultTest, ValidationErrorOmitsCardNumber) {
  const auto status = vault_
                          ->tokenise({.order_id = new_order(),
                                      .epoch = {1, 0},
                                      .card = {std::string(40, '4'), 12, 2040, ""},
                                      .cvc = "123",
                                      .clock = {}},
                                     deadline())
                          .status();
  EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument);
  EXPECT_THAT(base::str(status.message()), Not(HasSubstr("444")));
}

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
  ASSERT_OK(swept);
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
  ASSERT_OK(swept);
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
  ASSERT_OK(payments.call(Phase::kAbort, 1, {call}, deadline()));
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
