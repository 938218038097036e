#pragma once

#include <limits>
#include <memory>
#include <mutex>
#include <string_view>

#include "base/concurrency/worker_pool.h"
#include "http/router.h"
#include "orders/store.h"

namespace bookstore::orchestrator {

// One request that wants to know how an order goes on: reads the row, sleeps until there is news of
// the order or its time is up, and reads again. Reads never overlap; news that come during a read
// make another one follow it. Any thread.
class OrderFollower : public std::enable_shared_from_this<OrderFollower> {
 public:
  static constexpr base::SteadyMs kNever = std::numeric_limits<base::SteadyMs>::max();

  // Where rows are read: on threads of `database`.
  struct Source {
    orders::Store& orders;
    base::WorkerPool& database;
    const base::Clock& clock;
  };
  // Whoever keeps it alive and wakes it.
  class Keeper {
   public:
    virtual void ended(const OrderFollower& follower) = 0;
    // It could not read, and goes on.
    virtual void look_later(std::shared_ptr<OrderFollower> follower) = 0;

   protected:
    ~Keeper() = default;
  };

  virtual ~OrderFollower() = default;
  OrderFollower(const OrderFollower&) = delete;
  OrderFollower& operator=(const OrderFollower&) = delete;

  const base::OrderId& order_id() const { return order_id_; }
  base::SteadyMs due_ms() const { return due_ms_; }

  // One that does not wait ends with its first read.
  void begin(bool waits);
  // There may be news.
  void look();
  // The time is up, or the process drains: what the next read finds has to do.
  void end();

 protected:
  // All that is named here outlives it.
  OrderFollower(const Source& source, Keeper& keeper, std::shared_ptr<http::Exchange> exchange,
                base::OrderId order_id, base::SteadyMs due_ms);

  // Each says whether that was all, and is called by one thread at a time. After the `last` order
  // there is none.
  virtual bool on_order(const orders::Order& order, bool last) = 0;
  // `code` is that of a problem.
  virtual bool on_failure(std::string_view code) = 0;

  const std::shared_ptr<http::Exchange> exchange_;

 private:
  void read();
  void fail(std::string_view code);
  void finish();

  const Source source_;
  Keeper& keeper_;
  const base::OrderId order_id_;
  const base::SteadyMs due_ms_;
  std::mutex mutex_;  // guards what follows
  bool reading_ = false;
  bool again_ = false;
  bool last_ = false;
  bool done_ = false;
};

}  // namespace bookstore::orchestrator
