// Tests of docs/protocol.md C7.
#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class VoucherClaim : public OrdersStore {
 protected:
  using PendingClaim = std::future<absl::Status>;

  void SetUp() override {
    OrdersStore::SetUp();
    if (IsSkipped()) return;
    sql("TRUNCATE orders.voucher; INSERT INTO orders.voucher "
        "(code, percentage_basis_points, uses_max) VALUES ('SINGLE', 1000, 1)");
  }
  Claim voucher_claim(const std::string& key = "") {
    Claim result = new_claim(key.empty() ? "key" + std::to_string(++keys_) : key);
    result.voucher_code = "SINGLE";
    return result;
  }
  bool is_used_up() {
    return is_voucher_used_up(store_->claim(voucher_claim(), deadline()).status());
  }
  PendingClaim start_claim(Store& store) {
    return std::async(std::launch::async, [&store, started = voucher_claim()] {
      return store.claim(started, deadline()).status();
    });
  }
  // Locks the voucher's row until unlock().
  void lock() {
    locker_.emplace(*database().pool().acquire(deadline()));
    ASSERT_OK(
        (*locker_)->run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; "
                        "SELECT FROM orders.voucher FOR UPDATE",
                        deadline()));
  }
  void unlock(const std::string& change = "") {
    ASSERT_OK((*locker_)->run(change + "; COMMIT", deadline()));
    locker_.reset();
  }
  void wait_for_blocked_claims(size_t count) {
    const base::Deadline end = deadline();
    for (;; std::this_thread::yield()) {
      const auto rows = database().pool().query(
          {"SELECT 1 FROM pg_stat_activity WHERE datname = current_database() "
           "AND wait_event_type = 'Lock'"},
          {}, end);
      ASSERT_OK(rows);
      if (rows->rows() >= count) return;
    }
  }

  std::optional<postgres::Lease> locker_;
};

// github.com/saleor/saleor/issues/544: two buyers use a single-use voucher at once. Both claims
// start before either commits, so both would succeed if the locking statement also counted.
TEST_F(VoucherClaim, OneOfTwoSimultaneousClaimsGetsTheLastUse) {
  postgres::Pool pool({database().conninfo(), 2}, clock_);
  Store first_store(pool), second_store(pool);
  lock();
  PendingClaim first = start_claim(first_store), second = start_claim(second_store);
  wait_for_blocked_claims(2);
  unlock();
  const absl::Status a = first.get(), b = second.get();
  EXPECT_TRUE((a.ok() && is_voucher_used_up(b)) || (b.ok() && is_voucher_used_up(a)))
      << a << ", " << b;
  EXPECT_EQ(pool.query({"SELECT 1 FROM orders.orders"}, {}, deadline())->rows(), 1u);
  EXPECT_EQ(pool.query({"SELECT 1 FROM orders.idempotency_key"}, {}, deadline())->rows(), 1u);
}

TEST_F(VoucherClaim, OnlyAnOrderThatEndedUnsoldFreesItsUse) {
  const LeasedOrder holder = claim(voucher_claim());
  write(outcome(holder, State::kSubmitting));
  for (const std::string state :
       {"received", "in_review", "submitting", "accepted", "executing", "needs_attention",
        "completed", "rejected", "failed", "canceled"}) {
    sql("UPDATE orders.orders SET state = CASE order_id WHEN '" + holder.order_id.value +
        "' THEN '" + state +
        "' ELSE 'rejected' END, review_until = now(), acknowledged = true, completed_transaction "
        "= " +
        (state == "completed" ? "1" : "NULL"));
    EXPECT_EQ(is_used_up(), state != "rejected" && state != "failed" && state != "canceled")
        << state;
  }
}

TEST_F(VoucherClaim, VoucherThatEndsWhileTheClaimWaitsIsRejected) {
  for (const char* change : {"UPDATE orders.voucher SET expires_at = clock_timestamp()",
                             "UPDATE orders.voucher SET expires_at = NULL, disabled = true",
                             "DELETE FROM orders.voucher"}) {
    lock();
    PendingClaim pending = start_claim(*store_);
    wait_for_blocked_claims(1);
    unlock(change);
    EXPECT_TRUE(is_voucher_used_up(pending.get())) << change;
  }
}

TEST_F(VoucherClaim, SupersededOrderPassesItsUseToItsSuccessor) {
  const LeasedOrder old = claim(voucher_claim("key"));
  expire_leases();
  Claim successor = voucher_claim("key");
  successor.replaces = {old.order_id, old.attempt, /*received=*/true};
  claim(successor);
  EXPECT_EQ(read(old.order_id).reason, kReasonSuperseded);
  EXPECT_TRUE(is_used_up());
}

TEST_F(VoucherClaim, KeyTransferWithoutAUseChangesNothing) {
  claim(voucher_claim());
  const LeasedOrder old = claim(new_claim("key"));
  expire_leases();
  Claim successor = voucher_claim("key");
  successor.replaces = {old.order_id, old.attempt, /*received=*/true};
  EXPECT_TRUE(is_voucher_used_up(store_->claim(successor, deadline()).status()));
  ASSERT_TRUE(write(outcome(old, State::kRejected, "card_declined"))) << "it was superseded";
  successor.replaces->received = false;
  EXPECT_TRUE(is_voucher_used_up(store_->claim(successor, deadline()).status()));
  EXPECT_EQ(find(successor)->order_id, old.order_id);
}

TEST_F(VoucherClaim, UsedKeyIsReportedBeforeUsedUpVoucher) {
  claim(voucher_claim("key"));
  EXPECT_TRUE(absl::IsAlreadyExists(store_->claim(voucher_claim("key"), deadline()).status()));
}

TEST_F(VoucherClaim, LockedVoucherDoesNotBlockClaimsWithoutALimit) {
  postgres::Pool pool({database().conninfo(), 2}, clock_);
  Store store(pool);
  lock();
  std::vector<PendingClaim> waiting;
  waiting.reserve(8);
  for (int i = 0; i < 8; ++i) waiting.push_back(start_claim(store));
  wait_for_blocked_claims(1);
  Claim unlimited = voucher_claim();
  unlimited.voucher_unlimited = true;
  EXPECT_OK(store.claim(new_claim("plain"), deadline()));
  EXPECT_OK(store.claim(unlimited, deadline()));
  unlock();
  for (PendingClaim& pending : waiting) EXPECT_TRUE(is_voucher_used_up(pending.get()));
}

TEST_F(VoucherClaim, CountReadsOnlyTheUsesOfItsVoucher) {
  postgres::Pool pool({database().conninfo(), 1}, clock_);
  store_.emplace(pool);
  write(outcome(claim(voucher_claim()), State::kRejected, "card_declined"));
  sql("INSERT INTO orders.orders SELECT c.* FROM orders.orders o, generate_series(1, 600) i, "
      "jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0')) || CASE WHEN i % 2 = 0 THEN '{}' "
      "ELSE jsonb_build_object('state', 'accepted', 'voucher_code', 'ANOTHER') END) c");
  const int64_t before = postgres::rows_read(pool);
  claim(voucher_claim());
  EXPECT_LT(postgres::rows_read(pool) - before, 100);
  store_.reset();
}

}  // namespace
}  // namespace bookstore::orders
