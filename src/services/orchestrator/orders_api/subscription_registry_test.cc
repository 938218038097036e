#include "orchestrator/orders_api/subscription_registry.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/order_waits_fixture.h"

namespace bookstore::orchestrator {
namespace {

using orders::State;
using ::testing::HasSubstr;

TEST_F(SubscriptionTest, RespondsImmediatelyWithoutPreferWait) {
  const http::Response response = ask()->answer();
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.headers.get("ETag"), "\"3\"");
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"accepted\""));
  EXPECT_FALSE(response.headers.has("Preference-Applied"));
}

TEST_F(SubscriptionTest, MatchingEtagReturns304) {
  EXPECT_EQ(ask({{"If-None-Match", "\"3\""}})->answer().status, 304);
  EXPECT_EQ(ask({{"If-None-Match", "\"2\""}})->answer().status, 200);
}

TEST_F(SubscriptionTest, UnknownOrMalformedIdReturns404) {
  EXPECT_EQ(ask({}, kNoOrder)->answer().status, 404);
  EXPECT_EQ(ask({}, "ord_1")->answer().status, 404);
}

TEST_F(SubscriptionTest, LongPollEndsWhenOrderSettles) {
  const auto exchange = ask({{"Prefer", "wait=30"}});
  await_waiting();
  project(order_id_, State::kExecuting);
  project(order_id_, State::kFailed, "insufficient_stock");
  const http::Response response = exchange->answer();
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"failed\",\"reason\":\"insufficient_stock\""));
  EXPECT_EQ(response.headers.get("Preference-Applied"), "wait=30");
}

TEST_F(SubscriptionTest, LongPollWithEtagEndsOnAnyChange) {
  const auto exchange = ask({{"Prefer", "wait=30"}, {"If-None-Match", "\"3\""}});
  await_waiting();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(exchange->answer().body, HasSubstr("\"status\":\"executing\""));
}

TEST_F(SubscriptionTest, LongPollOfSettledOrderReturnsImmediately) {
  project(order_id_, State::kExecuting);
  for (const State state : {State::kNeedsAttention, State::kFailed}) {
    project(order_id_, state, "capture_refused");
    EXPECT_EQ(ask({{"Prefer", "wait=30"}})->answer().status, 200);
  }
}

TEST_F(SubscriptionTest, LongPollTimeoutReturnsCurrentOrder) {
  const http::Response response = ask({{"Prefer", "wait=1"}})->answer();
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, HasSubstr("\"status\":\"accepted\""));
}

// The shopper has received 202, but the projection has not updated the row yet.
TEST_F(SubscriptionTest, SubmittingOrderIsReturnedAfterProjection) {
  const std::string order_id = id_of(checkout(cart()));
  const auto exchange = ask({}, order_id);
  await_waiting();
  EXPECT_FALSE(exchange->answered());
  project(order_id, State::kAccepted);
  EXPECT_THAT(exchange->answer().body, HasSubstr("\"status\":\"accepted\""));
}

TEST_F(SubscriptionTest, StalledSubmissionIsReturnedAsSubmitting) {
  const std::string order_id = id_of(checkout(cart()));
  EXPECT_THAT(ask({}, order_id)->answer().body, HasSubstr("\"status\":\"submitting\""));
}

TEST_F(SubscriptionTest, StopEndsLongPolls) {
  const auto exchange = ask({{"Prefer", "wait=30"}});
  await_waiting();
  waits().stop();
  EXPECT_EQ(exchange->answer().status, 200);
  EXPECT_EQ(ask({{"Prefer", "wait=30"}})->answer().status, 200);
}

TEST_F(SubscriptionTest, DisconnectEndsLongPoll) {
  const auto exchange = ask({{"Prefer", "wait=30"}});
  await_waiting();
  exchange->lose_client();
  EXPECT_EQ(waits().waiting(), 0u);
}

TEST_F(SubscriptionTest, DestructorWaitsForAllResponses) {
  std::vector<std::shared_ptr<FakeExchange>> exchanges;
  {
    Backends& backends = platform_->backends;
    OrderWaits waits({backends.orders, backends.database, clock_});
    for (int i = 0; i < 5; ++i) {
      http::Request request{.method = "GET", .headers = {{"Prefer", "wait=30"}}};
      exchanges.push_back(std::make_shared<FakeExchange>(std::move(request)));
      waits.answer(exchanges.back(), {order_id_});
    }
  }
  for (const auto& exchange : exchanges) EXPECT_TRUE(exchange->answered());
}

// Changes made while the listener was disconnected are found after it reconnects.
TEST_F(SubscriptionTest, NotifyAllDetectsMissedChange) {
  const auto waiting = ask({{"Prefer", "wait=30"}});
  await_waiting();
  sql("UPDATE orders.orders SET state = 'canceled'");
  waits().all_may_have_moved();
  EXPECT_THAT(waiting->answer().body, HasSubstr("\"status\":\"canceled\""));
}

TEST_F(SubscriptionTest, DatabaseOutageReturns503AndLongPollResumes) {
  const auto waiting = ask({{"Prefer", "wait=30"}, {"If-None-Match", "\"3\""}});
  await_waiting();
  TestDatabase::shared().let_in(false);
  const int status = ask()->answer().status;
  TestDatabase::shared().let_in(true);
  EXPECT_EQ(status, 503);
  await_news();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(waiting->answer().body, HasSubstr("\"status\":\"executing\""));
}

}  // namespace
}  // namespace bookstore::orchestrator
