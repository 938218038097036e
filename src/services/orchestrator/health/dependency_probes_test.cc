#include "orchestrator/health/dependency_probes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/executor_client/fake_executor.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using resilience::FailurePolicy;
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

TEST(DependencyProbes, ReadyWhileOneAddressIsHealthy) {
  base::SystemClock clock;
  executor_client::FakeExecutor executor;
  const std::string address = executor.start(clock);
  process::Readiness readiness;
  const Dependencies dependencies(
      {{"executor", {"127.0.0.1:1", address}, true}, {"fraud", {"127.0.0.1:1"}, false}}, readiness,
      clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  EXPECT_TRUE(eventually(clock, [&] {
    return readiness.report().checks.at(1).trouble.reason == "127.0.0.1:1 cannot be reached";
  }));
  EXPECT_EQ(readiness.report().checks.at(1).trouble.code, kUnreachable);

  executor.server->set_serving(false);
  EXPECT_TRUE(eventually(clock, [&] { return !readiness.report().ready; }));
  EXPECT_THAT(readiness.report().checks.at(0).trouble.reason,
              HasSubstr(address + " reports NOT_SERVING"));
  executor.server->set_serving(true);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
}

TEST(DependencyProbes, ReportsEachInstanceAsOptional) {
  base::SystemClock clock;
  executor_client::FakeExecutor fraud;
  process::Readiness readiness;
  const Dependencies dependencies({{.name = "fraud",
                                    .addresses = {"127.0.0.1:1", fraud.start(clock)},
                                    .required = true,
                                    .show_each = true}},
                                  readiness, clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  const auto checks = readiness.report().checks;
  ASSERT_EQ(checks.size(), 3u);
  EXPECT_EQ(checks[0].trouble.reason, "");
  EXPECT_EQ(checks[1].name, "fraud-1");
  EXPECT_EQ(checks[1].trouble.reason, "127.0.0.1:1 cannot be reached");
  EXPECT_EQ(checks[2].name, "fraud-2");
  EXPECT_EQ(checks[2].trouble.reason, "");
}

// The services are healthy, but every order would be rejected, so /readyz must report not ready.
TEST(DependencyProbes, ForcedOpenBreakerMakesProcessNotReady) {
  using resilience::Work;
  const base::SystemClock clock;
  Platform platform(kNoDatabase, clock);
  resilience::PolicyInForce& policies = resilience::PolicyInForce::of_process();
  const Options options = Platform::options(platform.services, kNoDatabase, "");
  const Dependencies dependencies(options.dependencies(platform.backends.shop), platform.readiness,
                                  clock);
  const auto ready = [&] { return platform.readiness.report().ready; };
  ASSERT_TRUE(eventually(clock, ready));
  for (const auto& [target, check] :
       {std::pair{FailurePolicy::Target{"executor", Work::kCheckout}, "executor"},
        {FailurePolicy::Target{"executor", Work::kBackground}, "executor"},
        {FailurePolicy::Target{"payment", Work::kCheckout}, "payment"}}) {
    policies.force(target, resilience::PolicyInForce::Mode::kForcedOpen);
    EXPECT_TRUE(eventually(clock, [&] { return !ready(); })) << target.first;
    for (const auto& each : platform.readiness.report().checks)
      EXPECT_EQ(each.trouble.code, each.name == check ? kSwitchedOff : "")
          << each.name << ": " << each.trouble.reason;
    policies.release(target);
    EXPECT_TRUE(eventually(clock, ready)) << target.first;
  }
}

TEST(DependencyProbes, WarningListsBreakersForcedOpenByFileOrOverride) {
  using resilience::Work;
  constexpr auto kOff = resilience::PolicyInForce::Mode::kForcedOpen;
  FailurePolicy file;
  file.calls[{"executor", Work::kBackground}] = {};
  resilience::PolicyInForce policies(file);
  EXPECT_EQ(switched_off_remark(policies).reason, "");
  file.calls[{"inventory", Work::kExecution}].breaker.mode = kOff;
  policies.use(file);
  policies.force({"executor", Work::kBackground}, kOff);
  EXPECT_THAT(switched_off_remark(policies).reason,
              HasSubstr("executor/background, inventory/execution"));
}

TEST(DependencyProbes, ReportsUnreachableLeaderAfterElectionGracePeriod) {
  base::FakeClock clock;
  base::SystemRandom random;
  executor_client::FakeExecutor follower;
  follower.status = [] {
    contracts::executor::StatusReply reply;
    reply.set_member(2);
    reply.set_leader_id(1);
    reply.set_leader_address("127.0.0.1:1");
    return reply;
  };
  executor_client::Client executor({.members = {"127.0.0.1:1", follower.start(clock)}}, clock,
                                   random);
  LeaderLog leaders(clock);
  const auto trouble = [&] {
    return executor_reason(executor, leaders, base::Deadline::after(clock, 10'000));
  };
  EXPECT_EQ(trouble().reason, "");
  clock.advance(5'000);
  EXPECT_EQ(trouble().reason, "member 1 is the leader but does not respond to this process (127.0.0.1:1)");
  EXPECT_EQ(trouble().code, kNoAnswer);
}

// Only the next order can close the breaker, so a client that waits for readiness before ordering
// would wait forever.
TEST(DependencyProbes, OpenBreakerWithProbeDueIsNotAnIssue) {
  rpc::BreakerReport breaker{.peer = "payment"};
  breaker.now.state = resilience::CircuitBreaker::State::kOpen;
  breaker.now.trial_in_ms = 1'200;
  EXPECT_THAT(spared_reason(breaker).reason, HasSubstr("for another 1200 ms"));
  EXPECT_EQ(spared_reason(breaker).code, kBreakerOpen);
  breaker.now.trial_in_ms = 0;
  EXPECT_EQ(spared_reason(breaker).reason, "");
}

TEST(DependencyProbes, FraudIsRequiredIfPolicyRejectsOrdersWithoutIt) {
  const base::SystemClock clock;
  Platform platform(kNoDatabase, clock);
  Options options = Platform::options(platform.services, kNoDatabase, "");
  options.fraud = {"127.0.0.1:1"};
  resilience::PolicyInForce& policies = *platform.backends.shop.policies;
  const auto before = policies.now();
  process::Readiness readiness;
  const Dependencies dependencies(options.dependencies(platform.backends.shop), readiness, clock);
  EXPECT_TRUE(eventually(clock, [&] { return readiness.report().ready; }));
  policies.use({.without_fraud = resilience::WithoutFraud::kRefuse});
  EXPECT_FALSE(readiness.report().ready);
  for (const auto& each : readiness.report().checks)
    EXPECT_EQ(each.trouble.reason.ends_with("(`without_it`)"), each.name == "fraud")
        << each.trouble.reason;
  policies.use(*before);
}

}  // namespace
}  // namespace bookstore::orchestrator
