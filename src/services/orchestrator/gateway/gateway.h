#pragma once

#include <functional>
#include <vector>

#include "api/call.h"
#include "base/concurrency/worker_pool.h"
#include "failure_policy/adaptive_limit.h"
#include "http/server.h"
#include "orchestrator/gateway/operator_auth.h"
#include "orchestrator/gateway/request_limits.h"

namespace bookstore::orchestrator {

// Serves routes as they are declared (api/route.h). A request passes these steps in order:
//  1. the request limits, first so that a rejected request causes no other work;
//  2. the check for unknown query parameters;
//  3. the route's own middleware, if any;
//  4. for an operator route, the scope and the audit log;
//  5. the dispatch to a thread that may block.
// Handlers need not set `Cache-Control: no-store`: http::Server adds it to every response without
// that header.
//
// Not thread-safe; use it before the server starts. The served routes do not refer to this object.
class Gateway {
 public:
  // Threads for blocking work, with their database connections.
  struct Workers {
    postgres::Pool& pool;
    base::WorkerPool& threads;
    // Sheds tasks by traffic class when their latency rises. If null, only a full queue does.
    failure_policy::AdaptiveLimit* limit = nullptr;
  };
  // The targets must outlive all requests.
  struct Config {
    Authentication auth;
    Workers general, catalogue, quotes;  // See api::Dispatch.
    // While checkouts are shed for lack of CPU, browsing gets fewer threads.
    std::function<bool()> checkouts_are_shed;
  };

  // `router` must outlive this object, and `metrics` the router's server.
  Gateway(http::Router& router, Config config, const LimitOptions& limits,
          telemetry::Registry& metrics);

  // Adds `routes` to the router, except for the operator routes if those are disabled. CHECK-fails
  // if the router has a route that was added in another way.
  void serve(const api::Routes& routes);

  // Returns the server's rule for the routes served so far that declare a larger body.
  http::BodyLimitOverride body_limits() const;

 private:
  http::Router& router_;
  const Config config_;
  const RequestLimits with_limits_;
  std::vector<const api::Route*> served_;
};

}  // namespace bookstore::orchestrator
