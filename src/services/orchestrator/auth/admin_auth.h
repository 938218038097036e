#pragma once

#include "http/router.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// CSRF protection: a cookie-authenticated request that changes state must carry this header.
// Browsers send a custom header cross-origin only after a CORS preflight, which /admin never
// allows. SameSite=Strict is not enough, because all ports of a host count as the same site.
inline constexpr char kConsoleHeader[] = "Bookstore-Console";

// Returns true if the request has the admin token (the operators' shared bearer secret), or no
// bearer token and a valid session cookie. With a cookie, methods other than GET and HEAD also need
// kConsoleHeader. Otherwise responds with 401 (no token and no valid session) or 403 (wrong token
// or missing header) and returns false. `context.admin_token` must not be null. Thread-safe.
[[nodiscard]] bool authenticate_operator(const RouteContext& context, http::Exchange& exchange);

// Like authenticate_operator(), but does not accept a session cookie.
[[nodiscard]] bool authenticate_admin_token(const RouteContext& context, http::Exchange& exchange);

// Like authenticate_operator(), but sends no response and does not require kConsoleHeader. Returns
// false if `context.admin_token` is null.
bool is_operator(const RouteContext& context, const http::Request& request);

// Registers POST (sign in), GET (check) and DELETE (sign out) /admin/v1/session. The operator
// console signs in once with the admin token and uses the session cookie afterwards.
void add_session_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
