#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "catalogue/search/facet_counts.h"
#include "catalogue/store.h"
#include "checkout/idempotency/hmac_keys.h"
#include "checkout/runner.h"
#include "crypto/customer_token.h"
#include "executor_client/client.h"
#include "http/trusted_proxies.h"
#include "orchestrator/admin_api/checkout_stats.h"
#include "orchestrator/admin_api/leader_history.h"
#include "orchestrator/auth/admin_token.h"
#include "orders/forced_breakers.h"
#include "orders/store.h"
#include "postgres/pool.h"
#include "resilience/adaptive_limit.h"
#include "resilience/failure_policy.h"
#include "rpc/client.h"

namespace bookstore::orchestrator {

// Dependencies shared by all route handlers. Backends owns them, and they outlive the HTTP server.
//
// Calls to the stores, the connection pools and the executor client block, so make them only on the
// `database` threads (see run_on_database_thread()).
struct RouteContext {
  static constexpr base::DurationMs kReadTimeoutMs = 1'000;     // One database read.
  static constexpr base::DurationMs kSuggestTimeoutMs = 1'000;  // One suggestions call.
  static constexpr base::DurationMs kAdminTimeoutMs = 2'000;    // One admin read or command.

  // Returns the deadline `ms` milliseconds from now.
  base::Deadline deadline_after(base::DurationMs ms) const {
    return base::Deadline::after(clock, ms);
  }

  checkout::Runner& runner;
  CheckoutStats& checkout_stats;
  orders::Store& orders;
  catalogue::Store& catalogue;
  std::shared_ptr<catalogue::FacetCounter> filter_counter;
  postgres::Pool& pool;
  postgres::Pool& searches;                   // See postgres::pool_for_searches.
  resilience::AdaptiveLimit& database_limit;  // Limits the tasks submitted to `database`.
  base::WorkerPool& database;
  executor_client::Client& executor;
  rpc::Client& suggestions;
  std::vector<const rpc::Client*> services;  // Clients of the checkers and the payment service.
  LeaderHistory& leaders;
  resilience::ActivePolicy* policies;
  orders::ForcedBreakers& forced_breakers;
  const base::Clock& clock;
  const checkout::HmacKeys& keys;
  const crypto::CustomerTokens& customer_tokens;
  std::shared_ptr<const AdminToken> admin_token;  // Null disables the admin routes.
  http::TrustedProxies trusted_proxies;           // Peers whose X-Forwarded-For is trusted.
  std::filesystem::path logs;  // Folder with SERVICE.log and SERVICE.log.1; may be empty.
  std::string fault_server;    // See fault_route.h; empty disables fault injection.
};

}  // namespace bookstore::orchestrator
