#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/subscription_fixture.h"

namespace bookstore::orchestrator {
namespace {

using orders::State;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class OrderEventStreamTest : public SubscriptionTest {
 protected:
  std::shared_ptr<FakeExchange> follow(const std::string& last_event_id = "",
                                       const std::string& order_id = "") {
    http::Headers headers;
    if (!last_event_id.empty()) headers.set("Last-Event-ID", last_event_id);
    return begin("GET", "/v1/orders/" + (order_id.empty() ? order_id_ : order_id) + "/events",
                 std::move(headers));
  }
  void finish_order() {
    project(order_id_, State::kExecuting);
    project(order_id_, State::kCompleted);
  }
};

TEST_F(OrderEventStreamTest, SendsOrderImmediatelyAndOnEachChangeUntilTerminal) {
  const auto stream = follow();
  EXPECT_EQ(stream->response().headers.get("Content-Type"), "text/event-stream");
  EXPECT_THAT(stream->events("\n\n"), StartsWith("id: 4\ndata: {\"id\":\"ord_"));
  project(order_id_, State::kExecuting);
  EXPECT_THAT(stream->events("id: 5\n"), HasSubstr("\"status\":\"executing\""));
  project(order_id_, State::kCompleted);
  EXPECT_TRUE(stream->finished());
  EXPECT_THAT(stream->events("id: 6\n"), HasSubstr("\"status\":\"completed\""));
}

TEST_F(OrderEventStreamTest, EventDataEqualsGetResponse) {
  finish_order();
  EXPECT_THAT(follow()->events("\n\n"),
              HasSubstr("\ndata: " + get_order()->response().body + "\n\n"));
}

TEST_F(OrderEventStreamTest, EventsHaveDetailsOnlyForOrdersCustomer) {
  finish_order();
  EXPECT_THAT(follow()->events("\n\n"), Not(HasSubstr("Dune")));
  EXPECT_THAT(get_order({{"Authorization", owner_}}, order_id_ + "/events")->events("\n\n"),
              HasSubstr("Dune"));
}

TEST_F(OrderEventStreamTest, ReconnectSkipsLastEventId) {
  const auto stream = follow("4");
  stream->response();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(stream->events("id: 5\n"), Not(HasSubstr("id: 4\n")));
  EXPECT_THAT(follow("3")->events("\n\n"), StartsWith("id: 5\n"));
  EXPECT_THAT(follow("nonsense")->events("\n\n"), StartsWith("id: 5\n"));
}

TEST_F(OrderEventStreamTest, ReconnectAfterTerminalStateReturns204) {
  finish_order();
  EXPECT_EQ(follow("6")->response().status, 204);
}

TEST_F(OrderEventStreamTest, UnknownOrderReturns404) {
  EXPECT_EQ(follow("", "ord_01J0000000000000000000000B")->response().status, 404);
  EXPECT_EQ(follow("", "ord_1")->response().status, 404);
}

TEST_F(OrderEventStreamTest, StreamSurvivesDatabaseOutage) {
  const auto stream = follow();
  stream->events("id: 4\n");
  TestDatabase::shared().allow_connections(false);
  subscriptions().notify(order_id_);  // Triggers a read that fails.
  const int fresh = follow()->response().status;
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(fresh, 503);
  wait_for_listener();
  project(order_id_, State::kExecuting);
  EXPECT_THAT(stream->events("id: 5\n"), HasSubstr("\"status\":\"executing\""));
}

TEST_F(OrderEventStreamTest, StopEndsStreams) {
  const auto stream = follow();
  stream->response();
  subscriptions().stop();
  EXPECT_TRUE(stream->finished());
}

TEST_F(OrderEventStreamTest, DisconnectRemovesSubscription) {
  const auto stream = follow();
  stream->response();
  stream->disconnect_client();
  EXPECT_EQ(subscriptions().size(), 0u);
}

}  // namespace
}  // namespace bookstore::orchestrator
