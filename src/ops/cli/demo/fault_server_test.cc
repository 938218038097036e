#include "cli/demo/fault_server.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "http/client.h"
#include "json/json.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

class FaultServerTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    std::filesystem::create_directories(folder_);
    supervisor_.start({.name = "payment", .child = {.argv = {"/usr/bin/tail", "-f", "/dev/null"}}});
    const auto runs = [](const auto& view) {
      return view.state == platform::ServiceState::kRunning;
    };
    ASSERT_TRUE(supervisor_.wait("payment", runs, base::Deadline::after(clock_, 20'000)));
    open_server(postgres::TestDatabase::shared());
  }
  void open_server(const postgres::TestDatabase& database) {
    server_.reset();
    platform::Endpoints endpoints;
    endpoints.http_port = 1;  // no orchestrator listens on this port
    endpoints.database = database.conninfo();
    auto server = FaultServer::open(injector_, endpoints);
    ASSERT_OK(server);
    server_ = *std::move(server);
  }
  ~FaultServerTest() override { std::filesystem::remove_all(folder_); }

  // Sends an authenticated request and returns the status and body.
  std::pair<int, json::Value> send(const std::string& method, const std::string& body = "") {
    const std::string& address = server_->address();
    http::Client client("127.0.0.1", std::stoi(address.substr(address.rfind(':') + 1)), clock_);
    const auto response = client.request(
        method, "/faults", {{"Authorization", "Bearer " + address.substr(0, address.find('@'))}},
        body, base::Deadline::after(clock_, 10'000));
    EXPECT_OK(response);
    return {response->status, *json::parse(response->body)};
  }

  // Returns the result of the first audit, or null on timeout.
  json::Value wait_for_audit() {
    const base::Deadline deadline = base::Deadline::after(clock_, 20'000);
    json::Value audit = send("GET").second.at("audit");
    while (audit.is_null() && !deadline.passed(clock_)) audit = send("GET").second.at("audit");
    return audit;
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("fault_server_test." + std::to_string(getpid()));
  const base::SystemClock clock_;
  base::SeededRandom random_{1};
  platform::LogCollector logs_{folder_};
  platform::Supervisor supervisor_{logs_, clock_, random_};
  platform::FaultProxy network_{[](uint16_t, uint16_t) { return std::string(); }};
  platform::FaultInjector injector_{supervisor_, network_, clock_};
  std::unique_ptr<postgres::TestDatabase> own_database_;  // for tests that violate an invariant
  std::unique_ptr<FaultServer> server_;
};

TEST_F(FaultServerTest, InjectsAndHealsFault) {
  const auto [status, frozen] = send("POST", R"({"action":"freeze","process":"payment"})");
  EXPECT_EQ(status, 200);
  EXPECT_EQ(frozen.at("processes").at(0).at("fault"), "freeze");
  EXPECT_EQ(send("POST", R"({"action":"slow","process":"payment"})").first, 409);
  const auto [heal_status, healed] = send("POST", R"({"action":"heal","process":"payment"})");
  EXPECT_TRUE(healed.at("processes").at(0).at("fault").is_null());
  for (const char* invalid_body : {R"({"action":"explode"})", "[]", "", R"({"action":"orders"})"}) {
    EXPECT_EQ(send("POST", invalid_body).first, 422) << invalid_body;
  }
}

TEST_F(FaultServerTest, AcceptsPartialAndOneWayPartition) {
  const auto [status, cut] = send(
      "POST",
      R"({"action":"cut_off","process":"payment","from":["executor"],"allow_inbound":true,"delay_ms":5})");
  EXPECT_EQ(status, 200);
  EXPECT_EQ(cut.at("processes").at(0).at("fault"), "cut_off");
}

TEST_F(FaultServerTest, GetRequestTriggersAudit) {
  const json::Value audit = wait_for_audit();
  ASSERT_TRUE(audit.is_object());
  EXPECT_EQ(audit.at("lost"), 0);
}

TEST_F(FaultServerTest, AuditCountsNegativeFreeStockAsOversold) {
  own_database_ = std::make_unique<postgres::TestDatabase>();
  for (const char* statement : {"SELECT inventory.import_stock('{emma}', '{1}')",
                                "ALTER TABLE inventory.stock DISABLE TRIGGER guard",
                                "UPDATE inventory.stock SET held = 2"}) {
    const auto done = own_database_->pool().query({statement}, {}, own_database_->deadline());
    ASSERT_OK(done);
  }
  ASSERT_NO_FATAL_FAILURE(open_server(*own_database_));
  const json::Value audit = wait_for_audit();
  ASSERT_TRUE(audit.is_object());
  EXPECT_EQ(audit.at("oversold"), 2) << "the findings `held` and `oversold`";
  EXPECT_EQ(audit.at("other"), 0);
}

TEST_F(FaultServerTest, RejectsRequestWithoutSecret) {
  const std::string& address = server_->address();
  http::Client client("127.0.0.1", std::stoi(address.substr(address.rfind(':') + 1)), clock_);
  const auto response = client.request("POST", "/faults", {{"Authorization", "Bearer "}},
                                       R"({"action":"kill","process":"payment"})",
                                       base::Deadline::after(clock_, 10'000));
  ASSERT_OK(response);
  EXPECT_EQ(response->status, 403);
  EXPECT_EQ(supervisor_.service("payment").unexpected_exits, 0);
}

}  // namespace
}  // namespace bookstore::cli
