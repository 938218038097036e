#include "executor_client/cluster_report.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bookstore::executor_client {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

contracts::executor::StatusReply single_node_leader() {
  contracts::executor::StatusReply status;
  status.set_member(1);
  status.set_leader(true);
  status.set_leader_id(1);
  auto& member = *status.add_members();
  member.set_id(1);
  member.set_role(contracts::executor::MEMBER_ROLE_VOTER);
  return status;
}

TEST(ClusterReport, HealthyClusterHasNoIssues) {
  EXPECT_THAT(report_cluster({{"a:1", single_node_leader()}}).issues, IsEmpty());
}

TEST(ClusterReport, ReportsUnresponsiveParticipant) {
  auto status = single_node_leader();
  status.set_inventory_paused(true);
  EXPECT_THAT(report_cluster({{"a:1", status}}).issues,
              ElementsAre(StartsWith("inventory is not responding: accepted orders wait")));
}

TEST(ClusterReport, BreakerOverrideIsNotReportedAsUnresponsive) {
  auto leader = single_node_leader();
  leader.set_payment_paused(true);
  auto& breaker = *leader.add_breakers();
  breaker.set_target("payment");
  breaker.set_state("forced_open");
  EXPECT_THAT(report_cluster({{"a:1", leader}}).issues,
              ElementsAre(StartsWith("payment is disabled by a breaker override")));
  breaker.set_state("closed");
  EXPECT_THAT(report_cluster({{"a:1", leader}}).issues,
              ElementsAre(StartsWith("payment is paused but has not failed")));
}

TEST(ClusterReport, LogIsNullUnlessMemberReportsIt) {
  const auto log_of = [](const absl::StatusOr<contracts::executor::StatusReply>& reply) {
    const json::Object cluster = to_json(report_cluster({{"a:1", reply}}));
    return json::write(cluster.at("members").as_array().at(0).at("log"));
  };
  EXPECT_EQ(log_of(absl::DeadlineExceededError("too late")), "null");
  auto status = single_node_leader();
  EXPECT_EQ(log_of(status), "null");
  auto& tail = *status.mutable_log_tail();
  tail.set_first_index(7);
  tail.add_terms(2);
  tail.add_terms(3);
  tail.set_committed_index(7);
  EXPECT_EQ(log_of(status), R"({"first":7,"terms":[2,3],"committed":7})");
}

TEST(ClusterReport, OrderCountsAreNullWithoutLeader) {
  const ClusterReport report = report_cluster({{"a:1", absl::DeadlineExceededError("too late")}});
  EXPECT_TRUE(to_json(report).at("orders").is_null());
  EXPECT_THAT(report.issues,
              ::testing::Contains(StartsWith("the member at a:1 is not responding")));
}

// Three active voters at a:1, a:2 and a:3. Member 1 is the leader in term 5.
class ThreeMemberReport : public ::testing::Test {
 protected:
  ThreeMemberReport() {
    for (uint64_t id = 1; id <= 3; ++id) {
      contracts::executor::StatusReply status;
      status.set_member(id);
      status.set_leader(id == 1);
      status.set_term(5);
      status.set_cluster_id("ours");
      status.set_state(contracts::executor::MEMBER_STATE_ACTIVE);
      status.set_expected_voters(3);
      for (uint64_t voter = 1; voter <= 3; ++voter) {
        auto& listed = *status.add_members();
        listed.set_id(voter);
        listed.set_address("a:" + std::to_string(voter));
        listed.set_role(contracts::executor::MEMBER_ROLE_VOTER);
      }
      members_.push_back({"a:" + std::to_string(id), status});
    }
  }
  contracts::executor::StatusReply& member(size_t id) { return *members_[id - 1].status; }
  void wipe(size_t id) {
    member(id).set_leader(false);
    member(id).clear_members();
    member(id).set_state(contracts::executor::MEMBER_STATE_LOST_ENTRIES);
    member(id).set_closed_code(cluster_record::kLogMissing);
    member(id).set_closed_reason(cluster_record::make_closure(cluster_record::kLogMissing).reason);
  }
  std::vector<std::string> issues() const { return report_cluster(members_).issues; }

  std::vector<MemberStatus> members_;
};

TEST_F(ThreeMemberReport, DeposedLeaderIsNoConflict) {
  member(2).set_leader(true);
  member(2).set_term(4);
  EXPECT_THAT(issues(), IsEmpty());
}

TEST_F(ThreeMemberReport, LeadersInOneTermOrOfDifferentClustersConflict) {
  member(2).set_leader(true);
  EXPECT_THAT(issues(), ElementsAre(StartsWith("two leaders: member 1 (a:1, term 5")));
  member(2).set_term(4);
  member(2).set_cluster_id("theirs");
  EXPECT_THAT(issues(), ElementsAre(AllOf(StartsWith("two leaders"), HasSubstr("theirs"))));
}

TEST_F(ThreeMemberReport, ClosureOfLeaderIsReportedOnce) {
  member(1).set_closed_code("restored");
  member(1).set_closed_reason("run reconcile");
  member(1).set_not_ready_reason("run reconcile");
  EXPECT_THAT(issues(), ElementsAre("checkout is closed: run reconcile"));
  EXPECT_EQ(to_json(report_cluster(members_)).at("closed").at("code"), "restored");
}

TEST_F(ThreeMemberReport, OneWipedMemberDoesNotCloseCheckoutEvenDuringElection) {
  wipe(3);
  EXPECT_THAT(issues(), ElementsAre(StartsWith("member 3 (a:3) has lost log entries")));
  member(1).set_leader(false);
  EXPECT_EQ(closure_of(members_).code, "");
}

TEST_F(ThreeMemberReport, TwoWipedMembersCloseCheckoutAndAreNotCounted) {
  wipe(1);
  wipe(2);
  EXPECT_THAT(issues(),
              ElementsAre(AllOf(StartsWith("checkout is closed"), HasSubstr("cluster force-new")),
                          StartsWith("no leader: 1 of 3 members respond"), StartsWith("member 1"),
                          StartsWith("member 2")));
}

TEST_F(ThreeMemberReport, UnreachableMajorityAdvisesForceNew) {
  members_[0].status = members_[1].status = absl::UnavailableError("connection refused");
  EXPECT_THAT(issues().at(0), AllOf(HasSubstr("1 of 3"), HasSubstr("cluster force-new")));
}

TEST_F(ThreeMemberReport, SecondProcessWithSameIdIsReported) {
  members_.push_back({"b:2", member(2)});
  member(4).set_state(contracts::executor::MEMBER_STATE_REFUSED);
  EXPECT_THAT(issues(), ElementsAre("member 2 (b:2) is refused",
                                    StartsWith("two processes use member id 2 (a:2 and b:2)")));
}

TEST_F(ThreeMemberReport, MissingVoterAndDivergedMemberAreReported) {
  member(1).mutable_members(2)->set_role(contracts::executor::MEMBER_ROLE_LEARNER);
  member(1).add_diverged_members(2);
  EXPECT_THAT(issues(), ElementsAre(StartsWith("the cluster has only 2 of 3 expected voters"),
                                    StartsWith("member 2 has diverged")));
}

TEST_F(ThreeMemberReport, RemovedMemberGetsNoRecoveryAdvice) {
  member(1).mutable_members()->RemoveLast();
  member(3).set_has_log(true);
  member(3).set_not_ready_reason("the Raft log is older than the database");
  EXPECT_THAT(issues(), ElementsAre(HasSubstr("add any that were removed"),
                                    StartsWith("member 3 (a:3) is not in the cluster")));
}

TEST_F(ThreeMemberReport, SilentMemberAtUnqueriedAddressIsReported) {
  members_.pop_back();
  EXPECT_THAT(issues(), ElementsAre(StartsWith("member 3 (a:3) is not responding")));
}

TEST_F(ThreeMemberReport, FollowerThatCannotReachLeaderIsReported) {
  member(3).set_not_ready_reason("no_leader: 1 of 3 members are reachable");
  EXPECT_THAT(issues(), ElementsAre(StartsWith("member 3 (a:3): no_leader")));
}

TEST_F(ThreeMemberReport, OlderLogClosesCheckoutOnlyIfNoOtherMemberCanBeElected) {
  members_[0].status = absl::UnavailableError("connection refused");
  member(2).set_closed_code(cluster_record::kBehind);
  EXPECT_EQ(closure_of(members_).code, "");
  member(3).set_closed_code(cluster_record::kBehind);
  EXPECT_EQ(closure_of(members_).code, cluster_record::kLogOlder);
}

TEST_F(ThreeMemberReport, MinorityThatIsBehindDoesNotCloseCheckout) {
  members_[0].status = members_[1].status = absl::UnavailableError("connection refused");
  for (const char* code : {cluster_record::kBehind, cluster_record::kLogOlder}) {
    member(3).set_closed_code(code);
    EXPECT_EQ(closure_of(members_).code, "");
    EXPECT_THAT(issues().front(), StartsWith("no leader: 1 of 3 members respond and can vote"));
  }
}

TEST_F(ThreeMemberReport, ParticipantIsBlamedOnlyIfNoMemberReachesIt) {
  member(1).set_inventory_paused(true);
  member(1).set_missing_dependency("no inventory");
  EXPECT_THAT(issues(), ElementsAre(StartsWith("member 1 (a:1) cannot execute orders")));
  member(2).set_missing_dependency("no inventory");
  member(3).set_missing_dependency("no inventory");
  EXPECT_THAT(issues(), ElementsAre(StartsWith("inventory is not responding")));
}

TEST_F(ThreeMemberReport, ElectionOnASlowDiskNamesTheDiskInsteadOfTheNetwork) {
  members_[0].status->set_leader(false);
  members_[1].status->set_sync_ms(1'000);
  members_[1].status->set_slow_disk("the disk is slow");
  const ClusterReport report = report_cluster(members_);
  EXPECT_THAT(report.issues, ElementsAre(::testing::EndsWith("The election waits for a slow disk"),
                                         "member 2 (a:2): the disk is slow"));
  EXPECT_EQ(report.members[1].status.sync_ms(), 1'000);
}

}  // namespace
}  // namespace bookstore::executor_client
