#pragma once

#include <atomic>
#include <cstdint>

#include "base/clock.h"
#include "base/concurrency/batch_writer.h"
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
    size_t batch_max = 256;              // Rows per transaction.
    base::DurationMs linger_ms = 1'000;  // Batching delay. A crash loses the events still queued.
    size_t rows_max = 20'000;
  };

  // Starts the thread. `pool` must outlive the writer. The destructor flushes the queue, giving up
  // at the first failed write.
  HistoryWriter(Config config, postgres::Pool& pool);

  // Queues a history. Does not block on the database.
  void add(HistoryRow history);
  uint64_t dropped_rows() const { return dropped_rows_; }

 private:
  std::atomic<uint64_t> dropped_rows_ = 0;
  base::BatchWriter<HistoryRow> writer_;
};

}  // namespace bookstore::orders
