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

namespace bookstore::orchestrator {

// Everybody who waits for news of an order, from this process's point of view: GET /v1/orders/{id},
// answered at once or, with `Prefer: wait`, when the order has come to rest (or, with
// If-None-Match, has changed), and the streams of /events. The news are those of the database:
// order_change_listener.h. Any thread.
class OrderWaits final : private OrderFollower::Keeper {
 public:
  // Beyond, a request gets the order as it is.
  static constexpr size_t kWaitingMax = 10'000;

  // What `source` names outlives this and the exchanges it holds.
  explicit OrderWaits(const OrderFollower::Source& source);
  // As stop(), then waits until all are answered.
  ~OrderWaits();
  OrderWaits(const OrderWaits&) = delete;
  OrderWaits& operator=(const OrderWaits&) = delete;

  void answer(std::shared_ptr<http::Exchange> exchange, base::OrderId order_id);
  void stream(std::shared_ptr<http::Exchange> exchange, base::OrderId order_id);
  // Ends all waits now, with the orders as they are, and waits no more: the process drains.
  void stop();
  // An order moved, or any may have: who waits for it looks at the row again.
  void moved(const std::string& order_id);
  void all_may_have_moved();
  // Requests that have no answer yet, or not all of it.
  size_t waiting() const;

 private:
  using FollowerPtr = std::shared_ptr<OrderFollower>;

  OrderFollower::Keeper& keeper() { return *this; }
  void begin(FollowerPtr follower);
  void ended(const OrderFollower& follower) override;
  void look_later(FollowerPtr follower) override;
  void wake_locked(base::SteadyMs at_ms, FollowerPtr follower);
  base::DurationMs serve_next_due();

  const OrderFollower::Source source_;
  mutable std::mutex mutex_;  // guards what follows but task_
  std::condition_variable changed_;
  std::multimap<std::string, FollowerPtr> followers_;       // by order
  std::set<std::pair<base::SteadyMs, FollowerPtr>> wakes_;  // when to wake whom
  base::PeriodicTask task_;
};

// The order, or 304 when the client has it.
http::Response order_response(const http::Request& request, const orders::Order& order);

}  // namespace bookstore::orchestrator
