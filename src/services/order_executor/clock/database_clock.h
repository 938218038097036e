#pragma once

#include <functional>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "order_executor/server/node.h"
#include "postgres/pool.h"

namespace bookstore::order_executor {

// Polls PostgreSQL for its current time and free disk space every kIntervalMs on a background
// thread, and calls `on_reading` on that thread. The executor uses the time to measure its downtime
// and detect clock skew, and the space to reject orders before the disk fills. The first poll runs
// in the constructor, on the caller's thread, so that ClusterClock can account for the downtime
// before the node serves requests. Failed queries and those slower than kTimeoutMs are discarded.
class DatabaseClock {
 public:
  using OnReading = std::function<void(const DatabaseReading&)>;
  static constexpr base::DurationMs kIntervalMs = 2'000;
  static constexpr base::DurationMs kTimeoutMs = 1'000;

  // `pool`, `clock` and everything that `on_reading` references must outlive this object.
  DatabaseClock(postgres::Pool& pool, const base::Clock& clock, OnReading on_reading);
  DatabaseClock(const DatabaseClock&) = delete;
  DatabaseClock& operator=(const DatabaseClock&) = delete;

 private:
  void poll();

  postgres::Pool& pool_;
  const base::Clock& clock_;
  const OnReading on_reading_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::order_executor
