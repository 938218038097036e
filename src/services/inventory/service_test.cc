#include "inventory/service.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "contracts/methods.h"
#include "ids/ids.h"
#include "rpc/client.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::inventory {
namespace {

namespace wire = contracts::inventory;

// Tests the service over a socket, as the executor calls it.
class InventoryServiceTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    auto& pool = postgres::TestDatabase::shared().pool();
    for (const char* reset :
         {"TRUNCATE inventory.stock, inventory.adjustment, inventory.participant",
          "UPDATE inventory.fencing_token SET highest = 0"}) {
      ASSERT_OK(pool.query({reset}, {}, deadline()));
    }
    const auto imported =
        pool.query({"SELECT inventory.import_stock('{emma}', '{2}')"}, {}, deadline());
    ASSERT_OK(imported);
    store_ = std::make_unique<Store>(pool, "inventory");
    server_ = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = "127.0.0.1:0"}, clock_);
    add_service(*server_, *store_, metrics_);
    const auto port = server_->start();
    ASSERT_OK(port);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "inventory",
                            .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }
  base::Deadline deadline() const { return base::Deadline::after(clock_, 10'000); }

  base::SystemClock clock_;
  base::SystemRandom random_;
  std::unique_ptr<Store> store_;
  telemetry::Registry metrics_;
  std::unique_ptr<rpc::Server> server_;
  std::unique_ptr<rpc::Client> client_;
};

TEST_F(InventoryServiceTest, ReturnsOneResultPerOrder) {
  causality::VectorClock clock;
  ASSERT_TRUE(clock.tick("executor-1.1"));
  wire::PrepareRequest prepare;
  prepare.set_fence(1);
  for (int i = 0; i < 2; ++i) {
    auto& order = *prepare.add_orders();
    order.set_order_id(ids::make_order_id(clock_, random_).value);
    order.set_clock(clock.encode());
    auto& line = *order.add_lines();
    line.set_book_id("emma");
    line.set_quantity(2);
  }
  const auto prepared = client_->call_and_wait(wire::kPrepare, prepare, {.deadline = deadline()});
  ASSERT_OK(prepared);
  ASSERT_EQ(prepared->orders_size(), 2);
  EXPECT_EQ(prepared->orders(0).state(), contracts::common::PARTICIPANT_STATE_PREPARED);
  EXPECT_EQ(prepared->orders(1).state(), contracts::common::PARTICIPANT_STATE_VOTED_NO);
  EXPECT_EQ(prepared->orders(1).reason(), "out_of_stock");
  ASSERT_EQ(prepared->orders(0).events_size(), 3);
  EXPECT_EQ(prepared->orders(0).events(1).text(), "prepared");
  EXPECT_EQ(prepared->orders(0).events(2).clock(), prepared->orders(0).clock());

  wire::FinishRequest finish;
  finish.set_fence(1);
  finish.add_orders()->set_order_id(prepare.orders(0).order_id());
  const auto committed = client_->call_and_wait(wire::kCommit, finish, {.deadline = deadline()});
  ASSERT_OK(committed);
  EXPECT_EQ(committed->orders(0).state(), contracts::common::PARTICIPANT_STATE_COMMITTED);
  const telemetry::CapturedLog log;
  const auto aborted = client_->call_and_wait(wire::kAbort, finish, {.deadline = deadline()});
  ASSERT_OK(aborted);
  EXPECT_EQ(aborted->orders(0).state(), contracts::common::PARTICIPANT_STATE_PROTOCOL_VIOLATION);
  EXPECT_THAT(log.lines_of("protocol_violation"),
              ::testing::ElementsAre(::testing::HasSubstr(
                  "order_id=" + finish.orders(0).order_id() + " method=Abort reason=")));
  EXPECT_THAT(metrics_.render(),
              ::testing::HasSubstr(
                  "bookstore_inventory_results_total{method=\"Prepare\",result=\"voted_no\"} 1"));
}

TEST_F(InventoryServiceTest, RejectsMalformedVectorClock) {
  wire::FinishRequest finish;
  finish.set_fence(1);
  auto& order = *finish.add_orders();
  order.set_order_id(ids::make_order_id(clock_, random_).value);
  order.set_clock("not a clock");
  const auto refused = client_->call_and_wait(wire::kAbort, finish, {.deadline = deadline()});
  EXPECT_EQ(refused.status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace bookstore::inventory
