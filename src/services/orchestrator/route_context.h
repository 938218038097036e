#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "catalogue/search/filter_counts.h"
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

// What the routes work with; all of it outlives the router's server. Stores, pools and the
// executor's client block whoever asks them: that is for the threads of `database`.
struct Shop {
  static constexpr base::DurationMs kReadMs = 1'000;      // of one read from the database
  static constexpr base::DurationMs kSuggestMs = 1'000;   // of one call to suggestions
  static constexpr base::DurationMs kOperatorMs = 2'000;  // of one read or command for an operator

  base::Deadline within(base::DurationMs ms) const { return base::Deadline::after(clock, ms); }

  checkout::Runner& runner;
  AnswerMeter& meter;
  orders::Store& orders;
  catalogue::Store& catalogue;
  std::shared_ptr<catalogue::FilterCounter> filter_counter;
  postgres::Pool& pool;
  postgres::Pool& searches;                   // see postgres::pool_for_searches
  resilience::AdaptiveLimit& database_limit;  // of what waits for `database`
  base::WorkerPool& database;
  executor_client::Client& executor;
  rpc::Client& suggestions;
  std::vector<const rpc::Client*> services;  // those that a checkout asks, beside the executors
  LeaderLog& leaders;
  resilience::PolicyInForce* policies;
  orders::ForcedBreakers& forced_breakers;
  const base::Clock& clock;
  const checkout::Keys& keys;
  const crypto::CustomerTokens& customer_tokens;
  std::shared_ptr<const AdminToken> admin_token;  // without it operators have no routes
  http::TrustedProxies trusted_proxies;           // whose X-Forwarded-For names the client
  std::filesystem::path logs;  // of the platform: SERVICE.log and SERVICE.log.1; may be empty
  std::string play;            // see fault_route.h; empty: people buy here
};

}  // namespace bookstore::orchestrator
