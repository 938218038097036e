#include "platform/service_specs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

TEST(Services, ExecutorArgumentsDifferOnlyInIdentity) {
  Endpoints endpoints;
  endpoints.grpc = default_ports({.executors = 2});
  const StateDir state(::testing::TempDir());
  const auto groups = service_groups(endpoints);
  for (const ServiceInstance& member : groups[1]) {
    EXPECT_THAT(
        service_spec(member, endpoints, state, "").child.argv,
        testing::ElementsAre(testing::_, "--listen", testing::_, "--metrics-listen", testing::_,
                             "--member", std::to_string(member.instance), "--members",
                             "1=127.0.0.1:7201,2=127.0.0.1:7202", "--cluster", state.short_name()));
  }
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

TEST_F(TwoCheckers, OnlySuggestionsRunAtLowerPriority) {
  EXPECT_GT(spec_of("suggestions").child.niceness, 0);
  for (const char* name :
       {"verification-1", "fraud-2", "inventory", "payment", "executor", "orchestrator"})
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
