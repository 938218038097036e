// Connections cache query plans. A plan made while the tables are nearly empty may use a sequential
// scan and keep doing so at 100,000 orders. This test checks that the statements avoid that.
#include <gtest/gtest.h>

#include "orders/clean_up_rows.h"
#include "tests/fakes/orders/store_fixture.h"

namespace bookstore::orders {
namespace {

class OrdersPlans : public OrdersStore {
 protected:
  // Runs every write in the life of a successful order.
  void live(const std::string& key) {
    const auto held = store_->claim(new_claim(key), deadline());
    ASSERT_TRUE(held.ok()) << held.status();
    ASSERT_TRUE(write(outcome(*held, State::kSubmitting)));
    ASSERT_TRUE(store_->take_over_lapsed(10, 1'000, 1, deadline()).ok());
    const std::vector<Transition> end = {{held->order_id, State::kCompleted, "", 9}};
    ASSERT_TRUE(store_->project(end, deadline()).ok());
    const auto claimed = claim_clean_up(one_, 10, 1'000, deadline());
    ASSERT_TRUE(claimed.ok() && !claimed->empty()) << claimed.status();
    for (const CleanUpClaim& claim : *claimed) {
      const std::vector<CleanUpStep> steps = {{claim.order_id, claim.tries, "clock", 0}};
      ASSERT_TRUE(write_clean_up(one_, steps, {}, deadline()).ok());
      ASSERT_TRUE(finish_clean_up(one_, {claim.order_id.value}, deadline()).ok());
    }
  }

  postgres::Pool one_{{database().conninfo(), 1}, clock_};
};

TEST_F(OrdersPlans, CachedPlansDoNotScanLargeTables) {
  store_.emplace(one_);
  live("first");
  // Add thousands of copies, half of them in flight.
  sql("INSERT INTO orders.orders SELECT (jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0'), 'lease_until', now() + interval '50 seconds', "
      "'state', CASE WHEN i % 2 = 0 THEN 'submitting' ELSE 'completed' END))).* "
      "FROM orders.orders o, generate_series(1, 5000) i");
  const int64_t before = postgres::rows_read(one_);
  live("second");
  EXPECT_LT(postgres::rows_read(one_) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::orders
