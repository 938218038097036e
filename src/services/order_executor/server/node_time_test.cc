// Tests that replicated time follows elapsed time and ignores wall clock jumps.
#include "tests/fakes/order_executor/node_fixture.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kHour = 3'600'000;
constexpr base::DurationMs kToleranceMs = 60'000;  // allows for the test's own run time

class NodeTimeTest : public NodeTest {
 protected:
  // Reports a database clock that equals this host's wall clock.
  void report_database_time() { node_->on_database({clock_.wall_ms(), clock_.wall_ms()}); }
  // Returns the replicated time that the node reports to clients.
  base::WallMs reported_time_ms() { return node_->time_ms().value(); }
  Submit order_until(const std::string& id, base::WallMs accept_before_ms) {
    Submit submit = order(id);
    submit.accept_before_ms = accept_before_ms;
    return submit;
  }
};

TEST_F(NodeTimeTest, NewLogStartsAtDatabaseTime) {
  start();
  EXPECT_NEAR(static_cast<double>(reported_time_ms()), static_cast<double>(clock_.wall_ms()),
              kToleranceMs);
}

TEST_F(NodeTimeTest, WallClockJumpDoesNotAffectOrderExpiry) {
  start();
  int orders = 0;
  for (const base::DurationMs jump_ms : {3 * kHour, -3 * kHour, -3 * kHour, 6 * kHour}) {
    const base::WallMs before_ms = reported_time_ms();
    clock_.jump_wall(jump_ms);
    report_database_time();
    const std::string in_flight = absl::StrCat("before-", ++orders);
    const std::string fresh = absl::StrCat("after-", orders);
    EXPECT_EQ(submit(order_until(in_flight, before_ms + 120'000))->outcome,
              Node::Outcome::kAccepted);
    EXPECT_EQ(submit(order_until(fresh, reported_time_ms() + 120'000))->outcome,
              Node::Outcome::kAccepted);
    EXPECT_TRUE(wait_for_state(fresh, State::kCompleted));
    EXPECT_NEAR(static_cast<double>(reported_time_ms()), static_cast<double>(before_ms),
                kToleranceMs);
    EXPECT_EQ(submit(order_until("late", before_ms - 1))->outcome, Node::Outcome::kExpired);
  }
}

TEST_F(NodeTimeTest, ProcessRestartUsesSteadyClock) {
  config_.replica.boot = "this start of the machine";
  start();
  for (const base::DurationMs jump_ms : {3 * kHour, -6 * kHour}) {
    const base::WallMs before_ms = reported_time_ms();
    node_->stop();
    clock_.jump_wall(jump_ms);
    clock_.advance(100'000);
    start();
    EXPECT_GE(reported_time_ms(), before_ms + 100'000);
    EXPECT_LT(reported_time_ms(), before_ms + 100'000 + kToleranceMs);
  }
}

// An hour without power cannot be distinguished from a clock change. Submits in flight at that time
// expire, which is safe because they were never acknowledged.
TEST_F(NodeTimeTest, HostRebootUsesDatabaseClock) {
  config_.replica.boot = "a start";
  start();
  clock_.jump_wall(3 * kHour);
  report_database_time();
  const base::WallMs before_ms = reported_time_ms();
  // Once this Submit returns, the database reading has been processed and its offset checkpointed.
  ASSERT_EQ(submit(order_until("a", before_ms + 120'000))->outcome, Node::Outcome::kAccepted);
  node_->stop();
  clock_.advance(kHour);
  config_.replica.boot = "the next";
  start();
  EXPECT_NEAR(static_cast<double>(reported_time_ms()), static_cast<double>(before_ms + kHour),
              kToleranceMs)
      << "the three-hour jump must not count";
  EXPECT_EQ(submit(order_until("b", before_ms + 120'000))->outcome, Node::Outcome::kExpired);

  const base::WallMs later_ms = reported_time_ms();
  node_->stop();
  clock_.jump_wall(-3 * kHour);
  config_.replica.boot = "and the next";
  start();
  EXPECT_NEAR(static_cast<double>(reported_time_ms()), static_cast<double>(later_ms), kToleranceMs)
      << "replicated time must not go backwards";
  EXPECT_EQ(submit(order_until("c", reported_time_ms() + 120'000))->outcome,
            Node::Outcome::kAccepted);
}

TEST_F(NodeTimeTest, SingleNodeWithClockSkewLeadsAndWarns) {
  start();
  node_->on_database({clock_.wall_ms() + kHour, clock_.wall_ms()});
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(wait_for_state("a", State::kCompleted));
  node_->stop();
  EXPECT_EQ(node_->status().warning, "this host's clock is 3600 s behind the database's");
  EXPECT_EQ(node_->status().not_ready_reason, "");
}

}  // namespace
}  // namespace bookstore::order_executor
