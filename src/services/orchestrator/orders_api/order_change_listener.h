#pragma once

#include <string>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "orchestrator/admin_api/fulfilment/refund_worker.h"
#include "orchestrator/orders_api/subscription_registry.h"
#include "postgres/listener.h"

namespace bookstore::orchestrator {

// Listens for order state changes by any process (PostgreSQL LISTEN/NOTIFY) on its own thread, and
// wakes the long-poll and Server-Sent Events requests for those orders. Also wakes the refund
// worker.
//
// Notifications are lost while the database is unavailable. After reconnecting, all subscriptions
// read their order again.
class OrderChangeListener {
 public:
  // Starts the thread. `conninfo` is the PostgreSQL connection string. The other arguments
  // must outlive this object.
  OrderChangeListener(std::string conninfo, SubscriptionRegistry& subscriptions,
                      RefundWorker& refunds, const base::Clock& clock);
  OrderChangeListener(const OrderChangeListener&) = delete;
  OrderChangeListener& operator=(const OrderChangeListener&) = delete;

 private:
  // Dispatches notifications until the connection fails or a stop is requested.
  absl::Status listen(const std::stop_token& stop);
  absl::Status dispatch_next(postgres::Listener& listener);

  const std::string conninfo_;
  SubscriptionRegistry& subscriptions_;
  RefundWorker& refunds_;
  const base::Clock& clock_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::orchestrator
