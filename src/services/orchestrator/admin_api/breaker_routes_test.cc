#include "orchestrator/admin_api/breaker_routes.h"

#include <gtest/gtest.h>

#include <atomic>

#include "failure_policy/policy_file.h"
#include "json/json.h"
#include "orchestrator/gateway/openapi.h"
#include "rpc/breaker_wire.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using failure_policy::ActivePolicy;
using failure_policy::TrafficClass;

class BreakerRoutesTest : public ApiTest {
 protected:
  BreakerRoutesTest() { policies_.use(failure_policy::built_in_failure_policy()); }
  ~BreakerRoutesTest() override {
    policies_.clear_override(fraud_);
    policies_.use(before_);
  }
  http::Response admin_request(const std::string& method, const std::string& path) {
    return send(method, "/admin/v1/" + path, {{"Authorization", operator_bearer()}});
  }
  ActivePolicy::Mode mode_in_new_process() {
    ActivePolicy new_policies;
    orders::ForcedBreakers forced(platform_->backends.pool, new_policies);
    forced.start_polling();
    EXPECT_TRUE(forced.loaded());
    return new_policies.for_target(fraud_).breaker.mode;
  }

  const ActivePolicy::Target fraud_{"fraud", TrafficClass::kCheckout};
  ActivePolicy& policies_ = ActivePolicy::of_process();
  const failure_policy::FailurePolicy before_ = *policies_.current();
};

TEST_F(BreakerRoutesTest, ActivePolicyMatchesSchema) {
  policies_.set_load_error("policy.json: /name: is missing");
  const auto response = admin_request("GET", "policy");
  ASSERT_EQ(response.status, 200);
  const json::Value body = *json::parse(response.body);
  const json::Value document =
      json::parse(schemas_text(), {.max_bytes = SIZE_MAX, .max_depth = 32}).value();
  for (const auto& field :
       document.at_pointer("/components/schemas/ActivePolicy/properties").as_object())
    EXPECT_TRUE(body.as_object().contains(field.key())) << field.key();
  EXPECT_EQ(body.at_pointer("/policy/calls/verification/checkout/fallback"), "refuse");
  EXPECT_EQ(body.at("file_error"), "policy.json: /name: is missing");
}

TEST_F(BreakerRoutesTest, OverrideAppliesToAllProcessesUntilReleased) {
  const auto response = admin_request("POST", "breakers/fraud/checkout/forced_open");
  ASSERT_EQ(response.status, 200) << response.body;
  EXPECT_EQ(json::parse(response.body)->at_pointer("/forced/0/mode"), "forced_open");
  EXPECT_EQ(policies_.for_target(fraud_).breaker.mode, ActivePolicy::Mode::kForcedOpen);
  EXPECT_EQ(mode_in_new_process(), ActivePolicy::Mode::kForcedOpen);
  EXPECT_EQ(admin_request("POST", "breakers/fraud/checkout/automatic").status, 200);
  EXPECT_EQ(policies_.for_target(fraud_).breaker.mode, ActivePolicy::Mode::kAutomatic);
  EXPECT_EQ(mode_in_new_process(), ActivePolicy::Mode::kAutomatic);
}

// The fake executor never reports a breaker, like a leader that has lost its database connection.
TEST_F(BreakerRoutesTest, OverrideUnconfirmedByLeaderReturns202) {
  EXPECT_EQ(admin_request("POST", "breakers/payment/execution/forced_open").status, 202);
  EXPECT_EQ(policies_.overrides().size(), 1u);
  EXPECT_EQ(admin_request("POST", "breakers/payment/execution/automatic").status, 202);
  EXPECT_TRUE(policies_.overrides().empty());
}

TEST_F(BreakerRoutesTest, ForcedOpenIsConfirmedOnlyAfterCallsToAllInstancesHaveEnded) {
  const auto polls = std::make_shared<std::atomic<int>>(0);
  platform_->services.set([polls](auto& handlers) {
    handlers.status = [polls, status = handlers.status] {
      contracts::executor::StatusReply reply = status().value();
      for (const uint32_t in_flight : {0u, ++*polls == 1 ? 1u : 0u}) {
        rpc::BreakerReport report{.peer = "inventory",
                                  .traffic_class = TrafficClass::kExecution,
                                  .by_operator = true,
                                  .in_flight = in_flight};
        report.snapshot.state = resilience::CircuitBreaker::State::kForcedOpen;
        *reply.add_breakers() = rpc::write_breaker(report);
      }
      return reply;
    };
  });
  EXPECT_EQ(admin_request("POST", "breakers/inventory/execution/forced_open").status, 200);
  EXPECT_GE(*polls, 2);
  platform_->services.set([](auto& handlers) {
    handlers.status = [status = handlers.status] {
      contracts::executor::StatusReply reply = status().value();
      for (auto& breaker : *reply.mutable_breakers()) breaker.set_by_operator(false);
      return reply;
    };
  });
  EXPECT_EQ(admin_request("POST", "breakers/inventory/execution/automatic").status, 200);
}

TEST_F(BreakerRoutesTest, UnknownBreakerOrModeReturns404) {
  for (const char* path : {"breakers/frod/checkout/forced_open", "breakers/fraud/browse/observing",
                           "breakers/fraud/checkout/ajar", "breakers/fraud/execution/observing"})
    EXPECT_EQ(admin_request("POST", path).status, 404) << path;
  EXPECT_TRUE(policies_.overrides().empty());
}

TEST_F(BreakerRoutesTest, OverrideFailsWithoutDatabase) {
  postgres::Pool unreachable_pool({kNoDatabase, 1}, platform_->clock);
  orders::ForcedBreakers forced(unreachable_pool, policies_);
  forced.start_polling();
  EXPECT_FALSE(forced.loaded());
  EXPECT_FALSE(forced
                   .set(fraud_, {ActivePolicy::Mode::kForcedOpen, "ada", ""},
                        base::Deadline::after(platform_->clock, 5'000))
                   .ok());
  EXPECT_TRUE(policies_.overrides().empty());
}

}  // namespace
}  // namespace bookstore::orchestrator
