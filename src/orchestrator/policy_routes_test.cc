#include "orchestrator/policy_routes.h"

#include <gtest/gtest.h>

#include "json/json.h"
#include "orchestrator/openapi.h"
#include "resilience/policy_file.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using resilience::Work;

class PolicyRoutesTest : public ::testing::Test {
 protected:
  PolicyRoutesTest() {
    shop_.policies = &policies_;
    add_policy_routes(router_, shop_);
  }
  http::Response ask(const std::string& method, const std::string& path) {
    http::Request request{.method = method, .path = "/admin/v1/" + path};
    request.headers.set("Authorization", operator_bearer());
    return serve(router_, std::move(request))->answer();
  }

  resilience::PolicyInForce policies_{resilience::built_in_failure_policy()};
  const base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  Shop shop_ = platform_.backends.shop;
  http::Router router_;
};

TEST_F(PolicyRoutesTest, WhatIsInForceIsShownAsDescribed) {
  policies_.refuse("policy.json: /name: is missing");
  const auto answer = ask("GET", "policy");
  ASSERT_EQ(answer.status, 200);
  const json::Value shown = *json::parse(answer.body);
  for (const auto& field :
       openapi().at_pointer("/components/schemas/PolicyInForce/properties").as_object())
    EXPECT_TRUE(shown.as_object().contains(field.key())) << field.key();
  EXPECT_EQ(shown.at_pointer("/policy/calls/verification/checkout/without_it"), "refuse");
  EXPECT_EQ(shown.at("refused_file"), "policy.json: /name: is missing");
}

TEST_F(PolicyRoutesTest, AnOperatorForcesABreakerAndReleasesIt) {
  const resilience::FailurePolicy::Target fraud{"fraud", Work::kCheckout};
  const auto answer = ask("POST", "breakers/fraud/checkout/forced_open");
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(json::parse(answer.body)->at_pointer("/forced/0/mode"), "forced_open");
  EXPECT_EQ(policies_.of(fraud).breaker.mode, resilience::PolicyInForce::Mode::kForcedOpen);
  EXPECT_EQ(ask("POST", "breakers/fraud/checkout/automatic").status, 200);
  EXPECT_EQ(policies_.of(fraud).breaker.mode, resilience::PolicyInForce::Mode::kAutomatic);
}

TEST_F(PolicyRoutesTest, WhatIsNoBreakerIsNotFound) {
  for (const char* path : {"breakers/frod/checkout/forced_open", "breakers/fraud/browse/observing",
                           "breakers/fraud/checkout/ajar", "breakers/fraud/execution/observing"})
    EXPECT_EQ(ask("POST", path).status, 404) << path;
  EXPECT_TRUE(policies_.forced().empty());
}

TEST_F(PolicyRoutesTest, WhatNoLeadingExecutorHasHeardIsNotCalledDone) {
  const auto answer = ask("POST", "breakers/payment/execution/forced_open");
  EXPECT_EQ(code(answer), "no_leader");
  EXPECT_TRUE(policies_.forced().empty());
}

}  // namespace
}  // namespace bookstore::orchestrator
