#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "checkout/counters.h"
#include "checkout/stock/demand.h"
#include "postgres/pool.h"

namespace bookstore::checkout {

// Runs a StockDemand. A queued checkout is only a callback; one thread reads the stock for all of
// them. Thread-safe, except for concurrent calls to stop(), which is the only method that blocks.
class StockQueue {
 public:
  using Ticket = StockDemand::Ticket;
  using Request = StockDemand::Request;
  using Resume = std::function<void(Ticket)>;

  // The arguments must outlive this object.
  StockQueue(postgres::Pool& pool, const base::Clock& clock, const Counters& counters);

  // See StockDemand.
  Ticket start(Request request);
  std::optional<Ticket> try_start(const Request& request, const CopiesByBook& available);
  void finish(Ticket ticket);
  void submitted(Ticket ticket, std::string order_id);

  // Calls `resume`, which must not block, exactly once and with no lock held, when the request has
  // started. If the queue is full or stopped, that is at once and on this thread.
  void enqueue(const Request& request, Resume resume);

  // Resumes all queued requests. Idempotent.
  void stop();

 private:
  base::DurationMs poll();
  void advance(const StockDemand::Reading& reading, base::SteadyMs now_ms);

  postgres::Pool& pool_;
  const base::Clock& clock_;
  const Counters& counters_;
  std::mutex mutex_;  // Guards the next three members.
  StockDemand demand_;
  std::map<Ticket, Resume> callbacks_;
  bool stopped_ = false;
  base::PeriodicTask poller_;
};

}  // namespace bookstore::checkout
