#include "orchestrator/health/dependency_probes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/executor_client/fake_executor.h"
#include "tests/fakes/orchestrator/platform.h"
#include "tests/fakes/rpc/fake_dns.h"

namespace bookstore::orchestrator {
namespace {

using failure_policy::FailurePolicy;
using ::testing::HasSubstr;

// Waits up to ten seconds for `reached` to return true.
template <class Condition>
bool eventually(const base::Clock& clock, Condition reached) {
  const auto deadline = base::Deadline::after(clock, 10'000);
  while (!deadline.passed(clock)) {
    if (reached()) return true;
    std::this_thread::yield();
  }
  return false;
}

auto fixed(std::vector<rpc::Client::Peer> peers) {
  return [peers = std::move(peers)] { return peers; };
}

TEST(DependencyProbes, ReadyWhileOneAddressIsHealthy) {
  base::SystemClock clock;
  executor_client::FakeExecutor executor;
  const std::string address = executor.start(clock);
  process::Readiness readiness;
  const DependencyProbes dependencies(
      {{"executor", fixed({{"executor", "127.0.0.1:1"}, {"executor", address}}), true},
       {"fraud", fixed({{"fraud", "127.0.0.1:1"}}), false}},
      readiness, clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  EXPECT_TRUE(eventually(clock, [&] {
    return readiness.report().checks.at(1).issue.reason == "127.0.0.1:1 cannot be reached";
  }));
  EXPECT_EQ(readiness.report().checks.at(1).issue.code, kUnreachable);

  executor.server->set_serving(false);
  EXPECT_TRUE(eventually(clock, [&] { return !readiness.report().ready; }));
  EXPECT_THAT(readiness.report().checks.at(0).issue.reason,
              HasSubstr(address + " reports NOT_SERVING"));
  executor.server->set_serving(true);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
}

TEST(DependencyProbes, ReportsEachInstanceAsOptional) {
  base::SystemClock clock;
  executor_client::FakeExecutor fraud;
  process::Readiness readiness;
  const DependencyProbes dependencies(
      {{"fraud", fixed({{"fraud-1", "127.0.0.1:1"}, {"fraud-2", fraud.start(clock)}})}}, readiness,
      clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  const auto checks = readiness.report().checks;
  ASSERT_EQ(checks.size(), 3u);
  EXPECT_EQ(checks[0].issue.reason, "");
  EXPECT_EQ(checks[1].name, "fraud-1");
  EXPECT_EQ(checks[1].issue.reason, "127.0.0.1:1 cannot be reached");
  EXPECT_EQ(checks[2].name, "fraud-2");
  EXPECT_EQ(checks[2].issue.reason, "");
}

TEST(DependencyProbes, ChecksFollowAddressesOfDnsName) {
  const base::SystemClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor fraud;
  const rpc::FakeDns dns;
  const rpc::Client client(
      {.peer = "fraud", .addresses = {"dns:///fraud.test:1"}, .discovery = dns.config()}, clock,
      random);
  process::Readiness readiness;
  const DependencyProbes dependencies({{"fraud", [&] { return client.peers(); }}}, readiness,
                                      clock);
  EXPECT_TRUE(eventually(clock, [&] {
    return readiness.report().checks.at(0).issue.reason == "dns:///fraud.test:1 has no addresses";
  }));
  dns.publish({fraud.start(clock)});
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  EXPECT_EQ(readiness.report().checks.at(1).name, "fraud-1");
}

// The services are healthy, but every order would be rejected, so /readyz must report not ready.
TEST(DependencyProbes, ForcedOpenBreakerMakesProcessNotReady) {
  using failure_policy::TrafficClass;
  const base::SystemClock clock;
  Platform platform(kNoDatabase, clock);
  failure_policy::ActivePolicy& policies = failure_policy::ActivePolicy::of_process();
  const DependencyProbes dependencies(platform.backends.dependencies(), platform.readiness, clock);
  const auto ready = [&] { return platform.readiness.report().ready; };
  ASSERT_TRUE(eventually(clock, ready));
  for (const auto& [target, check] :
       {std::pair{FailurePolicy::Target{"executor", TrafficClass::kCheckout}, "executor"},
        {FailurePolicy::Target{"executor", TrafficClass::kBackground}, "executor"},
        {FailurePolicy::Target{"payment", TrafficClass::kCheckout}, "payment"}}) {
    policies.set_override(target, failure_policy::ActivePolicy::Mode::kForcedOpen);
    EXPECT_TRUE(eventually(clock, [&] { return !ready(); })) << target.first;
    for (const auto& each : platform.readiness.report().checks)
      EXPECT_EQ(each.issue.code, each.name == check ? kForcedOpen : "")
          << each.name << ": " << each.issue.reason;
    policies.clear_override(target);
    EXPECT_TRUE(eventually(clock, ready)) << target.first;
  }
}

TEST(DependencyProbes, WarningListsBreakersForcedOpenByFileOrOverride) {
  using failure_policy::TrafficClass;
  constexpr auto kOff = failure_policy::ActivePolicy::Mode::kForcedOpen;
  FailurePolicy file;
  file.calls[{"executor", TrafficClass::kBackground}] = {};
  failure_policy::ActivePolicy policies(file);
  EXPECT_EQ(forced_open_warning(policies).reason, "");
  file.calls[{"inventory", TrafficClass::kExecution}].breaker.mode = kOff;
  policies.use(file);
  policies.set_override({"executor", TrafficClass::kBackground}, kOff);
  EXPECT_THAT(forced_open_warning(policies).reason,
              HasSubstr("executor/background, inventory/execution"));
}

TEST(DependencyProbes, ReportsUnreachableLeaderAfterElectionGracePeriod) {
  base::FakeClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor follower_member;
  follower_member.status = [] {
    contracts::executor::StatusReply reply;
    reply.set_member(2);
    reply.set_leader_id(1);
    reply.set_leader_address("127.0.0.1:1");
    return reply;
  };
  executor_client::Client executor({.members = {"127.0.0.1:1", follower_member.start(clock)}},
                                   clock, random);
  LeaderHistory leaders(clock);
  const auto issue = [&] {
    return executor_issue(executor, leaders, base::Deadline::after(clock, 10'000));
  };
  EXPECT_EQ(issue().reason, "");
  clock.advance(5'000);
  EXPECT_EQ(issue().reason,
            "member 1 is the leader but does not respond to this process (127.0.0.1:1)");
  EXPECT_EQ(issue().code, kUnresponsive);
}

TEST(DependencyProbes, LeaderThatWaitsForItsFirstCommitIsNotUnresponsive) {
  base::FakeClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor elected;
  elected.status = [] {
    contracts::executor::StatusReply reply;
    reply.set_member(1);
    reply.set_leader_id(1);
    reply.set_leader_address("127.0.0.1:1");
    return reply;
  };
  executor_client::Client executor({.members = {elected.start(clock)}}, clock, random);
  LeaderHistory leaders(clock);
  clock.advance(5'000);
  EXPECT_EQ(executor_issue(executor, leaders, base::Deadline::after(clock, 10'000)).reason,
            "member 1 is elected, but is still taking over or transferring leadership");
}

// Only the next order can close the breaker, so a client that waits for readiness before ordering
// would wait forever.
TEST(DependencyProbes, OpenBreakerWithProbeDueIsNotAnIssue) {
  rpc::BreakerReport breaker{.peer = "payment"};
  breaker.snapshot.state = resilience::CircuitBreaker::State::kOpen;
  breaker.snapshot.probe_in_ms = 1'200;
  EXPECT_THAT(breaker_issue(breaker).reason, HasSubstr("for another 1200 ms"));
  EXPECT_EQ(breaker_issue(breaker).code, kBreakerOpen);
  breaker.snapshot.probe_in_ms = 0;
  EXPECT_EQ(breaker_issue(breaker).reason, "");
}

TEST(DependencyProbes, FraudIsRequiredIfPolicyRejectsOrdersWithoutIt) {
  const base::SystemClock clock;
  Platform platform(kNoDatabase, clock);
  auto services = platform.backends.dependencies();
  std::ranges::find(services, "fraud", &DependencyProbes::Service::name)->peers =
      fixed({{"fraud", "127.0.0.1:1"}});
  failure_policy::ActivePolicy& policies = platform.backends.policies;
  const auto before = policies.current();
  process::Readiness readiness;
  const DependencyProbes dependencies(services, readiness, clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  policies.use({.fraud_fallback = failure_policy::FraudFallback::kRefuse});
  EXPECT_FALSE(readiness.report().ready);
  for (const auto& each : readiness.report().checks)
    EXPECT_EQ(each.issue.reason.ends_with("(`fallback`)"), each.name == "fraud")
        << each.issue.reason;
  policies.use(*before);
}

TEST(DependencyProbes, ClosedCheckoutWithoutLeaderIsReportedWithoutGracePeriod) {
  base::FakeClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor member;
  member.status = [] {
    contracts::executor::StatusReply reply;
    reply.set_closed_code("database_older");
    reply.set_closed_reason("the database is older");
    return reply;
  };
  executor_client::Client executor({.members = {member.start(clock)}}, clock, random);
  LeaderHistory leaders(clock);
  const auto issue = executor_issue(executor, leaders, base::Deadline::after(clock, 10'000));
  EXPECT_EQ(issue.code, kCheckoutClosed);
  EXPECT_EQ(issue.reason, "the database is older");
}

TEST(DependencyProbes, TwoLeadersInOneTermAreAnIssue) {
  base::FakeClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor a, b;
  executor_client::Client executor({.members = {a.start(clock), b.start(clock)}}, clock, random);
  LeaderHistory leaders(clock);
  EXPECT_EQ(executor_issue(executor, leaders, base::Deadline::after(clock, 10'000)).code,
            kTwoLeaders);
}

}  // namespace
}  // namespace bookstore::orchestrator
