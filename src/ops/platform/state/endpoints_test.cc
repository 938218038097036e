#include "platform/state/endpoints.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "base/clock.h"
#include "base/file.h"
#include "configuration/option_table.h"
#include "platform/service_specs.h"
#include "platform/state/state_dir.h"
#include "tests/harness/assert_ok.h"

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
          .listen_host = orchestrators > 2 ? "2001:db8::7" : "localhost",
          .orchestrators = orchestrators,
          .database = "postgresql:///x",
          .database_is_external = orchestrators > 1,
          .key_file = "/k",
          .precision = "int8",
          .multilingual_model = orchestrators > 1 ? "/models/multilingual" : "",
          .grpc = default_ports(),
          .orchestrator_metrics = {19'080, 25'000}};
}

TEST_F(EndpointsFile, WriteThenReadRoundTrips) {
  for (const int orchestrators : {1, 2, configuration::kOrchestratorsMax}) {
    const Endpoints written = make_endpoints(orchestrators);
    ASSERT_OK(write_endpoints(path_, written));
    const auto read = read_endpoints(path_);
    ASSERT_OK(read);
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
  EXPECT_EQ(readiness_port(orchestrators[1], endpoints), 25'000);
  const auto argv = service_spec(orchestrators[1], endpoints, state, "").child.argv;
  const std::vector<std::string> expected = {"--listen",         "localhost:18081",
                                             "--metrics-listen", "127.0.0.1:25000",
                                             "--clock-host",     "orchestrator-2"};
  EXPECT_TRUE(std::equal(expected.begin(), expected.end(), argv.begin() + 1, argv.end()));
}

TEST(Endpoints, CommandsUseLoopbackUnlessListenAddressIsSpecific) {
  const auto url = [](const char* host) {
    return Endpoints{.http_port = 80, .listen_host = host}.http_url();
  };
  for (const char* host : {"localhost", "0.0.0.0", "::"})
    EXPECT_EQ(url(host), "http://127.0.0.1:80") << host;
  EXPECT_EQ(url("10.1.0.7"), "http://10.1.0.7:80");
  EXPECT_EQ(url("2001:db8::7"), "http://[2001:db8::7]:80");
}

TEST(Services, SingleOrchestratorHasNoNumberInName) {
  const auto orchestrators = service_groups().back();
  ASSERT_EQ(orchestrators.size(), 1u);
  EXPECT_EQ(orchestrators[0].name, "orchestrator");
}

}  // namespace
}  // namespace bookstore::platform
