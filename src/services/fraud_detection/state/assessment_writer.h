#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/concurrency/batch_writer.h"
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
  // `pool` and `metrics` must outlive this object, and `metrics` must not be rendered afterwards.
  // The destructor tries for up to 2 s to write the queued assessments.
  AssessmentWriter(Config config, postgres::Pool& pool, telemetry::Registry& metrics);

  // Queues an assessment. Does not block on the database.
  void add(store::Assessment assessment);
  // Writes the assessments that were queued before the call.
  absl::Status flush(base::Deadline deadline) { return writer_.flush(deadline); }
  // Returns why the last write failed, or an empty string if it succeeded.
  std::string degraded_reason() const;

 private:
  absl::Status write(const std::vector<store::Assessment>& batch, base::Deadline deadline);

  const Config config_;
  postgres::Pool& pool_;
  telemetry::Counter& written_;
  telemetry::Counter& dropped_;
  base::BatchWriter<store::Assessment> writer_;
};

}  // namespace bookstore::fraud_detection
