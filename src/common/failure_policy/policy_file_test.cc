#include "failure_policy/policy_file.h"

#include <gtest/gtest.h>

#include <fstream>

#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::failure_policy {
namespace {

// Returns the built-in policy with the value at `pointer` replaced, or removed if `value` is null.
std::string policy_with(const std::string& pointer, json::Value value) {
  json::Value document = *json::parse(built_in_policy_text());
  const size_t end = pointer.rfind('/');
  json::Object& object = document.at_pointer(pointer.substr(0, end)).as_object();
  const std::string name = pointer.substr(end + 1);
  if (value.is_null()) {
    object.erase(name);
  } else {
    object[name] = std::move(value);
  }
  return json::write(document);
}

std::string parse_error(const std::string& text) {
  return base::str(parse_failure_policy(text).status().message());
}

TEST(PolicyFile, BuiltInPolicyHasExpectedValues) {
  const FailurePolicy& built_in = built_in_failure_policy();
  EXPECT_EQ(built_in.for_target({"verification", TrafficClass::kCheckout}).deadline_ms, 1'000);
  EXPECT_EQ(built_in.for_target({"verification", TrafficClass::kCheckout}).breaker.open_max_ms,
            5'000);
  EXPECT_EQ(built_in.for_target({"payment", TrafficClass::kExecution}).breaker.slow_ms, 5'000);
  EXPECT_EQ(built_in.for_target({"payment", TrafficClass::kExecution}).breaker.calls_min, 20)
      << "inherited";
  EXPECT_EQ(built_in.fraud_fallback, FailurePolicy().fraud_fallback);
  EXPECT_EQ(built_in.small_order_max_minor, FailurePolicy().small_order_max_minor);
}

TEST(PolicyFile, JsonRoundTrips) {
  const json::Object shown = to_json(built_in_failure_policy());
  const auto again = parse_failure_policy(json::write(shown));
  ASSERT_OK(again);
  EXPECT_EQ(json::write(to_json(*again)), json::write(shown));
}

TEST(PolicyFile, RejectsUnsafeFallbacks) {
  for (const char* pointer :
       {"/calls/verification/checkout/fallback", "/calls/payment/checkout/fallback",
        "/calls/executor/checkout/fallback"}) {
    for (const char* fallback : {"continue", "accept_small", "review", "wait"})
      EXPECT_EQ(parse_error(policy_with(pointer, fallback)),
                std::string(pointer) + ": must be refuse");
  }
}

TEST(PolicyFile, ErrorsNameInvalidField) {
  EXPECT_EQ(parse_error(policy_with("/calls/fraud/checkout/retries", 6)),
            "/calls/fraud/checkout/retries: must be a whole number from 0 to 5");
  EXPECT_EQ(parse_error(policy_with("/calls/fraud/checkout/retries", "2")),
            "/calls/fraud/checkout/retries: must be a whole number from 0 to 5");
  EXPECT_EQ(parse_error(policy_with("/calls/fraud/checkout/retries", nullptr)),
            "/calls/fraud/checkout/retries: is missing");
  EXPECT_EQ(parse_error(policy_with("/calls/fraud/checkout/deadline", 1)),
            "/calls/fraud/checkout: has an unknown field \"deadline\"; the allowed fields are "
            "deadline_ms, min_remaining_ms, retries, retry_percent, hedge_after_ms, breaker, "
            "fallback, small_minor");
  EXPECT_EQ(parse_error(policy_with("/calls/fraud/checkout/fallback", "accept")),
            "/calls/fraud/checkout/fallback: must be accept_small or review or refuse");
  EXPECT_EQ(parse_error(policy_with("/calls/payment/execution/breaker/open_max_ms", 1)),
            "/calls/payment/execution/breaker/open_max_ms: must not be below open_min_ms");
  EXPECT_EQ(parse_error(policy_with("/calls/frod", json::Object())),
            "/calls: has an unknown field \"frod\"; the allowed fields are verification, fraud, "
            "suggestions, payment, inventory, executor");
  EXPECT_EQ(parse_error(policy_with("/calls/inventory", nullptr)), "/calls/inventory: is missing");
  EXPECT_EQ(parse_error(policy_with("/breaker/mode", "off")),
            "/breaker/mode: must be automatic or forced_open or observing");
  EXPECT_FALSE(parse_failure_policy("{").ok());
  EXPECT_EQ(parse_error("{\n\"name\": \"x\"\n\"calls\": {}}"), "syntax error in line 3");
  EXPECT_EQ(
      parse_error(policy_with("/calls/payment/checkout/min_remaining_ms", 300)),
      "/calls/payment/checkout/min_remaining_ms: must not be above 250: all calls of a checkout "
      "share its time");
  EXPECT_EQ(base::str(read_failure_policy("/").status().message()),
            "cannot read /: Is a directory");
  EXPECT_EQ(base::str(read_failure_policy("/nowhere/policy.json").status().message()),
            "cannot read /nowhere/policy.json: No such file or directory");
}

TEST(PolicyFile, AllowsHedgingOnlyForSuggestionsWithinDeadline) {
  EXPECT_EQ(parse_error(policy_with("/calls/suggestions/browse/hedge_after_ms", 100)), "");
  EXPECT_EQ(
      parse_error(policy_with("/calls/suggestions/browse/hedge_after_ms", 1'000)),
      "/calls/suggestions/browse/hedge_after_ms: must be below deadline_ms, or 0 for no hedge");
  EXPECT_EQ(parse_error(policy_with("/calls/payment/checkout/hedge_after_ms", 100)),
            "/calls/payment/checkout/hedge_after_ms: only suggestions for checkout and browse may "
            "be hedged");
}

TEST(PolicyFile, CallIsMandatoryIfCheckoutIsRefusedWithoutIt) {
  for (const char* name : {"verification", "payment", "executor"})
    EXPECT_TRUE(built_in_failure_policy().for_target({name, TrafficClass::kCheckout}).mandatory);
  const FailurePolicy::Target fraud{"fraud", TrafficClass::kCheckout};
  EXPECT_FALSE(built_in_failure_policy().for_target(fraud).mandatory);
  const auto strict = policy_with("/calls/fraud/checkout/fallback", "refuse");
  EXPECT_TRUE(parse_failure_policy(strict)->for_target(fraud).mandatory);
}

TEST(PolicyFile, SlowSuccessesOpenOnlyBreakersOfCallsWithFallback) {
  base::SeededRandom random(1);
  std::string opened;
  for (const auto& [target, call] : built_in_failure_policy().calls) {
    resilience::CircuitBreaker breaker(call.breaker);
    for (int i = 0; i < call.breaker.calls_min; ++i)
      breaker.report(*breaker.acquire(0, 10'000), resilience::CircuitBreaker::Outcome::kSuccess,
                     6'000, random);
    if (breaker.state() == resilience::CircuitBreaker::State::kOpen)
      opened += target.first + "/" + std::string(to_text(target.second)) + " ";
  }
  EXPECT_EQ(opened, "fraud/checkout suggestions/checkout suggestions/browse ");
}

TEST(PolicyFile, JsonIncludesCommonBreakerSettings) {
  const json::Value shown = to_json(*parse_failure_policy(policy_with("/breaker/calls_min", 7)));
  EXPECT_EQ(shown.at_pointer("/breaker/calls_min").as_int64(), 7);
}

TEST(PolicyFile, RefundsUseTheSettingsOfPaymentExecution) {
  const auto policy = parse_failure_policy(policy_with("/calls/payment/execution/retries", 4));
  EXPECT_EQ(policy->calls.at({"payment", TrafficClass::kBackground}).retries, 4);
}

}  // namespace
}  // namespace bookstore::failure_policy
