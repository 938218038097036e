#include "platform/state/endpoints.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "base/clock.h"
#include "base/file.h"
#include "platform/service_specs.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {
namespace {

// Provides a temporary file that is removed after the test.
class EndpointsFile : public ::testing::Test {
 protected:
  ~EndpointsFile() override { std::filesystem::remove(path_); }
  const std::filesystem::path path_ =
      std::filesystem::path(::testing::TempDir()) /
      ("endpoints-" + std::to_string(base::SystemClock().steady_ms()) + ".json");
};

Endpoints make_endpoints(int orchestrators) {
  return {.http_port = 18'080,
          .orchestrators = orchestrators,
          .database = "postgresql:///x",
          .database_is_external = orchestrators > 1,
          .key_file = "/k",
          .precision = "int8",
          .grpc = default_ports(),
          .options = {"--tls", "--checkers 2"}};
}

TEST_F(EndpointsFile, OlderFormatIsRejected) {
  std::ofstream(path_) << R"({"http":"http://127.0.0.1:8080","database":"d","services":{}})";
  EXPECT_EQ(read_endpoints(path_).status().code(), absl::StatusCode::kFailedPrecondition);
}

TEST_F(EndpointsFile, WriteThenReadRoundTrips) {
  for (const int orchestrators : {1, 2, kOrchestratorsMax}) {
    const Endpoints written = make_endpoints(orchestrators);
    ASSERT_TRUE(write_endpoints(path_, written).ok());
    const auto read = read_endpoints(path_);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(*read, written);
  }
}

TEST(Services, SeveralOrchestratorsDifferInNamePortAndClockHost) {
  const Endpoints endpoints = make_endpoints(2);
  const StateDir state(::testing::TempDir());
  const auto orchestrators = service_groups(endpoints).back();
  ASSERT_EQ(orchestrators.size(), 2u);
  EXPECT_EQ(orchestrators[0].name, "orchestrator-1");
  EXPECT_EQ(orchestrators[1].name, "orchestrator-2");
  EXPECT_EQ(readiness_port(orchestrators[1], endpoints), 18'081);
  const auto argv = service_spec(orchestrators[1], endpoints, state, "").child.argv;
  const std::vector<std::string> expected = {"--listen", "localhost:18081", "--clock-host",
                                             "orchestrator-2"};
  EXPECT_TRUE(std::equal(expected.begin(), expected.end(), argv.begin() + 1, argv.end()));
}

TEST(Services, SingleOrchestratorHasNoNumberInName) {
  const auto orchestrators = service_groups().back();
  ASSERT_EQ(orchestrators.size(), 1u);
  EXPECT_EQ(orchestrators[0].name, "orchestrator");
}

}  // namespace
}  // namespace bookstore::platform
