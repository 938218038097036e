#include "orders/routes/retention_worker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "configuration/option_table.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using order_routes::read_retention_options;
using order_routes::RetentionOptions;
using order_routes::RetentionWorker;

// A clock that a test can shift, so that the database clock appears to jump or to be wrong.
class ShiftedClock final : public base::Clock {
 public:
  base::WallMs wall_ms() const override { return system_.wall_ms() + wall_shift_ms; }
  base::SteadyMs steady_ms() const override { return system_.steady_ms() + shift_ms; }

  std::atomic<base::DurationMs> shift_ms = 0, wall_shift_ms = 0;

 private:
  base::SystemClock system_;
};

class RetentionWorkerTest : public ApiTest {
 protected:
  ~RetentionWorkerTest() override {
    if (worker_) sql("DELETE FROM orders.retention_clock");
  }
  // Has the effect of a restart with both clocks wrong by `error`.
  void restart_with_clock_error(const std::string& error) {
    sql("UPDATE orders.retention_clock SET trusted_at = now() - interval '" + error + "'");
    start("730d");
    worker_->run_once();
  }
  void start(const std::string& personal_data_period) {
    process::Options values = configuration::options_of(configuration::kOrchestrator);
    if (!personal_data_period.empty()) values.set("retain-personal-data", personal_data_period);
    options_.periods = read_retention_options(values).periods;
    worker_.reset();
    pool_.emplace(postgres::PoolOptions{TestDatabase::shared().conninfo(), 1}, shifted_clock_);
    worker_.emplace(options_, *pool_);
  }
  void complete_old_orders(size_t count) {
    project(id_of(checkout(cart())), orders::State::kCompleted);
    sql("UPDATE orders.orders SET updated_at = now() - interval '3 years'");
    sql("INSERT INTO orders.orders SELECT (jsonb_populate_record(o, jsonb_build_object("
        "'order_id', 'ord_' || lpad(i::text, 26, '0')))).* FROM orders.orders o, "
        "generate_series(2, " +
        std::to_string(count) + ") i");
  }
  static size_t orders_with_names() {
    return sql("SELECT 1 FROM orders.orders WHERE customer_name <> ''").rows();
  }

  ShiftedClock shifted_clock_;
  RetentionOptions options_;
  std::optional<postgres::Pool> pool_;
  std::optional<RetentionWorker> worker_;
};

TEST_F(RetentionWorkerTest, BacklogIsProcessedInBatchesWithoutWaitingForTheInterval) {
  complete_old_orders(RetentionWorker::kBatchOrders + 1);
  start("730d");
  EXPECT_LT(worker_->run_once(), 1'000);
  EXPECT_EQ(orders_with_names(), 1u);
  EXPECT_EQ(worker_->run_once(), options_.interval_ms);
  EXPECT_EQ(orders_with_names(), 0u);
}

TEST_F(RetentionWorkerTest, NeverDisablesARule) {
  complete_old_orders(1);
  start("never");
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 1u);
}

TEST_F(RetentionWorkerTest, LongerPeriodStaysInEffectUntilAnotherIsConfigured) {
  complete_old_orders(1);
  for (const char* longer : {"never", "3650d"}) {
    start(longer);
    start("");
    worker_->run_once();
    EXPECT_EQ(orders_with_names(), 1u) << longer;
  }
  start("730d");
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 0u);
}

TEST_F(RetentionWorkerTest, ForwardJumpOfTheDatabaseClockPausesItForAnHour) {
  start("730d");
  worker_->run_once();
  complete_old_orders(1);
  shifted_clock_.shift_ms -= 60'000;
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 1u);
  shifted_clock_.shift_ms += 3'600'000;
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 0u);
}

TEST_F(RetentionWorkerTest, NothingIsDeletedWhileTheClocksDisagree) {
  complete_old_orders(1);
  shifted_clock_.wall_shift_ms = -600'000;
  start("730d");
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 1u);
  EXPECT_THAT(worker_->pause_reason(), testing::HasSubstr("correct the one that is wrong"));
  shifted_clock_.wall_shift_ms = 0;
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 0u);
}

TEST_F(RetentionWorkerTest, GapBetweenRunsPausesItUntilTheCurrentDateIsConfirmed) {
  complete_old_orders(2);
  sql("UPDATE orders.orders SET fulfilment = 'shipped' WHERE order_id LIKE 'ord_0000%'");
  start("730d");
  options_.confirmed_date = "2020-01-01";
  restart_with_clock_error("1100 days");
  start("730d");
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 2u);
  EXPECT_THAT(worker_->pause_reason(), testing::HasSubstr("retention-confirm-date"));

  options_.confirmed_date =
      sql("SELECT (now() AT TIME ZONE 'UTC')::date::text AS today").row_or_die().text("today");
  start("730d");
  options_.confirmed_date = "";
  start("730d");
  worker_->run_once();
  EXPECT_EQ(orders_with_names(), 1u) << "only the unshipped order keeps its address";
}

TEST_F(RetentionWorkerTest, UnshippedOrderThatWasPlacedWithAPastDateKeepsItsAddress) {
  start("730d");
  restart_with_clock_error("-3 years");
  EXPECT_NE(worker_->pause_reason(), "");
  complete_old_orders(1);
  restart_with_clock_error("0");
  EXPECT_EQ(worker_->pause_reason(), "");
  EXPECT_EQ(orders_with_names(), 1u);
}

}  // namespace
}  // namespace bookstore::orchestrator
