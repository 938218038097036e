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
    platform_->services.set([this](checkout::FakeServices::Answers& answers) {
      answers.status = [this] {
        contracts::executor::StatusReply status;
        status.set_member(1);
        status.set_leader(leads_);
        ++looks_;
        looks_.notify_all();
        return status;
      };
    });
  }
  std::shared_ptr<FakeExchange> look() {
    return begin("GET", "/admin/v1/events", {{"Authorization", operator_bearer()}});
  }

  std::atomic<bool> leads_ = true;
  std::atomic<int> looks_ = 0;
};

TEST_F(StatusStreamTest, StreamsLeaderChangesAndOrderStatistics) {
  platform_->readiness.set("payment", "timed out");
  const auto viewer = look();
  EXPECT_THAT(viewer->events("event: cluster"), HasSubstr("\"leader\":1"));
  EXPECT_THAT(viewer->events("payment"), HasSubstr("timed out"));
  const std::string order_id = id_of(checkout(cart()));
  project(order_id, orders::State::kAccepted);
  EXPECT_THAT(viewer->events("\"accepted\":1,\"refused\":0"), HasSubstr("event: second"));
  EXPECT_THAT(viewer->events("\"express\":{\"orders\":1"), HasSubstr("\"oldest_at\":\"2"));
  leads_ = false;
  EXPECT_THAT(viewer->events("\"leader\":null"), HasSubstr("\"leader\":null"));
  platform_->backends.overview.stop();
  EXPECT_TRUE(viewer->finished());
  EXPECT_EQ(look()->answer().status, 503) << "new streams are rejected after stop()";
}

TEST_F(StatusStreamTest, IncludesReadinessWarnings) {
  platform_->readiness.remark("failure policy", [] { return std::string("invalid"); });
  EXPECT_THAT(look()->events("invalid"), HasSubstr(R"("warnings":["failure policy: invalid"])"));
}

TEST_F(StatusStreamTest, NewViewerReceivesHistory) {
  look()->events("event: second");
  const http::Response head = look()->answer();
  EXPECT_EQ(head.headers.get("Content-Type"), "text/event-stream");
  EXPECT_THAT(head.body, HasSubstr("event: second"));
}

TEST_F(StatusStreamTest, RecordsHistoryWithoutViewers) {
  for (int seen = 0; seen < 3; ++seen) {
    looks_.wait(seen);
    if (seen == 0) leads_ = false;  // No viewer is connected.
  }
  EXPECT_EQ(platform_->backends.overview.viewers(), 0u);
  EXPECT_THAT(look()->answer().body,
              AllOf(HasSubstr("\"leader\":1"), HasSubstr("\"leader\":null")));
}

TEST(CheckoutStats, CountsResponsesSincePreviousSnapshot) {
  base::SystemClock clock;
  AnswerMeter meter(clock);
  const auto answered = [&](int status) {
    meter.counted([status](const auto& answer) { EXPECT_EQ(answer.status, status); })(
        {.status = status});
  };
  for (const int each : {202, 202, 503, 429, 422, 500}) answered(each);
  const auto count = meter.take();
  EXPECT_EQ(count.accepted, 2u);
  EXPECT_EQ(count.refused, 2u);
  EXPECT_TRUE(count.median_ms && count.p99_ms);
  EXPECT_FALSE(meter.take().median_ms);
}

}  // namespace
}  // namespace bookstore::orchestrator
