#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "base/random.h"
#include "orders/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {

using postgres::TestDatabase;

// Fixture for orders::Store tests: empties the orders table and provides helpers that create orders
// in a given state.
class OrdersStore : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    store_.emplace(database().pool());
    sql("TRUNCATE orders.orders CASCADE");
  }
  static TestDatabase& database() { return TestDatabase::shared(); }
  static base::Deadline deadline() { return database().deadline(); }
  static void sql(const std::string& text) {
    auto lease = database().pool().acquire(deadline());
    ASSERT_OK(lease);
    const absl::Status status = (*lease)->run(text, deadline());
    ASSERT_OK(status);
  }
  // Simulates the passage of time by moving every lease (an order's time-limited reservation for
  // one orchestrator) back by the SQL interval `by`.
  static void expire_leases(const std::string& by = "1 minute") {
    sql("UPDATE orders.orders SET lease_until = lease_until - interval '" + by + "'");
  }

  // Returns a claim: the request that creates an order and acquires its idempotency key. `key_name`
  // has at most 32 bytes.
  Claim new_claim(const std::string& key_name = "key") {
    Claim claim;
    claim.order_id = ids::make_order_id(clock_, random_);
    claim.key_hash = key_name + std::string(32 - key_name.size(), '.');
    claim.fingerprint = std::string(32, 'f');
    claim.customer_key = std::string(32, 'c');
    claim.customer = {"Ada Lovelace", "ada@example.org"};
    claim.billing_address = {"12 St James's Square", "", "London", "", "SW1Y 4JH", "GB"};
    claim.shipping_class = ShippingClass::kExpress;
    claim.lines = {{"bk_0002", "Second, \"quoted\"", 2, 1250, "new", {.goods_minor = 2500}},
                   {"bk_0001", "First", 1, 99, "new", {.goods_minor = 99}}};
    claim.total = {"EUR", 2599};
    claim.lease_ms = 5'000;
    return claim;
  }
  LeasedOrder claim(const Claim& claim) {
    auto leased = store_->claim(claim, deadline());
    EXPECT_OK(leased);
    return leased.value_or(LeasedOrder{});
  }
  // Returns the result of the order's checks, which moves it to the state `to`.
  static Outcome outcome(const LeasedOrder& leased, State to, const std::string& reason = "") {
    Outcome outcome;
    outcome.order_id = leased.order_id;
    outcome.attempt = leased.attempt;
    outcome.to = to;
    outcome.reason = reason;
    outcome.response = {202, R"({"status":"accepted"})"};
    outcome.submit_bytes = std::string("sub\0mit", 7);
    outcome.payment_timeout_ms = 1'800'000;
    outcome.clock = std::string("\x01\x00", 2);
    return outcome;
  }
  // Stores the outcome. Returns false if its compare-and-set fails.
  // An order reaches `submitting` and `in_review` through an authorised payment.
  bool write(Outcome outcome) {
    const State to = outcome.to;
    if (to != State::kRejected) outcome.to = State::kAwaitingPayment;
    if (!store_->write_outcome(outcome, deadline()).value()) return false;
    const ReviewDecision authorised{.order_id = outcome.order_id,
                                    .to = to,
                                    .clock = outcome.clock,
                                    .lease_ms = 5'000,
                                    .submit_bytes = outcome.submit_bytes,
                                    .accept_before_ms = clock_.wall_ms() + 120'000};
    return to == outcome.to || store_->end_payment_wait(authorised, deadline()).value().has_value();
  }
  // Creates an order in the state `submitting`.
  LeasedOrder submitting() {
    LeasedOrder leased = claim(new_claim("key" + std::to_string(++keys_)));
    EXPECT_TRUE(write(outcome(leased, State::kSubmitting)));
    ++leased.attempt;
    return leased;
  }
  std::optional<KeyRecord> find(const Claim& claim) {
    const auto found = store_->find_key({claim.key_hash, claim.fingerprint}, deadline());
    EXPECT_OK(found);
    return found.value_or(std::nullopt);
  }
  Order read(const ids::OrderId& id) {
    auto order = store_->read(id, deadline());
    EXPECT_OK(order);
    return order.value_or(Order{});
  }

  base::SystemClock clock_;
  base::SeededRandom random_{11};
  std::optional<Store> store_;  // Created in SetUp(), because the database may be unavailable.
  int keys_ = 0;
};

}  // namespace bookstore::orders
