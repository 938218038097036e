#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/status.h"
#include "tests/fakes/orchestrator/platform.h"
#include "tests/fakes/postgres/delete_rows.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

// Fixture for API tests: a complete orchestrator with fake services and a real database.
namespace bookstore::orchestrator {

using postgres::TestDatabase;

inline constexpr char kCardNumber[] = "4012888888881881";
inline constexpr char kCvc[] = "739";
inline constexpr char kNoOrder[] = "ord_01J0000000000000000000000B";  // A valid id of no order.

class ApiTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    sql(postgres::delete_rows_sql("orders.orders, orders.event, catalogue.book, inventory.stock"));
    started_at_ = sql("SELECT clock_timestamp()::text AS at").row_or_die().text("at");
    platform_.emplace(TestDatabase::shared().conninfo(), clock_);
    put({book("dune", "Dune", "Frank Herbert", 1'299)});
  }

  static postgres::Result sql(const std::string& text) {
    auto rows = TestDatabase::shared().pool().query({text}, {}, TestDatabase::shared().deadline());
    EXPECT_TRUE(rows.ok()) << rows.status() << " in " << text;
    return rows.ok() ? std::move(*rows) : postgres::Result();
  }
  static catalogue::Book book(const std::string& id, const std::string& title,
                              const std::string& author, int64_t price_minor = 1'000) {
    return {.id = id,
            .title = title,
            .authors = {author},
            .year = 1965,
            .language = "en",
            .subjects = {"science fiction"},
            .description = "Sand.",
            .price = {"EUR", price_minor},
            .initial_stock = 10};
  }
  // Adds or updates books in the catalogue and imports their initial stock.
  void put(const std::vector<catalogue::Book>& books) {
    catalogue::Store& catalogue = platform_->backends.catalogue;
    EXPECT_OK(catalogue.upsert(books, TestDatabase::shared().deadline()));
    sql("SELECT inventory.import_stock(array_agg(book_id), array_agg(initial_stock)) "
        "FROM catalogue.book");
    EXPECT_OK(catalogue.refresh_vocabulary(TestDatabase::shared().deadline()));
  }

  // Dispatches a request directly to the router, without a socket and without waiting for the
  // response. `target` may include a query. Returns null if no route matches.
  std::shared_ptr<FakeExchange> begin(const std::string& method, const std::string& target,
                                      http::Headers headers = {}, const std::string& body = "") {
    const size_t mark = std::min(target.find('?'), target.size());
    http::Request request{.method = method, .path = target.substr(0, mark)};
    if (mark < target.size()) request.query = *http::parse_query(target.substr(mark + 1));
    request.headers = std::move(headers);
    if (!body.empty() && !request.headers.has("Content-Type"))
      request.headers.set("Content-Type", "application/json");
    request.body = body;
    return serve(platform_->router, std::move(request));
  }
  virtual http::Response send(const std::string& method, const std::string& target,
                              http::Headers headers = {}, const std::string& body = "") {
    return begin(method, target, std::move(headers), body)->response();
  }
  http::Response get(const std::string& target, http::Headers headers = {}) {
    return send("GET", target, std::move(headers));
  }

  // Waits, without a timeout, until the order change listener has subscribed to database
  // notifications.
  void wait_for_listener() const {
    const std::string listening =
        "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle' "
        "AND query LIKE 'LISTEN%' AND backend_start > '" +
        started_at_ + "'";
    for (;;) {  // Ignores errors: the database may still be recovering.
      const auto rows =
          TestDatabase::shared().pool().query({listening}, {}, TestDatabase::shared().deadline());
      if (rows.ok() && !rows->empty()) return;
      std::this_thread::yield();
    }
  }
  // Writes a state transition to the order's row, as the executor does for each committed
  // transition.
  void project(const std::string& order_id, orders::State state, const std::string& reason = "") {
    const orders::Transition transition{{order_id}, state, reason, ++last_index_, ""};
    const auto report =
        platform_->backends.orders.project({&transition, 1}, TestDatabase::shared().deadline());
    EXPECT_TRUE(report.ok() && report->applied == 1) << report.status();
  }

  static json::Object cart(int quantity = 2) {
    return {
        {"items", {{{"book_id", "dune"}, {"quantity", quantity}}}},
        {"customer", {{"name", "Ada"}, {"email", "ada@example.org"}}},
        {"billing_address",
         {{"line1", "1 Road"}, {"city", "London"}, {"postal_code", "SW1Y 4JH"}, {"country", "GB"}}},
        {"card",
         {{"number", kCardNumber}, {"expiry_month", 12}, {"expiry_year", 2030}, {"cvc", kCvc}}},
        {"shipping_class", "express"}};
  }
  // Sends a checkout. Generates a unique idempotency key if `key` is empty.
  http::Response checkout(const json::Object& body, std::string key = "",
                          const std::string& authorization = "") {
    if (key.empty()) key = "a-shopper-s-key-" + std::to_string(++keys_);
    http::Headers headers = {{"Idempotency-Key", key}};
    if (!authorization.empty()) headers.set("Authorization", authorization);
    return send("POST", "/v1/checkout", headers, json::write(body));
  }
  // Places an order that goes to review, because fraud detection is unavailable and the total is
  // too large to accept unchecked. Returns its id.
  std::string order_in_review() {
    platform_->services.set([](checkout::FakeServices::Handlers& handlers) {
      handlers.score = [](rpc::ServerCall&,
                          const auto&) -> absl::StatusOr<contracts::fraud::OrderScore> {
        return absl::UnavailableError("unavailable");
      };
    });
    const http::Response waiting = checkout(cart(/*quantity=*/10));
    EXPECT_NE(waiting.body.find("\"status\":\"in_review\""), std::string::npos) << waiting.body;
    return id_of(waiting);
  }
  // Returns the customer token (the shopper's bearer credential) of a checkout response.
  static std::string token_of(const http::Response& response) {
    const auto body = json::parse(response.body);
    EXPECT_TRUE(body.ok() && body->as_object().contains("customer_token")) << response.body;
    return std::string(body->at("customer_token").as_string());
  }
  static std::string id_of(const http::Response& response) {
    return std::string(json::parse(response.body)->at("id").as_string());
  }

  base::SystemClock clock_;
  std::optional<Platform> platform_;
  std::string started_at_;       // Start of the test, on the database's clock.
  uint64_t last_index_ = 1'000;  // Last executor log index used by project().
  int keys_ = 0;
};

}  // namespace bookstore::orchestrator
