#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/pool.h"

namespace bookstore::bench {

// Polls the database for the outcomes of accepted orders, for the checkout benchmarks and the chaos
// tests. One query every 200 ms covers all pending orders, which is cheaper than a request per
// order.
//
// The time of an outcome is the row's updated_at. That is the start of the projection's
// transaction, a few milliseconds before the outcome becomes visible.
//
// Thread-safe, except for start(), stop() and outcomes().
class OutcomePoller {
 public:
  struct Outcome {
    std::string state;  // A terminal state or needs_attention.
    std::string reason;
    int64_t at_us = 0;  // Converted to steady_us() time.
  };

  OutcomePoller(std::string database, const base::Clock& clock);
  ~OutcomePoller();

  // Estimates the offset of the database's clock from steady_us(), then starts the polling thread.
  absl::Status start();
  // Adds an order to the pending set.
  void expect(std::string order_id);
  // Waits until no order is pending. Returns false if `deadline` passes first.
  bool wait_for_all(base::Deadline deadline);
  void stop();

  // Returns the number of orders with an outcome.
  size_t finished() const;
  // Returns the ids of the orders that are still pending.
  std::vector<std::string> pending() const;
  // Returns the outcomes by order id. Call only after stop().
  const std::unordered_map<std::string, Outcome>& outcomes() const { return outcomes_; }

 private:
  void run();
  void poll_once();

  const base::Clock& clock_;
  postgres::Pool pool_;
  int64_t database_offset_us_ = 0;  // Database wall clock minus steady_us().
  std::thread thread_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::unordered_set<std::string> expected_;
  std::unordered_map<std::string, Outcome> outcomes_;
  bool stopping_ = false;
};

}  // namespace bookstore::bench
