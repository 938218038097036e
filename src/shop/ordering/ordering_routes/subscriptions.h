#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "base/concurrency/periodic_task.h"
#include "http/router.h"
#include "orchestrator/orders_api/order_subscription.h"
#include "orchestrator/orders_api/viewer.h"

namespace bookstore::orchestrator {

// Owns all requests of this process that wait for an order update, and wakes them on notifications
// from OrderChangeListener and on timeouts. limits/request_limits.h bounds their number.
// Thread-safe.
class SubscriptionRegistry final : private OrderSubscription::Owner {
 public:
  // The objects in `source` must outlive the registry and the exchanges that it holds.
  explicit SubscriptionRegistry(const OrderSubscription::Source& source);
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
  // Serves GET /v1/orders/{id}/events as Server-Sent Events (order_sse.h).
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
  using SubscriptionPtr = std::shared_ptr<OrderSubscription>;

  OrderSubscription::Owner& owner() { return *this; }
  void begin(SubscriptionPtr subscription);
  void on_finished(const OrderSubscription& subscription) override;
  void retry_later(SubscriptionPtr subscription) override;
  void schedule_locked(base::SteadyMs at_ms, SubscriptionPtr subscription);
  base::DurationMs serve_next_due();

  const OrderSubscription::Source source_;
  mutable std::mutex mutex_;  // Guards the members below, except task_.
  std::condition_variable changed_;
  std::multimap<std::string, SubscriptionPtr> subscriptions_;    // Keyed by order id.
  std::set<std::pair<base::SteadyMs, SubscriptionPtr>> timers_;  // Deadlines and retries.
  base::PeriodicTask task_;
};

}  // namespace bookstore::orchestrator
