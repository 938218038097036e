#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/batch_writer.h"
#include "base/deadline.h"
#include "causality/timeline.h"
#include "ids/ids.h"
#include "postgres/pool.h"

namespace bookstore::orders {

// Compresses stored event histories with zlib (RFC 1950). Thread-safe.

// Returns `bundles` (causality/history.h) as one zlib stream.
std::string compress_history(std::string_view bundles);

// Returns the contents of any number of concatenated streams, or nullopt if one is corrupt or the
// contents exceed 16 MiB.
std::optional<std::string> decompress_history(std::string_view streams);

// Access to orders.event, which stores each order's events with their vector clocks, so that its
// timeline across processes can be shown. Events are grouped by host (the recording process) and
// attempt, which starts at 1 and increases whenever the order is taken over after an interrupted
// checkout. Functions that take a pool block on the database.

struct HistoryRow {
  std::string order_id;
  int32_t attempt = 0;  // 0: events of the order's review or execution.
  std::string host;
  std::string events;  // Chunks in the format of causality/history.h, from this host only.
};

// Adds a statement to `batch` that appends the histories, with one row per order and attempt.
// Duplicates are harmless, because readers deduplicate events.
void add_histories(postgres::Batch& batch, const std::vector<HistoryRow>& histories);

// Appends the histories in a separate transaction with asynchronous commit.
absl::Status append_histories(postgres::Pool& pool, const std::vector<HistoryRow>& histories,
                              base::Deadline deadline);

// The stored history of the attempt that produced the order's outcome (checked_attempt) and of all
// later attempts.
struct StoredTimeline {
  int32_t checked_attempt = 0;  // 0: no outcome yet.
  bool cleaned_up = false;      // The verification, fraud and suggestions events are stored.
  causality::Timeline timeline;
  bool expired = false;  // The events were deleted after their retention period.
};
// Returns NotFound for an unknown order and DataLoss if a row is corrupt.
absl::StatusOr<StoredTimeline> read_timeline(postgres::Pool& pool, const ids::OrderId& order_id,
                                             base::Deadline deadline);

// An attempt before checked_attempt. It produced no outcome, so it has a separate timeline.
struct AbandonedAttempt {
  int32_t attempt = 0;
  causality::Timeline timeline;
};
// Returns the attempts in ascending order, from at most the newest 100 rows, or none for an unknown
// order. Returns DataLoss if a row is corrupt.
absl::StatusOr<std::vector<AbandonedAttempt>> read_abandoned_attempts(postgres::Pool& pool,
                                                                      const ids::OrderId& order_id,
                                                                      base::Deadline deadline);

// Writes the event histories of orders asynchronously, in batches, on its own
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
