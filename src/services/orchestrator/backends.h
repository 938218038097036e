#pragma once

#include <memory>

#include "checkout/runner.h"
#include "orchestrator/admin_api/fulfilment/refund_worker.h"
#include "orchestrator/admin_api/status_stream.h"
#include "orchestrator/options.h"
#include "orchestrator/orders_api/order_change_listener.h"
#include "orchestrator/orders_api/subscription_registry.h"
#include "orchestrator/route_context.h"
#include "orders/history.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Owns the pools, stores, clients and background tasks behind the routes of one orchestrator (HTTP
// API) process. Created by main() and by tests. route_context.h describes the members that handlers
// use.
//
// The member order matters: later members use earlier ones, which are destroyed last.
struct Backends {
  // `platform_key` is the master secret from which the signing and HMAC keys are derived. It,
  // `options.runner.settings`, `readiness`, `clock`, `random` and `metrics` must outlive this
  // object. If `admin_token` is unset, the admin routes are disabled.
  Backends(const Options& options, const keys::KeyRing& platform_key,
           const std::optional<crypto::Secret>& admin_token, const process::Readiness& readiness,
           const base::Clock& clock, base::Random& random, telemetry::Registry& metrics);
  // Ends all long polls and event streams. Call it before the HTTP server drains.
  void stop_subscriptions();
  // Registers the metrics that are read from the members. `metrics` must not be rendered after this
  // object is destroyed.
  void export_metrics(telemetry::Registry& metrics);

  // Database connections: general, for keyword searches, for other catalogue reads, and for quotes.
  postgres::Pool pool, search_pool, catalogue_pool, quote_pool;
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
  CheckoutStats checkout_stats;
  LeaderHistory leaders;
  const checkout::HmacKeys keys;
  const keys::CustomerTokens customer_tokens;
  const RouteContext context;
  RetentionWorker retention;
  RefundWorker refunds;
  StatusStream status_stream;
  SubscriptionRegistry subscriptions;
  OrderChangeListener order_changes;
};

}  // namespace bookstore::orchestrator
