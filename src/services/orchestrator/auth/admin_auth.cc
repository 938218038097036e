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
  std::string_view left = request.header("Cookie");
  while (!left.empty()) {
    const size_t end = std::min(left.find(';'), left.size());
    std::string_view pair = left.substr(0, end);
    left.remove_prefix(std::min(end + 1, left.size()));
    while (pair.starts_with(' ')) pair.remove_prefix(1);
    if (pair.size() > name.size() && pair.starts_with(name) && pair[name.size()] == '=') {
      return pair.substr(name.size() + 1);
    }
  }
  return "";
}

void refuse_stranger(http::Exchange& exchange, Verdict verdict) {
  const bool missing = verdict == Verdict::kMissing;
  http::Response response = refusal(exchange, missing ? "token_missing" : "token_wrong");
  if (missing) response.headers.set("WWW-Authenticate", "Bearer realm=\"bookstore operators\"");
  exchange.respond(std::move(response));
}

bool is_signed_in(const http::Request& request, const Shop& shop) {
  const AdminToken& token = *shop.admin_token;
  return token.knows_session(cookie_of(request, token.cookie_name()), shop.clock.wall_ms());
}

bool changes_nothing(const http::Request& request) {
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

void answer_with_cookie(http::Exchange& exchange, std::string cookie) {
  exchange.respond({.status = 204, .headers = {{"Set-Cookie", std::move(cookie)}}});
}

}  // namespace

bool is_operator(const Shop& shop, const http::Request& request) {
  if (shop.admin_token == nullptr) return false;
  const Verdict verdict = shop.admin_token->judge(request.header("Authorization"));
  return verdict == Verdict::kWelcome ||
         (verdict == Verdict::kMissing && is_signed_in(request, shop));
}

bool authenticate_admin_token(const Shop& shop, http::Exchange& exchange) {
  const Verdict verdict = shop.admin_token->judge(exchange.request().header("Authorization"));
  if (verdict != Verdict::kWelcome) refuse_stranger(exchange, verdict);
  return verdict == Verdict::kWelcome;
}

bool authenticate_operator(const Shop& shop, http::Exchange& exchange) {
  const http::Request& request = exchange.request();
  const Verdict verdict = shop.admin_token->judge(request.header("Authorization"));
  if (verdict == Verdict::kWelcome) return true;
  if (verdict == Verdict::kWrong || !is_signed_in(request, shop)) {
    refuse_stranger(exchange, verdict);
    return false;
  }
  if (!changes_nothing(request) && request.header(kConsoleHeader).empty()) {
    refuse(exchange, "console_header_missing");
    return false;
  }
  return true;
}

void add_session_routes(AdminRouter& router, const Shop& shop) {
  // Requires the token, so that a session cannot extend itself indefinitely.
  router.add_token_only("POST", "/admin/v1/session", [&shop](const ExchangePtr& exchange) {
    const http::Request& request = exchange->request();
    const AdminToken& token = *shop.admin_token;
    answer_with_cookie(*exchange, cookie(request, token, token.begin_session(shop.clock.wall_ms()),
                                         kSessionMs / 1'000));
  });
  router.add("GET", "/admin/v1/session",
             [](const ExchangePtr& exchange) { exchange->respond({.status = 204}); });
  router.add("DELETE", "/admin/v1/session", [&shop](const ExchangePtr& exchange) {
    answer_with_cookie(*exchange, cookie(exchange->request(), *shop.admin_token, "", 0));
  });
}

}  // namespace bookstore::orchestrator
