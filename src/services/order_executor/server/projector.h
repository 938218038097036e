#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "orders/store.h"
#include "telemetry/metrics.h"

namespace bookstore::order_executor {

// Copies ("projects") state transitions from the Raft log into PostgreSQL's orders table in
// batches, using the log index as the row version. Reports durable terminal states to the node,
// which then retires those orders, that is, drops their details from the state machine. Only the
// newest pending transition per order is kept, so during a database outage the backlog is bounded
// by the number of unretired orders. Owns one thread, which blocks on the database. add(), clear(),
// waiting() and counters() are thread-safe.
class Projector {
 public:
  struct Config {
    size_t batch_max = orders::Store::kBatchMax;
    // How long the first `accepted` and `executing` wait. Most orders finish sooner, so their row
    // is written once. Must be well below the orchestrator's lease (docs/protocol.md S6) and the
    // second that a read of a `submitting` order waits.
    base::DurationMs intermediate_delay_ms = 500;
    // per batch
    base::DurationMs timeout_ms = 5'000;
    // Bounds of the backoff after a failed batch, which is retried without limit.
    base::DurationMs retry_min_ms = 100;
    base::DurationMs retry_max_ms = 2'000;
  };
  struct Counters {
    using Counter = telemetry::Counter;

    telemetry::Registry& metrics;
    // Transitions by result: row updated, already up to date, row is newer, illegal transition, no
    // such row.
    Counter& applied = projected("applied");
    Counter& known = projected("known");
    Counter& older = projected("older");
    Counter& illegal = projected("illegal");
    Counter& unknown = projected("unknown");
    // Orders by durable terminal state. The next leader counts those again that were not retired.
    Counter& completed = finished("completed");
    Counter& failed = finished("failed");
    Counter& canceled = finished("canceled");
    Counter& failures = metrics.counter("bookstore_executor_projection_failures_total",
                                        "Projection batches that failed and are retried.");

   private:
    Counter& projected(const char* result) const {
      return metrics.counter("bookstore_executor_projected_total",
                             "State transitions projected to order rows, by result.",
                             {{"result", result}});
    }
    Counter& finished(const char* state) const {
      return metrics.counter("bookstore_executor_orders_finished_total",
                             "Accepted orders that have reached a terminal state, by state.",
                             {{"state", state}});
    }
  };
  // Writes one batch durably. After an error the outcome is unknown, and the batch is retried.
  using Write = std::function<absl::StatusOr<orders::ProjectionReport>(
      const std::vector<orders::Transition>&, base::Deadline)>;
  using OnDurable = std::function<void(std::vector<RetiredOrder>)>;

  // `clock` and `metrics` must outlive this object.
  Projector(Config config, Write write, const base::Clock& clock, telemetry::Registry& metrics);
  // Calls stop().
  ~Projector();
  Projector(const Projector&) = delete;
  Projector& operator=(const Projector&) = delete;

  // Starts the thread. `on_durable` runs on it, without the lock, and receives the orders whose
  // terminal state is durable, each with the latest Submit deadline (accept_before_ms) of its row.
  // It must not call stop(). Call this once. Fails if the system cannot create a thread.
  absl::Status start(OnDurable on_durable);
  // Joins the thread, which waits for a write in progress (deadline `timeout_ms`). Pending
  // transitions are dropped; the next leader projects them again.
  void stop();
  // Queues transitions without waiting for the database. May be called before start().
  void add(const std::vector<Transition>& transitions);

  // Drops the pending transitions. A leader that resumes projects its orders again.
  void clear();

  // Returns the number of orders with a pending transition.
  size_t waiting() const;
  const Counters& counters() const { return counters_; }

 private:
  struct Pending {
    orders::Transition transition;
    base::SteadyMs due_ms = 0;
  };

  void run();
  std::optional<std::vector<orders::Transition>> next_batch();
  void write(const std::vector<orders::Transition>& batch);
  void requeue(const std::vector<orders::Transition>& batch);
  void put_locked(orders::Transition transition, base::SteadyMs due_ms);

  const Config config_;
  const Write write_;
  const base::Clock& clock_;
  const Counters counters_;
  OnDurable on_durable_;
  base::WorkerPool thread_{"projector", 1, 0};  // a pool, for its liveness check

  mutable std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  std::map<ids::OrderId, Pending> waiting_;
  std::set<std::pair<base::SteadyMs, ids::OrderId>> by_due_;  // the same orders as waiting_
  uint32_t failures_in_a_row_ = 0;
  bool stopping_ = false;
};

}  // namespace bookstore::order_executor
