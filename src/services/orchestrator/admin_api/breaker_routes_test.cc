#include "orchestrator/admin_api/breaker_routes.h"

#include <gtest/gtest.h>

#include "json/json.h"
#include "orchestrator/middleware/openapi.h"
#include "resilience/policy_file.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using resilience::PolicyInForce;
using resilience::Work;

class BreakerRoutesTest : public ApiTest {
 protected:
  BreakerRoutesTest() { policies_.use(resilience::built_in_failure_policy()); }
  ~BreakerRoutesTest() override {
    policies_.release(fraud_);
    policies_.use(before_);
  }
  http::Response ask(const std::string& method, const std::string& path) {
    return send(method, "/admin/v1/" + path, {{"Authorization", operator_bearer()}});
  }
  PolicyInForce::Mode mode_in_a_process_that_starts_now() {
    PolicyInForce its;
    orders::ForcedBreakers forced(platform_->backends.pool, its);
    forced.follow();
    EXPECT_TRUE(forced.known());
    return its.of(fraud_).breaker.mode;
  }

  const PolicyInForce::Target fraud_{"fraud", Work::kCheckout};
  PolicyInForce& policies_ = PolicyInForce::of_process();
  const resilience::FailurePolicy before_ = *policies_.now();
};

TEST_F(BreakerRoutesTest, ActivePolicyMatchesSchema) {
  policies_.refuse("policy.json: /name: is missing");
  const auto answer = ask("GET", "policy");
  ASSERT_EQ(answer.status, 200);
  const json::Value shown = *json::parse(answer.body);
  for (const auto& field :
       openapi().at_pointer("/components/schemas/ActivePolicy/properties").as_object())
    EXPECT_TRUE(shown.as_object().contains(field.key())) << field.key();
  EXPECT_EQ(shown.at_pointer("/policy/calls/verification/checkout/without_it"), "refuse");
  EXPECT_EQ(shown.at("file_error"), "policy.json: /name: is missing");
}

TEST_F(BreakerRoutesTest, OverrideAppliesToAllProcessesUntilReleased) {
  const auto answer = ask("POST", "breakers/fraud/checkout/forced_open");
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(json::parse(answer.body)->at_pointer("/forced/0/mode"), "forced_open");
  EXPECT_EQ(policies_.of(fraud_).breaker.mode, PolicyInForce::Mode::kForcedOpen);
  EXPECT_EQ(mode_in_a_process_that_starts_now(), PolicyInForce::Mode::kForcedOpen);
  EXPECT_EQ(ask("POST", "breakers/fraud/checkout/automatic").status, 200);
  EXPECT_EQ(policies_.of(fraud_).breaker.mode, PolicyInForce::Mode::kAutomatic);
  EXPECT_EQ(mode_in_a_process_that_starts_now(), PolicyInForce::Mode::kAutomatic);
}

// The fake executor never reports a breaker, like a leader that has lost its database connection.
TEST_F(BreakerRoutesTest, OverrideUnconfirmedByLeaderReturns202) {
  EXPECT_EQ(ask("POST", "breakers/payment/execution/forced_open").status, 202);
  EXPECT_EQ(policies_.forced().size(), 1u);
  EXPECT_EQ(ask("POST", "breakers/payment/execution/automatic").status, 202);
  EXPECT_TRUE(policies_.forced().empty());
}

TEST_F(BreakerRoutesTest, UnknownBreakerOrModeReturns404) {
  for (const char* path : {"breakers/frod/checkout/forced_open", "breakers/fraud/browse/observing",
                           "breakers/fraud/checkout/ajar", "breakers/fraud/execution/observing"})
    EXPECT_EQ(ask("POST", path).status, 404) << path;
  EXPECT_TRUE(policies_.forced().empty());
}

TEST_F(BreakerRoutesTest, OverrideFailsWithoutDatabase) {
  postgres::Pool nowhere({kNoDatabase, 1}, platform_->clock);
  orders::ForcedBreakers forced(nowhere, policies_);
  forced.follow();
  EXPECT_FALSE(forced.known());
  EXPECT_FALSE(forced
                   .say(fraud_, {PolicyInForce::Mode::kForcedOpen, "ada", ""},
                        base::Deadline::after(platform_->clock, 5'000))
                   .ok());
  EXPECT_TRUE(policies_.forced().empty());
}

}  // namespace
}  // namespace bookstore::orchestrator
