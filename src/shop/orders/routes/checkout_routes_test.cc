#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class CheckoutRouteTest : public ApiTest {
 protected:
  http::Response post(const std::string& body, const std::string& content_type) {
    return send("POST", "/v1/checkout",
                {{"Content-Type", content_type}, {"Idempotency-Key", "the-key-of-one-purchase"}},
                body);
  }
  uint64_t started() const { return platform_->backends.runner.counters().started.value(); }
};

TEST_F(CheckoutRouteTest, InvalidFieldsReturn422WithPointers) {
  const http::Response response =
      post(R"({"items":[],"card":{"number":"4242424242424242x"},"price":1})", "application/json");
  EXPECT_EQ(response.status, 422);
  EXPECT_THAT(response.body, HasSubstr("\"code\":\"validation_failed\""));
  EXPECT_THAT(response.body, HasSubstr("\"pointer\":\"/items\",\"code\":\"too_few\""));
  EXPECT_THAT(response.body, HasSubstr("\"pointer\":\"/price\",\"code\":\"unknown_field\""));
  EXPECT_THAT(response.body, HasSubstr("\"trace_id\":\"4bf92f3577b34da6a3ce929d0e0e4736\""));
  EXPECT_THAT(response.body, Not(HasSubstr("42424242")));
  EXPECT_EQ(started(), 0u);
}

TEST_F(CheckoutRouteTest, StoresLanguageButReplaysRegardlessOfIt) {
  const auto buy_in = [&](const std::string& languages) {
    return id_of(
        send("POST", "/v1/checkout",
             {{"Idempotency-Key", "the-key-of-one-purchase"}, {"Accept-Language", languages}},
             json::write(cart())));
  };
  const std::string order_id = buy_in("tlh, de-AT;q=0.8, en;q=0.5");
  EXPECT_EQ(buy_in("en"), order_id);
  EXPECT_EQ(sql("SELECT language FROM orders.orders").row_or_die().maybe_text("language"), "de");
}

TEST_F(CheckoutRouteTest, QuoteNeedsOnlyValidCountry) {
  const auto quote = [&](const std::string& country) {
    return send("POST", "/v1/quotes", {{"Content-Type", "application/json"}},
                R"({"items":[{"book_id":"dune","quantity":2}],"shipping_address":{"country":")" +
                    country + R"("}})");
  };
  const http::Response response = quote("uk");
  EXPECT_EQ(response.status, 200) << response.body;
  EXPECT_THAT(response.body, HasSubstr(R"("items":{"currency":"EUR","minor":2598})"));
  EXPECT_THAT(quote("ZZ").body,
              HasSubstr(R"("pointer":"/shipping_address/country","code":"unknown_country")"));
  EXPECT_EQ(started(), 0u);
}

TEST_F(CheckoutRouteTest, BookIsNotSoldBeforeItsEmbargoEnds) {
  sql("UPDATE catalogue.book SET embargo_date = '2150-03-01'");
  const http::Response book = get("/v1/books/dune"), refused = checkout(cart());
  EXPECT_THAT(book.body, HasSubstr(R"("on_sale_date":"2150-03-01","available":0)"));
  EXPECT_EQ(code(refused), "out_of_stock");
  EXPECT_THAT(refused.body, HasSubstr("goes on sale on 2150-03-01"));
  sql("UPDATE catalogue.book SET embargo_date = catalogue.today()");
  EXPECT_NE(get("/v1/books/dune").headers.get("ETag"), book.headers.get("ETag"));
  EXPECT_EQ(checkout(cart()).status, 202);
}

TEST_F(CheckoutRouteTest, PurchaseSucceedsWhileBrowsingUsesAllOfItsCapacity) {
  Backends& backends = platform_->backends;
  std::vector<postgres::Lease> connections;
  while (connections.size() < backends.catalogue_threads.max_threads())
    connections.push_back(
        backends.catalogue_pool.acquire(TestDatabase::shared().deadline()).value());
  while (backends.catalogue_limit.try_acquire(failure_policy::TrafficClass::kBrowse)) {
  }
  ASSERT_EQ(code(get("/v1/books")), "overloaded");
  const http::Response quote =
      send("POST", "/v1/quotes", {},
           R"({"items":[{"book_id":"dune","quantity":2}],"shipping_address":{"country":"GB"}})");
  EXPECT_EQ(quote.status, 200) << quote.body;
  EXPECT_EQ(checkout(cart()).status, 202);
}

TEST_F(CheckoutRouteTest, ClientAddressComesOnlyFromTrustedProxy) {
  std::string client;
  platform_->services.set([&](checkout::FakeServices::Handlers& handlers) {
    handlers.fraud_init = [&](rpc::ServerCall&, const contracts::fraud::InitRequest& request) {
      client = request.client_ip();
      return contracts::fraud::InitReply();
    };
  });
  const auto client_behind = [&](const std::string& peer) {
    http::Request request{.method = "POST", .path = "/v1/checkout"};
    request.headers = {{"Content-Type", "application/json"},
                       {"Idempotency-Key", "the-key-of-who-is-" + peer},
                       {"X-Forwarded-For", "8.8.8.8, 203.0.113.9"}};
    request.remote_address = peer;
    request.body = json::write(cart());
    EXPECT_EQ(serve(platform_->router, std::move(request))->response().status, 202);
    return client;
  };
  EXPECT_EQ(client_behind("127.0.0.1"), "203.0.113.9");
  EXPECT_EQ(client_behind("192.0.2.1"), "192.0.2.1");
}

TEST_F(CheckoutRouteTest, MalformedJsonReturns400) {
  const http::Response response = post(R"({"items":[],"items":[]})", "application/json");
  EXPECT_EQ(response.status, 400);
  EXPECT_EQ(code(response), "malformed_json");
  EXPECT_THAT(response.body, HasSubstr("duplicate key at byte"));
}

TEST_F(CheckoutRouteTest, UnsupportedMediaTypeReturns415) {
  const std::string body = json::write(cart());
  for (const char* wrong : {"application/x-www-form-urlencoded", " ", "application/jsonx",
                            "application/json; charset=latin1"}) {
    EXPECT_EQ(post(body, wrong).status, 415) << wrong;
  }
  EXPECT_EQ(started(), 0u);
  EXPECT_EQ(post(body, "application/json; charset=utf-8").status, 202);
  EXPECT_EQ(post(body, "Application/JSON;charset=\"UTF-8\"").status, 202);
}

}  // namespace
}  // namespace bookstore::orchestrator
