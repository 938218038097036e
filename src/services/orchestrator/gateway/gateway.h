#pragma once

#include <string>
#include <vector>

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the operators' routes on an http::Router, each behind authentication and the scope that
// auth/route_access.cc lists for it. Requests that change state are recorded in the audit log.
//
// A handler runs only for an authorised request; other requests get 401 or 403 (see
// auth/admin_auth.h). If there is no admin token, no route is registered. Handlers need
// not set `Cache-Control: no-store`: http::Server adds it to every response without that header.
//
// Not thread-safe; use it before the server starts. The registered routes do not refer to this
// object, so it may be destroyed after registration.
class AdminRouter {
 public:
  // `router` must outlive this object, and `context` must outlive the router's server.
  AdminRouter(http::Router& router, const RouteContext& context)
      : router_(router), context_(context) {}

  // Registers a handler that runs on the HTTP thread and must not block. The parameters are those
  // of http::Router::add(). CHECK-fails unless auth/route_access.cc lists the route.
  void add(std::string method, std::string pattern, http::Handler handler,
           std::vector<std::string> produces = {"application/json"});

  // Like add(), but the handler runs on a database thread and may block. The response is 503
  // `overloaded` if those threads are overloaded.
  void add_blocking(std::string method, std::string pattern, http::Handler handler,
                    std::vector<std::string> produces = {"application/json"});

  // CHECK-fails if the router has an /admin route that was not registered through this object.
  // Call it after all routes are registered.
  void check_no_unauthenticated_routes() const;

 private:
  http::Router& router_;
  const RouteContext& context_;
  std::vector<http::Route> routes_;
};

}  // namespace bookstore::orchestrator
