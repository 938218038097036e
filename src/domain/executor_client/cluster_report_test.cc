#include "executor_client/cluster_report.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bookstore::executor_client {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::StartsWith;

contracts::executor::StatusReply leading_alone() {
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
  EXPECT_THAT(report_group({{"a:1", leading_alone()}}).why, IsEmpty());
}

TEST(ClusterReport, ReportsUnresponsiveParticipant) {
  auto status = leading_alone();
  status.set_inventory_paused(true);
  EXPECT_THAT(report_group({{"a:1", status}}).why,
              ElementsAre(StartsWith("inventory is not responding: accepted orders wait")));
}

TEST(ClusterReport, BreakerOverrideIsNotReportedAsUnresponsive) {
  auto leader = leading_alone();
  leader.set_payment_paused(true);
  auto& breaker = *leader.add_breakers();
  breaker.set_target("payment");
  breaker.set_state("forced_open");
  EXPECT_THAT(report_group({{"a:1", leader}}).why,
              ElementsAre(StartsWith("payment is disabled by a breaker override")));
  breaker.set_state("closed");
  EXPECT_THAT(report_group({{"a:1", leader}}).why,
              ElementsAre(StartsWith("payment is paused but has not failed")));
}

TEST(ClusterReport, OrderCountsAreNullWithoutLeader) {
  const GroupReport report = report_group({{"a:1", absl::DeadlineExceededError("too late")}});
  EXPECT_TRUE(to_json(report).at("orders").is_null());
  EXPECT_THAT(report.why, ::testing::Contains(StartsWith("the member at a:1 is not responding")));
}

}  // namespace
}  // namespace bookstore::executor_client
