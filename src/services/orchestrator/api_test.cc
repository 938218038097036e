// End-to-end tests of the HTTP API over a real socket.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "base/bytes.h"
#include "http/client.h"
#include "orchestrator/health/platform_key_check.h"
#include "telemetry/log.h"
#include "tests/fakes/orchestrator/api_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kKey[] = "the-key-of-one-purchase";

class HttpApiTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (!IsSkipped()) client_.emplace("127.0.0.1", platform_->listen(), clock_);
  }
  http::Response send(const std::string& method, const std::string& target,
                      http::Headers headers = {}, const std::string& body = "") override {
    if (!body.empty()) headers.set("Content-Type", "application/json");
    const auto response = client_->request(method, target, std::move(headers), body,
                                           base::Deadline::after(clock_, 40'000));
    EXPECT_TRUE(response.ok()) << base::describe(response.status());
    return response.value_or(http::Response{.status = 0});
  }

  std::optional<http::Client> client_;
};

TEST_F(HttpApiTest, AcceptedOrderIsReadableAtLocation) {
  const http::Response accepted = checkout(cart());
  ASSERT_EQ(accepted.status, 202) << accepted.body;
  EXPECT_EQ(accepted.headers.get("Retry-After"), "1");
  EXPECT_EQ(accepted.headers.get("Location"), "/v1/orders/" + id_of(accepted));
  project(id_of(accepted), orders::State::kAccepted);
  const http::Response read = send("GET", std::string(accepted.headers.get("Location")),
                                   {{"Authorization", "Bearer " + token_of(accepted)}});
  EXPECT_EQ(read.status, 200);
  EXPECT_EQ(read.headers.get("ETag"), accepted.headers.get("ETag"));
  EXPECT_THAT(read.body, HasSubstr("\"status\":\"accepted\""));
  EXPECT_THAT(read.body, HasSubstr("\"grand\":{\"currency\":\"EUR\",\"minor\":2598}"));
  EXPECT_THAT(read.body, ::testing::Not(HasSubstr("vector_clock")));
  EXPECT_EQ(send("GET", std::string(accepted.headers.get("Location")),
                 {{"If-None-Match", std::string(read.headers.get("ETag"))}})
                .status,
            304);
}

TEST_F(HttpApiTest, SameIdempotencyKeyReplaysSameOrder) {
  const http::Response first = checkout(cart(), kKey);
  const http::Response again = checkout(cart(), kKey);
  EXPECT_FALSE(first.headers.has("Idempotency-Replayed"));
  EXPECT_EQ(again.headers.get("Idempotency-Replayed"), "true");
  for (const char* name : {"Location", "ETag", "Retry-After", "Content-Type"}) {
    EXPECT_EQ(first.headers.get(name), again.headers.get(name)) << name;
  }
  EXPECT_EQ(platform_->services.submit_count(), 1u);

  json::Object other = cart();
  other["shipping_class"] = "economy";
  const http::Response reused = checkout(other, kKey);
  EXPECT_EQ(reused.status, 422);
  EXPECT_THAT(reused.body, HasSubstr("\"code\":\"key_reused\""));
}

// The response to a new shopper's first checkout carries the token that identifies the shopper from
// then on. The token must not be stored or logged.
TEST_F(HttpApiTest, CustomerTokenIdentifiesShopperAndIsNeverStored) {
  std::mutex mutex;
  std::string log;
  telemetry::set_log_sink([&](const std::string& line) {
    const std::lock_guard lock(mutex);
    log += line + "\n";
  });
  telemetry::init_log("test", telemetry::Level::kDebug);
  const std::string token = token_of(checkout(cart(), "the-key-of-first-0001"));
  const std::string bearer = "Bearer " + token;
  const http::Response second = checkout(cart(), "the-key-of-second-0001", bearer);
  const http::Response third = checkout(cart(), "the-key-of-third-0001");
  const http::Response forged = checkout(cart(), "the-key-of-forged-0001", bearer + "0");
  telemetry::set_log_sink(nullptr);

  const auto customer_of = [&](const std::string& bearer_value) {
    return platform_->backends.customer_tokens.verify(bearer_value, clock_.wall_ms());
  };
  ASSERT_TRUE(customer_of(token).has_value()) << token;
  EXPECT_EQ(customer_of(token_of(second)), customer_of(token));
  EXPECT_NE(customer_of(token_of(third)), customer_of(token))
      << "the same address without the token is a new customer";
  EXPECT_EQ(forged.status, 202) << "an invalid token must not block a checkout";
  EXPECT_NE(customer_of(token_of(forged)), customer_of(token))
      << "an invalid token yields a new customer";
  EXPECT_EQ(sql("SELECT DISTINCT customer_id FROM orders.orders").rows(), 3u);

  const std::string signature = token.substr(token.rfind('.') + 1);
  EXPECT_THAT(log, Not(HasSubstr(signature)));
  for (const char* table : {"orders.orders", "orders.idempotency_key", "orders.event"}) {
    for (const postgres::Row& row :
         sql(std::string("SELECT t::text AS row FROM ") + table + " t").rows_or_die()) {
      EXPECT_THAT(row.text("row"), Not(HasSubstr(signature))) << table;
      EXPECT_THAT(row.text("row"), Not(HasSubstr(base::to_hex(signature)))) << table;
    }
  }
  EXPECT_THAT(send("GET", "/v1/orders/" + id_of(second), {{"Authorization", bearer}}).body,
              Not(HasSubstr("customer_token")));
}

// A client that lost the response may also have lost its token, or obtained another one since.
TEST_F(HttpApiTest, ReplayReturnsOriginalTokenRegardlessOfAuthorization) {
  const http::Response first = checkout(cart(), "the-key-of-one-0001");
  const http::Response other = checkout(cart(), "the-key-of-two-0001");
  for (const std::string& authorization : {std::string(), "Bearer " + token_of(other)}) {
    const http::Response again = checkout(cart(), "the-key-of-one-0001", authorization);
    EXPECT_EQ(again.headers.get("Idempotency-Replayed"), "true");
    EXPECT_EQ(token_of(again), token_of(first));
  }
}

TEST_F(HttpApiTest, ExpectedTotalMismatchReturns409) {
  json::Object body = cart();
  body["expected_total"] = {{"currency", "EUR"}, {"minor", 1}};
  const http::Response conflict = checkout(body);
  EXPECT_EQ(conflict.status, 409);
  EXPECT_THAT(conflict.body, HasSubstr("\"code\":\"total_mismatch\""));
  body["expected_total"] = {{"currency", "EUR"}, {"minor", 2'598}};
  EXPECT_EQ(checkout(body).status, 202);
}

TEST_F(HttpApiTest, MissingIdempotencyKeyReturns400) {
  const http::Response response = send("POST", "/v1/checkout", {}, json::write(cart()));
  EXPECT_EQ(response.status, 400);
  EXPECT_THAT(response.body, HasSubstr("\"code\":\"idempotency_key_missing\""));
  EXPECT_EQ(sql("SELECT 1 FROM orders.orders").rows(), 0u);
}

TEST_F(HttpApiTest, CardNumberIsNeverLoggedOrStored) {
  std::mutex mutex;
  std::string log;
  telemetry::set_log_sink([&](const std::string& line) {
    const std::lock_guard lock(mutex);
    log += line + "\n";
  });
  telemetry::init_log("test", telemetry::Level::kDebug);
  EXPECT_EQ(checkout(cart(), "the-key-of-good-0001").status, 202);
  json::Object wrong = cart();
  wrong["card"].as_object()["expiry_month"] = 13;
  EXPECT_EQ(checkout(wrong, "the-key-of-wrong-0001").status, 422);
  platform_->services.set([](checkout::FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const contracts::payment::TokeniseRequest&)
        -> absl::StatusOr<contracts::payment::TokeniseReply> {
      return absl::UnavailableError("the vault is down");
    };
  });
  EXPECT_EQ(checkout(cart(), "no vault").status, 400);  // Keys must not contain spaces.
  EXPECT_EQ(checkout(cart(), "the-key-of-no-vault-0001").status, 503);
  telemetry::set_log_sink(nullptr);

  EXPECT_THAT(log, Not(HasSubstr(kCardNumber)));
  for (const char* table :
       {"orders.orders", "orders.order_line", "orders.idempotency_key", "orders.event"}) {
    for (const postgres::Row& row :
         sql(std::string("SELECT t::text AS row FROM ") + table + " t").rows_or_die()) {
      EXPECT_THAT(row.text("row"), Not(HasSubstr(kCardNumber))) << table;
      EXPECT_THAT(row.text("row"), Not(HasSubstr(base::to_hex(kCardNumber)))) << table;
    }
  }
}

TEST_F(HttpApiTest, ServesBooksAndCountsRequestsInMetrics) {
  EXPECT_THAT(send("GET", "/v1/books").body, HasSubstr("\"title\":\"Dune\""));
  EXPECT_EQ(send("GET", "/v1/books/dune").status, 200);
  EXPECT_EQ(send("GET", "/v1/books/emma").status, 404);
  EXPECT_EQ(send("GET", "/v1/books?cursor=never-given").status, 400);
  EXPECT_EQ(send("GET", "/v1/books/dune/similar").status, 200);
  // The fake suggestions service has no vectors, so the search uses keywords only.
  const http::Response found = send("GET", "/v1/books?q=D%C3%BAne&in_stock=false");
  EXPECT_EQ(found.status, 200);
  EXPECT_THAT(found.body, HasSubstr("\"title\":\"Dune\""));
  EXPECT_THAT(found.body, HasSubstr("\"degraded\":[\"semantic\"]"));
  EXPECT_THAT(send("GET", "/v1/books?q=dune&language=fr&mode=keyword").body,
              HasSubstr("\"items\":[],\"next_cursor\":null,\"total\":0"));
  checkout(cart());
  const std::string metrics = platform_->metrics.render();
  EXPECT_EQ(send("GET", "/metrics").status, 404);
  EXPECT_THAT(metrics, HasSubstr("bookstore_checkouts_total{outcome=\"accepted\"} 1"));
  EXPECT_THAT(
      metrics,
      HasSubstr("bookstore_http_requests_total{route=\"/v1/books/{id}\",status=\"404\"} 1"));
}

TEST_F(HttpApiTest, PlatformKeyCheckRejectsDifferentKey) {
  sql("TRUNCATE orders.key_check");
  const keys::PlatformKey other(crypto::Secret(std::string(32, 'o')));
  EXPECT_OK(check_platform_key(platform_->backends.pool, *platform_->key.current()))
      << "the first check stores the key's check value";
  EXPECT_OK(check_platform_key(platform_->backends.pool, *platform_->key.current()));
  EXPECT_EQ(check_platform_key(platform_->backends.pool, other).code(),
            absl::StatusCode::kFailedPrecondition);
  sql("TRUNCATE orders.key_check");
}

// Another orchestrator rejects the order; this one is notified through the database.
TEST_F(HttpApiTest, LongPollSeesRejectionByAnotherOrchestrator) {
  const std::string id = order_in_review();
  wait_for_listener();
  std::thread other([&] {
    while (platform_->backends.subscriptions.size() == 0) std::this_thread::yield();
    const orders::ReviewDecision declined{.order_id = {id},
                                          .revision = 3,
                                          .to = orders::State::kRejected,
                                          .reason = std::string(orders::kReasonReviewDeclined),
                                          .by = "another",
                                          .note = "",
                                          .clock = ""};
    const auto decided =
        platform_->backends.orders.decide_review(declined, TestDatabase::shared().deadline());
    EXPECT_TRUE(decided.ok() && decided->has_value()) << decided.status();
  });
  const base::SteadyMs start_ms = clock_.steady_ms();
  const http::Response response =
      send("GET", "/v1/orders/" + id, {{"Prefer", "wait=30"}, {"If-None-Match", "\"3\""}});
  other.join();
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"rejected\""));
  EXPECT_LT(clock_.steady_ms() - start_ms, 20'000);
}

}  // namespace
}  // namespace bookstore::orchestrator
