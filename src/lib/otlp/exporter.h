#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <limits>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/statusor.h"
#include "base/concurrency/periodic_task.h"
#include "http/user_agent.h"
#include "otlp/config.h"
#include "telemetry/metrics.h"
#include "telemetry/span.h"

namespace bookstore::otlp {

// Posts OTLP/HTTP requests to a collector and reuses the connection. Not thread-safe.
class CollectorClient {
 public:
  // A request in progress calls `may_continue` at least once a second.
  CollectorClient(const Config& config, std::function<bool()> may_continue);

  // Returns the body of a successful response. Returns UNAVAILABLE if the protocol allows a retry,
  // and FAILED_PRECONDITION otherwise. Error messages contain neither the URL nor a header.
  absl::StatusOr<std::string> post(const std::string& body, base::DurationMs timeout_ms);

 private:
  const std::string url_;
  http::Headers headers_ = {{"Content-Type", "application/x-protobuf"}};
  http::UserAgent agent_;
};

// Turns tracing on while it exists, and sends the spans of this process to a collector in batches,
// from its own thread. A thread that ends a span never waits for the collector: if the queue is
// full, the span is dropped. A batch is dropped after three failed attempts. At most one Exporter
// may exist at a time.
class Exporter {
 public:
  // `clock` and `metrics` must outlive the exporter.
  Exporter(Config config, const base::Clock& clock, telemetry::Registry& metrics);
  // Sends the queued spans. Takes at most 2 s.
  ~Exporter();

 private:
  struct Batch {
    std::string request;
    size_t spans = 0;
    uint32_t attempts = 0;
  };

  void add(telemetry::SpanData span);
  Batch take_batch();
  // Sends one batch and returns the delay before the next.
  base::DurationMs export_batch();
  void report(const absl::Status& status);
  size_t queued();

  const Config config_;
  const base::Clock& clock_;
  telemetry::Counter& exported_;
  telemetry::Counter& dropped_queue_full_;
  telemetry::Counter& dropped_export_failed_;
  telemetry::Counter& dropped_rejected_;
  telemetry::Counter& failed_requests_;
  telemetry::Gauge& queue_size_;
  std::atomic<base::SteadyMs> flush_ends_ms_{std::numeric_limits<base::SteadyMs>::max()};
  std::atomic<bool> failing_{false};  // The latest request failed.
  CollectorClient collector_;
  Batch batch_;       // Kept between attempts.
  std::mutex mutex_;  // Guards queue_.
  std::deque<telemetry::SpanData> queue_;
  base::PeriodicTask task_;
};

// Returns an exporter as configured by this process's environment, or null if tracing is off.
// `service`, `version` and the port of `listen` identify the process. Fails like read_config().
absl::StatusOr<std::unique_ptr<Exporter>> start_exporter(const std::string& service,
                                                         const std::string& version,
                                                         const std::string& listen,
                                                         const base::Clock& clock,
                                                         telemetry::Registry& metrics);

}  // namespace bookstore::otlp
