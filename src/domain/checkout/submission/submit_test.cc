// Tests how a checkout uses the executor's reported time and handles full disks.
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

namespace executor = contracts::executor;

class SubmitTest : public RunnerTest {
 protected:
  void set_executor_status(base::WallMs time_ms, bool disk_full) {
    set([=](FakeServices::Handlers& handlers) {
      handlers.status = [=] {
        executor::StatusReply reply;
        reply.set_leader(true);
        reply.set_term(1);
        reply.set_time_ms(time_ms);
        reply.set_disk_full(disk_full);
        return reply;
      };
    });
  }
  // Refreshes the cached executor status, as /readyz does every second.
  void refresh_executor_status() { platform_->executor.status({.deadline = deadline()}); }
  // Makes `event` (INSERT or UPDATE) on orders.orders fail with a disk-full error.
  static void fill_database(const std::string& event) {
    sql("CREATE OR REPLACE FUNCTION orders.no_room() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
        "RAISE EXCEPTION 'could not extend file' USING ERRCODE = 'disk_full'; END $$");
    sql("CREATE TRIGGER no_room BEFORE " + event +
        " ON orders.orders EXECUTE FUNCTION orders.no_room()");
  }
  static void free_database_space() { sql("DROP FUNCTION orders.no_room() CASCADE"); }
};

TEST_F(SubmitTest, AcceptBeforeIsBasedOnExecutorClock) {
  constexpr base::WallMs kExecutorTimeMs = 5'000'000;  // In 1970, far from the wall clock.
  set_executor_status(kExecutorTimeMs, false);
  ASSERT_EQ(checkout().status, 202);
  const auto request = services().submitted().begin()->second;
  EXPECT_GE(request.accept_before_ms(), kExecutorTimeMs + 120'000);
  EXPECT_LT(request.accept_before_ms(), kExecutorTimeMs + 120'000 + 60'000);
  EXPECT_EQ(sql("SELECT (extract(epoch FROM accept_before) * 1000)::bigint AS ms "
                "FROM orders.orders")[0]
                .int64("ms"),
            request.accept_before_ms());
}

TEST_F(SubmitTest, FullExecutorDiskRejectsBeforeCreatingOrder) {
  set_executor_status(5'000'000, true);
  refresh_executor_status();
  const Response rejected = checkout();
  EXPECT_EQ(rejected.status, 503);
  EXPECT_EQ(code(rejected), "disk_full");
  EXPECT_EQ(header(rejected, "Retry-After"), "30");
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(services().tokenise_count(), 0u);
  set_executor_status(5'000'000, false);
  refresh_executor_status();
  EXPECT_EQ(checkout().status, 202) << "the same key";
}

TEST_F(SubmitTest, DiskFullOnSubmitAllowsRetryWithSameKey) {
  std::atomic<bool> full = true;
  set([&](FakeServices::Handlers& handlers) {
    handlers.submit = [&](const auto&) {
      executor::SubmitReply reply;
      reply.set_outcome(full ? executor::SUBMIT_OUTCOME_DISK_FULL
                             : executor::SUBMIT_OUTCOME_ACCEPTED);
      return reply;
    };
  });
  EXPECT_EQ(code(checkout()), "disk_full");
  EXPECT_EQ(only_order().state, State::kRejected);
  full = false;
  EXPECT_EQ(checkout().status, 202) << "the same key tries again";
  platform_.reset();  // `full` must outlive the handler.
}

TEST_F(SubmitTest, FullDatabaseDiskReturnsDiskFull) {
  fill_database("INSERT");
  EXPECT_EQ(code(checkout()), "disk_full");
  free_database_space();
  fill_database("UPDATE");
  EXPECT_EQ(code(checkout()), "disk_full") << "the outcome could not be written";
  EXPECT_EQ(only_order().state, State::kReceived);
  EXPECT_EQ(services().submit_count(), 0u);
  free_database_space();
  expire_leases();
  EXPECT_EQ(checkout().status, 202);
}

}  // namespace
}  // namespace bookstore::checkout
