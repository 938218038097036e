#include "cli/local/readiness_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::StartsWith;

ProcessReadiness with_checks(const std::string& name, const std::string& checks) {
  return {name, json::parse(R"({"checks": [)" + checks + "]}")};
}

TEST(ReadinessSummary, DistinguishesRequiredFromOptionalChecks) {
  const auto orchestrator = with_checks("orchestrator a:1", R"(
      {"name": "process", "ready": true, "required": true},
      {"name": "executor", "ready": false, "required": true, "reason": "no leader"},
      {"name": "fraud", "ready": false, "required": false, "reason": "unreachable"})");
  EXPECT_THAT(summarize_readiness({orchestrator}).issues,
              ElementsAre("orchestrator a:1 is degraded: fraud: unreachable",
                          "orchestrator a:1 is not accepting orders: executor: no leader"));
}

TEST(ReadinessSummary, DatabaseWithOneServerIsOnlyDegraded) {
  const auto payment = with_checks("payment", R"({"name": "standby", "ready": false,
      "required": false, "code": "one_server", "reason": "no standby"})");
  EXPECT_THAT(summarize_readiness({payment}).issues,
              ElementsAre(StartsWith("payment is degraded")));
}

TEST(ReadinessSummary, MissingClientAddressIsNotAnIssue) {
  const auto orchestrator = with_checks("orchestrator a:1", R"({"name": "client addresses",
      "ready": false, "required": false, "code": "no_client_address", "reason": "local"})");
  EXPECT_THAT(summarize_readiness({orchestrator}).issues, IsEmpty());
}

TEST(ReadinessSummary, EmptyWhenReadyAndReportsInvalidResponse) {
  const ReadinessSummary ready = summarize_readiness({with_checks("fraud", "")});
  EXPECT_THAT(ready.issues, IsEmpty());
  EXPECT_THAT(ready.not_checked, IsEmpty());
  EXPECT_THAT(summarize_readiness({{"fraud", json::Value()}}).issues,
              ElementsAre("fraud returned an invalid /readyz response"));
}

TEST(ReadinessSummary, HangingServiceIsReportedBesideOtherFindings) {
  const std::string expiring = R"({"name": "certificate", "ready": false, "required": false,
      "code": "certificate_expiring", "reason": "renew it"})";
  const ReadinessSummary summary =
      summarize_readiness({with_checks("executor", expiring),
                           with_checks("executor-2", expiring),
                           {"inventory", absl::DeadlineExceededError("timed out")}});
  EXPECT_THAT(summary.issues,
              ElementsAre(StartsWith("inventory is not responding; the supervisor restarts"),
                          "executor, executor-2 are degraded: certificate: renew it"));
  EXPECT_THAT(summary.not_checked, ElementsAre("the readiness checks of inventory"));
}

TEST(ReadinessSummary, CheckWithoutResultIsListedAsNotChecked) {
  const auto payment = with_checks("payment", R"({"name": "provider_ledger", "ready": false,
      "required": false, "code": "not_checked", "reason": "not checked yet"})");
  EXPECT_THAT(summarize_readiness({payment}).not_checked,
              ElementsAre("provider_ledger of payment: not checked yet"));
}

// No process listens on port 1.
TEST(ReadinessSummary, ReportsUnreachableOrchestratorAndService) {
  const base::SystemClock clock;
  const platform::Endpoints endpoints{.http_port = 1, .grpc = {{"inventory", 1}}};
  EXPECT_THAT(summarize_readiness(query_readiness(endpoints, clock)).issues,
              ElementsAre(StartsWith("orchestrator 127.0.0.1:1 is not responding"),
                          StartsWith("inventory is not responding")));
}

}  // namespace
}  // namespace bookstore::cli
