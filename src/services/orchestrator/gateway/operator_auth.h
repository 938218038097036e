#pragma once

#include <optional>
#include <string_view>

#include "http/router.h"
#include "operators/authenticator.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/auth/route_access.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// CSRF protection: a cookie-authenticated request that changes state must carry this header.
// Browsers send a custom header cross-origin only after a CORS preflight, which /admin never
// allows. SameSite=Strict is not enough, because all ports of a host count as the same site.
inline constexpr char kConsoleHeader[] = "Bookstore-Console";

// The functions below do not block and are thread-safe.

// Returns the caller if the request may use the route. Otherwise responds with 401 (no token and no
// valid session) or 403 (invalid token, missing scope or missing kConsoleHeader). The denial of a
// valid credential is recorded in the audit log. `context.operator_access` must not be null.
std::optional<operators::Identity> authorize_operator(const RouteContext& context,
                                                      const RouteAccess& access,
                                                      http::Exchange& exchange);

// Returns true if the request has an active token of any scope, or no bearer token and a valid
// session cookie. Use has_scope() to grant access to data.
bool is_operator(const RouteContext& context, const http::Request& request);
// Like is_operator(), but also requires the token to have `scope`.
bool has_scope(const RouteContext& context, const http::Request& request, std::string_view scope);

// Registers POST (sign in), GET (describe the token and restart the idle timeout) and DELETE (sign
// out) /admin/v1/session. The console signs in with a token and uses the cookie afterwards.
void add_session_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
