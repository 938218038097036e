#include "executor_client/cluster_report.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bookstore::executor_client {
namespace {

using ::testing::ElementsAre;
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

TEST(ClusterReport, OrderCountsAreNullWithoutLeader) {
  const ClusterReport report = report_cluster({{"a:1", absl::DeadlineExceededError("too late")}});
  EXPECT_TRUE(to_json(report).at("orders").is_null());
  EXPECT_THAT(report.issues,
              ::testing::Contains(StartsWith("the member at a:1 is not responding")));
}

}  // namespace
}  // namespace bookstore::executor_client
