#include "orchestrator/admin_api/admin_router.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/middleware/database_dispatch.h"

namespace bookstore::orchestrator {

void AdminRouter::add(std::string method, std::string pattern, http::Handler handler,
                      std::vector<std::string> produces) {
  add_route({std::move(method), std::move(pattern)}, authenticate_operator, std::move(handler),
            std::move(produces));
}

void AdminRouter::add_blocking(std::string method, std::string pattern, http::Handler handler) {
  add(std::move(method), std::move(pattern),
      [&context = context_,
       handler = std::move(handler)](std::shared_ptr<http::Exchange> exchange) {
        run_on_database_thread(context, exchange, [handler, exchange] { handler(exchange); });
      });
}

void AdminRouter::add_token_only(std::string method, std::string pattern, http::Handler handler) {
  add_route({std::move(method), std::move(pattern)}, authenticate_admin_token, std::move(handler),
            {"application/json"});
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

void AdminRouter::add_route(http::Route route, Authenticator authenticate, http::Handler handler,
                            std::vector<std::string> produces) {
  BOOKSTORE_CHECK(route.pattern.starts_with("/admin/"), route.pattern, " is not under /admin/");
  if (context_.admin_token == nullptr) return;
  router_.add(
      route.method, route.pattern,
      [&context = context_, authenticate,
       handler = std::move(handler)](std::shared_ptr<http::Exchange> exchange) {
        if (authenticate(context, *exchange)) handler(std::move(exchange));
      },
      std::move(produces));
  routes_.push_back(std::move(route));
}

}  // namespace bookstore::orchestrator
