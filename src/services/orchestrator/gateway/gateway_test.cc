#include "orchestrator/admin_api/admin_router.h"

#include <gtest/gtest.h>

#include <thread>

#include "http/client.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

class AdminRouterTest : public ::testing::Test {
 protected:
  // Sends a request to the platform's HTTP server. Returns status 0 on a transport error.
  http::Response send(int port, const std::string& method, const std::string& path,
                      http::Headers headers = {}) {
    http::Client client("127.0.0.1", port, clock_);
    return client
        .request(method, path, std::move(headers), "", base::Deadline::after(clock_, 10'000))
        .value_or(http::Response{.status = 0});
  }

  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
};

TEST_F(AdminRouterTest, EveryAdminRouteWithoutTokenReturns401) {
  const int port = platform_.listen();
  int checked = 0;
  for (const http::Route& route : platform_.router.routes()) {
    if (!route.pattern.starts_with("/admin")) continue;
    SCOPED_TRACE(route.method + " " + route.pattern);
    std::string path = route.pattern;
    std::erase_if(path, [](char c) { return c == '{' || c == '}'; });
    const http::Response response = send(port, route.method, path);
    EXPECT_EQ(response.status, 401);
    EXPECT_EQ(code(response), "token_missing");
    EXPECT_EQ(response.headers.get("Cache-Control"), "no-store");
    ++checked;
  }
  EXPECT_GE(checked, 20);
}

TEST_F(AdminRouterTest, AuthenticatedResponseHasNoStore) {
  const int port = platform_.listen();
  for (const char* path : {"/admin/v1/session", "/admin/v1/policy", "/admin/v1/leaders"}) {
    const http::Response response = send(port, "GET", path, {{"Authorization", operator_bearer()}});
    EXPECT_EQ(response.status / 100, 2) << path;
    EXPECT_EQ(response.headers.get("Cache-Control"), "no-store") << path;
  }
}

TEST_F(AdminRouterTest, BlockingHandlerRunsOnAnotherThread) {
  http::Router router;
  AdminRouter(router, platform_.backends.context)
      .add_blocking(
          "GET", "/admin/v1/faults",
          [caller = std::this_thread::get_id()](std::shared_ptr<http::Exchange> exchange) {
            EXPECT_NE(std::this_thread::get_id(), caller);
            exchange->respond({.status = 204});
          });
  const auto exchange = serve(router, {.method = "GET",
                                       .path = "/admin/v1/faults",
                                       .headers = {{"Authorization", operator_bearer()}}});
  EXPECT_EQ(exchange->response().status, 204);
}

TEST_F(AdminRouterTest, AdminRouteOnPublicRouterFailsCheck) {
  ::testing::GTEST_FLAG(death_test_style) = "threadsafe";  // The platform runs threads.
  http::Router router;
  AdminRouter admin(router, platform_.backends.context);
  admin.add("GET", "/admin/v1/faults", nullptr);
  admin.check_no_unauthenticated_routes();
  router.add("POST", "/admin/v1/faults", nullptr);
  EXPECT_DEATH(admin.check_no_unauthenticated_routes(), "POST /admin/v1/faults must be registered");
  EXPECT_DEATH(admin.add("GET", "/admin/v1/unlisted", nullptr), "needs a row");
}

}  // namespace
}  // namespace bookstore::orchestrator
