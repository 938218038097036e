#include "orchestrator/auth/admin_auth.h"

#include <algorithm>
#include <string>
#include <utility>

#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using Verdict = AdminToken::Verdict;

// Returns the value of the cookie `name` (RFC 6265, 4.2), or an empty string if it is absent.
std::string_view cookie_of(const http::Request& request, std::string_view name) {
  std::string_view rest = request.header("Cookie");
  while (!rest.empty()) {
    const size_t end = std::min(rest.find(';'), rest.size());
    std::string_view pair = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    while (pair.starts_with(' ')) pair.remove_prefix(1);
    if (pair.size() > name.size() && pair.starts_with(name) && pair[name.size()] == '=') {
      return pair.substr(name.size() + 1);
    }
  }
  return "";
}

void respond_unauthenticated(http::Exchange& exchange, Verdict verdict) {
  const bool missing = verdict == Verdict::kMissing;
  http::Response response = error_response(exchange, missing ? "token_missing" : "token_wrong");
  if (missing) response.headers.set("WWW-Authenticate", "Bearer realm=\"bookstore operators\"");
  exchange.respond(std::move(response));
}

bool is_signed_in(const http::Request& request, const RouteContext& context) {
  const AdminToken& token = *context.admin_token;
  return token.is_valid_session(cookie_of(request, token.cookie_name()), context.clock.wall_ms());
}

bool is_safe_method(const http::Request& request) {
  return request.method == "GET" || request.method == "HEAD";
}

// Returns the Set-Cookie value. The cookie is scoped to /admin, and is marked Secure if a
// TLS-terminating proxy set X-Forwarded-Proto to https.
std::string cookie(const http::Request& request, const AdminToken& token, const std::string& value,
                   int64_t seconds) {
  const bool secure = request.header("X-Forwarded-Proto") == "https";
  return token.cookie_name() + "=" + value + "; Path=/admin; Max-Age=" + std::to_string(seconds) +
         "; HttpOnly; SameSite=Strict" + (secure ? "; Secure" : "");
}

void respond_with_cookie(http::Exchange& exchange, std::string cookie) {
  exchange.respond({.status = 204, .headers = {{"Set-Cookie", std::move(cookie)}}});
}

}  // namespace

bool is_operator(const RouteContext& context, const http::Request& request) {
  if (context.admin_token == nullptr) return false;
  const Verdict verdict = context.admin_token->verify(request.header("Authorization"));
  return verdict == Verdict::kValid ||
         (verdict == Verdict::kMissing && is_signed_in(request, context));
}

bool authenticate_admin_token(const RouteContext& context, http::Exchange& exchange) {
  const Verdict verdict = context.admin_token->verify(exchange.request().header("Authorization"));
  if (verdict != Verdict::kValid) respond_unauthenticated(exchange, verdict);
  return verdict == Verdict::kValid;
}

bool authenticate_operator(const RouteContext& context, http::Exchange& exchange) {
  const http::Request& request = exchange.request();
  const Verdict verdict = context.admin_token->verify(request.header("Authorization"));
  if (verdict == Verdict::kValid) return true;
  if (verdict == Verdict::kWrong || !is_signed_in(request, context)) {
    respond_unauthenticated(exchange, verdict);
    return false;
  }
  if (!is_safe_method(request) && request.header(kConsoleHeader).empty()) {
    respond_error(exchange, "console_header_missing");
    return false;
  }
  return true;
}

void add_session_routes(AdminRouter& router, const RouteContext& context) {
  // Requires the token, so that a session cannot extend itself indefinitely.
  router.add_token_only("POST", "/admin/v1/session", [&context](const ExchangePtr& exchange) {
    const http::Request& request = exchange->request();
    const AdminToken& token = *context.admin_token;
    respond_with_cookie(
        *exchange,
        cookie(request, token, token.create_session(context.clock.wall_ms()), kSessionMs / 1'000));
  });
  router.add("GET", "/admin/v1/session",
             [](const ExchangePtr& exchange) { exchange->respond({.status = 204}); });
  router.add("DELETE", "/admin/v1/session", [&context](const ExchangePtr& exchange) {
    respond_with_cookie(*exchange, cookie(exchange->request(), *context.admin_token, "", 0));
  });
}

}  // namespace bookstore::orchestrator
