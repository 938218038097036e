#pragma once

#include <optional>

#include "api/call.h"
#include "http/trusted_proxies.h"
#include "operators/access.h"

// The authentication and authorisation of operators. The functions do not block and are
// thread-safe.
namespace bookstore::orchestrator {

// CSRF protection: a cookie-authenticated request that changes state must carry this header.
// Browsers send a custom header cross-origin only after a CORS preflight, which /admin never
// allows. SameSite=Strict is not enough, because all ports of a host count as the same site.
inline constexpr char kConsoleHeader[] = "Bookstore-Console";

// What identifies the sender of a request. The targets must outlive all requests.
struct Authentication {
  // Operators' tokens and the audit log. Null disables the operator routes.
  operators::Access* access;
  const keys::CustomerTokens& customer_tokens;
  const http::TrustedProxies& trusted_proxies;
  const base::Clock& clock;
};

// Returns the caller if the request has an active token of any scope, or no bearer token and a
// valid session cookie. Check the scope before granting access to data. `access` may be null.
std::optional<operators::Identity> identify_operator(const operators::Access* access,
                                                     const http::Request& request,
                                                     base::WallMs now_ms);
inline bool is_operator(const operators::Access* access, const http::Request& request,
                        base::WallMs now_ms) {
  return identify_operator(access, request, now_ms).has_value();
}

struct AdmittedOperator {
  operators::Token token;
  // Set if the request must be recorded. It has no result yet.
  std::optional<operators::AuditEntry> audit;
};

// Returns the caller if the request may use the operator route. Otherwise returns a problem with
// the status 401 (no token and no valid session), 403 (invalid token, missing scope or missing
// kConsoleHeader), or 429 or 503 (the audit log cannot take the entry). The denial of a valid
// credential is recorded in the audit log. `auth.access` must not be null.
absl::StatusOr<AdmittedOperator> admit_operator(const Authentication& auth, const api::Route& route,
                                                const http::Request& request);

// Adds /admin/v1/session. The console signs in with a token and uses the cookie afterwards.
void add_session_routes(api::Routes& routes, const Authentication& auth);

}  // namespace bookstore::orchestrator
