#pragma once

#include <string>
#include <thread>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {

// Fixture for tests that follow an order's status by long poll or server-sent events. Creates one
// accepted order and waits until the orchestrator listens for order changes in the database.
class SubscriptionTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    const http::Response bought = checkout(cart());
    order_id_ = id_of(bought);
    owner_ = "Bearer " + token_of(bought);
    project(order_id_, orders::State::kAccepted);
    wait_for_listener();
  }
  std::shared_ptr<FakeExchange> get_order(http::Headers headers = {},
                                          const std::string& order_id = "") {
    return begin("GET", "/v1/orders/" + (order_id.empty() ? order_id_ : order_id),
                 std::move(headers));
  }
  order_routes::SubscriptionRegistry& subscriptions() { return platform_->backends.subscriptions; }
  // Waits, without a timeout, until at least one request is subscribed to an order.
  void wait_for_subscription() {
    while (subscriptions().size() == 0) std::this_thread::yield();
  }

  std::string order_id_;
  std::string owner_;  // The Authorization header of the order's customer.
};

}  // namespace bookstore::orchestrator
