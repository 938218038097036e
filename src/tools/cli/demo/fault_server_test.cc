#include "cli/demo/fault_server.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "http/client.h"
#include "json/json.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::cli {
namespace {

class PlayDoorTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    std::filesystem::create_directories(folder_);
    supervisor_.start({.name = "payment", .child = {.argv = {"/usr/bin/tail", "-f", "/dev/null"}}});
    const auto runs = [](const auto& view) {
      return view.state == platform::ServiceState::kRunning;
    };
    ASSERT_TRUE(supervisor_.wait("payment", runs, base::Deadline::after(clock_, 20'000)));
    platform::Endpoints endpoints;
    endpoints.http_port = 1;  // no orchestrator listens on this port
    endpoints.database = postgres::TestDatabase::shared().conninfo();
    auto door = PlayDoor::open(playground_, endpoints);
    ASSERT_TRUE(door.ok()) << door.status();
    door_ = *std::move(door);
  }
  ~PlayDoorTest() override { std::filesystem::remove_all(folder_); }

  // Sends an authenticated request and returns the status and body.
  std::pair<int, json::Value> ask(const std::string& method, const std::string& body = "") {
    const std::string& address = door_->address();
    http::Client client("127.0.0.1", std::stoi(address.substr(address.rfind(':') + 1)), clock_);
    const auto answer = client.request(
        method, "/play", {{"Authorization", "Bearer " + address.substr(0, address.find('@'))}},
        body, base::Deadline::after(clock_, 10'000));
    EXPECT_TRUE(answer.ok()) << answer.status();
    return {answer->status, *json::parse(answer->body)};
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("fault_server_test." + std::to_string(getpid()));
  const base::SystemClock clock_;
  base::SeededRandom random_{1};
  platform::LogBook logs_{folder_};
  platform::Supervisor supervisor_{logs_, clock_, random_};
  platform::PlayNetwork network_{[](uint16_t, uint16_t) { return std::string(); }};
  platform::Playground playground_{supervisor_, network_, clock_};
  std::unique_ptr<PlayDoor> door_;
};

TEST_F(PlayDoorTest, InjectsAndHealsFault) {
  const auto [status, frozen] = ask("POST", R"({"action":"freeze","process":"payment"})");
  EXPECT_EQ(status, 200);
  EXPECT_EQ(frozen.at("processes").at(0).at("fault"), "freeze");
  EXPECT_EQ(ask("POST", R"({"action":"slow","process":"payment"})").first, 409);
  const auto [again, mended] = ask("POST", R"({"action":"heal","process":"payment"})");
  EXPECT_TRUE(mended.at("processes").at(0).at("fault").is_null());
  for (const char* wrong : {R"({"action":"explode"})", "[]", "", R"({"action":"orders"})"}) {
    EXPECT_EQ(ask("POST", wrong).first, 422) << wrong;
  }
}

TEST_F(PlayDoorTest, AcceptsPartialAndOneWayPartition) {
  const auto [status, cut] = ask(
      "POST",
      R"({"action":"cut_off","process":"payment","from":["executor"],"allow_inbound":true,"delay_ms":5})");
  EXPECT_EQ(status, 200);
  EXPECT_EQ(cut.at("processes").at(0).at("fault"), "cut_off");
}

TEST_F(PlayDoorTest, GetRequestTriggersAudit) {
  const base::Deadline deadline = base::Deadline::after(clock_, 20'000);
  json::Value audit = ask("GET").second.at("audit");
  while (audit.is_null() && !deadline.passed(clock_)) audit = ask("GET").second.at("audit");
  ASSERT_TRUE(audit.is_object());
  EXPECT_EQ(audit.at("lost"), 0);
}

TEST_F(PlayDoorTest, RejectsRequestWithoutSecret) {
  const std::string& address = door_->address();
  http::Client client("127.0.0.1", std::stoi(address.substr(address.rfind(':') + 1)), clock_);
  const auto answer = client.request("POST", "/play", {{"Authorization", "Bearer "}},
                                     R"({"action":"kill","process":"payment"})",
                                     base::Deadline::after(clock_, 10'000));
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->status, 403);
  EXPECT_EQ(supervisor_.service("payment").ends, 0);
}

}  // namespace
}  // namespace bookstore::cli
