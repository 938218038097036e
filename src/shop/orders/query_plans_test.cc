// Connections cache query plans. A plan made while the tables are nearly empty may use a sequential
// scan and keep doing so at 100,000 orders. This test checks that the statements avoid that.
#include <gtest/gtest.h>

#include "orders/cleanup_rows.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class OrdersPlans : public OrdersStore {
 protected:
  // Runs every write in the life of a successful order.
  void run_order_lifecycle(const std::string& key) {
    const auto leased = store_->claim(new_claim(key), deadline());
    ASSERT_OK(leased);
    ASSERT_TRUE(write(outcome(*leased, State::kSubmitting)));
    ASSERT_OK(store_->take_over_expired(10, 1'000, 1, deadline()));
    const std::vector<Transition> end = {{leased->order_id, State::kCompleted, "", 9}};
    ASSERT_OK(store_->project(end, deadline()));
    const auto claimed = claim_cleanup(single_connection_pool_, 10, 1'000, deadline());
    ASSERT_TRUE(claimed.ok() && !claimed->empty()) << claimed.status();
    for (const CleanupClaim& claim : *claimed) {
      const std::vector<CleanupStep> steps = {{claim.order_id, claim.tries, "clock", 0}};
      ASSERT_OK(write_cleanup(single_connection_pool_, steps, {}, deadline()));
      ASSERT_OK(finish_cleanup(single_connection_pool_, {claim.order_id.value}, deadline()));
    }
  }

  postgres::Pool single_connection_pool_{{database().conninfo(), 1}, clock_};
};

TEST_F(OrdersPlans, CachedPlansDoNotScanLargeTables) {
  store_.emplace(single_connection_pool_);
  run_order_lifecycle("first");
  // Add thousands of copies, half of them in flight.
  sql("INSERT INTO orders.orders SELECT c.* FROM orders.orders o, generate_series(1, 5000) i, "
      "jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0'), 'lease_until', now() + interval '50 seconds', "
      "'submit_bytes', '', 'state', CASE WHEN i % 2 = 0 THEN 'submitting' ELSE 'completed' END)) "
      "c");
  const int64_t before = postgres::rows_read(single_connection_pool_);
  run_order_lifecycle("second");
  EXPECT_LT(postgres::rows_read(single_connection_pool_) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::orders
