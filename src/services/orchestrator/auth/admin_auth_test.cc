#include "orchestrator/auth/admin_auth.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

// Registers a GET and a POST test route behind operator authentication.
class AdminAuthTest : public ::testing::Test {
 protected:
  AdminAuthTest() {
    const auto handler = [this](const std::shared_ptr<http::Exchange>& exchange) {
      ++handled_;
      exchange->respond({.status = 200});
    };
    AdminRouter admin(router_, platform_.backends.context);
    admin.add("GET", "/admin/v1/thing", handler);
    admin.add("POST", "/admin/v1/thing", handler);
  }
  http::Response send(const std::string& method, const std::string& path, http::Headers headers) {
    return serve(router_, {.method = method, .path = path, .headers = std::move(headers)})
        ->response();
  }
  // Signs in and returns the Cookie header that a browser would send afterwards.
  std::string sign_in(http::Headers more = {}) {
    more.set("Authorization", bearer_);
    const auto response = send("POST", "/admin/v1/session", std::move(more));
    EXPECT_EQ(response.status, 204);
    set_cookie_ = std::string(response.headers.get("Set-Cookie"));
    return set_cookie_.substr(0, set_cookie_.find(';'));
  }

  const std::string bearer_ = operator_bearer();
  base::FakeClock clock_;
  Platform platform_{kNoDatabase, clock_};
  http::Router& router_ = platform_.router;
  std::string set_cookie_;
  int handled_ = 0;
};

TEST_F(AdminAuthTest, SignInSetsHttpOnlySessionCookie) {
  const std::string cookie = sign_in();
  EXPECT_THAT(set_cookie_, AllOf(HasSubstr("; HttpOnly"), HasSubstr("; SameSite=Strict"),
                                 HasSubstr("; Path=/admin;"), HasSubstr("; Max-Age=43200"),
                                 Not(HasSubstr("Secure"))));
  EXPECT_EQ(send("GET", "/admin/v1/session", {{"Cookie", cookie}}).status, 204);
  EXPECT_EQ(send("GET", "/admin/v1/thing", {{"Cookie", "a=b; " + cookie + "; c"}}).status, 200);
  EXPECT_EQ(send("GET", "/admin/v1/thing", {{"Cookie", "x" + cookie}}).status, 401);
  EXPECT_EQ(send("GET", "/admin/v1/thing", {}).status, 401);
  sign_in({{"X-Forwarded-Proto", "https"}});
  EXPECT_THAT(set_cookie_, HasSubstr("; Secure"));
}

TEST_F(AdminAuthTest, CookieWithoutConsoleHeaderCannotChangeState) {
  const std::string cookie = sign_in();
  const auto forged = send("POST", "/admin/v1/thing", {{"Cookie", cookie}});
  EXPECT_EQ(forged.status, 403);
  EXPECT_EQ(code(forged), "console_header_missing");
  EXPECT_EQ(send("DELETE", "/admin/v1/session", {{"Cookie", cookie}}).status, 403);
  EXPECT_EQ(handled_, 0);
  EXPECT_EQ(send("POST", "/admin/v1/thing", {{"Cookie", cookie}, {kConsoleHeader, "1"}}).status,
            200);
  EXPECT_EQ(send("POST", "/admin/v1/thing", {{"Authorization", bearer_}}).status, 200)
      << "the bearer token needs no CSRF header";
}

TEST_F(AdminAuthTest, SessionExpiresAndCannotRenewItself) {
  const std::string cookie = sign_in();
  EXPECT_EQ(send("POST", "/admin/v1/session", {{"Cookie", cookie}, {kConsoleHeader, "1"}}).status,
            401);
  clock_.advance(kSessionMs - 1'000);
  EXPECT_EQ(send("GET", "/admin/v1/thing", {{"Cookie", cookie}}).status, 200);
  clock_.advance(1'000);
  EXPECT_EQ(code(send("GET", "/admin/v1/thing", {{"Cookie", cookie}})), "token_missing");
}

TEST_F(AdminAuthTest, SignOutClearsCookie) {
  const std::string cookie = sign_in();
  const auto out = send("DELETE", "/admin/v1/session", {{"Cookie", cookie}, {kConsoleHeader, "1"}});
  EXPECT_EQ(out.status, 204);
  EXPECT_THAT(std::string(out.headers.get("Set-Cookie")), HasSubstr("=; Path=/admin; Max-Age=0;"));
}

TEST_F(AdminAuthTest, RejectsForgedSession) {
  const std::string cookie = sign_in();
  for (size_t at = cookie.find('=') + 1; at < cookie.size(); ++at) {
    std::string other = cookie;
    other[at] = other[at] == '1' ? '2' : '1';
    EXPECT_EQ(send("GET", "/admin/v1/thing", {{"Cookie", other}}).status, 401) << at;
  }
  const AdminToken another{crypto::Secret(std::string(32, 'u'))};
  EXPECT_NE(another.cookie_name(), platform_.backends.context.admin_token->cookie_name());
  EXPECT_FALSE(another.is_valid_session(cookie.substr(cookie.find('=') + 1), clock_.wall_ms()));
}

}  // namespace
}  // namespace bookstore::orchestrator
