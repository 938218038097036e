#include "cli/local/readiness_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(ReadinessIssues, DistinguishesRequiredFromOptionalChecks) {
  const auto readyz = json::parse(R"({"ready": false, "checks": [
      {"name": "process", "ready": true, "required": true},
      {"name": "executor", "ready": false, "required": true, "reason": "no order is sent there"},
      {"name": "fraud", "ready": false, "required": false, "reason": "it cannot be reached"}]})");
  ASSERT_TRUE(readyz.ok()) << readyz.status();
  EXPECT_THAT(
      readiness_issues("orchestrator 127.0.0.1:8080", *readyz),
      ElementsAre("orchestrator 127.0.0.1:8080 is not accepting orders: executor: no order is "
                  "sent there",
                  "orchestrator 127.0.0.1:8080 is degraded: fraud: it cannot be reached"));
}

TEST(ReadinessIssues, DatabaseWithOneServerIsOnlyDegraded) {
  const auto readyz = json::parse(R"({"checks": [{"name": "postgresql", "ready": false,
      "required": true, "code": "one_server", "reason": "in whatever words"}]})");
  EXPECT_THAT(readiness_issues("it", *readyz),
              ElementsAre(::testing::StartsWith("it is degraded")));
}

TEST(ReadinessIssues, EmptyWhenReadyAndReportsInvalidResponse) {
  EXPECT_THAT(readiness_issues("it", *json::parse(R"({"ready": true, "checks": []})")), IsEmpty());
  EXPECT_THAT(readiness_issues("it", json::Value()),
              ElementsAre("it returned an invalid /readyz response"));
}

// No process listens on port 1.
TEST(ReadinessIssues, ReportsUnreachableOrchestrator) {
  const base::SystemClock clock;
  EXPECT_THAT(readiness_issues(platform::Endpoints{.http_port = 1}, clock),
              ElementsAre("orchestrator 127.0.0.1:1 is not responding"));
}

}  // namespace
}  // namespace bookstore::cli
