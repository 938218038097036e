#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "orders/history_rows.h"
#include "postgres/pool.h"

namespace bookstore::orders {

// Writes the event histories of orders (history_rows.h) asynchronously, in batches, on its own
// thread, so that checkouts do not wait for them. Beyond rows_max queued rows, new histories are
// dropped and counted, and the order's timeline reports the missing events. Failed writes are
// retried without limit. Thread-safe.
class HistoryWriter {
 public:
  struct Config {
    size_t orders_max = 256;             // Per transaction.
    base::DurationMs linger_ms = 1'000;  // Batching delay. A crash loses the events still queued.
    // The timeout of one write, and the pause after a failed one.
    base::DurationMs timeout_ms = 5'000;
    base::DurationMs retry_ms = 500;
    size_t rows_max = 20'000;
  };
  struct Counters {
    // `batches` and `failures` count successful and failed transactions; the others count rows.
    // `waiting` is the current queue length.
    uint64_t written = 0, dropped = 0, batches = 0, failures = 0, waiting = 0;
  };

  // Starts the thread. `pool` must outlive the writer.
  HistoryWriter(Config config, postgres::Pool& pool);
  // Flushes the queue, giving up at the first failed write.
  ~HistoryWriter();
  HistoryWriter(const HistoryWriter&) = delete;
  HistoryWriter& operator=(const HistoryWriter&) = delete;

  // Queues a history. Does not block on the database.
  void add(HistoryRow history);
  Counters counters() const;

 private:
  void run();
  std::vector<HistoryRow> next_batch(std::unique_lock<std::mutex>& lock);

  const Config config_;
  postgres::Pool& pool_;
  mutable std::mutex mutex_;  // Guards waiting_, counters_ and stopping_.
  std::condition_variable changed_;
  std::vector<HistoryRow> waiting_;
  Counters counters_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace bookstore::orders
