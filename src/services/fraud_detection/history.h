#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/concurrency/batch_writer.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/read_watermark.h"
#include "postgres/pool.h"
#include "telemetry/metrics.h"

namespace bookstore::fraud_detection {

// The attempt history. Persists the purchase attempts and card declines behind the fraud velocity
// counters (counters.h) in the PostgreSQL table fraud.attempt, so that the counters survive a
// restart. Loads them once at startup, then writes new ones in batches with synchronous_commit off.
// If several instances share the table, it also polls for their rows, so that all counters
// converge. record() and decline() never block on the database. While it is unavailable, items are
// queued and retried every second; beyond `queue_max` items are dropped, oldest first. Dropped
// items remain in the in-memory counters until a restart. Owns two threads. Thread-safe.
class History {
 public:
  struct Config {
    base::DurationMs flush_ms = 1'000;  // Maximum time to wait for a batch to fill.
    size_t batch_max = 512;
    size_t queue_max = 20'000;
    // Interval at which the rows of other instances are polled. It also caps `flush_ms`. 0 disables
    // polling.
    base::DurationMs poll_interval_ms = 0;
    // Older rows are not loaded, and are deleted.
    base::DurationMs retention_ms = int64_t{30} * 24 * kHourMs;
    // Loads at most this many of the newest attempts at startup, which takes about two seconds.
    int64_t load_max = 500'000;
  };
  struct Declined {
    uint64_t intent = 0;  // Attempt::intent of the declined purchase.
    base::WallMs at_ms = 0;
  };
  // A page of up to 20,000 stored attempts. The initial load delivers the oldest first. Later polls
  // deliver the rows of all instances, including this one.
  struct Page {
    std::vector<Attempt> attempts;
    // Order key and time of each decline among `attempts`.
    std::vector<std::pair<uint64_t, base::WallMs>> declined_orders;
  };
  using PageCallback = std::function<void(const Page&)>;

  // Starts the reading thread, which runs `loaded` with no lock held. `pool` and `metrics` must
  // outlive this object, and `metrics` must not be rendered afterwards. If the initial load has
  // finished, the destructor flushes the queue, giving up at the first failed write.
  History(postgres::Pool& pool, Config config, telemetry::Registry& metrics, PageCallback loaded);

  // These queue an attempt or a decline for writing. Items with intent 0 are ignored.
  void record(const Attempt& attempt);
  void decline(Declined declined);

  // Returns why the attempt history is degraded. Returns an empty string if the initial load has
  // finished and the last write and the last poll succeeded.
  std::string degraded_reason() const;
  // Blocks until the initial load has finished and all queued items are written. Returns false if
  // the deadline passes first.
  bool wait_until_idle(base::Deadline deadline);

 private:
  struct Item {
    bool is_attempt = false;
    Attempt attempt;
    Declined declined;
  };
  // Loads, sweeps and polls. Returns the delay until its next call.
  base::DurationMs run();
  bool initial_load();
  void poll();
  void enqueue(Item item);
  absl::Status load();
  absl::Status read_new_rows();
  absl::Status read_pages(const postgres::Statement& next_page, int64_t mark, int64_t intent,
                          telemetry::Counter& count);
  absl::Status write(const std::vector<Item>& items, base::Deadline deadline);
  absl::Status sweep();
  void record_result(const absl::Status& status, const char* action);

  postgres::Pool& pool_;
  const Config config_;
  const PageCallback on_page_;
  telemetry::Counter& written_;
  telemetry::Counter& dropped_;
  telemetry::Counter& failures_;
  telemetry::Counter& loaded_;
  telemetry::Counter& polled_;
  // The next two members are used only by the reading thread.
  ReadWatermark watermark_;
  base::SteadyMs sweep_at_ms_ = 0;
  mutable std::mutex mutex_;  // Guards is_loaded_ and the errors.
  std::condition_variable load_finished_;
  bool is_loaded_ = false;  // Written only by the reading thread, which may read it unlocked.
  std::string last_error_ = "the attempt history is not loaded yet";
  std::string poll_error_;
  base::BatchWriter<Item> writer_;  // Started after the initial load.
  base::PeriodicTask reader_;
};

}  // namespace bookstore::fraud_detection
