#include "platform/service_specs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace bookstore::platform {
namespace {

TEST(Services, FirstExecutorJoinsExistingClusterAfterLosingItsFolder) {
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("services_test." + std::to_string(getpid()));
  const StateDir state(folder);
  std::filesystem::create_directories(folder);
  Endpoints endpoints;
  for (const auto& [name, port] : default_ports({.executors = 3})) endpoints.grpc[name] = port;
  const ServiceSpec first =
      service_spec({"executor", "order_executor", 7201, 1}, endpoints, state, "");
  EXPECT_THAT(first.extra_arguments(), testing::IsEmpty()) << "no member has data yet";

  std::filesystem::create_directories(folder / "executor-2");
  std::ofstream(folder / "executor-2" / "promises") << "something";
  EXPECT_THAT(first.extra_arguments(), testing::ElementsAre("--join"));
  std::filesystem::remove_all(folder);
}

class TwoCheckers : public ::testing::Test {
 protected:
  TwoCheckers() {
    endpoints_.http_port = 8080;
    endpoints_.certificates = "/certificates";
    endpoints_.grpc = default_ports({.checkers = 2});
  }
  ServiceSpec spec_of(const std::string& name) const {
    for (const auto& group : service_groups(endpoints_)) {
      for (const ServiceInstance& service : group) {
        if (service.name == name)
          return service_spec(service, endpoints_, StateDir(::testing::TempDir()), "");
      }
    }
    ADD_FAILURE() << "unknown service " << name;
    return {};
  }
  Endpoints endpoints_;
};

TEST_F(TwoCheckers, CallersGetBothAddressesInInstanceOrder) {
  EXPECT_EQ(endpoints_.checkers(), 2);
  const auto environment = spec_of("orchestrator").child.environment;
  EXPECT_THAT(environment,
              testing::IsSupersetOf({"BOOKSTORE_VERIFICATION=127.0.0.1:7101,127.0.0.1:7111",
                                     "BOOKSTORE_FRAUD=127.0.0.1:7102,127.0.0.1:7112",
                                     "BOOKSTORE_SUGGESTIONS=127.0.0.1:7103"}));
}

TEST_F(TwoCheckers, EachInstanceHasOwnClockHostAndRoleCertificate) {
  const ServiceSpec fraud = spec_of("fraud-2");
  const auto& argv = fraud.child.argv;
  EXPECT_THAT(argv, testing::Contains("127.0.0.1:7112"));
  EXPECT_THAT(std::vector(argv.end() - 3, argv.end()),
              testing::ElementsAre("--clock-host", "fraud-2", "--shared-counters"));
  EXPECT_THAT(fraud.child.environment,
              testing::Contains("BOOKSTORE_TLS_CERTIFICATE=/certificates/fraud.pem"));
  EXPECT_THAT(spec_of("verification-1").child.argv, testing::Contains("verification-1"));
}

TEST_F(TwoCheckers, OnlyCheckersRunAtLowerPriority) {
  for (const char* name : {"verification-1", "fraud-2", "suggestions"})
    EXPECT_GT(spec_of(name).child.niceness, 0) << name;
  for (const char* name : {"inventory", "payment", "executor", "orchestrator"})
    EXPECT_EQ(spec_of(name).child.niceness, 0) << name;
}

TEST(Services, SingleCheckerGetsNoInstanceFlags) {
  Endpoints endpoints;
  endpoints.grpc = default_ports();
  EXPECT_EQ(endpoints.checkers(), 1);
  const auto spec =
      service_spec(service_groups(endpoints)[0][1], endpoints, StateDir(::testing::TempDir()), "");
  EXPECT_EQ(spec.name, "fraud");
  EXPECT_THAT(
      std::vector(spec.child.argv.begin() + 1, spec.child.argv.end()),
      testing::ElementsAre("--listen", "127.0.0.1:7102", "--metrics-listen", "127.0.0.1:8102"));
}

}  // namespace
}  // namespace bookstore::platform
