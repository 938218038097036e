#pragma once

#include <gtest/gtest.h>

#include <string>

#include "fulfilment/store.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {

// Fixture for the buyer's routes. Creates a completed order of two copies for ada@example.org.
class BuyerTest : public ApiTest {
 protected:
  struct Purchase {
    std::string id;
    std::string authorization;
  };

  void SetUp() override {
    ApiTest::SetUp();
    if (!IsSkipped()) ada_ = buy("ada@example.org");
  }
  Purchase buy(const std::string& email, const std::string& authorization = "",
               orders::State state = orders::State::kCompleted) {
    json::Object body = cart();
    body["customer"].as_object()["email"] = email;
    const http::Response response = checkout(body, "", authorization);
    project(id_of(response), state);
    return {id_of(response), "Bearer " + token_of(response)};
  }
  http::Response call(const std::string& method, const Purchase& purchase,
                      const std::string& suffix, const std::string& body = "") {
    return send(method, "/v1/orders/" + purchase.id + suffix,
                {{"Authorization", purchase.authorization}}, body);
  }
  static fulfilment::Target target_of(const Purchase& purchase) {
    return {{purchase.id},
            sql("SELECT revision FROM orders.orders WHERE order_id = '" + purchase.id + "'")
                .row_or_die()
                .int64("revision")};
  }
  void ship_one_copy(const Purchase& purchase) {
    const auto outcome = fulfilment::ship(
        platform_->backends.pool, target_of(purchase), {"key-" + std::to_string(++keys_), "ship"},
        {{{"dune", 1}}, "DHL", "JJD01", "https://track.example/JJD01"},
        TestDatabase::shared().deadline());
    ASSERT_TRUE(outcome.ok() && !outcome->rejection) << outcome.status();
  }
  static int64_t count_rows(const std::string& source) {
    return sql("SELECT count(*) FROM " + source).row_or_die().int64("count");
  }

  Purchase ada_;
};

}  // namespace bookstore::orchestrator
