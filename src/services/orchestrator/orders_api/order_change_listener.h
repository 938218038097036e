#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "checkout/runner.h"
#include "orchestrator/orders_api/subscription_registry.h"
#include "postgres/listener.h"

namespace bookstore::orchestrator {

// Hears from the database which orders moved, whoever moved them, and tells the requests that wait
// for them; and of refused cards the runner, which has fraud learn of them. While the database is
// away nobody hears: when it is back all who wait look again, and fraud knows a little less.
class MoveListener {
 public:
  // `waits`, `runner` and `clock` outlive this.
  MoveListener(std::string conninfo, OrderWaits& waits, checkout::Runner& runner,
               const base::Clock& clock);
  MoveListener(const MoveListener&) = delete;
  MoveListener& operator=(const MoveListener&) = delete;

 private:
  // Dispatches notifications until the connection fails or a stop is requested.
  absl::Status listen(const std::stop_token& stop);
  absl::Status hear(postgres::Listener& listener);

  const std::string conninfo_;
  OrderWaits& waits_;
  checkout::Runner& runner_;
  const base::Clock& clock_;
  base::PeriodicTask task_;
};

// True for an order's reason that says its card was refused.
bool card_was_refused(std::string_view reason);

}  // namespace bookstore::orchestrator
