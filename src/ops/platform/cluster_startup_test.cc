#include "platform/cluster_startup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

namespace wire = contracts::executor;
using testing::ElementsAre;

// Starts with three healthy voters, of which member 1 is the leader.
class AssessCluster : public testing::Test {
 protected:
  using State = ClusterAssessment::State;

  AssessCluster() {
    for (ObservedMember& member : members_) {
      wire::StatusReply& status = member.status.emplace();
      status.set_state(wire::MEMBER_STATE_ACTIVE);
      status.set_has_log(true);
      for (uint64_t id = 1; id <= 3; ++id) {
        wire::Member& voter = *status.add_members();
        voter.set_id(id);
        voter.set_role(wire::MEMBER_ROLE_VOTER);
        voter.set_match_index(7);
      }
    }
    member(1).set_leader(true);
  }

  wire::StatusReply& member(size_t id) { return *members_[id - 1].status; }
  void wipe(size_t id) {
    member(id).Clear();
    member(id).set_state(wire::MEMBER_STATE_LOST_ENTRIES);
    close(id, "log_missing");
  }
  void close(size_t id, const std::string& code) {
    member(id).set_closed_code(code);
    member(id).set_closed_reason("advice");
    member(id).set_not_ready_reason("advice");
  }
  ClusterAssessment assess(int target_size = 3) { return assess_cluster(members_, target_size); }

  std::vector<ObservedMember> members_{3};
};

TEST_F(AssessCluster, HealthyVotersAreFormed) {
  EXPECT_EQ(assess().state, State::kFormed);
  EXPECT_THAT(assess().problems, ElementsAre());
}

TEST_F(AssessCluster, LearnerIsWaitedFor) {
  member(1).mutable_members(2)->set_role(wire::MEMBER_ROLE_LEARNER);
  EXPECT_EQ(assess().state, State::kPending);
}

TEST_F(AssessCluster, OneWipedMemberIsWaitedForWithAndWithoutLeader) {
  wipe(3);
  EXPECT_EQ(assess().state, State::kPending);
  member(1).set_leader(false);
  EXPECT_EQ(assess().state, State::kPending);
}

TEST_F(AssessCluster, TwoWipedMembersCloseCheckout) {
  wipe(1);
  wipe(2);
  EXPECT_EQ(assess().state, State::kClosed);
  EXPECT_THAT(assess().problems, ElementsAre("checkout is closed (log_missing): advice"));
}

TEST_F(AssessCluster, ClosedLeaderIsReportedAndRemovesNoMember) {
  close(1, "database_older");
  EXPECT_EQ(assess(1).state, State::kClosed);
  EXPECT_THAT(assess(1).problems, ElementsAre("checkout is closed (database_older): advice"));
  EXPECT_EQ(assess(1).remove, 0U);
}

TEST_F(AssessCluster, RefusedMemberDegradesCluster) {
  member(2).set_state(wire::MEMBER_STATE_REFUSED);
  member(2).set_not_ready_reason("foreign");
  EXPECT_EQ(assess().state, State::kDegraded);
  EXPECT_THAT(assess().problems, ElementsAre("executor-2 is refused: foreign"));
}

TEST_F(AssessCluster, RemovedMemberWithLogIsNotWaitedFor) {
  member(1).mutable_members()->RemoveLast();
  EXPECT_EQ(assess().state, State::kDegraded);
}

TEST_F(AssessCluster, ExitingMembersFailStartOnlyWithoutQuorum) {
  members_[2] = {.start_failure = "misplaced"};
  EXPECT_EQ(assess().state, State::kDegraded);
  EXPECT_THAT(assess().problems, ElementsAre("misplaced"));
  members_[0] = {.start_failure = "misplaced"};
  EXPECT_EQ(assess().state, State::kFailed);
}

TEST_F(AssessCluster, FolderOfAnotherMemberIsReportedAsSwapped) {
  members_[2] = {.start_failure = "the data directory belongs to member 2"};
  EXPECT_THAT(assess().problems, ElementsAre(testing::HasSubstr("'executor-3' was swapped")));
}

TEST_F(AssessCluster, ShrinkingRemovesMembersOnlyIfRemainingOneHasLog) {
  EXPECT_EQ(assess(1).remove, 3U);
  wipe(1);
  member(2).set_leader(true);
  EXPECT_EQ(assess(1).state, State::kPending);
  EXPECT_EQ(assess(1).remove, 0U);
}

}  // namespace
}  // namespace bookstore::platform
