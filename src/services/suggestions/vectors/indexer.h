#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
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

// Texts to vectors of Store::kWidth floats; called from the indexer's thread alone.
using Encode = std::function<std::vector<std::vector<float>>(std::span<const std::string>)>;

// Keeps the vectors in step with the catalogue, on a thread of its own: embeds what is missing,
// changed or of another model in batches, then waits for catalogue_changed. Each batch is saved
// when it is done, so a restart goes on where this one stopped, and a second indexer at the same
// work costs time only. A lost database is tried again with growing pauses.
class Indexer {
 public:
  struct Config {
    std::string conninfo;  // of the session that listens
    size_t batch = 32;     // books embedded and saved at once
    // A pass without a notification: one may be lost, nothing may stay unindexed for ever.
    base::DurationMs recheck_ms = 60'000;
    // Within a pass: counting reads every row, so it is done now and then.
    base::DurationMs look_every_ms = 2'000;
    base::DurationMs retry_first_ms = 250;
    base::DurationMs retry_max_ms = 10'000;
    // Called when it was counted how far the vectors are, on the indexer's thread. May be null.
    std::function<void(const Store::IndexStatus&)> counted;
    // Called after each pass that left nothing undone, on the indexer's thread; its error counts as
    // the pass's. May be null.
    std::function<absl::Status(const Store::IndexStatus&)> caught_up;
  };
  // All arguments outlive the indexer.
  Indexer(Config config, Store& store, Encode encode, const base::Clock& clock,
          telemetry::Registry& metrics);
  Indexer(const Indexer&) = delete;
  Indexer& operator=(const Indexer&) = delete;

  // Starts the thread. Call at most once. The destructor waits for the current batch.
  void start();
  // Embeds everything that is pending now, on the calling thread; instead of start().
  absl::Status catch_up();
  // For a readiness report: what is not done yet, empty when the last pass left nothing. Any
  // thread.
  std::string behind() const;
  // Every book of the catalogue has a vector of this model, if perhaps one of an older text. Any
  // thread.
  bool complete() const { return complete_; }

 private:
  base::DurationMs run_once(const std::stop_token& stop);
  absl::Status listen();
  absl::StatusOr<std::string> index_batch(const std::string& after);
  absl::Status look_how_far();
  absl::Status wait_for_change(const std::stop_token& stop);
  void set_behind(std::string reason);
  bool stopping() const { return task_.stop_requested(); }
  base::Deadline deadline() const;

  const Config config_;
  Store& store_;
  const Encode encode_;
  const base::Clock& clock_;
  telemetry::Counter& embedded_;
  telemetry::Counter& failures_;
  telemetry::Histogram& batch_ms_;
  telemetry::Gauge& books_;
  telemetry::Gauge& covered_;
  std::atomic<bool> complete_{false};
  mutable std::mutex mutex_;  // guards behind_
  std::string behind_ = "the catalogue has not been read yet";
  std::unique_ptr<postgres::Listener> listener_;  // Used only by task_.
  int64_t retries_ = 0;                           // Consecutive failures. Used only by task_.
  Store::IndexStatus last_look_;                  // of the indexer's thread
  base::PeriodicTask task_;
};

}  // namespace bookstore::suggestions
