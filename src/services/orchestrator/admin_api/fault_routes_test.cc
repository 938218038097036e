#include "orchestrator/admin_api/fault_routes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "http/server.h"
#include "json/json.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;

// Runs a fake supervisor that records the last request and returns `response_`.
class FaultRouteTest : public ::testing::Test {
 protected:
  FaultRouteTest() {
    for (const char* method : {"GET", "POST"}) {
      supervisor_.add(method, "/faults", [this](const std::shared_ptr<http::Exchange>& exchange) {
        last_request_ = exchange->request().method + " " + exchange->request().body;
        secret_ = exchange->request().header("Authorization");
        exchange->respond(response_);
      });
    }
    endpoint_ = "s3cret@127.0.0.1:" + std::to_string(*server_.start());
  }
  http::Response send(const std::string& method, const std::string& endpoint,
                      const std::string& body = "", bool by_cookie = false) {
    Platform platform(kNoDatabase, clock_, Platform::AdminRoutes::kEnabled, endpoint);
    http::Request request{.method = method, .path = "/admin/v1/faults"};
    if (by_cookie) {
      request.headers.set("Cookie", sign_in(platform.router, operator_bearer()));
    } else {
      request.headers.set("Authorization", operator_bearer());
    }
    request.headers.set("Content-Type", "application/json");
    request.body = body;
    return serve(platform.router, std::move(request))->response();
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::string last_request_, secret_, endpoint_;
  http::Response response_ = http::json_response(200, json::Object{{"processes", json::Array()}});
  http::Router supervisor_;
  http::Server server_{{.listen = "127.0.0.1:0"}, supervisor_, clock_, random_};
};

constexpr char kKill[] = R"({"action":"kill","process":"payment"})";

TEST_F(FaultRouteTest, Returns403WhenFaultInjectionIsDisabled) {
  for (const char* method : {"GET", "POST"}) {
    const auto rejected = send(method, "", kKill);
    EXPECT_EQ(rejected.status, 403);
    EXPECT_THAT(rejected.body, HasSubstr("not_for_breaking"));
    EXPECT_THAT(rejected.body, HasSubstr("./bookstore up --fault-injection"));
  }
}

TEST_F(FaultRouteTest, ForwardsRequestAndSupervisorResponse) {
  EXPECT_EQ(send("POST", endpoint_, kKill).status, 200);
  EXPECT_EQ(last_request_, std::string("POST ") + kKill);
  EXPECT_EQ(secret_, "Bearer s3cret");
  EXPECT_EQ(send("GET", endpoint_).body, response_.body);
  response_ = http::json_response(409, json::Object{{"detail", "payment is not running."}});
  const auto rejected = send("POST", endpoint_, kKill);
  EXPECT_EQ(rejected.status, 409);
  EXPECT_THAT(rejected.body, HasSubstr("payment is not running."));
}

TEST_F(FaultRouteTest, RejectsCookieWithoutConsoleHeader) {
  const auto rejected = send("POST", endpoint_, kKill, true);
  EXPECT_EQ(rejected.status, 403);
  EXPECT_THAT(rejected.body, HasSubstr("console_header_missing"));
  EXPECT_EQ(last_request_, "");
}

TEST_F(FaultRouteTest, UnreachableSupervisorReturns503) {
  server_.shutdown(base::Deadline::after(clock_, 0));
  EXPECT_EQ(send("GET", endpoint_).status, 503);
}

}  // namespace
}  // namespace bookstore::orchestrator
