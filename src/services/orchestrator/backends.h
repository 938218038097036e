#pragma once

#include <memory>

#include "checkout/runner.h"
#include "orchestrator/admin_api/status_stream.h"
#include "orchestrator/options.h"
#include "orchestrator/orders_api/order_change_listener.h"
#include "orchestrator/orders_api/subscription_registry.h"
#include "orchestrator/route_context.h"
#include "orders/history_writer.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// All that stands behind the routes of one process, made from its options. What is named first ends
// last: others use it.
struct Backends {
  // The other arguments outlive this.
  Backends(const Options& options, const crypto::Secret& platform_key,
           std::shared_ptr<const AdminToken> admin_token, const process::Readiness& readiness,
           const base::Clock& clock, base::Random& random);
  // Nobody waits any more and no stream goes on: before the server drains.
  void stop_waits();
  // Their counters and levels on /metrics.
  void export_metrics(telemetry::Registry& metrics);

  postgres::Pool pool, searches;
  orders::ForcedBreakers forced_breakers;
  orders::Store orders;
  orders::HistoryWriter histories;
  catalogue::Store catalogue;
  resilience::AdaptiveLimit database_limit;
  base::WorkerPool database, checkouts;
  rpc::Client verification, fraud, suggestions, payment;
  executor_client::Client executor;
  checkout::Runner runner;
  AnswerMeter meter;
  LeaderLog leaders;
  const checkout::Keys keys;
  const crypto::CustomerTokens customer_tokens;
  const Shop shop;
  PlatformWatch overview;
  OrderWaits waits;
  MoveListener moves;
};

}  // namespace bookstore::orchestrator
