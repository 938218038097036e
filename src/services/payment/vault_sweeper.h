#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// VaultSweeper deletes stored cards from the vault (vault.h) once they are no longer needed
// (docs/protocol.md M5):
// - cards of orders that are rejected, completed, failed or canceled;
// - cards that no order references, such as those of an abandoned checkout attempt, once they are
//   older than `unreferenced_ttl_ms`. Orders in the state `received` are exempt, because they do
//   not reference their card yet.
//
// Sweeps on its own thread, periodically and shortly after a payment ends. Any number of sweepers
// may run against one database. Thread-safe.
class VaultSweeper {
 public:
  struct Config {
    base::DurationMs interval_ms = 10'000;
    // Delay from payment_ended() to the sweep. The order's terminal state reaches the database
    // shortly after the payment ends, and payments that end during the delay share one sweep.
    base::DurationMs wake_delay_ms = 3'000;
    base::DurationMs unreferenced_ttl_ms = 3'600'000;
    int64_t rows_max = 1'024;  // Maximum rows deleted per transaction.
  };
  // Numbers of deleted cards.
  struct SweepResult {
    uint64_t ended = 0;         // Cards of orders in a terminal state.
    uint64_t unreferenced = 0;  // Cards that no order referenced.
  };
  // Starts the background thread. `pool` and `metrics` must outlive the sweeper.
  VaultSweeper(postgres::Pool& pool, Config config, telemetry::Registry& metrics);
  VaultSweeper(const VaultSweeper&) = delete;
  VaultSweeper& operator=(const VaultSweeper&) = delete;

  // Schedules a sweep because a payment was committed, aborted or refused. Does not block.
  void payment_ended();
  // Deletes eligible cards in batches until none remain, and returns their numbers. Blocks on the
  // database.
  absl::StatusOr<SweepResult> sweep(base::Deadline deadline);

 private:
  base::DurationMs scheduled_sweep();

  postgres::Pool& pool_;
  const Config config_;
  telemetry::Counter& ended_;
  telemetry::Counter& unreferenced_;
  telemetry::Counter& failures_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::payment
