#include "cli/local/readiness_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(TurnedAway, WhatOrdersCannotDoWithoutIsToldApartFromWhatTheyCan) {
  const auto readyz = json::parse(R"({"ready": false, "checks": [
      {"name": "process", "ready": true, "required": true},
      {"name": "executor", "ready": false, "required": true, "reason": "no order is sent there"},
      {"name": "fraud", "ready": false, "required": false, "reason": "it cannot be reached"}]})");
  ASSERT_TRUE(readyz.ok()) << readyz.status();
  EXPECT_THAT(turned_away("orchestrator 127.0.0.1:8080", *readyz),
              ElementsAre("orchestrator 127.0.0.1:8080 takes no orders: executor: no order is "
                          "sent there",
                          "orchestrator 127.0.0.1:8080 is degraded: fraud: it cannot be reached"));
}

TEST(TurnedAway, AShopThatHasFailedOverTakesOrders) {
  const auto readyz = json::parse(R"({"checks": [{"name": "postgresql", "ready": false,
      "required": true, "code": "one_server", "reason": "in whatever words"}]})");
  EXPECT_THAT(turned_away("it", *readyz), ElementsAre(::testing::StartsWith("it is degraded")));
}

TEST(TurnedAway, WhoIsReadyHasNoReasonAndWhoTalksNonsenseIsNotReady) {
  EXPECT_THAT(turned_away("it", *json::parse(R"({"ready": true, "checks": []})")), IsEmpty());
  EXPECT_THAT(turned_away("it", json::Value()), ElementsAre("it does not say how it is"));
}

// Nobody listens at port 1.
TEST(TurnedAway, AnOrchestratorThatIsGoneTakesNoOrders) {
  const base::SystemClock clock;
  EXPECT_THAT(turned_away(platform::Endpoints{.http_port = 1}, clock),
              ElementsAre("orchestrator 127.0.0.1:1 does not answer"));
}

}  // namespace
}  // namespace bookstore::cli
