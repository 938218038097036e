#include "orchestrator/admin_api/status_stream.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// Runs a fake executor whose leadership the test controls through `is_leader_`.
class StatusStreamTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    platform_->services.set([this](checkout::FakeServices::Handlers& handlers) {
      handlers.status = [this] {
        contracts::executor::StatusReply status;
        status.set_member(1);
        status.set_leader(is_leader_);
        ++polls_;
        polls_.notify_all();
        return status;
      };
    });
  }
  std::shared_ptr<FakeExchange> open_stream() {
    return begin("GET", "/admin/v1/events", {{"Authorization", operator_bearer()}});
  }

  std::atomic<bool> is_leader_ = true;
  std::atomic<int> polls_ = 0;
};

TEST_F(StatusStreamTest, StreamEndsWhenItsTokenIsRevoked) {
  const auto viewer = open_stream();
  ASSERT_EQ(viewer->response().status, 200);
  platform_->backends.operator_access->authenticator().set_tokens({});
  EXPECT_TRUE(viewer->finished());
}

TEST_F(StatusStreamTest, StreamsLeaderChangesAndOrderStatistics) {
  platform_->readiness.set("payment", "timed out");
  const auto viewer = open_stream();
  EXPECT_THAT(viewer->events("event: cluster"), HasSubstr("\"leader\":1"));
  EXPECT_THAT(viewer->events("payment"), HasSubstr("timed out"));
  const std::string order_id = id_of(checkout(cart()));
  project(order_id, orders::State::kAccepted);
  EXPECT_THAT(viewer->events("\"accepted\":1,\"refused\":0"), HasSubstr("event: second"));
  EXPECT_THAT(viewer->events("\"express\":{\"orders\":1"), HasSubstr("\"oldest_at\":\"2"));
  is_leader_ = false;
  EXPECT_THAT(viewer->events("\"leader\":null"), HasSubstr("\"leader\":null"));
  platform_->backends.status_stream.stop();
  EXPECT_TRUE(viewer->finished());
  EXPECT_EQ(open_stream()->response().status, 503) << "new streams are rejected after stop()";
}

TEST_F(StatusStreamTest, IncludesReadinessWarnings) {
  platform_->readiness.add_warning("failure policy", [] { return std::string("invalid"); });
  EXPECT_THAT(open_stream()->events("invalid"),
              HasSubstr(R"("warnings":["failure policy: invalid"])"));
}

TEST_F(StatusStreamTest, NewViewerReceivesHistory) {
  open_stream()->events("event: second");
  const http::Response head = open_stream()->response();
  EXPECT_EQ(head.headers.get("Content-Type"), "text/event-stream");
  EXPECT_THAT(head.body, HasSubstr("event: second"));
}

TEST_F(StatusStreamTest, RecordsHistoryWithoutViewers) {
  for (int seen = 0; seen < 3; ++seen) {
    polls_.wait(seen);
    if (seen == 0) is_leader_ = false;  // No viewer is connected.
  }
  EXPECT_EQ(platform_->backends.status_stream.viewers(), 0u);
  EXPECT_THAT(open_stream()->response().body,
              AllOf(HasSubstr("\"leader\":1"), HasSubstr("\"leader\":null")));
}

TEST(CheckoutStats, CountsResponsesSincePreviousSnapshot) {
  base::SystemClock clock;
  order_routes::CheckoutStats stats(clock);
  const auto record = [&](int status) {
    stats.wrap([status](const auto& response) { EXPECT_EQ(response.status, status); })(
        {.status = status});
  };
  for (const int each : {202, 202, 503, 429, 422, 500}) record(each);
  const auto count = stats.take_snapshot();
  EXPECT_EQ(count.accepted, 2u);
  EXPECT_EQ(count.rejected, 2u);
  EXPECT_TRUE(count.median_ms && count.p99_ms);
  EXPECT_FALSE(stats.take_snapshot().median_ms);
}

}  // namespace
}  // namespace bookstore::orchestrator
