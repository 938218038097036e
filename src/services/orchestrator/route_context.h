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
#include "executor_client/client.h"
#include "failure_policy/adaptive_limit.h"
#include "failure_policy/failure_policy.h"
#include "http/trusted_proxies.h"
#include "keys/customer_token.h"
#include "operators/access.h"
#include "orchestrator/admin_api/checkout_stats.h"
#include "orchestrator/admin_api/leader_history.h"
#include "orchestrator/admin_api/outbox/mail_options.h"
#include "orchestrator/limits/limit_options.h"
#include "orchestrator/payments_api/payment_options.h"
#include "orchestrator/payments_api/webhook_counts.h"
#include "orchestrator/storefront/site.h"
#include "orders/forced_breakers.h"
#include "orders/store.h"
#include "postgres/pool.h"
#include "process/options.h"
#include "rpc/client.h"
#include "shop/settings/settings.h"

namespace bookstore::orchestrator {

// Dependencies shared by all HTTP route handlers. Backends (backends.h) owns them, and they outlive
// the HTTP server.
//
// Calls to the stores, the connection pools and the executor client block, so make them only on the
// database threads (see middleware/database_dispatch.h).
struct RouteContext {
  // One catalogue read. It is short, because a stale response can replace it.
  static constexpr base::DurationMs kReadTimeoutMs = 1'000;
  // One read or command for a quote, an order or its payment.
  static constexpr base::DurationMs kPurchaseTimeoutMs = 5'000;
  static constexpr base::DurationMs kAdminTimeoutMs = 5'000;  // One admin read or command.

  // Returns the deadline `ms` milliseconds from now.
  base::Deadline deadline_after(base::DurationMs ms) const {
    return base::Deadline::after(clock, ms);
  }

  checkout::Runner& runner;
  CheckoutStats& checkout_stats;
  orders::Store& orders;
  catalogue::Store& catalogue;
  // Counts the books per filter value.
  std::shared_ptr<catalogue::FacetCounter> facet_counter;
  postgres::Pool& pool;
  postgres::Pool& search_pool;                    // Separate connections for keyword searches.
  failure_policy::AdaptiveLimit& database_limit;  // Sheds tasks for `database` under overload.
  base::WorkerPool& database;
  // Browsing and search have their own connections and threads, so that they cannot delay orders or
  // operators. `catalogue` and `facet_counter` use them too.
  postgres::Pool& catalogue_pool;
  failure_policy::AdaptiveLimit& catalogue_limit;
  base::WorkerPool& catalogue_threads;
  // So have quotes, which must neither wait for browsing nor delay orders.
  postgres::Pool& quote_pool;
  base::WorkerPool& quote_threads;
  LimitOptions limits;
  PaymentOptions payments;
  MailOptions mail;
  std::shared_ptr<WebhookCounts> webhook_counts = std::make_shared<WebhookCounts>();
  executor_client::Client& executor;
  rpc::Client& fraud;
  rpc::Client& suggestions;
  rpc::Client& payment;
  std::vector<const rpc::Client*> services;  // Verification, payment, fraud and suggestions.
  LeaderHistory& leaders;
  // The failure policy in effect (circuit breaker and fallback settings). Never null.
  failure_policy::ActivePolicy* policies;
  // Operators' circuit breaker overrides.
  orders::ForcedBreakers& forced_breakers;
  const base::Clock& clock;
  const keys::KeyRing& platform_key;
  const checkout::HmacKeys& keys;
  // Issues and verifies the bearer tokens that identify shoppers.
  const keys::CustomerTokens& customer_tokens;
  // Operators' tokens and the audit log. Null disables the admin routes.
  std::shared_ptr<operators::Access> operator_access;
  http::TrustedProxies trusted_proxies;  // Peers whose X-Forwarded-For is trusted.
  std::filesystem::path logs;            // Folder with SERVICE.log and SERVICE.log.1; may be empty.
  process::Options options;              // The values of all options.
  Site site;
  const shop::ActiveSettings& settings;  // The seller, delivery prices, tax and legal pages.
};

}  // namespace bookstore::orchestrator
