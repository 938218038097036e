#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <string>

#include "base/concurrency/periodic_task.h"
#include "fraud_detection/store/assessments.h"
#include "telemetry/metrics.h"

namespace bookstore::fraud_detection {

// Stores assessments in batches on a background thread, so that scoring never waits for the
// database. A failed batch is retried every second. Beyond `queue_max`, the oldest assessments are
// dropped. Thread-safe.
class AssessmentWriter {
 public:
  struct Config {
    base::DurationMs flush_ms = 1'000;  // Maximum time to wait for a batch to fill.
    size_t queue_max = 10'000;          // About 1.5 KB each.
  };
  // `pool` and `metrics` must outlive this object.
  AssessmentWriter(Config config, postgres::Pool& pool, telemetry::Registry& metrics);
  // Tries for up to 2 s to write the queued assessments.
  ~AssessmentWriter();

  // Queues an assessment. Does not block on the database.
  void add(store::Assessment assessment);
  // Writes the assessments that were queued before the call.
  absl::Status flush(base::Deadline deadline);
  // Returns why the last write failed, or an empty string if it succeeded.
  std::string degraded_reason() const;

 private:
  void drop_excess();  // Requires mutex_.

  const Config config_;
  postgres::Pool& pool_;
  telemetry::Counter& written_;
  telemetry::Counter& dropped_;
  telemetry::Gauge& queued_;
  std::mutex flush_mutex_;    // Keeps batches in order. Taken before mutex_.
  mutable std::mutex mutex_;  // Guards queue_ and error_.
  std::deque<store::Assessment> queue_;
  std::string error_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::fraud_detection
