#pragma once

#include <limits>
#include <memory>
#include <mutex>
#include <string_view>

#include "base/concurrency/worker_pool.h"
#include "failure_policy/adaptive_limit.h"
#include "http/router.h"
#include "orders/store.h"

namespace bookstore::orchestrator {

// Base class for one HTTP request that follows an order's status (long poll or Server-Sent Events).
// It reads the order, waits for a change notification or its deadline, and reads again. Reads never
// overlap: a notification during a read schedules one more read. Owned by SubscriptionRegistry.
// Thread-safe.
class OrderSubscription : public std::enable_shared_from_this<OrderSubscription> {
 public:
  static constexpr base::SteadyMs kNever = std::numeric_limits<base::SteadyMs>::max();

  // Dependencies for reading orders. Reads run on the `database` threads, within `limit`.
  struct Source {
    orders::Store& orders;
    failure_policy::AdaptiveLimit& limit;
    base::WorkerPool& database;
    const base::Clock& clock;
  };
  // Keeps subscriptions alive and schedules their reads. Called from any thread, without the
  // subscription's lock.
  class Owner {
   public:
    // Called once, when `subscription` has finished.
    virtual void on_finished(const OrderSubscription& subscription) = 0;
    // Called after a failed read that should be retried later.
    virtual void retry_later(std::shared_ptr<OrderSubscription> subscription) = 0;

   protected:
    ~Owner() = default;
  };

  virtual ~OrderSubscription() = default;
  OrderSubscription(const OrderSubscription&) = delete;
  OrderSubscription& operator=(const OrderSubscription&) = delete;

  const ids::OrderId& order_id() const { return order_id_; }
  base::SteadyMs due_ms() const { return due_ms_; }

  // Starts the first read. If `may_wait` is false, that read is also the last.
  void begin(bool may_wait);
  // Schedules a read because the order may have changed.
  void refresh();
  // Schedules the last read. Called when the deadline has passed or the process drains.
  void end();

 protected:
  // `owner` and the objects in `source` must outlive this object. `due_ms` is the deadline, or
  // kNever.
  OrderSubscription(const Source& source, Owner& owner, std::shared_ptr<http::Exchange> exchange,
                    ids::OrderId order_id, base::SteadyMs due_ms);

  // Handles the result of a read, on a database thread; `last` is true for the final read. Both
  // callbacks return true if the subscription is finished, and are called by one thread at a time,
  // without locks.
  virtual bool on_order(const orders::Order& order, bool last) = 0;
  // Handles a failed read; returning false requests a retry, unless the read was the last. `code`
  // is "no_such_order", "database_unavailable" or "overloaded".
  virtual bool on_failure(std::string_view code) = 0;

  const std::shared_ptr<http::Exchange> exchange_;

 private:
  void read();
  void fail(std::string_view code);
  void finish();

  const Source source_;
  Owner& owner_;
  const ids::OrderId order_id_;
  const base::SteadyMs due_ms_;
  std::mutex mutex_;  // Guards the members below.
  bool reading_ = false;
  bool reread_ = false;
  bool last_ = false;
  bool done_ = false;
};

}  // namespace bookstore::orchestrator
