// Tests lease expiry after the database clock is set back by three hours.
#include "orders/cleanup_rows.h"
#include "orders/store.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class Lease : public OrdersStore {
 protected:
  static void set_clock_back() {
    sql("UPDATE orders.orders SET lease_until = lease_until + interval '3 hours'");
    sql("UPDATE orders.cleanup_pending SET "
        "cleanup_lease_until = cleanup_lease_until + interval '3 hours'");
  }
};

TEST_F(Lease, RetryRetakesOrderAfterClockIsSetBack) {
  const Claim claimed = new_claim();
  const LeasedOrder leased = claim(claimed);
  EXPECT_GT(find(claimed)->found.lease_left_ms, 0);
  EXPECT_FALSE(store_->retake(leased.order_id, 1, 5'000, deadline())->has_value());
  set_clock_back();
  EXPECT_EQ(find(claimed)->found.lease_left_ms, 0);
  EXPECT_TRUE(store_->retake(leased.order_id, 1, 5'000, deadline())->has_value());
  EXPECT_GT(find(claimed)->found.lease_left_ms, 0) << "the new lease is active";
}

TEST_F(Lease, SubmittingOrderIsTakenOverAfterClockIsSetBack) {
  const LeasedOrder swept = submitting();
  EXPECT_TRUE(store_->take_over_expired(10, 5'000, 0, deadline())->empty());
  set_clock_back();
  const auto taken = store_->take_over_expired(10, 5'000, 0, deadline());
  ASSERT_OK(taken);
  ASSERT_EQ(taken->size(), 1u);
  EXPECT_EQ(taken->front().order_id, swept.order_id);
}

// The first orchestrator's clock is an hour ahead, and its Submit may still arrive (rule F4).
TEST_F(Lease, TakeoverNeverLowersAcceptBefore) {
  const LeasedOrder order = submitting();
  const base::WallMs latest_ms = clock_.wall_ms() + 3'720'000;
  for (const base::WallMs offered_ms : {latest_ms, latest_ms - 3'600'000}) {
    expire_leases();
    const auto taken = store_->take_over_expired(1, 5'000, offered_ms, deadline());
    EXPECT_EQ(taken.value().at(0).accept_before_ms, latest_ms);
  }
  const std::vector<Transition> end = {{order.order_id, State::kCompleted, "", 9}};
  EXPECT_EQ(store_->project(end, deadline()).value().settled.at(0).accept_before_ms, latest_ms);
}

TEST_F(Lease, CleanupResumesAfterClockIsSetBack) {
  sql("TRUNCATE orders.cleanup_pending");
  submitting();
  ASSERT_EQ(claim_cleanup(database().pool(), 32, 5'000, deadline())->size(), 1u);
  EXPECT_TRUE(claim_cleanup(database().pool(), 32, 5'000, deadline())->empty());
  set_clock_back();
  EXPECT_EQ(claim_cleanup(database().pool(), 32, 5'000, deadline())->size(), 1u);
}

TEST_F(Lease, AbandonedOrderIsRejectedTenMinutesAfterClockIsSetBack) {
  const LeasedOrder leased = claim(new_claim());
  set_clock_back();
  EXPECT_EQ(*store_->reject_abandoned(10, deadline()), 0) << "the order may still be in progress";
  expire_leases("10 minutes");
  EXPECT_EQ(*store_->reject_abandoned(10, deadline()), 1);
  EXPECT_EQ(read(leased.order_id).reason, "abandoned");
}

}  // namespace
}  // namespace bookstore::orders
