#pragma once

#include "absl/status/statusor.h"
#include "base/concurrency/lease_worker.h"
#include "failure_policy/failure_policy.h"
#include "fulfilment/refund_sync.h"
#include "postgres/pool.h"
#include "rpc/client.h"
#include "telemetry/metrics.h"

namespace bookstore::fulfilment_routes {

// What a sync of refunds and disputes uses.
struct RefundServices {
  postgres::Pool& pool;
  rpc::Client& payment;
  rpc::Client& fraud;
  const failure_policy::ActivePolicy& policies;
};

// Calls Payment.SyncRefunds for a completed order, stores the reply and returns the new record.
// Returns Aborted if the order changed meanwhile. Blocks for up to `timeout_ms` and one database
// write.
absl::StatusOr<fulfilment::Record> sync_refunds(const RefundServices& services,
                                                const fulfilment::Record& record,
                                                base::DurationMs timeout_ms);

// Syncs the orders in orders.refund_sync and turns their disputes into fraud labels (ADR 92). Every
// orchestrator runs one. Each order has its own thread, so a slow one delays no other. Thread-safe.
class RefundWorker {
 public:
  static constexpr size_t kThreads = 8;

  // Starts the worker. The services and `metrics` must outlive it. The destructor waits for the
  // calls in flight.
  RefundWorker(const RefundServices& services, telemetry::Registry& metrics);

  // Looks for due orders now. Does not block.
  void wake() { leases_.wake(); }

 private:
  // Returns the delay until its next call.
  absl::StatusOr<base::DurationMs> lease_due_orders();
  void run_lease(const fulfilment::SyncLease& lease);
  absl::StatusOr<fulfilment::Record> sync_order(const ids::OrderId& order_id);
  telemetry::Counter& syncs(const char* result) const;
  telemetry::Gauge& unresolved(const char* problem) const;

  const RefundServices services_;
  telemetry::Registry& metrics_;
  telemetry::Counter& syncs_ = syncs("ok");
  telemetry::Counter& failures_ = syncs("failed");
  telemetry::Gauge& failed_ = unresolved("failed");
  telemetry::Gauge& unknown_ = unresolved("unknown");
  telemetry::Gauge& overdue_ = unresolved("overdue");
  telemetry::Gauge& unmatched_ = unresolved("unmatched");
  telemetry::Gauge& open_disputes_ =
      metrics_.gauge("bookstore_disputes_open", "Open disputes of the whole shop.");
  base::LeaseWorker leases_{{{"refund-sync", kThreads}}};
};

}  // namespace bookstore::fulfilment_routes
