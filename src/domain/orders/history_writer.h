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

// Writes histories behind the work that made them, in batches. What waits is bounded: beyond
// rows_max histories are dropped and counted (a timeline then says what is missing). While the
// database is away, what waits is tried again. Any thread; one thread of its own.
class HistoryWriter {
 public:
  struct Config {
    size_t orders_max = 32;            // of a transaction
    base::DurationMs linger_ms = 100;  // that much of a timeline dies with the process
    base::DurationMs timeout_ms = 5'000;
    base::DurationMs retry_ms = 500;
    size_t rows_max = 20'000;
  };
  struct Counters {
    uint64_t written = 0, dropped = 0, batches = 0, failures = 0, waiting = 0;
  };

  HistoryWriter(Config config, postgres::Pool& pool);
  // Writes what waits, once.
  ~HistoryWriter();
  HistoryWriter(const HistoryWriter&) = delete;
  HistoryWriter& operator=(const HistoryWriter&) = delete;

  // Never blocks.
  void add(HistoryRow history);
  Counters counters() const;

 private:
  void run();
  std::vector<HistoryRow> next_batch(std::unique_lock<std::mutex>& lock);

  const Config config_;
  postgres::Pool& pool_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::vector<HistoryRow> waiting_;
  Counters counters_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace bookstore::orders
