#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "postgres/listener.h"
#include "suggestions/vectors/store.h"
#include "telemetry/metrics.h"

namespace bookstore::suggestions {

// Embeds texts as vectors of Store::kDimension floats. Called only on the indexer's thread.
using Encode = std::function<std::vector<std::vector<float>>(std::span<const std::string>)>;

// Background worker that keeps the stored embeddings in sync with the catalogue. In each pass it
// embeds, in batches, the books that have no up-to-date embedding from the store's model, then
// waits on the PostgreSQL notification channel catalogue_changed. Each batch is saved separately,
// so a restart resumes the work. Database errors are retried with exponential backoff from
// `retry_first_ms` to `retry_max_ms`.
//
// A pass needs the indexing lease (store.h). While another replica or a bulk import holds it, this
// indexer only follows the progress, and takes over when the lease is released or expires.
class Indexer {
 public:
  struct Config {
    std::string conninfo;    // For the LISTEN connection.
    size_t batch_size = 32;  // Books per batch.
    // Starts a pass after this long without a notification, in case one was lost.
    base::DurationMs recheck_ms = 60'000;
    // Interval between progress counts during a pass. A count reads every row, so this and
    // `lease_poll_ms` grow with the catalogue.
    base::DurationMs status_interval_ms = 2'000;
    // The lease is renewed for this long before each batch. If a batch takes longer, another
    // replica may compute it too, which is harmless.
    base::DurationMs lease_ms = 30'000;
    // Interval between attempts to take the lease from another process, each with a progress count.
    base::DurationMs lease_poll_ms = 3'000;
    base::DurationMs retry_first_ms = 250;
    base::DurationMs retry_max_ms = 10'000;
    // Models that this process also serves. Otherwise the first indexer to run after a long
    // downtime would delete their embeddings as unused.
    std::vector<std::string> other_revisions = {};
    // Called on the indexer's thread after each progress count. May be null.
    std::function<void(const Store::IndexStatus&)> on_status;
    // Called on the indexer's thread after each complete pass. An error fails the pass. May be
    // null.
    std::function<absl::Status(const Store::IndexStatus&)> on_caught_up;
  };
  // All arguments must outlive the indexer.
  Indexer(Config config, Store& store, Encode encode, const base::Clock& clock,
          telemetry::Registry& metrics);
  Indexer(const Indexer&) = delete;
  Indexer& operator=(const Indexer&) = delete;

  // Starts the thread. Call at most once. The destructor waits for the current batch or callback;
  // `on_caught_up` may be building the HNSW index, which is not interrupted.
  void start();
  // Runs one pass on the calling thread, or only counts the progress if another process holds the
  // lease. An alternative to start().
  absl::Status catch_up();
  // Returns why the embeddings are not up to date, or "" after a complete pass. For the readiness
  // report. Thread-safe.
  std::string lag_reason() const;
  // Returns true if every book has an embedding from this model, possibly of an outdated text.
  // Thread-safe.
  bool complete() const { return complete_; }

 private:
  base::DurationMs run_once(const std::stop_token& stop);
  absl::Status listen();
  absl::Status renew_lease();
  absl::Status run_pass();
  absl::Status follow_progress();
  absl::StatusOr<std::string> index_batch(const std::string& after);
  absl::Status refresh_status();
  base::DurationMs scaled_interval_ms(base::DurationMs interval_ms) const;
  std::string describe_progress();
  absl::Status wait_for_change(const std::stop_token& stop);
  void set_lag_reason(std::string reason);
  bool stopping() const { return task_.stop_requested(); }
  base::Deadline deadline() const;

  const Config config_;
  const std::string lease_holder_;  // Random, so that replicas need no unique names.
  Store& store_;
  const Encode encode_;
  const base::Clock& clock_;
  telemetry::Counter& embedded_;
  telemetry::Counter& failures_;
  telemetry::Histogram& batch_seconds_;
  telemetry::Gauge& books_;
  telemetry::Gauge& covered_;
  std::atomic<bool> complete_{false};
  mutable std::mutex mutex_;  // Guards lag_reason_.
  std::string lag_reason_ = "the catalogue has not been read yet";
  std::unique_ptr<postgres::Listener> listener_;  // Used only by task_.
  int64_t retries_ = 0;                           // Consecutive failures. Used only by task_.
  Store::IndexStatus last_status_;                // Used only by task_.
  bool lease_denied_ = false;  // Another process holds the lease. Used only by task_.
  // The start of the present backlog, for its remaining time. Used only by task_.
  std::optional<base::SteadyMs> backlog_since_ms_;
  uint64_t indexed_before_backlog_ = 0;
  base::PeriodicTask task_;
};

}  // namespace bookstore::suggestions
