#include "orchestrator/admin_api/fault_route.h"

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
      supervisor_.add(method, "/play", [this](const std::shared_ptr<http::Exchange>& exchange) {
        asked_ = exchange->request().method + " " + exchange->request().body;
        secret_ = exchange->request().header("Authorization");
        exchange->respond(answer_);
      });
    }
    door_ = "s3cret@127.0.0.1:" + std::to_string(*server_.start());
  }
  http::Response send(const std::string& method, const std::string& door,
                      const std::string& body = "", bool by_cookie = false) {
    Platform platform(kNoDatabase, clock_, Platform::Operators::kWelcome, door);
    const AdminToken& token = *platform.backends.shop.admin_token;
    http::Request request{.method = method, .path = "/admin/v1/play"};
    if (by_cookie) {
      request.headers.set("Cookie",
                          token.cookie_name() + "=" + token.begin_session(clock_.wall_ms()));
    } else {
      request.headers.set("Authorization", operator_bearer());
    }
    request.headers.set("Content-Type", "application/json");
    request.body = body;
    return serve(platform.router, std::move(request))->answer();
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::string asked_, secret_, door_;
  http::Response answer_ = http::json_response(200, json::Object{{"processes", json::Array()}});
  http::Router supervisor_;
  http::Server server_{{.listen = "127.0.0.1:0"}, supervisor_, clock_, random_};
};

constexpr char kKill[] = R"({"action":"kill","process":"payment"})";

TEST_F(FaultRouteTest, Returns403WhenFaultInjectionIsDisabled) {
  for (const char* method : {"GET", "POST"}) {
    const auto refused = send(method, "", kKill);
    EXPECT_EQ(refused.status, 403);
    EXPECT_THAT(refused.body, HasSubstr("not_for_breaking"));
    EXPECT_THAT(refused.body, HasSubstr("./bookstore up --play"));
  }
}

TEST_F(FaultRouteTest, ForwardsRequestAndSupervisorResponse) {
  EXPECT_EQ(send("POST", door_, kKill).status, 200);
  EXPECT_EQ(asked_, std::string("POST ") + kKill);
  EXPECT_EQ(secret_, "Bearer s3cret");
  EXPECT_EQ(send("GET", door_).body, answer_.body);
  answer_ = http::json_response(409, json::Object{{"detail", "payment is not running."}});
  const auto refused = send("POST", door_, kKill);
  EXPECT_EQ(refused.status, 409);
  EXPECT_THAT(refused.body, HasSubstr("payment is not running."));
}

TEST_F(FaultRouteTest, RejectsCookieWithoutConsoleHeader) {
  const auto refused = send("POST", door_, kKill, true);
  EXPECT_EQ(refused.status, 403);
  EXPECT_THAT(refused.body, HasSubstr("console_header_missing"));
  EXPECT_EQ(asked_, "");
}

TEST_F(FaultRouteTest, UnreachableSupervisorReturns503) {
  server_.shutdown(base::Deadline::after(clock_, 0));
  EXPECT_EQ(send("GET", door_).status, 503);
}

}  // namespace
}  // namespace bookstore::orchestrator
