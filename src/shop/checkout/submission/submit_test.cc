// Tests how a checkout uses the executor's reported time and handles full disks and a closed
// checkout.
#include "checkout/submission/submit.h"

#include <thread>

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
  void report_closure() {
    set([](FakeServices::Handlers& handlers) {
      handlers.status = [] {
        executor::StatusReply reply;
        reply.set_leader(true);
        reply.set_term(1);
        reply.set_closed_code("restored");
        reply.set_closed_reason("the database was restored");
        return reply;
      };
    });
    refresh_executor_status();
  }
  void set_submit_outcome(executor::SubmitOutcome outcome) {
    set([=](FakeServices::Handlers& handlers) {
      handlers.submit = [=](const auto&) {
        executor::SubmitReply reply;
        reply.set_outcome(outcome);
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
                "FROM orders.orders")
                .row_or_die()
                .int64("ms"),
            request.accept_before_ms());
}

TEST_F(SubmitTest, BacklogOfSeveralRoundsIsResubmittedWithinOneInterval) {
  constexpr int kOrders = 70;
  for (int i = 0; i < kOrders; ++i)
    ASSERT_EQ(checkout(cart(), "a-key-of-the-backlog-" + std::to_string(i)).status, 202);
  ASSERT_EQ(count("orders.orders WHERE state = 'submitting'"), kOrders);
  expire_leases();
  // The first sweep deletes these rows.
  ASSERT_GT(sql("UPDATE orders.card_attempt SET at_ms = 0").affected(), 0);
  // No second interval begins during the test.
  Context context({.lease_ms = 20'000, .recovery_interval_ms = 3'600'000},
                  platform_->runner_services());
  const LeaseRecovery recovery(context, /*initial_delay_ms=*/0);
  while (count("orders.card_attempt") > 0) std::this_thread::yield();
  const base::Deadline expiry = deadline();
  while (count("orders.orders WHERE state = 'accepted'") < kOrders)
    ASSERT_FALSE(expiry.passed(platform_->clock));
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

TEST_F(SubmitTest, ClosedCheckoutRejectsBeforeCreatingOrderUntilReopened) {
  report_closure();
  const Response rejected = checkout();
  EXPECT_EQ(rejected.status, 503);
  EXPECT_EQ(code(rejected), "checkout_closed");
  EXPECT_EQ(rejected.body.find("database"), std::string::npos);
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(services().tokenise_count(), 0u);
  set_executor_status(5'000'000, false);
  EXPECT_EQ(checkout().status, 202) << "without a status refresh";
}

TEST_F(SubmitTest, RejectedSubmitLeavesAuthorisedOrderSubmitting) {
  for (const auto outcome :
       {executor::SUBMIT_OUTCOME_CLOSED, executor::SUBMIT_OUTCOME_DISK_FULL,
        executor::SUBMIT_OUTCOME_QUEUE_FULL, executor::SUBMIT_OUTCOME_NOT_LEADER,
        executor::SUBMIT_OUTCOME_EXPIRED}) {
    set_submit_outcome(outcome);
    const std::string key = kKey + std::to_string(outcome);
    for (int tries = 0; tries < 2; ++tries)
      EXPECT_EQ(status_of(checkout(cart(), key)), "submitting");
  }
  EXPECT_EQ(count("orders.orders WHERE state = 'submitting'"), 5);
}

TEST_F(SubmitTest, FullQueueRejectsBeforeCreatingOrder) {
  set([](FakeServices::Handlers& handlers) {
    handlers.status = [leader = handlers.status] {
      auto reply = leader();
      reply->set_queue_full(true);
      return reply;
    };
  });
  refresh_executor_status();
  const Response rejected = checkout();
  EXPECT_EQ(rejected.status, 429);
  EXPECT_EQ(code(rejected), "queue_full");
  EXPECT_EQ(count("orders.orders"), 0);
  set_executor_status(5'000'000, false);
  EXPECT_EQ(status_of(checkout()), "accepted");
}

TEST_F(SubmitTest, MissingLeaderRejectsBeforeCreatingOrderOnlyAfterAnElection) {
  set([](auto& handlers) { handlers.status = [] { return executor::StatusReply(); }; });
  const auto election = base::Deadline::after(platform_->clock, executor_client::kElectionMs);
  while (platform_->executor.expected_rejection({deadline()}).empty()) refresh_executor_status();
  EXPECT_TRUE(election.passed(platform_->clock));
  EXPECT_EQ(code(checkout()), "no_leader");
  EXPECT_EQ(count("orders.orders"), 0);
  set_executor_status(5'000'000, false);
  EXPECT_EQ(status_of(checkout()), "accepted");
}

TEST_F(SubmitTest, ClosedCheckoutStillReplaysAcceptedOrder) {
  ASSERT_EQ(checkout().status, 202);
  report_closure();
  EXPECT_EQ(checkout().status, 202);
}

}  // namespace
}  // namespace bookstore::checkout
