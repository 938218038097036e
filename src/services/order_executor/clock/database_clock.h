#pragma once

#include <functional>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "order_executor/server/node.h"
#include "postgres/pool.h"

namespace bookstore::order_executor {

// Asks the database every two seconds for its time and how much room it has, on a thread of its
// own, and tells `on_reading`. The first time it asks before the constructor returns: so long ago
// was the last entry of the log. A slow answer says nothing.
class DatabaseClock {
 public:
  using OnReading = std::function<void(const DatabaseReading&)>;
  static constexpr base::DurationMs kIntervalMs = 2'000;
  static constexpr base::DurationMs kTimeoutMs = 1'000;

  // All outlive this.
  DatabaseClock(postgres::Pool& pool, const base::Clock& clock, OnReading on_reading);
  DatabaseClock(const DatabaseClock&) = delete;
  DatabaseClock& operator=(const DatabaseClock&) = delete;

 private:
  void ask();

  postgres::Pool& pool_;
  const base::Clock& clock_;
  const OnReading on_reading_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::order_executor
