#pragma once

#include <memory>

#include "catalogue/routes/storefront.h"
#include "catalogue/search/facet_counts.h"
#include "catalogue/store.h"
#include "checkout/idempotency/hmac_keys.h"
#include "checkout/runner.h"
#include "fulfilment/routes/refund_worker.h"
#include "orchestrator/admin_api/status_stream.h"
#include "orchestrator/gateway/gateway.h"
#include "orchestrator/health/cluster_monitor.h"
#include "orchestrator/health/dependency_probes.h"
#include "orchestrator/options.h"
#include "orders/forced_breakers.h"
#include "orders/history.h"
#include "orders/routes/checkout_stats.h"
#include "orders/routes/subscriptions.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Owns the pools, stores, clients and background tasks behind the routes of one orchestrator (HTTP
// API) process. Created by main() and by tests. Each feature receives only the members that it
// uses.
//
// The member order matters: later members use earlier ones, which are destroyed last.
struct Backends {
  // `platform_key` is the master secret from which the signing and HMAC keys are derived. It,
  // `options.runner.settings`, `readiness`, `clock`, `random` and `metrics` must outlive this
  // object. If `admin_token` is unset, the admin routes are disabled.
  Backends(const Options& options, const keys::KeyRing& platform_key,
           const std::optional<crypto::Secret>& admin_token, const process::Readiness& readiness,
           const base::Clock& clock, base::Random& random, telemetry::Registry& metrics);

  // The results of these refer to this object.

  // Returns the routes of all features, without the web pages. Call it once, because some routes
  // register metrics.
  api::Routes api_routes(const process::Readiness& readiness, telemetry::Registry& metrics);
  Gateway::Config gateway_config();
  catalogue_routes::Storefront storefront() const;
  fulfilment_routes::Mailer mailer() const;
  // Returns the services that /readyz probes, and whether each is required.
  std::vector<DependencyProbes::Service> dependencies();

  // Ends all long polls and event streams. Call it before the HTTP server drains.
  void stop_subscriptions();
  // Registers the metrics that are read from the members. `metrics` must not be rendered after this
  // object is destroyed.
  void export_metrics(telemetry::Registry& metrics);

  const Options options;
  const base::Clock& clock;
  const keys::KeyRing& platform_key;
  const checkout::HmacKeys keys;
  const keys::CustomerTokens customer_tokens;
  // Operators' tokens and the audit log. Null disables the admin routes.
  const std::unique_ptr<operators::Access> operator_access;
  failure_policy::ActivePolicy& policies = failure_policy::ActivePolicy::of_process();
  // Database connections: general, for browsing and search, and for quotes.
  postgres::Pool pool, catalogue_pool, quote_pool;
  orders::ForcedBreakers forced_breakers;
  orders::Store orders;
  orders::HistoryWriter histories;
  catalogue::Store catalogue;
  failure_policy::AdaptiveLimit database_limit, catalogue_limit;
  // Threads for blocking database work, for catalogue reads, for quotes, and for running checkouts.
  base::WorkerPool database, catalogue_threads, quote_threads, checkouts;
  rpc::Client verification, fraud, suggestions, payment;
  executor_client::Client executor;
  checkout::Runner runner;
  order_routes::CheckoutStats checkout_stats;
  LeaderHistory leaders;
  const std::shared_ptr<catalogue::FacetCounter> facet_counter;
  order_routes::RetentionWorker retention;
  fulfilment_routes::RefundWorker refunds;
  BackupMonitor backup;
  StatusStream status_stream;
  order_routes::SubscriptionRegistry subscriptions;
  order_routes::OrderChangeListener order_changes;
  std::unique_ptr<base::WorkerPool> fault_threads;  // Null without fault injection.
};

}  // namespace bookstore::orchestrator
