#include "platform/fault_injection/proxy_wiring.h"

#include <gtest/gtest.h>

#include <string>

#include "platform/os/ports.h"

namespace bookstore::platform {
namespace {

class ProxyWiringTest : public ::testing::Test {
 protected:
  // Routes a new service without starting it, and returns the port on which it would listen.
  int route_service(uint64_t seed) {
    const std::string name = "service-" + std::to_string(endpoints_.grpc.size());
    base::SystemRandom front_random;
    endpoints_.grpc[name] = choose_consecutive_ports(1, front_random).value();
    base::SeededRandom random(seed);
    SubprocessSpec child{.argv = {name, "--listen", ""}};
    EXPECT_EQ(route_through_proxy(proxy_, {.name = name}, endpoints_, random, child),
              absl::OkStatus());
    const std::string& address = child.argv.back();
    return std::stoi(address.substr(address.find(':') + 1));
  }

  Endpoints endpoints_{.http_port = 8080};
  FaultProxy proxy_{[](uint16_t, uint16_t) { return std::string(); }};
};

TEST_F(ProxyWiringTest, ServicesThatDoNotListenYetGetDifferentPorts) {
  const int first = route_service(7);
  EXPECT_NE(route_service(7), first);
}

TEST_F(ProxyWiringTest, ServiceGetsNoPortOfAnOrchestrator) {
  // With their metrics ports, these use half of the range: 10,000 to 20,999.
  endpoints_.http_port = 10'000;
  endpoints_.orchestrators = 10'000;
  for (uint64_t seed = 0; seed < 20; ++seed) EXPECT_GE(route_service(seed), 21'000);
}

}  // namespace
}  // namespace bookstore::platform
