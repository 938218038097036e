// Replicated time follows what passes, not what a wall clock says.
#include "tests/fakes/order_executor/node_fixture.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kHour = 3'600'000;
constexpr base::DurationMs kSoon = 60'000;  // a test's patience

class NodeTimeTest : public NodeTest {
 protected:
  // As the database's clock, which is this machine's, would be heard.
  void hear_database() { node_->on_database({clock_.wall_ms(), clock_.wall_ms()}); }
  // What the node tells those who reckon by its time.
  base::WallMs told() { return node_->time_ms().value(); }
  Submit order_until(const std::string& id, base::WallMs accept_before_ms) {
    Submit submit = order(id);
    submit.accept_before_ms = accept_before_ms;
    return submit;
  }
};

TEST_F(NodeTimeTest, ALogBeginsWithTheDatabasesTime) {
  start();
  EXPECT_NEAR(static_cast<double>(told()), static_cast<double>(clock_.wall_ms()), kSoon);
}

TEST_F(NodeTimeTest, AWallClockThatJumpsNeitherExpiresNorHoldsAnOrder) {
  start();
  int orders = 0;
  for (const base::DurationMs jump_ms : {3 * kHour, -3 * kHour, -3 * kHour, 6 * kHour}) {
    const base::WallMs before_ms = told();
    clock_.jump_wall(jump_ms);
    hear_database();
    const std::string on_its_way = absl::StrCat("before-", ++orders);
    const std::string fresh = absl::StrCat("after-", orders);
    EXPECT_EQ(submit(order_until(on_its_way, before_ms + 120'000))->outcome,
              Node::Outcome::kAccepted);
    EXPECT_EQ(submit(order_until(fresh, told() + 120'000))->outcome, Node::Outcome::kAccepted);
    EXPECT_TRUE(reaches(fresh, State::kCompleted));
    EXPECT_NEAR(static_cast<double>(told()), static_cast<double>(before_ms), kSoon);
    EXPECT_EQ(submit(order_until("late", before_ms - 1))->outcome, Node::Outcome::kExpired);
  }
}

TEST_F(NodeTimeTest, ARestartCountsByTheMachinesSteadyClockWhateverWasSetMeanwhile) {
  config_.replica.boot = "this start of the machine";
  start();
  for (const base::DurationMs jump_ms : {3 * kHour, -6 * kHour}) {
    const base::WallMs before_ms = told();
    node_->stop();
    clock_.jump_wall(jump_ms);
    clock_.pass(100'000);
    start();
    EXPECT_GE(told(), before_ms + 100'000);
    EXPECT_LT(told(), before_ms + 100'000 + kSoon);
  }
}

// Nobody can tell an hour without power from a clock that was set. What was on its way then is
// refused as too late: it was promised to nobody.
TEST_F(NodeTimeTest, AfterAnotherStartOfTheMachineTheDatabaseSaysWhatHasPassed) {
  config_.replica.boot = "a start";
  start();
  clock_.jump_wall(3 * kHour);
  hear_database();
  const base::WallMs before_ms = told();
  // The database's clock has been heard by now, and what it was ahead lies beside the log.
  ASSERT_EQ(submit(order_until("a", before_ms + 120'000))->outcome, Node::Outcome::kAccepted);
  node_->stop();
  clock_.pass(kHour);
  config_.replica.boot = "the next";
  start();
  EXPECT_NEAR(static_cast<double>(told()), static_cast<double>(before_ms + kHour), kSoon)
      << "not the three hours as well";
  EXPECT_EQ(submit(order_until("b", before_ms + 120'000))->outcome, Node::Outcome::kExpired);

  const base::WallMs later_ms = told();
  node_->stop();
  clock_.jump_wall(-3 * kHour);
  config_.replica.boot = "and the next";
  start();
  EXPECT_NEAR(static_cast<double>(told()), static_cast<double>(later_ms), kSoon) << "never back";
  EXPECT_EQ(submit(order_until("c", told() + 120'000))->outcome, Node::Outcome::kAccepted);
}

TEST_F(NodeTimeTest, ALoneMemberLeadsWithAWrongClockAndSaysSo) {
  start();
  node_->on_database({clock_.wall_ms() + kHour, clock_.wall_ms()});
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(reaches("a", State::kCompleted));
  node_->stop();
  EXPECT_EQ(node_->status().warning, "this machine's clock is 3600 s behind the database's");
  EXPECT_EQ(node_->status().not_ready_reason, "");
}

}  // namespace
}  // namespace bookstore::order_executor
