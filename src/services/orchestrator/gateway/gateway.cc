#include "orchestrator/admin_api/admin_router.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

// Runs the handler of a request that changes state, and records it in the audit log.
void run_audited(const RouteContext& context, const RouteAccess& access,
                 const operators::Token& token, const http::Handler& handler,
                 const std::shared_ptr<http::Exchange>& exchange) {
  operators::Access& operator_access = *context.operator_access;
  if (!access.scope.empty() &&
      operator_access.pending_entries() >= operators::Access::kPendingMax) {
    return respond_error(*exchange, "overloaded",
                         "Changes are rejected until the audit log can be written again.");
  }
  if (access.scope.empty() &&
      !operator_access.authenticator().admit_unscoped_request(token, context.clock.wall_ms())) {
    if (access.method == "DELETE") return handler(exchange);  // Signing out must always work.
    return exchange->respond(
        error_response(*exchange, "rate_limited",
                       "This token has made too many sign-ins or denied requests.", {}, 60'000));
  }
  handler(record_response(context, exchange,
                          audit_entry_for(context, exchange->request(), access, token)));
}

}  // namespace

void AdminRouter::add(std::string method, std::string pattern, http::Handler handler,
                      std::vector<std::string> produces) {
  http::Route route{std::move(method), std::move(pattern)};
  const RouteAccess& access = access_of(route);
  if (context_.operator_access == nullptr) return;
  router_.add(
      route.method, route.pattern,
      [&context = context_, &access,
       handler = std::move(handler)](const std::shared_ptr<http::Exchange>& exchange) {
        const auto caller = authorize_operator(context, access, *exchange);
        if (!caller) return;
        if (access.method == "GET") return handler(exchange);
        run_audited(context, access, caller->token, handler, exchange);
      },
      std::move(produces));
  routes_.push_back(std::move(route));
}

void AdminRouter::add_blocking(std::string method, std::string pattern, http::Handler handler,
                               std::vector<std::string> produces) {
  add(
      std::move(method), std::move(pattern),
      [&context = context_,
       handler = std::move(handler)](std::shared_ptr<http::Exchange> exchange) {
        run_on_database_thread(context, exchange, [handler, exchange] { handler(exchange); });
      },
      std::move(produces));
}

void AdminRouter::check_no_unauthenticated_routes() const {
  for (const http::Route& route : router_.routes()) {
    if (!route.pattern.starts_with("/admin")) continue;
    const bool authenticated = std::ranges::any_of(routes_, [&](const http::Route& own) {
      return own.method == route.method && own.pattern == route.pattern;
    });
    BOOKSTORE_CHECK(authenticated, route.method, " ", route.pattern,
                    " must be registered through AdminRouter");
  }
}

}  // namespace bookstore::orchestrator
