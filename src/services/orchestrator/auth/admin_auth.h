#pragma once

#include "http/router.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Without this header nobody changes anything with a cookie. A browser lets a page send it to its
// own origin alone: for another one it asks first (CORS), and /admin never agrees. SameSite=Strict
// is not enough, because every port of a host is the same site.
inline constexpr char kConsoleHeader[] = "Bookstore-Console";

// Returns true if the request has the admin token or a valid session cookie. With a cookie, methods
// other than GET and HEAD also need kConsoleHeader. Otherwise responds with 401 (no credentials) or
// 403 and returns false. `shop.admin_token` must not be null. Thread-safe.
[[nodiscard]] bool authenticate_operator(const Shop& shop, http::Exchange& exchange);

// Like authenticate_operator(), but does not accept a session cookie.
[[nodiscard]] bool authenticate_admin_token(const Shop& shop, http::Exchange& exchange);

// Returns true if the request has the admin token or a valid session cookie. Sends no response.
bool is_operator(const Shop& shop, const http::Request& request);

// The console's way in: the token is shown once, a cookie stands for it afterwards.
void add_session_routes(AdminRouter& router, const Shop& shop);

}  // namespace bookstore::orchestrator
