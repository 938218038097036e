#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>

#include "absl/status/statusor.h"
#include "base/concurrency/lease_worker.h"
#include "fulfilment/refund_sync.h"
#include "orchestrator/route_context.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Calls Payment.SyncRefunds for a completed order, stores the reply and returns the new record.
// Returns Aborted if the order changed meanwhile. Blocks for up to `timeout_ms` and one database
// write.
absl::StatusOr<fulfilment::Record> sync_refunds(const RouteContext& context,
                                                const fulfilment::Record& record,
                                                base::DurationMs timeout_ms);

// Syncs the orders in orders.refund_sync and turns their disputes into fraud labels (ADR 92). Every
// orchestrator runs one. Each order has its own thread, so a slow one delays no other. Thread-safe.
class RefundWorker {
 public:
  static constexpr size_t kThreads = 8;

  // Starts the worker. `context` must outlive it. The destructor waits for the calls in flight.
  explicit RefundWorker(const RouteContext& context);

  // Looks for due orders now. Does not block.
  void wake() { leases_.wake(); }
  // `metrics` must not be rendered after this object is destroyed.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  // Returns the delay until its next call.
  absl::StatusOr<base::DurationMs> lease_due_orders();
  void run_lease(const fulfilment::SyncLease& lease);
  absl::StatusOr<fulfilment::Record> sync_order(const base::OrderId& order_id);
  base::Deadline database_deadline() const;

  const RouteContext& context_;
  std::atomic<uint64_t> syncs_{0}, failures_{0};
  mutable std::mutex mutex_;  // Guards summary_.
  fulfilment::RefundSummary summary_;
  base::LeaseWorker leases_{{{"refund-sync", kThreads}}};
};

}  // namespace bookstore::orchestrator
