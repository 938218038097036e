#pragma once

#include <string>
#include <thread>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {

// Fixture for long-poll and SSE tests. Creates one accepted order and waits for the change
// listener.
class SubscriptionTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    order_id_ = id_of(checkout(cart()));
    project(order_id_, orders::State::kAccepted);
    await_news();
  }
  std::shared_ptr<FakeExchange> ask(http::Headers headers = {}, const std::string& order_id = "") {
    return begin("GET", "/v1/orders/" + (order_id.empty() ? order_id_ : order_id),
                 std::move(headers));
  }
  OrderWaits& waits() { return platform_->backends.waits; }
  void await_waiting() {
    while (waits().waiting() == 0) std::this_thread::yield();
  }

  std::string order_id_;
};

}  // namespace bookstore::orchestrator
