// Tests of the cleanup queue: when an order becomes due, and how claims are leased and fenced.
#include "orders/cleanup_rows.h"

#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class CleanupRows : public OrdersStore {
 protected:
  void SetUp() override {
    OrdersStore::SetUp();
    if (!IsSkipped()) sql("TRUNCATE orders.cleanup_pending");
  }
  std::vector<CleanupClaim> claim_all(base::DurationMs lease_ms = 5'000) {
    auto claims = claim_cleanup(database().pool(), 32, lease_ms, deadline());
    EXPECT_OK(claims);
    return claims.value_or(std::vector<CleanupClaim>{});
  }
  std::vector<std::string> step(const CleanupStep& step) {
    auto owned_ids = write_cleanup(database().pool(), {&step, 1}, {}, deadline());
    EXPECT_OK(owned_ids);
    return owned_ids.value_or(std::vector<std::string>{});
  }
};

TEST_F(CleanupRows, OrderIsDueOnceOutcomeIsWritten) {
  const LeasedOrder leased = claim(new_claim());
  EXPECT_TRUE(claim_all().empty()) << "nothing is durable yet";
  Outcome done = outcome(leased, State::kSubmitting);
  done.instances = {"verification=127.0.0.1:1", "fraud=127.0.0.1:2"};
  ASSERT_TRUE(write(done));
  const auto claims = claim_all();
  ASSERT_EQ(claims.size(), 1u);
  EXPECT_EQ(claims[0].order_id.value, leased.order_id.value);
  EXPECT_EQ(claims[0].checked_attempt, 1);
  EXPECT_EQ(claims[0].tries, 1);
  EXPECT_EQ(claims[0].instances, done.instances);
  EXPECT_EQ(claims[0].clock, done.clock);
  EXPECT_TRUE(claims[0].final_clock.empty());
  EXPECT_TRUE(claim_all().empty()) << "the order is already leased";
}

TEST_F(CleanupRows, RejectedOrderIsDue) {
  const LeasedOrder leased = claim(new_claim());
  ASSERT_TRUE(write(outcome(leased, State::kRejected, std::string(kReasonUnavailable))));
  EXPECT_EQ(claim_all().size(), 1u);
}

TEST_F(CleanupRows, AbandonedOrderIsDue) {
  claim(new_claim());
  expire_leases("11 minutes");
  ASSERT_EQ(*store_->reject_abandoned(10, deadline()), 1);
  const auto claims = claim_all();
  ASSERT_EQ(claims.size(), 1u);
  EXPECT_EQ(claims[0].checked_attempt, 1);
  EXPECT_TRUE(claims[0].instances.empty()) << "an empty list means all instances";
}

TEST_F(CleanupRows, NextClaimAfterLeaseExpiryGetsFinalClock) {
  submitting();
  const auto first = claim_all(/*lease_ms=*/0);
  ASSERT_EQ(first.size(), 1u);
  EXPECT_EQ(step({first[0].order_id, 1, "final", 0}).size(), 1u);
  const auto second = claim_all();
  ASSERT_EQ(second.size(), 1u);
  EXPECT_EQ(second[0].tries, 2);
  EXPECT_EQ(second[0].final_clock, "final");
  EXPECT_TRUE(step({first[0].order_id, 1, "", 0}).empty()) << "the first claim is fenced";
  EXPECT_EQ(step({first[0].order_id, 2, "", 1}).size(), 1u) << "a conflict resets the clock";
}

TEST_F(CleanupRows, FinishedOrderIsNotClaimedAgain) {
  const LeasedOrder leased = submitting();
  ASSERT_EQ(claim_all(0).size(), 1u);
  ASSERT_OK(finish_cleanup(database().pool(), {leased.order_id.value}, deadline()));
  ASSERT_OK(finish_cleanup(database().pool(), {leased.order_id.value}, deadline()));
  EXPECT_TRUE(claim_all().empty());
}

}  // namespace
}  // namespace bookstore::orders
