#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <unistd.h>

#include <memory>
#include <optional>

#include "base/clock.h"
#include "cli/cli.h"
#include "cli/demo/shop_client.h"
#include "json/json.h"
#include "platform/os/ports.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "tests/fakes/http/server_fixture.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

using ::testing::HasSubstr;

// Creates a locked state folder like that of a running supervisor. One HTTP server serves
// /readyz for all services.
class Status : public http::ServerTest {
 protected:
  Status() {
    std::string folder = ::testing::TempDir() + "/bookstore-status-XXXXXX";
    EXPECT_NE(mkdtemp(folder.data()), nullptr);
    state_ = std::make_unique<platform::StateDir>(folder);
    std::filesystem::create_directories(state_->logs());
    auto lock = platform::StateLock::take(*state_);
    EXPECT_OK(lock);
    lock_.emplace(*std::move(lock));
    for (const auto& group : platform::service_groups())
      for (const platform::ServiceInstance& service : group) add_running(service.name);
  }
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    ServerTest::SetUp();
    database_ = postgres::TestDatabase::shared().conninfo();
    ASSERT_OK(platform::write_heartbeat(*state_, clock_.wall_ms()));
  }
  ~Status() override { std::filesystem::remove_all(state_->path()); }

  void add_running(const std::string& name) {
    services_.push_back({.name = name, .state = platform::ServiceState::kRunning, .pid = getpid()});
  }
  // Makes /readyz respond with one failing check, or with none if `code` is empty.
  void serve_readyz(int http_status = 200, const std::string& code = "",
                    const char* name = "check") {
    json::Array checks;
    if (!code.empty())
      checks.push_back(json::Object{{"name", name}, {"code", code}, {"reason", "advice"}});
    router_.add("GET", "/readyz", [=](const std::shared_ptr<http::Exchange>& exchange) {
      exchange->respond(http::json_response(http_status, json::Object{{"checks", checks}}));
    });
    start();
  }
  // Runs `status`, sets output_ and returns the exit code.
  int run_status(bool as_json = false) {
    platform::Endpoints endpoints{.http_port = static_cast<uint16_t>(port_),
                                  .database = database_,
                                  .grpc = platform::default_ports()};
    for (auto& [name, port] : endpoints.grpc)
      port = static_cast<uint16_t>(port_ - platform::kMetricsPortOffset);
    endpoints.orchestrator_metrics = {endpoints.http_port};
    EXPECT_OK(platform::write_endpoints(state_->endpoints(), endpoints));
    EXPECT_OK(platform::write_status_file(state_->status(),
                                          {.supervisor = getpid(), .services = services_}));
    ::testing::internal::CaptureStdout();
    const std::string folder = state_->path();
    const char* const argv[] = {"bookstore", "status", "--state", folder.c_str(), "--json"};
    const int exit_code = cli::run(as_json ? 5 : 4, argv);
    output_ = ::testing::internal::GetCapturedStdout();
    return exit_code;
  }

  std::unique_ptr<platform::StateDir> state_;
  std::optional<platform::StateLock> lock_;
  std::vector<platform::ServiceView> services_;
  std::string database_, output_;
};

TEST_F(Status, PassingChecksAreHealthyDespiteRemovedExecutor) {
  serve_readyz();
  services_.push_back({.name = "executor-2", .state = platform::ServiceState::kStopped});
  EXPECT_EQ(run_status(), 0);
  EXPECT_THAT(output_, ::testing::EndsWith("\nhealthy\n"));
}

TEST_F(Status, MissingClientAddressIsWarningOfHealthyPlatform) {
  serve_readyz(200, "no_client_address");
  EXPECT_EQ(run_status(), 0);
  EXPECT_THAT(output_, HasSubstr("warning: orchestrator: advice"));
  EXPECT_THAT(output_, ::testing::EndsWith("\nhealthy\n"));
}

TEST_F(Status, ExitedServiceIsShownWithItsErrorLine) {
  serve_readyz();
  services_[0] = {.name = "verification",
                  .unexpected_exits = 1,
                  .last_exit = "exit code 1",
                  .last_error = "wrong key"};
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, HasSubstr("verification last exited unexpectedly (exit code 1): wrong key"));
  EXPECT_EQ(run_status(/*as_json=*/true), 1);
  EXPECT_THAT(output_, HasSubstr(R"("healthy":false,"problems":["verification is not running"])"));
}

TEST_F(Status, ServiceThatHasNotBeenStartedIsNotHealthy) {
  serve_readyz();
  services_.pop_back();
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, HasSubstr("orchestrator is not running"));
}

TEST_F(Status, StaleHeartbeatIsReportedAsHangingSupervisor) {
  serve_readyz();
  ASSERT_OK(platform::write_heartbeat(*state_, clock_.wall_ms() - 60'000));
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, HasSubstr("the supervisor is hanging"));
}

TEST_F(Status, ServiceThatDoesNotRespondIsHanging) {
  router_.add("GET", "/readyz", [this](std::shared_ptr<http::Exchange> exchange) {
    pending_exchanges_.put(std::move(exchange));
  });
  start();
  services_.resize(1);
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, HasSubstr("verification is hanging"));
  EXPECT_NE(pending_exchanges_.take(), nullptr);
}

TEST_F(Status, ExpiringCertificateIsNotHealthy) {
  serve_readyz(200, "certificate_expiring");
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, HasSubstr("payment is degraded: check: advice"));
}

TEST_F(Status, ClosedCheckoutIsLastLine) {
  serve_readyz(503, "checkout_closed");
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, ::testing::EndsWith("\ncheckout is closed: advice\n"));
}

TEST_F(Status, ClosureIsNotRepeatedForEachProcess) {
  serve_readyz(503, "checkout_closed", "executor");
  EXPECT_EQ(run_status(/*as_json=*/true), 1);
  EXPECT_THAT(output_, HasSubstr(R"("problems":["checkout is closed: advice"])"));
}

TEST_F(Status, DatabaseThatRefusesConnectionsIsNotReady) {
  serve_readyz();
  database_ = "host=/nowhere";
  add_running("postgres");
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, ::testing::ContainsRegex("postgres is not ready: .*/nowhere"));
}

TEST_F(Status, UncheckedBackupIsNotHealthy) {
  serve_readyz();
  const auto deadline = base::Deadline::after(clock_, 30'000);
  const auto holder = postgres::Connection::open(database_, clock_, deadline);
  ASSERT_OK(holder);
  ASSERT_OK((*holder)->run(
      "SET idle_in_transaction_session_timeout = 0; BEGIN; LOCK operators.backup_state", deadline));
  EXPECT_EQ(run_status(), 1);
  EXPECT_THAT(output_, ::testing::HasSubstr("the backup needs attention (unknown)"));
}

TEST_F(Status, ReachableDatabaseExitsWithZero) {
  serve_readyz();
  add_running("postgres");
  EXPECT_EQ(run_status(), 0) << output_;
}

}  // namespace
}  // namespace bookstore::cli
