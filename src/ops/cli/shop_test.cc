#include "cli/shop.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include "base/file.h"
#include "base/random.h"
#include "http/server.h"
#include "platform/os/ports.h"
#include "platform/state/endpoints.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

TEST(Shop, AdminSelectsTheRespondingOrchestrator) {
  const base::SystemClock clock;
  base::SystemRandom random;
  std::string folder = ::testing::TempDir() + "/bookstore-admins-XXXXXX";
  ASSERT_NE(mkdtemp(folder.data()), nullptr);
  const platform::StateDir state(folder);
  const auto supervisor_runs = platform::StateLock::take(state);
  const platform::Endpoints endpoints{
      .http_port = platform::choose_consecutive_ports(2, random).value(), .orchestrators = 2};
  ASSERT_OK(platform::write_endpoints(state.endpoints(), endpoints));
  const std::string token = folder + "/token";
  ASSERT_OK(base::write_file(token, std::string(64, 'a'), {.mode = 0600}));
  const auto url_found = [&] {
    Shop shop(ShopOptions{.state = folder, .token_file = token});
    return shop.admin().value()->target().url;
  };
  EXPECT_EQ(url_found(), endpoints.http_url(1)) << "if none responds, the first is selected";

  http::Router router;
  http::Server second({.listen = endpoints.http_address(2)}, router, clock, random);
  ASSERT_OK(second.start());
  EXPECT_EQ(url_found(), endpoints.http_url(2));
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace bookstore::cli
