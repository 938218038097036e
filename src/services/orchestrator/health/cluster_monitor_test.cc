#include "orchestrator/health/cluster_monitor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/executor_client/fake_executor.h"
#include "tests/fakes/orchestrator/api_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

class ClusterMonitorTest : public ApiTest {
 protected:
  base::Deadline soon() const { return base::Deadline::after(system_clock_, 10'000); }
  absl::Status execute(postgres::Statement statement) {
    return platform_->backends.pool.query(statement, {}, soon()).status();
  }

  const base::SystemClock system_clock_;
};

TEST_F(ClusterMonitorTest, MemberWithOtherIdThanDatabaseBecomesForeign) {
  executor_client::FakeExecutor member;
  member.status = [] {
    contracts::executor::StatusReply reply;
    reply.set_cluster_id("theirs");
    return reply;
  };
  base::SystemRandom random;
  executor_client::Client executor({.members = {member.start(system_clock_)}}, system_clock_,
                                   random);
  ASSERT_OK(execute({"UPDATE executor.cluster SET id = 'ours', phase = 'active'"}));
  ClusterMonitor(platform_->backends.pool, executor, system_clock_).poll(/*with_orders=*/false);
  EXPECT_TRUE(executor.status({soon()}).at(0).foreign);
  ASSERT_OK(execute({"UPDATE executor.cluster SET id = '', phase = 'none'"}));
}

TEST_F(ClusterMonitorTest, GaugeReportsAgeOfAcceptedOrder) {
  project(id_of(checkout(cart())), orders::State::kAccepted);
  ASSERT_OK(execute({"UPDATE orders.orders SET updated_at = now() - interval '700 s'"}));
  ClusterMonitor monitor(platform_->backends.pool, platform_->backends.executor, system_clock_);
  telemetry::Registry metrics;
  monitor.export_metrics(metrics);
  monitor.poll(/*with_orders=*/true);
  EXPECT_THAT(metrics.render(), ::testing::ContainsRegex(
                                    "\nbookstore_oldest_unfinished_order_age_seconds 7[0-9]{2}"));
}

}  // namespace
}  // namespace bookstore::orchestrator
