#include "orchestrator/gateway/gateway.h"

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <thread>

#include "http/client.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

constexpr api::Route kSampleRoute{
    .method = "GET",
    .path = "/admin/v1/sample",
    .scope = operators::kRead,
    .audit = "sample.read",
    .parameters = {api::page_limit(3, 2)},
    .responses = {{202}},
    .problems = {"no_such_book"},
};

class GatewayTest : public ::testing::Test {
 protected:
  // Sends a request to the platform's HTTP server. Returns status 0 on a transport error.
  http::Response send(int port, const std::string& method, const std::string& path,
                      http::Headers headers = {}) {
    http::Client client("127.0.0.1", port, clock_);
    return client
        .request(method, path, std::move(headers), "", base::Deadline::after(clock_, 10'000))
        .value_or(http::Response{.status = 0});
  }

  // Serves only `route`, and returns its response to an operator.
  http::Response call_route(const api::Route& route,
                            std::function<api::JsonResult(api::Call&)> handler,
                            const std::string& query = "") {
    api::Routes routes;
    routes.add(route, std::move(handler));
    http::Router router;
    telemetry::Registry metrics;
    Gateway(router, platform_.backends.gateway_config(), {}, metrics).serve(routes);
    return serve(router, {.method = "GET",
                          .path = std::string(route.path),
                          .query = *http::parse_query(query),
                          .headers = {{"Authorization", operator_bearer()}}})
        ->response();
  }

  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
};

TEST_F(GatewayTest, EveryAdminRouteWithoutTokenReturns401) {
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

TEST_F(GatewayTest, AuthenticatedResponseHasNoStore) {
  const int port = platform_.listen();
  for (const char* path : {"/admin/v1/session", "/admin/v1/policy", "/admin/v1/leaders"}) {
    const http::Response response = send(port, "GET", path, {{"Authorization", operator_bearer()}});
    EXPECT_EQ(response.status / 100, 2) << path;
    EXPECT_EQ(response.headers.get("Cache-Control"), "no-store") << path;
  }
}

TEST_F(GatewayTest, BlockingHandlerRunsOnAnotherThread) {
  const auto is_on_this_thread = [id = std::this_thread::get_id()](api::Call&) {
    return json::Value(std::this_thread::get_id() == id);
  };
  EXPECT_EQ(call_route(kSampleRoute, is_on_this_thread).body, "false");
  api::Route route = kSampleRoute;
  route.starts_on_http_thread = true;
  EXPECT_EQ(call_route(route, is_on_this_thread).body, "true");
}

TEST_F(GatewayTest, ShedCallGetsOverloaded) {
  platform_.backends.database.stop();
  EXPECT_EQ(code(call_route(kSampleRoute, [](api::Call&) { return json::Value(); })), "overloaded");
}

TEST_F(GatewayTest, PageHasTheDeclaredStatusAndLimit) {
  const auto list = [](api::Call& call) -> api::JsonResult {
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
    return api::page(std::vector<std::string>{"a", "b", "c"}, limit, std::identity());
  };
  const http::Response first = call_route(kSampleRoute, list);
  EXPECT_EQ(first.status, 202);
  EXPECT_EQ(first.body, R"({"items":["a","b"],"next_cursor":"b"})");
  EXPECT_EQ(call_route(kSampleRoute, list, "limit=3").body,
            R"({"items":["a","b","c"],"next_cursor":null})");
  for (const char* query : {"limit=0", "limit=4", "limit=x"})
    EXPECT_EQ(code(call_route(kSampleRoute, list, query)), "invalid_parameter") << query;
}

TEST_F(GatewayTest, ProblemKeepsItsDetailErrorsAndDelay) {
  const http::Response response = call_route(kSampleRoute, [](api::Call&) {
    return api::problem("rate_limited", "Wait.", {{"/a", "b", "c"}, {"/d", "e", ""}}, 7'000);
  });
  EXPECT_EQ(response.status, 429);
  EXPECT_EQ(response.headers.get("Retry-After"), "7");
  const json::Value body = *json::parse(response.body);
  EXPECT_EQ(body.at("detail"), "Wait.");
  EXPECT_EQ(json::write(body.at("errors")),
            R"([{"pointer":"/a","code":"b","detail":"c"},{"pointer":"/d","code":"e"}])");
}

TEST_F(GatewayTest, OtherErrorIsShownOnlyForADamagedRowOnAnAdminRoute) {
  const auto is_shown = [this](const api::Route& route, const absl::Status& error) {
    const http::Response response = call_route(route, [error](api::Call&) { return error; });
    EXPECT_EQ(code(response), "database_unavailable");
    return response.body.find("row 7") != std::string::npos;
  };
  EXPECT_TRUE(is_shown(kSampleRoute, absl::DataLossError("row 7")));
  EXPECT_FALSE(is_shown(kSampleRoute, absl::NotFoundError("row 7")));
  api::Route route = kSampleRoute;
  route.path = "/v1/sample";
  EXPECT_FALSE(is_shown(route, absl::DataLossError("row 7")));
}

TEST_F(GatewayTest, UnprotectedRouteFailsCheck) {
  ::testing::GTEST_FLAG(death_test_style) = "threadsafe";  // The platform runs threads.
  platform_.router.add("POST", "/sample", nullptr);
  EXPECT_DEATH(platform_.gateway.serve({}), "POST /sample must be registered");
  api::Route route = kSampleRoute;
  route.scope = "";
  EXPECT_DEATH(call_route(route, nullptr), "needs a scope");
  route.caller = api::Caller::kAnyone;
  EXPECT_DEATH(call_route(route, nullptr), "must be for operators");
  route.path = "/v1/sample";
  for (const auto limit : {kSampleRoute.limit, api::Limit::kNone, api::Limit::kStatic}) {
    route.limit = limit;
    EXPECT_DEATH(call_route(route, nullptr), "needs a limit");
  }
}

TEST(DeclarationCheck, UndeclaredProblemOrStatusFailsTheTest) {
  DeclarationCheck check(kSampleRoute, std::make_shared<FakeExchange>(http::Request()));
  check.respond(http::problem_response({.status = 404, .code = "no_such_book"}));
  check.respond({.status = 202});
  const auto undeclared = http::problem_response({.status = 404, .code = "no_such_order"});
  EXPECT_NONFATAL_FAILURE(check.respond(undeclared), "does not declare no_such_order");
  EXPECT_NONFATAL_FAILURE(check.respond({.status = 200}), "does not declare 200");
}

}  // namespace
}  // namespace bookstore::orchestrator
