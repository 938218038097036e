#include "orchestrator/auth/admin_auth.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "json/json.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/auth/bearer.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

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

std::optional<operators::Identity> identify_operator(const RouteContext& context,
                                                     const http::Request& request) {
  if (context.operator_access == nullptr) return std::nullopt;
  const operators::Authenticator& authenticator = context.operator_access->authenticator();
  const base::WallMs now_ms = context.clock.wall_ms();
  if (const auto secret = bearer_token(request.header("Authorization")))
    return authenticator.verify_token(*secret, now_ms);
  return authenticator.verify_cookie(cookie_of(request, authenticator.cookie_name()), now_ms);
}

void respond_unauthenticated(const RouteContext& context, http::Exchange& exchange) {
  const bool missing = !bearer_token(exchange.request().header("Authorization"));
  if (!missing) {
    telemetry::Throttle("operator_authentication_failed", "", 10'000, /*max_lines=*/10)
        .log(telemetry::Level::kWarning,
             {{"client", context.trusted_proxies.client_address(exchange.request())}});
  }
  http::Response response = error_response(exchange, missing ? "token_missing" : "token_wrong");
  if (missing) response.headers.set("WWW-Authenticate", "Bearer realm=\"bookstore operators\"");
  exchange.respond(std::move(response));
}

bool is_safe_method(const http::Request& request) {
  return request.method == "GET" || request.method == "HEAD";
}

// Returns the Set-Cookie value; an empty `value` deletes the cookie. Without Max-Age, the browser
// discards the cookie when it is closed.
std::string session_cookie(const RouteContext& context, const http::Request& request,
                           const std::string& value) {
  const bool secure = context.trusted_proxies.is_https(request);
  return context.operator_access->authenticator().cookie_name() + "=" + value + "; Path=/admin" +
         (value.empty() ? "; Max-Age=0" : "") + "; HttpOnly; SameSite=Strict" +
         (secure ? "; Secure" : "");
}

std::string renewed_cookie(const RouteContext& context, const http::Request& request,
                           const operators::Identity& caller) {
  return session_cookie(context, request,
                        context.operator_access->authenticator().issue_cookie(
                            caller.token, *caller.session, context.clock.wall_ms()));
}

void open_session(const RouteContext& context, http::Exchange& exchange,
                  operators::Identity caller) {
  caller.session = context.operator_access->begin_session();
  exchange.respond(
      {.status = 204,
       .headers = {{"Set-Cookie", renewed_cookie(context, exchange.request(), caller)}}});
}

// Only this route restarts the idle timeout. The console calls it on user input, so that its
// background requests do not keep an unattended session alive.
void show_session(const RouteContext& context, http::Exchange& exchange,
                  const operators::Identity& caller) {
  const operators::Token& token = caller.token;
  http::Response response = http::json_response(
      200, json::Object{{"name", token.name},
                        {"scopes", json::Array(token.scopes.begin(), token.scopes.end())}});
  if (caller.session)
    response.headers.set("Set-Cookie", renewed_cookie(context, exchange.request(), caller));
  exchange.respond(std::move(response));
}

void close_session(const RouteContext& context, http::Exchange& exchange,
                   const operators::Identity& caller) {
  if (caller.session) context.operator_access->end_session(*caller.session);
  exchange.respond({.status = 204,
                    .headers = {{"Set-Cookie", session_cookie(context, exchange.request(), "")}}});
}

}  // namespace

bool is_operator(const RouteContext& context, const http::Request& request) {
  return identify_operator(context, request).has_value();
}

bool has_scope(const RouteContext& context, const http::Request& request, std::string_view scope) {
  const auto caller = identify_operator(context, request);
  return caller && caller->token.has_scope(scope);
}

std::optional<operators::Identity> authorize_operator(const RouteContext& context,
                                                      const RouteAccess& access,
                                                      http::Exchange& exchange) {
  const http::Request& request = exchange.request();
  auto caller = identify_operator(context, request);
  if (!caller || (caller->session && !access.accepts_cookie)) {
    respond_unauthenticated(context, exchange);
    return std::nullopt;
  }
  const bool lacks_header =
      caller->session && !is_safe_method(request) && request.header(kConsoleHeader).empty();
  if (!lacks_header && (access.scope.empty() || caller->token.has_scope(access.scope)))
    return caller;
  operators::Access& operator_access = *context.operator_access;
  if (operator_access.authenticator().admit_unscoped_request(caller->token,
                                                             context.clock.wall_ms())) {
    operators::AuditEntry entry = audit_entry_for(context, request, access, caller->token);
    entry.result = "denied";
    operator_access.record(std::move(entry));
  }
  if (lacks_header) {
    respond_error(exchange, "console_header_missing");
  } else {
    respond_error(exchange, "scope_missing",
                  "The token '" + caller->token.name + "' needs the scope '" +
                      std::string(access.scope) + "'.");
  }
  return std::nullopt;
}

void add_session_routes(AdminRouter& router, const RouteContext& context) {
  const auto add = [&](const char* method, auto handle) {
    router.add(method, "/admin/v1/session", [&context, handle](const ExchangePtr& exchange) {
      const auto caller = identify_operator(context, exchange->request());
      if (!caller)
        return respond_unauthenticated(context, *exchange);  // Revoked since the router's check.
      handle(context, *exchange, *caller);
    });
  };
  add("POST", open_session);
  add("GET", show_session);
  add("DELETE", close_session);
}

}  // namespace bookstore::orchestrator
