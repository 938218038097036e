#include "orders/routes/stripe_webhook.h"

#include <gtest/gtest.h>

#include "crypto/hash.h"
#include "orders/routes/stripe_event.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using order_routes::check_stripe_signature;
using order_routes::StripeSignature;

std::vector<crypto::Secret> signing_secrets() {
  std::vector<crypto::Secret> secrets;
  secrets.emplace_back(std::string_view("whsec_new"));
  secrets.emplace_back(std::string_view("whsec_old"));
  return secrets;
}

TEST(StripeSignature, AnyV1UnderAnySecretIsValidForFiveMinutes) {
  // printf '1790000000.{"id":"evt_1"}' | openssl dgst -sha256 -hmac whsec_old
  const std::string good = "9297351e1379fa389d9bb355e57b8c11640949b2c515967418208c369ab2b4aa";
  const auto check = [](const std::string& header, base::DurationMs age_ms = 0,
                        const char* body = R"({"id":"evt_1"})") {
    return check_stripe_signature(header, body, signing_secrets(), 1'790'000'000'000 + age_ms);
  };
  const std::string header = "t=1790000000,v1=00,v1=" + good + ",v1=11,v0=22";
  EXPECT_EQ(check(header, 300'000), StripeSignature::kValid);
  EXPECT_EQ(check(header, 300'001), StripeSignature::kExpired);
  EXPECT_EQ(check(header, -300'001), StripeSignature::kExpired);
  EXPECT_EQ(check(header, 0, R"({"id": "evt_1"})"), StripeSignature::kInvalid);
  for (const std::string& wrong :
       {std::string(), std::string("t=1790000000,v1="), "v1=" + good, "t=1790000000,v0=" + good,
        "t=1790000001,v1=" + good, header + ",t=1790000001",
        "t=1790000000,v1=" + good.substr(0, 32)})
    EXPECT_EQ(check(wrong), StripeSignature::kInvalid) << wrong;
}

// The platform has no database, so marking an order fails. tests/system/stripe covers the success.
class WebhookRouteTest : public ::testing::Test {
 protected:
  WebhookRouteTest() {
    const auto secrets = std::make_shared<const std::vector<crypto::Secret>>(signing_secrets());
    order_routes::add_stripe_webhook_route(
        routes_, {platform_.backends.runner, selling::PaymentProvider::kStripeTest, secrets},
        clock_, metrics_);
    LimitOptions limits = platform_.backends.options.limits;
    limits.rates.fill({.per_minute = 1, .burst = 1});
    gateway_.emplace(router_, platform_.backends.gateway_config(), limits, metrics_).serve(routes_);
  }
  ~WebhookRouteTest() override { platform_.backends.database.stop(); }  // It uses `metrics_`.

  bool counted(const std::string& result, int events) {
    const std::string line = "\nbookstore_stripe_webhook_events_total{result=\"" + result + "\"} " +
                             std::to_string(events) + "\n";
    return metrics_.render().find(line) != std::string::npos;
  }

  static std::string event(const std::string& object, const std::string& livemode = "false",
                           const std::string& order_id = "ord_01J00000000000000000100000") {
    return R"({"livemode":)" + livemode + R"(,"data":{"object":{"object":")" + object +
           R"(","metadata":{"order_id":")" + order_id + R"("}}}})";
  }
  http::Request signed_request(const std::string& body, const char* secret = "whsec_new") const {
    const std::string time = std::to_string(clock_.wall_ms() / 1'000);
    const std::string signature = base::to_hex(crypto::hmac_sha256(secret, time + "." + body));
    http::Request request{.method = "POST", .path = "/v1/webhooks/stripe"};
    request.headers.set("Stripe-Signature", "t=" + time + ",v1=" + signature);
    request.body = body;
    request.remote_address = "203.0.113.7";
    return request;
  }
  int status(http::Request request) {
    return serve(router_, std::move(request))->response().status;
  }

  const base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  telemetry::Registry metrics_;
  api::Routes routes_;
  http::Router router_;
  std::optional<Gateway> gateway_;
};

TEST_F(WebhookRouteTest, EventIsNotAcknowledgedUnlessItsOrderIsMarked) {
  EXPECT_EQ(status(signed_request(event("payment_intent"))), 503);
  EXPECT_TRUE(counted("failed", 1));
  EXPECT_EQ(code(serve(platform_.router, signed_request(event("payment_intent")))->response()),
            "no_such_webhook")
      << "the platform's own router has the sandbox";
}

TEST_F(WebhookRouteTest, ShedEventCountsAsFailed) {
  platform_.backends.database.stop();
  EXPECT_EQ(code(serve(router_, signed_request(event("payment_intent")))->response()),
            "overloaded");
  EXPECT_TRUE(counted("failed", 1));
}

TEST_F(WebhookRouteTest, OtherEventsAreIgnoredAndOnlyUnsignedCallsAreRateLimited) {
  EXPECT_EQ(status(signed_request(event("payment_intent"), "whsec_guess")), 400);
  EXPECT_EQ(status(signed_request(event("payment_intent"), "whsec_guess")), 429);
  for (const std::string& body : {event("invoice"), event("payment_intent", "true"),
                                  event("payment_intent", "false", "6735"), std::string("[")})
    EXPECT_EQ(status(signed_request(body)), 204) << body;
  EXPECT_TRUE(counted("ignored", 4));
}

}  // namespace
}  // namespace bookstore::orchestrator
