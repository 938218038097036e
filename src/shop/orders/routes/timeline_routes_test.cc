#include "orders/routes/timeline_routes.h"

#include <gtest/gtest.h>

#include "causality/shiviz.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kOrder[] = "ord_01ARZ3NDEKTSV4RRFFQ69G5FAV";

class TimelineRoute : public ApiTest {
 protected:
  // Places an order, waits until its events are stored and returns its id.
  std::string stored_order() {
    const std::string order_id = id_of(checkout(cart()));
    while (sql("SELECT 1 FROM orders.event").rows() == 0) std::this_thread::yield();
    return order_id;
  }
  http::Response timeline(const std::string& order_id, const std::string& query = "") {
    return get("/v1/orders/" + order_id + "/timeline" + query,
               {{"Authorization", operator_bearer()}});
  }
};

TEST(Timeline, JsonListsEventsAndMissingHosts) {
  causality::History fraud("fraud"), history("orchestrator-1");
  history.receive("recv Init reply", fraud.send("send Init reply"));
  const orders::StoredTimeline stored{1, true, causality::make_timeline(history.events())};
  EXPECT_EQ(
      json::write(order_routes::timeline_json({kOrder}, stored)),
      std::string(R"({"order_id":")") + kOrder +
          R"(","checked_attempt":1,"complete":false,"cleaned_up":true,"expired":false,"events":[{"host":"orchestrator-1",)"
          R"("event":"recv Init reply","clock":{"orchestrator-1":1}}],)"
          R"("missing":[{"host":"fraud","events":1}],)"
          R"("hosts":{"orchestrator-1":"receives and validates the order"}})");
}

TEST_F(TimelineRoute, ShivizLogIsValid) {
  const std::string order_id = stored_order();
  EXPECT_EQ(json::parse(timeline(order_id).body)->at("order_id").as_string(), order_id);
  const auto log = causality::read_shiviz(timeline(order_id, "?format=shiviz").body);
  EXPECT_EQ(log.errors, std::vector<std::string>());
  ASSERT_EQ(log.executions.size(), 1u);
  EXPECT_EQ(log.executions[0].label, order_id);
}

TEST_F(TimelineRoute, RequestAboveDatabaseLimitReturnsOverloaded) {
  failure_policy::AdaptiveLimit& limit = platform_->backends.database_limit;
  int admitted = 0;
  while (limit.try_acquire(failure_policy::TrafficClass::kCheckout)) ++admitted;
  EXPECT_EQ(code(timeline(kOrder)), "overloaded");
  while (admitted-- > 0) limit.abandon(failure_policy::TrafficClass::kCheckout);
  EXPECT_EQ(code(timeline(kOrder)), "no_such_order");
}

TEST_F(TimelineRoute, ReturnsErrorsForBadFormatUnknownOrderAndDatabaseFailure) {
  EXPECT_EQ(timeline(kOrder, "?format=xml").status, 400);
  EXPECT_EQ(timeline("ord_1").status, 404);
  EXPECT_EQ(timeline(kOrder).status, 404);
  TestDatabase::shared().allow_connections(false);
  const int unavailable_status = timeline(kOrder).status;
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(unavailable_status, 503);
}

}  // namespace
}  // namespace bookstore::orchestrator
