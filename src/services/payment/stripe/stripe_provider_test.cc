#include "payment/stripe/stripe_provider.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "base/concurrency/mailbox.h"
#include "http/server.h"
#include "payment/stripe/responses.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment::stripe {
namespace {

using Kind = IntentResponse::Kind;
using ::testing::HasSubstr;

constexpr char kCaptured[] =
    R"({"id":"pi_1","livemode":false,"status":"succeeded","amount":50,"amount_received":50,
        "currency":"eur","created":1,
        "metadata":{"shop":"bookstore","order_id":"ord_01J00000000000000000100000"}})";
constexpr char kApiError[] = R"({"error":{"type":"api_error","message":"sk_test_1a"}})";

// The test acts as Stripe.
class StripeProviderTest : public ::testing::Test {
 protected:
  StripeProviderTest() {
    const auto keep = [this](const auto& exchange) { requests_.put(exchange); };
    router_.add("GET", "/v1/payment_intents", keep);
    router_.add("GET", "/v1/refunds", keep);
    router_.add("GET", "/v1/{kind}/{id}", keep);
    router_.add("POST", "/v1/payment_intents/{id}/{action}", keep);
    provider_.emplace(Config{.secret_key = crypto::Secret(std::string_view("sk_test_1a")),
                             .api_url = "http://127.0.0.1:" + std::to_string(*server_.start()),
                             .shop_id = "bookstore",
                             .requests_per_second = 10'000},
                      clock_, metrics_);
    requests_.take()->respond({200, {}, R"({"data":[],"has_more":false})"});  // The probe.
    while (!provider_->issue().empty()) std::this_thread::yield();
  }

  IntentCall call() const { return {base::Deadline::after(clock_, 60'000)}; }
  // Runs `function`, and sends one of `responses` for each request.
  auto with(std::vector<http::Response> responses, auto function) {
    auto result = std::async(std::launch::async, function);
    for (http::Response& response : responses) {
      const auto exchange = requests_.take();
      last_ = exchange->request();
      exchange->respond(std::move(response));
    }
    return result.get();
  }
  absl::StatusOr<IntentResponse> capture(std::vector<http::Response> responses) {
    return with(std::move(responses),
                [&] { return provider_->capture_intent("pi_1", "k1", call()); });
  }
  absl::StatusOr<PaymentIntent> read(http::Response response, const char* id = "pi_1") {
    return with({std::move(response)}, [&] { return provider_->read_intent(id, call()); });
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  http::Router router_;
  base::Mailbox<std::shared_ptr<http::Exchange>> requests_;
  http::Server server_{{.listen = "127.0.0.1:0"}, router_, clock_, random_};
  std::optional<StripeProvider> provider_;
  http::Request last_;
};

TEST_F(StripeProviderTest, RequestHasKeyVersionAndIdempotencyKeyOnlyIfItWrites) {
  EXPECT_EQ(capture({{200, {}, kCaptured}})->intent.received_minor, 50);
  EXPECT_EQ(last_.header("Authorization"), "Bearer sk_test_1a");
  EXPECT_EQ(last_.header("Stripe-Version"), "2026-08-26.dahlia");
  EXPECT_EQ(last_.header("Idempotency-Key"), "k1");
  EXPECT_OK(read({200, {}, kCaptured}));
  EXPECT_FALSE(last_.headers.has("Idempotency-Key"));
  EXPECT_EQ(last_.query_value("expand[]"), "latest_charge");
  EXPECT_THAT(metrics_.render(), HasSubstr("_total{operation=\"capture\",result=\"ok\"} 1"));
}

TEST_F(StripeProviderTest, OnlyStripesOwn400And402And500AreResponses) {
  EXPECT_EQ(capture({{400, {}, kApiError}})->kind, Kind::kInvalid);
  EXPECT_EQ(capture({{402, {}, kApiError}})->kind, Kind::kDeclined);
  EXPECT_EQ(capture({{500, {}, kApiError}})->kind, Kind::kServerError);
  for (const int status : {302, 401, 403, 409, 424, 502, 503}) {
    const auto result = capture({{status, {{"Location", "/v1/a/b"}}, kApiError}});
    EXPECT_TRUE(absl::IsUnavailable(result.status())) << status;
    EXPECT_THAT(result.status().ToString(), ::testing::Not(HasSubstr("sk_test")));
  }
  for (const int status : {200, 400, 402, 404, 500})
    EXPECT_TRUE(absl::IsUnavailable(capture({{status, {}, "<html>"}}).status())) << status;
  EXPECT_TRUE(absl::IsNotFound(read({404, {}, kApiError}).status()));
}

TEST_F(StripeProviderTest, AnotherIntentOrAnOversizedResponseIsAnError) {
  EXPECT_FALSE(read({200, {}, kCaptured}, "pi_2").ok());
  EXPECT_THAT(read({200, {}, kCaptured + std::string(kResponseBytesMax, ' ')}).status().ToString(),
              HasSubstr("too large"));
}

TEST_F(StripeProviderTest, RateLimitedRequestIsRepeatedWithItsKeyAfterAPause) {
  const base::SteadyMs start_ms = clock_.steady_ms();
  EXPECT_EQ(capture({{429, {}, kApiError}, {200, {}, kCaptured}})->kind, Kind::kOk);
  EXPECT_EQ(last_.header("Idempotency-Key"), "k1");
  EXPECT_GE(clock_.steady_ms() - start_ms, 500);
}

TEST_F(StripeProviderTest, RetryAfterBeyondTheDeadlineFailsWithoutAnotherRequest) {
  const auto result = with({{429, {{"Retry-After", "30"}}, kApiError}}, [&] {
    return provider_->read_intent("pi_1", {base::Deadline::after(clock_, 29'000)});
  });
  EXPECT_THAT(result.status().ToString(), HasSubstr("rate limit"));
  EXPECT_TRUE(absl::IsResourceExhausted(result.status())) << "callers must see shed load";
}

TEST_F(StripeProviderTest, MissingResponseEndsAtTheDeadline) {
  EXPECT_FALSE(provider_->read_intent("pi_1", {base::Deadline::after(clock_, 20)}).ok());
}

TEST_F(StripeProviderTest, RevokedKeyIsReportedUntilARequestSucceeds) {
  EXPECT_FALSE(read({401, {}, kApiError}).ok());
  EXPECT_THAT(provider_->issue().reason, HasSubstr("wrong, expired or revoked"));
  EXPECT_OK(read({200, {}, kCaptured}));
  EXPECT_TRUE(provider_->issue().empty());
}

TEST_F(StripeProviderTest, UnknownOrMalformedPaymentMethodIsAbsent) {
  const auto unknown =
      with({{404, {}, kApiError}}, [&] { return provider_->read_payment_method("pm_1", call()); });
  EXPECT_FALSE(unknown.value().has_value());
  EXPECT_FALSE(provider_->read_payment_method("pm_1/detach", call()).value().has_value());
}

TEST_F(StripeProviderTest, PagesCoverTheSame35Days) {
  const auto list = [&](const std::string& token, const std::string& has_more) {
    const std::string body = R"({"has_more":)" + has_more + R"(,"data":[)" + kCaptured + "]}";
    return with({{200, {}, body}},
                [&] { return provider_->list_operations(token, 1'000, call().deadline); })
        .value();
  };
  const ProviderOperationPage first = list("", "true");
  ASSERT_EQ(first.operations.size(), 2);
  EXPECT_EQ(first.operations[1].key, "ord_01J00000000000000000100000:capture");
  EXPECT_EQ((clock_.wall_ms() - first.since_ms) / 3'600'000, 35 * 24);
  const std::string refunds_token = list(first.next_page_token, "false").next_page_token;
  EXPECT_EQ(last_.query_value("starting_after"), "pi_1");
  EXPECT_EQ(last_.query_value("created[gte]"), std::to_string(first.since_ms / 1'000));
  EXPECT_EQ(list(refunds_token, "false").next_page_token, "");
  EXPECT_EQ(last_.path, "/v1/refunds");
  EXPECT_EQ(last_.query_value("created[gte]"), std::to_string(first.since_ms / 1'000));
  EXPECT_FALSE(provider_->list_operations("ord_1", 2, call().deadline).ok());
}

TEST_F(StripeProviderTest, RefundsOfAllPagesAreReturnedOldestFirst) {
  const auto page = [](const std::string& id, const std::string& has_more) {
    return http::Response{
        200,
        {},
        R"({"data":[{"status":"pending","amount":5,"currency":"eur","created":1,"id":")" + id +
            R"("}],"has_more":)" + has_more + "}"};
  };
  const auto refunds = with({page("re_2", "true"), page("re_1", "false")}, [&] {
    return provider_->list_refunds({"ord_1", "pi_1"}, call());
  });
  ASSERT_EQ(refunds.value().size(), 2);
  EXPECT_EQ(refunds->front().id, "re_1");
  EXPECT_EQ(last_.query_value("payment_intent"), "pi_1");
  EXPECT_EQ(last_.query_value("starting_after"), "re_2");
}

}  // namespace
}  // namespace bookstore::payment::stripe
