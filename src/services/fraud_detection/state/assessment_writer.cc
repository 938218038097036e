#include "fraud_detection/state/assessment_writer.h"

#include <functional>

#include "base/status.h"
#include "postgres/outage_log.h"
#include "telemetry/throttle.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kAssessmentBatchMax = 256;
constexpr base::DurationMs kFinalFlushTimeoutMs = 2'000;
constexpr base::DurationMs kDropLogIntervalMs = 10'000;

postgres::OutageLog& assessment_outages() {
  static auto& log =
      *new postgres::OutageLog("assessment_write_failed", "assessment_write_resumed");
  return log;
}

}  // namespace

AssessmentWriter::AssessmentWriter(Config config, postgres::Pool& pool,
                                   telemetry::Registry& metrics)
    : config_(config),
      pool_(pool),
      written_(metrics.counter("bookstore_fraud_assessments_written_total",
                               "Assessments sent to the database.")),
      dropped_(metrics.counter("bookstore_fraud_assessments_dropped_total",
                               "Assessments dropped because the write queue was full.")),
      writer_({kAssessmentBatchMax, config.queue_max, base::Overflow::kDropOldest}, pool.clock(),
              std::bind_front(&AssessmentWriter::write, this)) {
  metrics.export_gauge("bookstore_fraud_assessments_queued", "Assessments in the write queue.", {},
                       [this] { return static_cast<double>(writer_.size()); });
  writer_.start("assessments", {.linger_ms = config.flush_ms, .shutdown_ms = kFinalFlushTimeoutMs});
}

void AssessmentWriter::add(store::Assessment assessment) {
  if (writer_.add(std::move(assessment))) return;
  dropped_.increment();
  telemetry::Throttle("assessments_dropped", "", kDropLogIntervalMs)
      .log(telemetry::Level::kWarning, {{"queued", std::to_string(config_.queue_max)}});
}

absl::Status AssessmentWriter::write(const std::vector<store::Assessment>& batch,
                                     base::Deadline deadline) {
  absl::Status status = store::write_assessments(pool_, batch, deadline);
  assessment_outages().record("", status, pool_.clock().steady_ms());
  if (status.ok()) written_.increment(batch.size());
  return status;
}

std::string AssessmentWriter::degraded_reason() const {
  return base::str(base::annotate(writer_.last_status(), "storing assessments").message());
}

}  // namespace bookstore::fraud_detection
