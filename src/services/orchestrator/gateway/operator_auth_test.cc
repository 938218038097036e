#include "orchestrator/gateway/operator_auth.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "telemetry/log.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class AdminAuthTest : public ::testing::Test {
 protected:
  http::Response send(const std::string& method, const std::string& path, http::Headers headers,
                      const std::string& peer = "") {
    return serve(platform_.router, {.method = method,
                                    .path = path,
                                    .headers = std::move(headers),
                                    .remote_address = peer})
        ->response();
  }
  std::string sign_in_cookie(const std::string& peer, const std::string& scheme) {
    return std::string(send("POST", kSession,
                            {{"Authorization", operator_bearer()}, {"X-Forwarded-Proto", scheme}},
                            peer)
                           .headers.get("Set-Cookie"));
  }
  int read_with(const std::string& cookie) {
    return send("GET", "/admin/v1/policy", {{"Cookie", cookie}}).status;
  }
  // Returns the renewed cookie, or "" if the session has ended.
  std::string renew(const std::string& cookie) {
    const std::string header(send("GET", kSession, {{"Cookie", cookie}}).headers.get("Set-Cookie"));
    return header.substr(0, header.find(';'));
  }

  static constexpr char kSession[] = "/admin/v1/session";
  base::FakeClock clock_;
  Platform platform_{kNoDatabase, clock_};
  operators::Access& access_ = *platform_.backends.operator_access;
  const std::string cookie_ = sign_in(platform_.router, operator_bearer());
};

TEST_F(AdminAuthTest, SignInSetsHttpOnlySessionCookie) {
  EXPECT_THAT(
      sign_in_cookie("127.0.0.1", "http"),
      AllOf(HasSubstr("; HttpOnly"), HasSubstr("; SameSite=Strict"), HasSubstr("; Path=/admin;"),
            Not(HasSubstr("Max-Age")), Not(HasSubstr("Secure"))));
  EXPECT_EQ(read_with("a=b; " + cookie_ + "; c"), 200);
  EXPECT_EQ(read_with("x" + cookie_), 401);
  EXPECT_EQ(send("GET", kSession, {{"Cookie", cookie_}}).body,
            R"({"name":"admin","scopes":["read","orders","catalogue","cluster"]})");
}

TEST_F(AdminAuthTest, CookieIsSecureOnlyIfTrustedProxyReportsHttps) {
  EXPECT_THAT(sign_in_cookie("127.0.0.1", "https"), HasSubstr("; Secure"));
  EXPECT_THAT(sign_in_cookie("203.0.113.9", "https"),
              AllOf(HasSubstr("HttpOnly"), Not(HasSubstr("Secure"))));
}

TEST_F(AdminAuthTest, SessionEndsWhenIdleDespiteBackgroundRequests) {
  clock_.advance(operators::kSessionIdleMs - 1);
  EXPECT_EQ(read_with(cookie_), 200);
  clock_.advance(1);
  EXPECT_EQ(read_with(cookie_), 401);
  EXPECT_EQ(renew(cookie_), "");
}

TEST_F(AdminAuthTest, RenewedSessionEndsAfterItsAbsoluteLifetime) {
  constexpr base::DurationMs kStepMs = operators::kSessionIdleMs / 2;
  base::DurationMs age_ms = 0;
  for (std::string cookie = cookie_; !cookie.empty() && age_ms <= operators::kSessionMs;
       age_ms += kStepMs) {
    clock_.advance(kStepMs);
    cookie = renew(cookie);
  }
  EXPECT_EQ(age_ms, operators::kSessionMs);
}

TEST_F(AdminAuthTest, SignOutInvalidatesEveryCookieOfOnlyThatSession) {
  const std::string other_session = sign_in(platform_.router, operator_bearer());
  clock_.advance(1'000);
  const auto out = send("DELETE", kSession, {{"Cookie", renew(cookie_)}, {kConsoleHeader, "1"}});
  EXPECT_EQ(out.status, 204);
  EXPECT_THAT(std::string(out.headers.get("Set-Cookie")), HasSubstr("=; Path=/admin; Max-Age=0;"));
  EXPECT_EQ(read_with(cookie_), 401);
  EXPECT_EQ(read_with(other_session), 200);
}

TEST_F(AdminAuthTest, RejectsForgedSession) {
  for (size_t at = cookie_.find('=') + 1; at < cookie_.size(); ++at) {
    std::string other = cookie_;
    other[at] = other[at] == '1' ? '2' : '1';
    EXPECT_EQ(read_with(other), 401) << at;
  }
}

TEST_F(AdminAuthTest, SignInsBeyondLimitAreRejectedUntilNextMinute) {
  for (int i = 1; i < operators::kUnscopedRequestsPerMinute; ++i)
    sign_in(platform_.router, operator_bearer());
  EXPECT_EQ(send("POST", kSession, {{"Authorization", operator_bearer()}}).status, 429);
  EXPECT_EQ(send("DELETE", kSession, {{"Cookie", cookie_}, {kConsoleHeader, "1"}}).status, 204);
  clock_.advance(60'000);
  sign_in(platform_.router, operator_bearer());
}

TEST_F(AdminAuthTest, FullAuditQueueRejectsChangesButNotSignIn) {
  telemetry::set_log_sink([](const std::string&) {});
  while (access_.pending_entries() < operators::Access::kPendingMax) access_.record({});
  telemetry::set_log_sink(nullptr);
  EXPECT_EQ(code(send("POST", "/admin/v1/faults", {{"Authorization", operator_bearer()}})),
            "overloaded");
  sign_in(platform_.router, operator_bearer());
  EXPECT_EQ(access_.dropped_entries(), 1U);
}

}  // namespace
}  // namespace bookstore::orchestrator
