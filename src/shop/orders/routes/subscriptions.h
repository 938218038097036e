#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "base/concurrency/periodic_task.h"
#include "base/concurrency/worker_pool.h"
#include "failure_policy/adaptive_limit.h"
#include "http/router.h"
#include "orders/routes/order_request.h"
#include "orders/store.h"
#include "postgres/listener.h"

namespace bookstore::order_routes {

class OrderSubscription;

// Owns all requests of this process that wait for an order update, and wakes them on notifications
// from OrderChangeListener and on timeouts. The gateway's limits bound their number. Thread-safe.
class SubscriptionRegistry {
 public:
  // Dependencies for reading orders. Reads run on the `database` threads, within `limit`.
  struct Source {
    orders::Store& orders;
    failure_policy::AdaptiveLimit& limit;
    base::WorkerPool& database;
    const base::Clock& clock;
  };

  // The objects in `source` must outlive the registry and the exchanges that it holds.
  explicit SubscriptionRegistry(const Source& source);
  // Calls stop() and blocks, without a timeout, until each subscription's last read has run. The
  // database threads must still be running.
  ~SubscriptionRegistry();
  SubscriptionRegistry(const SubscriptionRegistry&) = delete;
  SubscriptionRegistry& operator=(const SubscriptionRegistry&) = delete;

  // Serves GET /v1/orders/{id}. With `Prefer: wait`, waits up to that long (at most 30 s) until the
  // order is terminal or needs an operator (states in_review and needs_attention); with
  // If-None-Match as well, until it has changed or is terminal. Otherwise responds immediately, but
  // waits up to one second for an order that is being submitted to the executor.
  void poll(std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id, Viewer viewer = {});
  // Serves GET /v1/orders/{id}/events as Server-Sent Events.
  void stream(std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id, Viewer viewer = {});
  // Ends all subscriptions with the current order and disables waiting. Called when the process
  // drains.
  void stop();
  // Make the subscriptions of one order, or of all orders, read the order again.
  void notify(const std::string& order_id);
  void notify_all();
  // Returns the number of unfinished subscriptions.
  size_t size() const;

 private:
  friend class OrderSubscription;
  using SubscriptionPtr = std::shared_ptr<OrderSubscription>;

  void begin(const SubscriptionPtr& subscription);
  // A subscription calls the next two from any thread, without its lock: once when it has finished,
  // and after a failed read that should be retried later.
  void on_finished(const OrderSubscription& subscription);
  void retry_later(SubscriptionPtr subscription);
  void schedule_locked(base::SteadyMs at_ms, SubscriptionPtr subscription);
  base::DurationMs serve_next_due();

  const Source source_;
  mutable std::mutex mutex_;  // Guards the members below, except task_.
  std::condition_variable changed_;
  std::multimap<std::string, SubscriptionPtr> subscriptions_;    // Keyed by order id.
  std::set<std::pair<base::SteadyMs, SubscriptionPtr>> timers_;  // Deadlines and retries.
  base::PeriodicTask task_;
};

// Listens for order state changes by any process (PostgreSQL LISTEN/NOTIFY) on its own thread, and
// wakes the long-poll and Server-Sent Events requests for those orders. Also wakes the refund
// worker.
//
// Notifications are lost while the database is unavailable. After reconnecting, all subscriptions
// read their order again.
class OrderChangeListener {
 public:
  // Starts the thread. `conninfo` is the PostgreSQL connection string. `wake_refunds` must not
  // block. `subscriptions` and `clock` must outlive this object.
  OrderChangeListener(std::string conninfo, SubscriptionRegistry& subscriptions,
                      std::function<void()> wake_refunds, const base::Clock& clock);
  OrderChangeListener(const OrderChangeListener&) = delete;
  OrderChangeListener& operator=(const OrderChangeListener&) = delete;

 private:
  // Dispatches notifications until the connection fails or a stop is requested.
  absl::Status listen(const std::stop_token& stop);
  absl::Status dispatch_next(postgres::Listener& listener);

  const std::string conninfo_;
  SubscriptionRegistry& subscriptions_;
  const std::function<void()> wake_refunds_;
  const base::Clock& clock_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::order_routes
