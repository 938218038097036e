#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "postgres/pool.h"

namespace bookstore::bench {

// Maps a time series, written with its labels as in /metrics, to its value.
using MetricValues = std::map<std::string, double>;
// Parses the Prometheus text format.
MetricValues parse_metrics(const std::string& text);
// Returns the sum over all series of the metric `name`, or 0 if there are none.
double sum_of(const MetricValues& values, const std::string& name);

// A sample of the platform's cumulative resource use. The checkout benchmarks subtract two samples
// to get the cost of a run.
struct PlatformSample {
  struct Service {
    pid_t pid = -1;
    uint64_t cpu_ms = 0;
    uint64_t memory_bytes = 0;  // Current proportional set size (PSS).
    MetricValues metrics;
  };
  struct Database {
    int64_t commits = 0;       // Write transactions, counted by transaction ids.
    int64_t transactions = 0;  // Includes read-only ones. Lags by up to a second.
    int64_t syncs = 0;         // WAL syncs. Lags by up to a second.
    int64_t wal_bytes = 0;
    int64_t size_bytes = 0;  // Tables and indexes, including space that vacuum has not freed yet.
    int64_t checkpoint_timeout_s = 0;
    std::map<std::string, int64_t> connections;  // Currently open, by role.
  };
  std::map<std::string, Service> services;  // Includes "postgres" and this process, "bench".
  Database database;
};

// Samples the platform running in `state`. Fails if the database or the status file cannot be read.
// A service whose /metrics is unreachable gets empty metrics.
absl::StatusOr<PlatformSample> sample_platform(const platform::StateDir& state,
                                               const platform::Endpoints& endpoints,
                                               postgres::Pool& pool, const base::Clock& clock);

}  // namespace bookstore::bench
