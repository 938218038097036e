#include "cli/admin_client.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include "base/random.h"
#include "http/server.h"
#include "platform/os/ports.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {
namespace {

TEST(FindAdmin, SelectsTheRespondingOrchestrator) {
  const base::SystemClock clock;
  base::SystemRandom random;
  std::string folder = ::testing::TempDir() + "/bookstore-admins-XXXXXX";
  ASSERT_NE(mkdtemp(folder.data()), nullptr);
  const platform::StateDir state(folder);
  const auto supervisor_runs = platform::StateLock::take(state);
  const platform::Endpoints endpoints{
      .http_port = platform::choose_consecutive_ports(2, random).value(), .orchestrators = 2};
  ASSERT_TRUE(platform::write_endpoints(state.endpoints(), endpoints).ok());
  const auto port_found = [&] {
    return find_admin({.state = folder, .token_file = "token"}, clock).value().address.port;
  };
  EXPECT_EQ(port_found(), endpoints.http_port_of(1)) << "if none responds, the first is selected";

  http::Router router;
  http::Server second({.listen = endpoints.http_address(2)}, router, clock, random);
  ASSERT_TRUE(second.start().ok());
  EXPECT_EQ(port_found(), endpoints.http_port_of(2));
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace bookstore::cli
