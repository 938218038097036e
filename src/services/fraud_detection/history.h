#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "base/deadline.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/read_watermark.h"
#include "postgres/pool.h"

namespace bookstore::fraud_detection {

// The attempt history. Persists the purchase attempts and card declines behind the fraud velocity
// counters (counters.h) in the PostgreSQL table fraud.attempt, so that the counters survive a
// restart. Loads them once at startup, then writes new ones in batches with synchronous_commit off.
// If several instances share the table, it also polls for their rows, so that all counters
// converge. record() and decline() never block on the database. While it is unavailable, items are
// queued and retried every second; beyond `queue_max` items are dropped, oldest first. Dropped
// items remain in the in-memory counters until a restart. Owns a background thread. Thread-safe.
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
  // Totals since construction: items written and dropped, failed database operations, and attempts
  // read at startup (`loaded`) and by polling (`polled`). `queued` is the current queue length.
  struct Stats {
    uint64_t written = 0, dropped = 0, failures = 0, loaded = 0, polled = 0;
    size_t queued = 0;
  };

  // Starts the background thread, which runs `loaded` with no lock held. `pool` must outlive this
  // object.
  History(postgres::Pool& pool, Config config, PageCallback loaded);
  // Writes the queued items if the initial load has finished, and stops at the first failed write.
  // Each database operation has a 5 s timeout.
  ~History();
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  // These queue an attempt or a decline for writing. Items with intent 0 are ignored.
  void record(const Attempt& attempt);
  void decline(Declined declined);

  // Returns why the attempt history is degraded. Returns an empty string if the initial load has
  // finished and the last write and the last poll succeeded.
  std::string degraded_reason() const;
  // Blocks until the initial load has finished and all queued items are written. Returns false if
  // the deadline passes first.
  bool wait_until_idle(base::Deadline deadline);
  Stats stats() const;

 private:
  struct Item {
    bool is_attempt = false;
    Attempt attempt;
    Declined declined;
  };
  void run();
  void initial_load();
  void poll();
  base::DurationMs until_next_poll_ms() const;
  bool next_batch(std::vector<Item>& batch);
  bool finish_batch(std::vector<Item> batch, bool written);
  void enqueue(Item item);
  absl::Status load();
  absl::Status read_new_rows();
  absl::Status read_pages(const postgres::Statement& next_page, int64_t mark, int64_t intent,
                          uint64_t Stats::*count);
  absl::Status write(const std::vector<Item>& items);
  absl::Status sweep();
  void record_result(const absl::Status& status, const char* action);

  postgres::Pool& pool_;
  const Config config_;
  const PageCallback on_page_;
  mutable std::mutex mutex_;  // Guards the members below, except thread_ and where noted.
  std::condition_variable wake_;
  std::condition_variable idle_;
  std::deque<Item> queue_;
  bool is_loaded_ = false;  // Written only by the background thread, which may read it unlocked.
  bool writing_ = false;
  bool stopping_ = false;
  // The next two members are used only by the background thread.
  ReadWatermark watermark_;
  base::SteadyMs next_poll_ms_ = 0;  // Time of the next poll.
  std::string last_error_ = "the attempt history is not loaded yet";
  std::string poll_error_;
  Stats stats_;
  std::thread thread_;
};

}  // namespace bookstore::fraud_detection
