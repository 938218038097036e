// Tests how a checkout uses the executor's reported time and handles full disks.
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

namespace executor = contracts::executor;

class ExecutorSaysTest : public RunnerTest {
 protected:
  void executor_says(base::WallMs time_ms, bool disk_full) {
    set([=](FakeServices::Answers& answers) {
      answers.status = [=] {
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
  void ask_executor() { platform_->executor.status({.deadline = deadline()}); }
  // Makes `event` (INSERT or UPDATE) on orders.orders fail with a disk-full error.
  static void fill_database(const std::string& event) {
    sql("CREATE OR REPLACE FUNCTION orders.no_room() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
        "RAISE EXCEPTION 'could not extend file' USING ERRCODE = 'disk_full'; END $$");
    sql("CREATE TRIGGER no_room BEFORE " + event +
        " ON orders.orders EXECUTE FUNCTION orders.no_room()");
  }
  static void make_room() { sql("DROP FUNCTION orders.no_room() CASCADE"); }
};

TEST_F(ExecutorSaysTest, AcceptBeforeIsBasedOnExecutorClock) {
  constexpr base::WallMs kItsTime = 5'000'000;  // In 1970, far from the wall clock.
  executor_says(kItsTime, false);
  ASSERT_EQ(checkout().status, 202);
  const auto request = services().submitted().begin()->second;
  EXPECT_GE(request.accept_before_ms(), kItsTime + 120'000);
  EXPECT_LT(request.accept_before_ms(), kItsTime + 120'000 + 60'000);
  EXPECT_EQ(sql("SELECT (extract(epoch FROM accept_before) * 1000)::bigint AS ms "
                "FROM orders.orders")[0]
                .int64("ms"),
            request.accept_before_ms());
}

TEST_F(ExecutorSaysTest, FullExecutorDiskRejectsBeforeCreatingOrder) {
  executor_says(5'000'000, true);
  ask_executor();
  const Answer refused = checkout();
  EXPECT_EQ(refused.status, 503);
  EXPECT_EQ(code(refused), "disk_full");
  EXPECT_EQ(header(refused, "Retry-After"), "30");
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(services().tokenised(), 0u);
  executor_says(5'000'000, false);
  ask_executor();
  EXPECT_EQ(checkout().status, 202) << "the same key";
}

TEST_F(ExecutorSaysTest, DiskFullOnSubmitAllowsRetryWithSameKey) {
  std::atomic<bool> full = true;
  set([&](FakeServices::Answers& answers) {
    answers.submit = [&](const auto&) {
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

TEST_F(ExecutorSaysTest, FullDatabaseDiskReturnsDiskFull) {
  fill_database("INSERT");
  EXPECT_EQ(code(checkout()), "disk_full");
  make_room();
  fill_database("UPDATE");
  EXPECT_EQ(code(checkout()), "disk_full") << "the outcome could not be written";
  EXPECT_EQ(only_order().state, State::kReceived);
  EXPECT_EQ(services().submits(), 0u);
  make_room();
  lapse_leases();
  EXPECT_EQ(checkout().status, 202);
}

}  // namespace
}  // namespace bookstore::checkout
