// Tests that each condition is logged once when it begins and once when it ends.
#include "order_executor/server/status_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "telemetry/log.h"
#include "tests/fakes/base/fake_clock.h"

namespace bookstore::order_executor {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class StatusLogTest : public testing::Test {
 protected:
  StatusLogTest() {
    telemetry::set_log_sink([this](const std::string& line) { lines_.push_back(line); });
  }
  ~StatusLogTest() override { telemetry::set_log_sink(nullptr); }

  // Advances the clock, updates the log with `status_` and returns the new lines.
  std::vector<std::string> after(base::DurationMs passed_ms) {
    clock_.advance(passed_ms);
    lines_.clear();
    log_.update(status_);
    return lines_;
  }

  base::FakeClock clock_;
  StatusLog log_{clock_};
  Node::Status status_;
  std::vector<std::string> lines_;
};

TEST_F(StatusLogTest, LogsParticipantPauseAndResume) {
  EXPECT_THAT(after(10), IsEmpty());
  status_.payment_paused = true;
  EXPECT_THAT(after(10), ElementsAre(HasSubstr("event=participant_paused participant=payment")));
  EXPECT_THAT(after(5'000), IsEmpty());
  status_.payment_paused = false;
  EXPECT_THAT(after(10), ElementsAre(HasSubstr("participant_resumed participant=payment "
                                               "paused_ms=5010")));
}

TEST_F(StatusLogTest, LogsLeaderChanges) {
  const auto cluster = [](raft::NodeId leader) {
    Node::ClusterView view;
    view.members = {{.id = 1}, {.id = 2}, {.id = 3, .learner = true}};
    view.leader_id = leader;
    view.leader_address = "there:1";
    return std::make_shared<const Node::ClusterView>(std::move(view));
  };
  status_.member = 1;
  status_.leader = true;
  status_.term = 4;
  status_.cluster = cluster(1);
  EXPECT_THAT(after(10),
              ElementsAre(HasSubstr("event=leadership_acquired term=4"),
                          HasSubstr("event=membership_changed members=\"1 2 3 (learner)\"")));
  status_.leader = false;
  status_.cluster = cluster(raft::kNoNode);
  status_.leaderless_ms = 300;
  EXPECT_THAT(after(700), ElementsAre(HasSubstr("event=leadership_ended term=4 led_ms=700")));
  status_.leaderless_ms = 1'000;
  EXPECT_THAT(after(700), ElementsAre(HasSubstr("level=warning")));
  EXPECT_THAT(lines_[0], HasSubstr("event=leader_missing term=4 leaderless_ms=1000"));
  status_.leaderless_ms = 0;
  status_.cluster = cluster(2);
  status_.term = 5;
  EXPECT_THAT(after(500),
              ElementsAre(HasSubstr("event=leader_restored term=5 leaderless_ms=1500"),
                          HasSubstr("event=leader_changed leader=2 peer=there:1 term=5")));
  EXPECT_THAT(after(500), IsEmpty());
}

TEST_F(StatusLogTest, LogsFullDiskAndClockSkew) {
  status_.disk_full = true;
  status_.not_ready_reason = "disk_full: 5 MiB left";
  status_.clock_skewed = true;
  EXPECT_THAT(after(0), ElementsAre(HasSubstr("level=error"), HasSubstr("event=clock_skew")));
  status_.disk_full = status_.clock_skewed = false;
  EXPECT_THAT(after(70), ElementsAre(HasSubstr("event=disk_space_recovered full_ms=70"),
                                     HasSubstr("event=clock_skew_cleared")));
}

TEST_F(StatusLogTest, LogsStalledQueueEveryThirtySeconds) {
  status_.waiting = 3;
  status_.dispatched = 7;
  status_.inventory_paused = true;
  after(0);
  EXPECT_THAT(after(29'999), IsEmpty());
  EXPECT_THAT(after(1), ElementsAre(HasSubstr("event=queue_stalled waiting=3")));
  EXPECT_THAT(lines_[0], HasSubstr("waits_for=inventory"));
  EXPECT_THAT(after(29'999), IsEmpty());
  status_.dispatched = 8;
  EXPECT_THAT(after(1), IsEmpty()) << "an order was dispatched";
  EXPECT_THAT(after(30'000), ElementsAre(HasSubstr("queue_stalled")));
}

TEST_F(StatusLogTest, SlowWritesAreCountedAndRateLimited) {
  status_.log_write_ms = 101;
  EXPECT_THAT(after(0), ElementsAre(HasSubstr("event=slow_sync ms=101 writes=1")));
  status_.log_write_ms = 700;
  EXPECT_THAT(after(1'000), IsEmpty());
  status_.log_write_ms = 200;
  EXPECT_THAT(after(9'000), ElementsAre(HasSubstr("ms=700 writes=2")));
  status_.log_write_ms = 100;
  EXPECT_THAT(after(60'000), IsEmpty());
}

TEST_F(StatusLogTest, LogsFencingOfLeader) {
  status_.leader = true;
  status_.term = 4;
  EXPECT_THAT(after(0), ElementsAre(HasSubstr("event=leadership_acquired term=4")));
  status_.leader = false;
  status_.fenced_off = true;
  EXPECT_THAT(after(1), ElementsAre(HasSubstr("event=leadership_ended"), HasSubstr("level=error")));
  EXPECT_THAT(after(1), IsEmpty());
}

}  // namespace
}  // namespace bookstore::order_executor
