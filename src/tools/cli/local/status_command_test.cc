#include <gtest/gtest.h>
#include <stdlib.h>
#include <unistd.h>

#include <memory>
#include <optional>

#include "base/clock.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "json/json.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::cli {
namespace {

// Creates a locked state folder like that of a running supervisor, without any processes.
class Status : public ::testing::Test {
 protected:
  Status() {
    std::string folder = ::testing::TempDir() + "/bookstore-status-XXXXXX";
    EXPECT_NE(mkdtemp(folder.data()), nullptr);
    state_ = std::make_unique<platform::StateDir>(folder);
    auto lock = platform::StateLock::take(*state_);
    EXPECT_TRUE(lock.ok()) << lock.status();
    lock_.emplace(*std::move(lock));
  }
  ~Status() override { std::filesystem::remove_all(state_->path()); }

  void platform(const std::string& database, const platform::ServiceView& view) {
    const platform::Endpoints endpoints{
        .http_port = 1, .database = database, .grpc = {{"payment", 1}}};
    ASSERT_TRUE(platform::write_endpoints(state_->endpoints(), endpoints).ok());
    ASSERT_TRUE(
        platform::write_status_file(state_->status(), {.supervisor = getpid(), .services = {view}})
            .ok());
  }
  // Runs `status --json` and returns the exit code and the only service.
  std::pair<int, json::Value> run_status() {
    ::testing::internal::CaptureStdout();
    const int exit_code = status(state_->path(), /*as_json=*/true);
    const auto output = json::parse(::testing::internal::GetCapturedStdout());
    EXPECT_TRUE(output.ok()) << output.status();
    return {exit_code, output.ok() ? output->at("services").at(0) : json::Value()};
  }

  std::unique_ptr<platform::StateDir> state_;
  std::optional<platform::StateLock> lock_;
};

TEST_F(Status, JsonModeExitsWithOneWhenServiceIsDown) {
  platform("host=/nowhere", {.name = "payment",
                             .state = platform::ServiceState::kWaiting,
                             .unexpected_exits = 1,
                             .last_exit = "killed"});
  const auto [exit_code, payment] = run_status();
  EXPECT_EQ(exit_code, 1);
  EXPECT_FALSE(payment.at("ready").as_bool());
  EXPECT_EQ(text_at(payment, "/last_exit"), "killed");
}

TEST_F(Status, DatabaseThatRefusesConnectionsIsNotReady) {
  platform("host=/nowhere",
           {.name = "postgres", .state = platform::ServiceState::kRunning, .pid = getpid()});
  const auto [exit_code, postgres] = run_status();
  EXPECT_EQ(exit_code, 1);
  EXPECT_FALSE(postgres.at("ready").as_bool());
  EXPECT_NE(text_at(postgres, "/not_ready_reason").find("/nowhere"), std::string::npos);
}

TEST_F(Status, ReachableDatabaseExitsWithZero) {
  if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
  platform(postgres::TestDatabase::shared().conninfo(),
           {.name = "postgres", .state = platform::ServiceState::kRunning, .pid = getpid()});
  const auto [exit_code, postgres] = run_status();
  EXPECT_EQ(exit_code, 0);
  EXPECT_TRUE(postgres.at("ready").as_bool());
  EXPECT_EQ(text_at(postgres, "/not_ready_reason"), "");
}

}  // namespace
}  // namespace bookstore::cli
