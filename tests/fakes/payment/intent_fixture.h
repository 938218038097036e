#pragma once

#include <memory>
#include <string>

#include "money/money.h"
#include "payment/intents/authoriser.h"
#include "payment/intents/intent_sweeper.h"
#include "tests/fakes/payment/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {

// Test fixture with the payment service's classes. The test plays the
// orchestrator and the executor, and runs the sweeper by hand. Call start() first.
class IntentFixture : public PaymentFixture {
 protected:
  static constexpr base::DurationMs kNeverMs = 3'600'000;
  inline static const money::Money kAmount{"EUR", 2599};

  void TearDown() override {
    stop();
    if (pool_) sql({"DELETE FROM orders.orders"});
  }

  // Starts or restarts the service with `provider`. It and `check` must outlive stop().
  void start(Provider& provider, LedgerCheck* check = nullptr) {
    stop();
    provider_ = &provider;
    Provider& sandbox = provider.name() == sandbox_->name() ? provider : *sandbox_;
    settlements_ = std::make_unique<IntentSettlements>(provider, sandbox, clock_, random_);
    vault_ = std::make_unique<Vault>(*pool_, provider, random_, "payment");
    authoriser_ = std::make_unique<Authoriser>(*pool_, provider, check);
    restart_payments({.pending_after_ms = 15'000, .ledger_check = check});
    sweeper_ = std::make_unique<IntentSweeper>(
        *pool_, *settlements_,
        IntentSweeper::Config{.interval_ms = kNeverMs, .wait_ms = 15'000, .ledger_check = check});
  }
  void restart_payments(const Payments::Config& config) {
    payments_.reset();
    payments_ = std::make_unique<Payments>(*pool_, *settlements_, config);
  }
  void stop() {
    sweeper_.reset();
    payments_.reset();
  }

  // Stores an order that awaits its payment, and registers its payment method or card number.
  AuthoriseCall place(const std::string& payment_method = "pm_card_visa") {
    const std::string order = new_order();
    sql({"INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
         "tax_included, tax_country, delivery_days_min, delivery_days_max,"
         " key_hash, fingerprint, customer_name, customer_email, customer_key, billing_address,"
         " shipping_class, currency, total_minor, response_body, submit_bytes, accept_before,"
         " review_until, pay_until, payment_due_at) "
         "SELECT $1::text, 'awaiting_payment', 1, 1, now(), true, 'DE', 0, 0, hash, hash, 'Ada',"
         " 'ada@example.org', '', '{a,b,c,d,e,f}', 'standard', 'EUR', 2599, '', '', now(), now(),"
         " now(), now() FROM sha256($1::text::bytea) AS hash"},
        {order});
    if (!payment_method.starts_with("pm_"))
      return {order, vault_card(order, payment_method), kAmount};
    const auto reply = vault_->register_payment_method(
        {order, {1, 0}, payment_method, std::string(selling::name_of(provider_->name())), {}},
        deadline());
    EXPECT_OK(reply);
    return {order, reply.ok() ? reply->stored.token : "", kAmount};
  }
  // Like place(), and the amount is then held.
  AuthoriseCall place_held(const std::string& payment_method = "pm_card_visa") {
    AuthoriseCall order = place(payment_method);
    EXPECT_EQ(authorise(order).status, AuthorisationStatus::kAuthorised);
    return order;
  }
  void set_order_state(const AuthoriseCall& order, const std::string& state) {
    sql({"UPDATE orders.orders SET state = $2::text, updated_at = now(),"
         " completed_transaction = CASE WHEN $2::text = 'completed' THEN 0 END WHERE order_id = "
         "$1"},
        {order.order_id, state});
  }

  Authorisation authorise(const AuthoriseCall& order, const Authoriser::Options& options = {}) {
    const auto reply = authoriser_->authorise(order, options, deadline());
    EXPECT_OK(reply);
    return reply.value_or(Authorisation{});
  }
  OrderResult call(Phase phase, const AuthoriseCall& order) {
    const auto results =
        payments_->call(phase, 1, {{order.order_id, order.token, order.amount, {}}}, deadline());
    EXPECT_OK(results);
    return results.ok() ? results->front() : OrderResult{};
  }
  // Ends every back-off and sweeps.
  void sweep() {
    sql({"UPDATE payment.participant SET sweep_after = NULL WHERE sweep_after IS NOT NULL"});
    EXPECT_EQ(sweeper_->sweep(deadline()), absl::OkStatus());
  }

  std::string row_state(const AuthoriseCall& order) { return row_column(order, "state"); }
  std::string intent_id(const AuthoriseCall& order) { return row_column(order, "intent_id"); }
  std::string row_column(const AuthoriseCall& order, std::string_view column) {
    const auto rows =
        sql({"SELECT * FROM payment.participant WHERE order_id = $1"}, {order.order_id});
    return rows.empty() ? "" : rows.row_or_die().maybe_text(column).value_or("");
  }
  // Returns the order's ledger entries, such as "authorise approved, capture unknown".
  std::string ledger_of(const AuthoriseCall& order) {
    return sql({"SELECT coalesce(string_agg(step || ' ' || outcome, ', ' ORDER BY step), '') AS "
                "all "
                "FROM payment.ledger WHERE order_id = $1"},
               {order.order_id})
        .row_or_die()
        .text("all");
  }

  // Returns the order's operations at the sandbox, such as "authorise approved; capture approved".
  std::string provider_ledger(const auto& order) {
    return sql({"SELECT coalesce(string_agg(kind || ' ' || outcome, '; ' ORDER BY key), '') AS all "
                "FROM sandbox.published_ledger WHERE starts_with(key, $1)"},
               {std::string(order.order_id)})
        .row_or_die()
        .text("all");
  }

  Provider* provider_ = nullptr;
  std::unique_ptr<IntentSettlements> settlements_;
  std::unique_ptr<Vault> vault_;
  std::unique_ptr<Authoriser> authoriser_;
  std::unique_ptr<Payments> payments_;
  std::unique_ptr<IntentSweeper> sweeper_;
};

}  // namespace bookstore::payment
