#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/random.h"
#include "ids/ids.h"
#include "inventory/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::inventory {

// A row of inventory.stock, in copies of one book. `held` copies are reserved by prepared orders,
// and `available` (the column `free`) copies can still be ordered.
struct StockRow {
  int64_t initial, held, sold, available;
  friend bool operator==(const StockRow&, const StockRow&) = default;
};

// Test fixture that provides a Store on a real PostgreSQL database and empties the inventory tables
// before each test. Skips the test if no database is available.
class InventoryFixture : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    pool_ =
        std::make_unique<postgres::Pool>(postgres::PoolOptions{database().conninfo(), 8}, clock_);
    store_ = std::make_unique<Store>(*pool_, "inventory");
    sql({"TRUNCATE inventory.stock, inventory.adjustment, inventory.participant"});
    sql({"UPDATE inventory.fencing_token SET highest = 0, cluster_id = ''"});
  }
  static postgres::TestDatabase& database() { return postgres::TestDatabase::shared(); }

  base::Deadline deadline() const { return base::Deadline::after(clock_, 20'000); }
  postgres::Result sql(postgres::Statement statement, std::vector<postgres::Param> params = {}) {
    auto result = pool_->query(statement, std::move(params), deadline());
    EXPECT_OK(result);
    return *std::move(result);
  }
  // Imports stock counts and returns the number of books whose stock was adjusted.
  int64_t import(const std::vector<std::string>& books, const std::vector<int64_t>& quantities) {
    return sql({"SELECT count(*) AS n FROM inventory.import_stock($1, $2)"}, {books, quantities})
        .row_or_die()
        .int64("n");
  }
  StockRow stock(const std::string& book) {
    const auto result =
        sql({"SELECT initial, held, sold, free FROM inventory.stock WHERE book_id = $1"}, {book});
    return {result.row_or_die().int64("initial"), result.row_or_die().int64("held"),
            result.row_or_die().int64("sold"), result.row_or_die().int64("free")};
  }
  std::string new_order() { return ids::make_order_id(clock_, random_).value; }

  // This and send_one() run Prepare, Commit or Abort with the fencing token `fence` (the leader's
  // Raft term). They fail the test on an error status.
  std::vector<OrderResult> send_batch(Phase phase, uint64_t fence,
                                      const std::vector<OrderCall>& orders) {
    auto results = store_->call(phase, fence, orders, deadline());
    EXPECT_OK(results);
    return results.ok() ? *std::move(results) : std::vector<OrderResult>(orders.size());
  }
  ResultCode send_one(Phase phase, uint64_t fence, const std::string& order,
                      std::vector<Line> lines = {{"emma", 1}}) {
    return send_batch(phase, fence, {{order, std::move(lines), {}}})[0].code;
  }

  base::SystemClock clock_;
  base::SeededRandom random_{20261122};
  std::unique_ptr<postgres::Pool> pool_;
  std::unique_ptr<Store> store_;
};

}  // namespace bookstore::inventory
