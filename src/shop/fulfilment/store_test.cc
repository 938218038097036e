#include "fulfilment/store.h"

#include <gtest/gtest.h>

#include <future>
#include <set>

#include "fulfilment/record.h"
#include "fulfilment/refund_sync.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fulfilment {
namespace {

// An order has 2 copies of bk_0002 at 1250 and 1 of bk_0001 at 99.
class FulfilmentStore : public orders::OrdersStore {
 protected:
  void SetUp() override {
    OrdersStore::SetUp();
    if (IsSkipped()) return;
    sql("TRUNCATE inventory.stock, inventory.adjustment; "
        "SELECT inventory.import_stock('{bk_0001,bk_0002}', '{10,10}')");
    id_ = completed_order();
  }
  static postgres::Pool& pool() { return database().pool(); }
  static std::string joined(const std::string& query) {
    const std::string all = "SELECT array_to_string(ARRAY(" + query + "), ' ') AS text";
    return pool().query({all}, {}, deadline()).value().row_or_die().text("text");
  }
  static std::string stock() { return joined("SELECT free FROM inventory.stock ORDER BY book_id"); }
  std::string changes() const {
    return joined(
        "SELECT type FROM orders.change WHERE type <> 'order.completed' AND order_id = '" +
        id_.value + "' ORDER BY version, type");
  }
  static std::string problem(const absl::StatusOr<Outcome>& outcome) {
    if (!outcome.ok()) return outcome.status().ToString();
    return outcome->rejection ? std::string(outcome->rejection->problem) : "ok";
  }

  ids::OrderId completed_order() {
    const ids::OrderId id = submitting().order_id;
    const orders::Transition completed{id, orders::State::kCompleted, "", 1};
    EXPECT_OK(store_->project({&completed, 1}, deadline()));
    return id;
  }
  Record record() const { return read_record(pool(), id_, deadline()).value(); }
  Target current() const { return {id_, record().order.revision}; }
  Outcome refund_now(const RefundRequest& request) {
    return refund(pool(), current(), {std::to_string(++keys_), "body"}, request, deadline())
        .value();
  }
  std::string ship_now() {
    return ship(pool(), current(), {std::to_string(++keys_), "body"}, {}, deadline()).value().id;
  }
  static std::string on_hand() {
    return joined("SELECT on_hand FROM inventory.stock ORDER BY book_id");
  }
  Record apply(const ProviderState& state) {
    return apply_provider_state(pool(), record(), state, deadline()).value();
  }
  Record report(RefundStatus status) {
    return apply({{{record().refunds.at(0).attempts.back().id, status, "expired_card"}}});
  }
  // Also checks that the database computes the same balance.
  Balance decide_dispute(DisputeStatus status, int64_t amount_minor, const char* id = "dp") {
    Balance balance = balance_of(apply({.disputes = {{id, status, "", amount_minor}}}));
    EXPECT_EQ(joined("SELECT orders.refundable_minor('" + id_.value + "')"),
              std::to_string(balance.refundable.gross_minor));
    return balance;
  }
  static int64_t failed_refunds() { return read_refund_summary(pool(), deadline())->failed; }
  static std::vector<SyncLease> lease(base::DurationMs lease_ms = 60'000) {
    return lease_due_syncs(pool(), 10, lease_ms, deadline()).value();
  }

  ids::OrderId id_;
};

TEST_F(FulfilmentStore, RecordsAreReadInTheRequestedOrderInAnyState) {
  const ids::OrderId ids[] = {submitting().order_id, {"ord_missing"}, id_};
  const auto records = read_records(pool(), ids, deadline()).value().readable;
  ASSERT_EQ(records.size(), 2);
  EXPECT_EQ(records[0].order.state, orders::State::kSubmitting);
  EXPECT_EQ(records[1].order.lines, read(id_).lines);
  EXPECT_EQ(records[1].destination.name, "Ada Lovelace");
  EXPECT_EQ(problem(cancel_by_buyer(pool(), ids[0], deadline())), "order_not_completed");
  EXPECT_EQ(problem(cancel_by_buyer(pool(), ids[1], deadline())), "no_such_order");
}

// saleor/apps#2446.
TEST_F(FulfilmentStore, EachKeyMakesOneRefundAndIsCheckedBeforeTheVersion) {
  const Target seen = current();
  const RefundRequest request{.amount_minor = 500};
  const Outcome first = refund(pool(), seen, {"key", "body"}, request, deadline()).value();
  const Outcome repeat = refund(pool(), seen, {"key", "body"}, request, deadline()).value();
  EXPECT_EQ(repeat.id, first.id);
  EXPECT_EQ(repeat.record.order.revision, seen.version + 1);
  EXPECT_EQ(problem(refund(pool(), current(), {"key", "other"}, request, deadline())),
            "key_reused");
  EXPECT_EQ(balance_of(refund_now(request).record).refunded.gross_minor, 1000);
}

TEST_F(FulfilmentStore, OfTwoOperatorsWithOneVersionOneSucceeds) {
  const Target seen = current();
  const auto run = [&](const char* key) {
    return problem(refund(pool(), seen, {key, "body"}, {.amount_minor = 500}, deadline()));
  };
  auto other = std::async(std::launch::async, run, "a");
  const std::string own = run("b");
  EXPECT_EQ((std::set{own, other.get()}), (std::set<std::string>{"ok", "stale_version"}));
  EXPECT_EQ(record().refunds.size(), 1);
}

TEST_F(FulfilmentStore, OfCancellationAndShipmentExactlyOneWins) {
  for (int run = 0; run < 20; ++run) {
    id_ = completed_order();
    const Target seen = current();
    auto canceled = std::async(std::launch::async,
                               [&] { return problem(cancel_by_buyer(pool(), id_, deadline())); });
    const bool shipped = problem(ship(pool(), seen, {"key", "body"}, {}, deadline())) == "ok";
    EXPECT_EQ(canceled.get(), shipped ? "too_late_to_cancel" : "ok");
    const Record after = record();
    EXPECT_EQ(after.shipments.size() + after.refunds.size(), 1);
    EXPECT_EQ(after.order.fulfilment, shipped ? "shipped" : "canceled");
  }
}

TEST_F(FulfilmentStore, RepeatedCancellationRefundsAndRestocksOnce) {
  const base::WallMs completed_at_ms = record().order.updated_at_ms;
  for (int i = 0; i < 2; ++i) EXPECT_EQ(problem(cancel_by_buyer(pool(), id_, deadline())), "ok");
  EXPECT_EQ(balance_of(record()).refunded.gross_minor, 2599);
  EXPECT_EQ(record().order.updated_at_ms, completed_at_ms);
  EXPECT_EQ(stock(), "11 12");
  EXPECT_EQ(joined("SELECT name FROM inventory.published_audit"), "");
  EXPECT_EQ(changes(), "order.canceled_after_payment refund.created");
}

TEST_F(FulfilmentStore, CancellationWithNothingLeftToRefundRecordsTheChangeForItsMail) {
  refund_now({.amount_minor = 2599});
  EXPECT_EQ(problem(cancel_by_buyer(pool(), id_, deadline())), "ok");
  EXPECT_EQ(changes(), "refund.created order.canceled_after_payment refund.created");
}

TEST_F(FulfilmentStore, CancellationFreesTheVoucher) {
  sql("UPDATE orders.orders SET voucher_code = 'SPRING' WHERE order_id = '" + id_.value + "'");
  EXPECT_EQ(joined("TABLE orders.voucher_use"), "SPRING");
  ASSERT_EQ(problem(cancel_by_buyer(pool(), id_, deadline())), "ok");
  EXPECT_EQ(joined("TABLE orders.voucher_use"), "");
}

TEST_F(FulfilmentStore, CountIsAdjustedOnlyForLaterReturns) {
  ship_now();
  const std::string before = joined("SELECT now()");
  refund_now({.all = true, .restock = true});
  sql("SELECT inventory.import_stock('{bk_0002}', '{5}', '" + before + "'); " +
      "SELECT inventory.import_stock('{bk_0001}', '{5}')");
  EXPECT_EQ(on_hand(), "5 7");
  EXPECT_EQ(joined("SELECT name FROM inventory.published_audit"), "");
}

TEST_F(FulfilmentStore, ParcelThatWasNeverSentAddsNothingToALaterCount) {
  const std::string shipment_id = ship_now();
  EXPECT_EQ(on_hand(), "9 8");
  sql("SELECT inventory.import_stock('{bk_0001}', '{5}')");
  for (const char* expected : {"ok", "action_refused"})
    EXPECT_EQ(problem(void_shipment(pool(), current(), shipment_id, kNeverSent, deadline())),
              expected);
  EXPECT_EQ(on_hand(), "5 10");
  EXPECT_EQ(record().order.fulfilment, "unshipped");
  EXPECT_EQ(problem(cancel_by_buyer(pool(), id_, deadline())), "too_late_to_cancel");
}

TEST_F(FulfilmentStore, LostCopiesAreNeverRestocked) {
  const std::string shipment_id = ship_now();
  ASSERT_EQ(problem(void_shipment(pool(), current(), shipment_id, kParcelLost, deadline())), "ok");
  refund_now({.all = true, .restock = true});
  EXPECT_EQ(on_hand(), "9 8");
}

// woocommerce/woocommerce-gateway-stripe#2724.
TEST_F(FulfilmentStore, StatusThatArrivesTwiceIsRecordedOnce) {
  const Record before = refund_now({.all = true}).record;
  const ProviderState state{{{before.refunds[0].attempts[0].id, RefundStatus::kSucceeded}}};
  apply(state);
  EXPECT_TRUE(absl::IsAborted(apply_provider_state(pool(), before, state, deadline()).status()));
  EXPECT_EQ(apply(state).order.revision, before.order.revision + 1);
  EXPECT_EQ(changes(), "refund.created refund.succeeded");
}

// woocommerce/woocommerce-gateway-stripe#4405.
TEST_F(FulfilmentStore, LateFailureIsStillOwedAndItsRetryDoesNotRestock) {
  const std::string id = refund_now({.all = true, .restock = true}).id;
  report(RefundStatus::kSucceeded);
  EXPECT_EQ(report(RefundStatus::kFailed).refunds[0].failure, "expired_card");
  EXPECT_EQ(read_refund_summary(pool(), deadline())->failed, 1);
  const Refund retried = act_on_refund(pool(), current(), id, {}, deadline())->record.refunds.at(0);
  EXPECT_EQ(retried.status, RefundStatus::kRequested);
  EXPECT_NE(retried.attempts.at(1).id, retried.attempts[0].id);
  EXPECT_EQ(stock(), "11 12");
  EXPECT_EQ(changes(), "refund.created refund.succeeded refund.failed");
}

TEST_F(FulfilmentStore, BookingBeyondWhatIsRefundableReducesTheBlockedRefund) {
  refund_now({.all = true});
  apply({.unmatched = {{"re_1", 599}}});
  const Record after = refund_now({.amount_minor = 599, .provider_refund_id = "re_1"}).record;
  ASSERT_EQ(after.refunds.size(), 2);
  EXPECT_EQ(after.refunds[0].attempts.at(0).amount_minor, 2599);
  EXPECT_EQ(after.refunds[0].attempts.at(1).amount_minor, 2000);
  EXPECT_EQ(after.refunds[1].attempts.at(0).assigned_refund_id, "re_1");
  EXPECT_EQ(balance_of(after).refunded.gross_minor, 2599);
  EXPECT_EQ(balance_of(after).refundable, selling::Part());
  EXPECT_TRUE(after.unmatched_refunds.empty());
}

TEST_F(FulfilmentStore, AssignmentOfALargerRefundLeavesNothingOwed) {
  const std::string id = refund_now({.amount_minor = 400}).id;
  report(RefundStatus::kFailed);
  apply({.unmatched = {{"re_1", 599}}});
  const RefundAction assign{RefundAction::Kind::kAssign, "re_1"};
  ASSERT_EQ(problem(act_on_refund(pool(), current(), id, assign, deadline())), "ok");
  EXPECT_EQ(record().refunds.at(1).attempts.at(0).amount_minor, 599);
  EXPECT_EQ(balance_of(record()).refundable.gross_minor, 2000);
  EXPECT_TRUE(record().unmatched_refunds.empty());
  EXPECT_EQ(failed_refunds(), 0);
}

TEST_F(FulfilmentStore, PaymentOutsideIsNotOwedAgainIfABookingThatReplacedItFails) {
  for (const int64_t outside_minor : {2000, 2599}) {
    id_ = completed_order();
    const std::string id = refund_now({.amount_minor = outside_minor}).id;
    report(RefundStatus::kFailed);
    ASSERT_OK(act_on_refund(pool(), current(), id, {RefundAction::Kind::kPaidOutside}, deadline()));
    apply({.unmatched = {{"re_1", 2599}}});
    const Record booked = refund_now({.amount_minor = 2599, .provider_refund_id = "re_1"}).record;
    const Record after = apply({{{booked.refunds.at(1).attempts.at(0).id, RefundStatus::kFailed}}});
    std::map<RefundStatus, int64_t> sums_minor;
    for (const Refund& refund : after.refunds)
      sums_minor[refund.status] += refund.amount.gross_minor;
    EXPECT_EQ(sums_minor[RefundStatus::kPaidOutside], outside_minor);
    EXPECT_EQ(sums_minor[RefundStatus::kFailed], 2599 - outside_minor);
  }
}

TEST_F(FulfilmentStore, LostDisputeSettlesAFailedRefundUntilItIsReversed) {
  refund_now({.amount_minor = 400});
  report(RefundStatus::kFailed);
  decide_dispute(DisputeStatus::kLost, 399);
  EXPECT_EQ(failed_refunds(), 1);
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 400).refundable.gross_minor, 2199);
  EXPECT_EQ(failed_refunds(), 0);
  EXPECT_EQ(changes(), "refund.created refund.failed dispute.closed dispute.opened");
  EXPECT_EQ(decide_dispute(DisputeStatus::kWon, 400).refundable.gross_minor, 2199);
  EXPECT_EQ(failed_refunds(), 1);
}

TEST_F(FulfilmentStore, RefundAfterALostDisputeIsSettledOnlyByALaterOne) {
  decide_dispute(DisputeStatus::kLost, 400);
  refund_now({.amount_minor = 400});
  report(RefundStatus::kFailed);
  EXPECT_EQ(failed_refunds(), 1);
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 400, "second").refundable.gross_minor, 1799);
  EXPECT_EQ(failed_refunds(), 0);
}

// The previous version's services run between a migration and the new privileges.
TEST_F(FulfilmentStore, BalanceIsStoredWithoutPrivilegesOnItsTables) {
  sql(R"(
    CREATE ROLE previous_version;
    GRANT USAGE ON SCHEMA orders TO previous_version;
    GRANT SELECT, UPDATE ON orders.orders TO previous_version;
    SET LOCAL ROLE previous_version;
    UPDATE orders.orders SET fulfilment = 'canceled';
    RESET ROLE;
    DROP OWNED BY previous_version;
    DROP ROLE previous_version)");
  EXPECT_EQ(joined("SELECT order_id FROM orders.refund_due"), id_.value);
}

// The next three tests write rows as earlier versions did.
TEST_F(FulfilmentStore, RefundPaidOutsideBeforeALostDisputeCountsBesideIt) {
  refund_now({.amount_minor = 400});
  sql("UPDATE orders.refund SET status = 'paid_outside'");
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 400).refundable.gross_minor, 1799);
  decide_dispute(DisputeStatus::kWon, 400);
  EXPECT_EQ(failed_refunds(), 0);
}

TEST_F(FulfilmentStore, RefundMarkedAsPaidOutsideForALostDisputeCountsOnce) {
  refund_now({.amount_minor = 400});
  decide_dispute(DisputeStatus::kLost, 400);
  sql("UPDATE orders.refund SET status = 'paid_outside'");
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 400).refundable.gross_minor, 2199);
  EXPECT_EQ(decide_dispute(DisputeStatus::kWon, 400).refundable.gross_minor, 2199);
  EXPECT_EQ(failed_refunds(), 1);
}

TEST_F(FulfilmentStore, MoneyForCopiesThatWereRefundedWithoutItIsDue) {
  const auto is_due = [&] { return joined("SELECT EXISTS (TABLE orders.refund_due)"); };
  refund_now({.lines = {{"bk_0002", 1}}});
  EXPECT_EQ(is_due(), "f");
  sql("UPDATE orders.refund SET amount_minor = 0, status = 'succeeded';"
      "UPDATE orders.refund_part SET goods_minor = 0, goods_tax_minor = 0");
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 2599).lines[0].due_minor, 0);
  EXPECT_EQ(is_due(), "f");
  EXPECT_EQ(decide_dispute(DisputeStatus::kLost, 99).lines[0].due_minor, 1250);
  EXPECT_EQ(is_due(), "t");
  refund_now({.amount_minor = 1250, .book_id = "bk_0002"});
  EXPECT_EQ(is_due(), "f");
}

TEST_F(FulfilmentStore, WithdrawalNeedsAShipmentAndIsClosedByRefundingIt) {
  EXPECT_EQ(problem(declare_withdrawal(pool(), id_, "", deadline())), "action_refused");
  ASSERT_EQ(problem(ship(pool(), current(), {"key", "body"}, {}, deadline())), "ok");
  for (const char* note : {"first", "first", "second"})
    EXPECT_EQ(problem(declare_withdrawal(pool(), id_, note, deadline())), "ok");
  EXPECT_EQ(record().withdrawals.size(), 2);
  EXPECT_TRUE(refund_now({.amount_minor = 1}).record.has_open_withdrawal());
  EXPECT_TRUE(refund_now({.lines = {{"bk_0001", 1}}}).record.has_open_withdrawal());
  EXPECT_EQ(declare_withdrawal(pool(), id_, "second", deadline())->record.withdrawals.size(), 3);
  EXPECT_FALSE(refund_now({.all = true}).record.has_open_withdrawal());
  EXPECT_EQ(problem(close_withdrawal(pool(), current(), deadline())), "action_refused");
  EXPECT_EQ(problem(declare_withdrawal(pool(), id_, "", deadline())), "action_refused");
}

TEST_F(FulfilmentStore, ClosedWithdrawalCanBeRepeatedUpToTheLimit) {
  ship_now();
  for (size_t i = 0; i < kWithdrawalsMax; ++i) {
    ASSERT_EQ(problem(declare_withdrawal(pool(), id_, "", deadline())), "ok");
    ASSERT_EQ(problem(close_withdrawal(pool(), current(), deadline())), "ok");
  }
  EXPECT_EQ(problem(declare_withdrawal(pool(), id_, "", deadline())), "action_refused");
}

TEST_F(FulfilmentStore, SyncRequestedDuringALeaseIsDueAfterItsRelease) {
  refund_now({.amount_minor = 1});
  const SyncLease first = lease().at(0);
  refund_now({.amount_minor = 1});
  EXPECT_TRUE(lease().empty());
  ASSERT_OK(release_sync(pool(), first, std::nullopt, deadline()));
  ASSERT_OK(release_sync(pool(), lease().at(0), std::nullopt, deadline()));
  EXPECT_FALSE(read_refund_summary(pool(), deadline())->next_sync_ms);
}

TEST_F(FulfilmentStore, ExpiredLeaseCannotEndTheSyncOfItsSuccessor) {
  refund_now({.amount_minor = 1});
  const SyncLease expired = lease(0).at(0);
  ASSERT_EQ(lease().size(), 1);
  ASSERT_OK(release_sync(pool(), expired, std::nullopt, deadline()));
  EXPECT_GT(read_refund_summary(pool(), deadline())->next_sync_ms, 0);
}

}  // namespace
}  // namespace bookstore::fulfilment
