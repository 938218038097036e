#include "orders/routes/subscriptions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/subscription_fixture.h"

namespace bookstore::orchestrator {
namespace {

using order_routes::SubscriptionRegistry;
using orders::State;
using ::testing::HasSubstr;

TEST_F(SubscriptionTest, RespondsImmediatelyWithoutPreferWait) {
  const http::Response response = get_order()->response();
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.headers.get("ETag"), "\"4\"");
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"accepted\""));
  EXPECT_FALSE(response.headers.has("Preference-Applied"));
}

TEST_F(SubscriptionTest, ShowsDetailsOnlyToOrdersCustomerAndForbidsCaching) {
  const http::Response own = get_order({{"Authorization", owner_}})->response();
  EXPECT_THAT(own.body, HasSubstr("Dune"));
  EXPECT_EQ(own.headers.get("Cache-Control"), "no-store");
  const std::string anonymous = get_order()->response().body;
  EXPECT_THAT(anonymous, ::testing::Not(HasSubstr("Dune")));
  const std::string other = "Bearer " + token_of(checkout(cart()));
  EXPECT_EQ(get_order({{"Authorization", other}})->response().body, anonymous);
  EXPECT_EQ(get_order({{"Authorization", owner_ + "0"}})->response().status, 401);
}

TEST_F(SubscriptionTest, MatchingEtagReturns304) {
  EXPECT_EQ(get_order({{"If-None-Match", "\"4\""}})->response().status, 304);
  EXPECT_EQ(get_order({{"If-None-Match", "\"3\""}})->response().status, 200);
}

TEST_F(SubscriptionTest, UnknownOrMalformedIdReturns404) {
  EXPECT_EQ(get_order({}, kNoOrder)->response().status, 404);
  EXPECT_EQ(get_order({}, "ord_1")->response().status, 404);
}

TEST_F(SubscriptionTest, LongPollEndsWhenOrderSettles) {
  const auto exchange = get_order({{"Prefer", "wait=30"}, {"Authorization", owner_}});
  wait_for_subscription();
  project(order_id_, State::kExecuting);
  project(order_id_, State::kFailed, "out_of_stock");
  const http::Response response = exchange->response();
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"failed\",\"reason\":\"out_of_stock\""));
  EXPECT_EQ(response.headers.get("Preference-Applied"), "wait=30");
}

TEST_F(SubscriptionTest, LongPollWithEtagEndsOnAnyChange) {
  const auto exchange = get_order({{"Prefer", "wait=30"}, {"If-None-Match", "\"4\""}});
  wait_for_subscription();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(exchange->response().body, HasSubstr("\"status\":\"executing\""));
}

TEST_F(SubscriptionTest, LongPollOfSettledOrderReturnsImmediately) {
  project(order_id_, State::kExecuting);
  for (const State state : {State::kNeedsAttention, State::kFailed}) {
    project(order_id_, state, "capture_declined");
    EXPECT_EQ(get_order({{"Prefer", "wait=30"}})->response().status, 200);
  }
}

TEST_F(SubscriptionTest, LongPollTimeoutReturnsCurrentOrder) {
  const http::Response response = get_order({{"Prefer", "wait=1"}})->response();
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"accepted\""));
}

// The shopper has received 202, but the projection has not updated the row yet.
TEST_F(SubscriptionTest, SubmittingOrderIsReturnedAfterProjection) {
  const std::string order_id = id_of(checkout(cart()));
  const auto exchange = get_order({}, order_id);
  wait_for_subscription();
  EXPECT_FALSE(exchange->has_response());
  project(order_id, State::kAccepted);
  EXPECT_THAT(exchange->response().body, HasSubstr("\"status\":\"accepted\""));
}

TEST_F(SubscriptionTest, StalledSubmissionIsReturnedAsSubmitting) {
  const std::string order_id = id_of(checkout(cart()));
  EXPECT_THAT(get_order({}, order_id)->response().body, HasSubstr("\"status\":\"submitting\""));
}

TEST_F(SubscriptionTest, StopEndsLongPolls) {
  const auto exchange = get_order({{"Prefer", "wait=30"}});
  wait_for_subscription();
  subscriptions().stop();
  EXPECT_EQ(exchange->response().status, 200);
  EXPECT_EQ(get_order({{"Prefer", "wait=30"}})->response().status, 200);
}

TEST_F(SubscriptionTest, DisconnectEndsLongPoll) {
  const auto exchange = get_order({{"Prefer", "wait=30"}});
  wait_for_subscription();
  exchange->disconnect_client();
  EXPECT_EQ(subscriptions().size(), 0u);
}

TEST_F(SubscriptionTest, DestructorWaitsForAllResponses) {
  std::vector<std::shared_ptr<FakeExchange>> exchanges;
  {
    Backends& backends = platform_->backends;
    SubscriptionRegistry registry(
        {backends.orders, backends.database_limit, backends.database, clock_});
    for (int i = 0; i < 5; ++i) {
      http::Request request{.method = "GET", .headers = {{"Prefer", "wait=30"}}};
      exchanges.push_back(std::make_shared<FakeExchange>(std::move(request)));
      registry.poll(exchanges.back(), {order_id_});
    }
  }
  for (const auto& exchange : exchanges) EXPECT_TRUE(exchange->has_response());
}

// Changes made while the listener was disconnected are found after it reconnects.
TEST_F(SubscriptionTest, NotifyAllDetectsMissedChange) {
  const auto waiting = get_order({{"Prefer", "wait=30"}});
  wait_for_subscription();
  sql("UPDATE orders.orders SET state = 'canceled'");
  subscriptions().notify_all();
  EXPECT_THAT(waiting->response().body, HasSubstr("\"status\":\"canceled\""));
}

TEST_F(SubscriptionTest, DatabaseOutageReturns503AndLongPollResumes) {
  const auto waiting = get_order({{"Prefer", "wait=30"}, {"If-None-Match", "\"4\""}});
  wait_for_subscription();
  TestDatabase::shared().allow_connections(false);
  const int status = get_order()->response().status;
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(status, 503);
  wait_for_listener();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(waiting->response().body, HasSubstr("\"status\":\"executing\""));
}

TEST_F(SubscriptionTest, OrderReadsBeyondDatabaseLimitAreShed) {
  constexpr auto kClass = failure_policy::TrafficClass::kCheckout;
  failure_policy::AdaptiveLimit& limit = platform_->backends.database_limit;
  int taken = 0;
  for (const std::string suffix : {"", "/events", "/timeline"}) {
    http::Headers headers;
    if (suffix == "/timeline") headers.set("Authorization", operator_bearer());
    while (limit.try_acquire(kClass)) ++taken;
    EXPECT_EQ(get_order(headers, order_id_ + suffix)->response().status, 503) << suffix;
  }
  while (taken-- > 0) limit.abandon(kClass);
  EXPECT_EQ(get_order()->response().status, 200);
}

}  // namespace
}  // namespace bookstore::orchestrator
