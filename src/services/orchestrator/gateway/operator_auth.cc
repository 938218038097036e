#include "orchestrator/gateway/operator_auth.h"

#include <algorithm>
#include <string>
#include <utility>

#include "api/request_headers.h"
#include "checkout/api/card_number.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kAuditTargetBytesMax = 64;  // The longest valid target is a book id.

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

absl::StatusOr<operators::Identity> authenticate_operator(const Authentication& auth,
                                                          const api::Route& route,
                                                          const http::Request& request) {
  auto caller = identify_operator(auth.access, request, auth.clock.wall_ms());
  if (caller && (!caller->session || route.caller == api::Caller::kOperator))
    return *std::move(caller);
  if (!api::bearer_token(request.header("Authorization"))) return api::problem("token_missing");
  telemetry::Throttle("operator_authentication_failed", "", 10'000, /*max_lines=*/10)
      .log(telemetry::Level::kWarning, {{"client", auth.trusted_proxies.client_address(request)}});
  return api::problem("token_wrong");
}

absl::Status authorize_operator(const operators::Identity& caller, const api::Route& route,
                                const http::Request& request) {
  if (caller.session && route.method != "GET" && request.header(kConsoleHeader).empty())
    return api::problem("console_header_missing");
  if (route.scope == api::kAnyScope || caller.token.has_scope(route.scope)) return absl::OkStatus();
  return api::problem("scope_missing", "The token '" + caller.token.name + "' needs the scope '" +
                                           std::string(route.scope) + "'.");
}

// Returns the audit entry for a request, without a result. The target consists of the path
// parameters. The query and the body are omitted, because they may contain personal data. A
// parameter that contains a card number is masked.
operators::AuditEntry audit_entry_for(const Authentication& auth, const api::Route& route,
                                      const http::Request& request, const operators::Token& token) {
  std::string target;
  const std::string_view pattern = route.path;
  for (size_t at = pattern.find('{'); at != pattern.npos; at = pattern.find('{', at + 1)) {
    const std::string name(pattern.substr(at + 1, pattern.find('}', at) - at - 1));
    const std::string& value = request.path_param(name);
    if (!target.empty()) target += "/";
    // Encoding keeps control characters and invalid UTF-8 from the database and the terminal.
    target += checkout::contains_card_number(value) ? "[card number]" : http::percent_encode(value);
  }
  return {.actor = "token:" + token.name,
          .client_address = auth.trusted_proxies.client_address(request),
          .action = std::string(route.audit),
          .target = target.substr(0, kAuditTargetBytesMax)};
}

// Returns the Set-Cookie value; an empty `value` deletes the cookie. Without Max-Age, the browser
// discards the cookie when it is closed.
std::string session_cookie(const Authentication& auth, const http::Request& request,
                           const std::string& value) {
  const bool secure = auth.trusted_proxies.is_https(request);
  return auth.access->authenticator().cookie_name() + "=" + value + "; Path=/admin" +
         (value.empty() ? "; Max-Age=0" : "") + "; HttpOnly; SameSite=Strict" +
         (secure ? "; Secure" : "");
}

std::string renewed_cookie(const Authentication& auth, const api::Call& call,
                           const operators::Session& session) {
  return session_cookie(
      auth, call.request(),
      auth.access->authenticator().issue_cookie(call.token(), session, auth.clock.wall_ms()));
}

// Signing in needs the token, so that a session cannot extend its absolute lifetime.
constexpr api::Route kCreateSession{
    .method = "POST",
    .path = "/admin/v1/session",
    .id = "createSession",
    .summary = "Sign in",
    .description =
        "Exchanges an operator's token, sent as `Authorization: Bearer`, for a session cookie that "
        "is valid under `/admin` for 12 hours, or until it has not been renewed for 30 minutes.\n\n"
        "As CSRF protection, requests that change state and authenticate with the cookie must also "
        "send the `Bookstore-Console` header with any value.",
    .caller = api::Caller::kOperatorToken,
    .scope = api::kAnyScope,
    .audit = "session.sign_in",
    .dispatch = api::Dispatch::kNone,
    .responses = {{.status = 204,
                   .description = "The session was created.",
                   .headers = {"Set-Cookie"}}},
};

http::Response open_session(const Authentication& auth, api::Call& call) {
  return {204, {{"Set-Cookie", renewed_cookie(auth, call, auth.access->begin_session())}}};
}

constexpr api::Route kGetSession{
    .method = "GET",
    .path = "/admin/v1/session",
    .id = "getSession",
    .summary = "Check the session",
    .description =
        "Returns the name and scopes of the token. With a session cookie, also restarts the idle "
        "timeout by setting a new cookie. The console calls this on startup and on user input.",
    .scope = api::kAnyScope,
    .audit = "session.read",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The request is authenticated.", "OperatorToken"}},
};

// Only this route restarts the idle timeout. The console calls it on user input, so that its
// background requests do not keep an unattended session alive.
api::Result show_session(const Authentication& auth, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto caller,
                             authenticate_operator(auth, call.route(), call.request()));
  http::Response response = http::json_response(
      200,
      json::Object{{"name", caller.token.name}, {"scopes", json::encode(caller.token.scopes)}});
  if (caller.session)
    response.headers.set("Set-Cookie", renewed_cookie(auth, call, *caller.session));
  return response;
}

constexpr api::Route kDeleteSession{
    .method = "DELETE",
    .path = "/admin/v1/session",
    .id = "deleteSession",
    .summary = "Sign out",
    .description = "Ends the session on all orchestrators and clears the cookie in the browser.",
    .scope = api::kAnyScope,
    .audit = "session.sign_out",
    .dispatch = api::Dispatch::kNone,
    .responses = {{.status = 204,
                   .description = "The session cookie was cleared.",
                   .headers = {"Set-Cookie"}}},
};

api::Result close_session(const Authentication& auth, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto caller,
                             authenticate_operator(auth, call.route(), call.request()));
  if (caller.session) auth.access->end_session(*caller.session);
  return http::Response{204, {{"Set-Cookie", session_cookie(auth, call.request(), "")}}};
}

}  // namespace

std::optional<operators::Identity> identify_operator(const operators::Access* access,
                                                     const http::Request& request,
                                                     base::WallMs now_ms) {
  if (access == nullptr) return std::nullopt;
  const operators::Authenticator& authenticator = access->authenticator();
  if (const auto secret = api::bearer_token(request.header("Authorization")))
    return authenticator.verify_token(*secret, now_ms);
  return authenticator.verify_cookie(cookie_of(request, authenticator.cookie_name()), now_ms);
}

absl::StatusOr<AdmittedOperator> admit_operator(const Authentication& auth, const api::Route& route,
                                                const http::Request& request) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto caller, authenticate_operator(auth, route, request));
  const operators::Token& token = caller.token;
  // Limits the entries that a token can cause without having a scope.
  const auto may_record = [&] {
    return auth.access->authenticator().admit_unscoped_request(token, auth.clock.wall_ms());
  };
  if (absl::Status denial = authorize_operator(caller, route, request); !denial.ok()) {
    if (!may_record()) return denial;
    operators::AuditEntry entry = audit_entry_for(auth, route, request, token);
    entry.result = "denied";
    auth.access->record(std::move(entry));
    return denial;
  }
  if (route.method == "GET") return AdmittedOperator{token};
  const bool is_scoped = route.scope != api::kAnyScope;
  if (is_scoped && auth.access->pending_entries() >= operators::Access::kPendingMax) {
    return api::problem("overloaded",
                        "Changes are rejected until the audit log can be written again.");
  }
  if (!is_scoped && !may_record()) {
    if (&route == &kDeleteSession) return AdmittedOperator{token};  // Signing out must always work.
    return api::problem("rate_limited", "This token has made too many sign-ins or denied requests.",
                        {}, 60'000);
  }
  return AdmittedOperator{token, audit_entry_for(auth, route, request, token)};
}

void add_session_routes(api::Routes& routes, const Authentication& auth) {
  routes.add(kCreateSession, open_session, auth);
  routes.add(kGetSession, show_session, auth);
  routes.add(kDeleteSession, close_session, auth);
}

}  // namespace bookstore::orchestrator
