#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bench/checkout/order_account.h"
#include "bench/load/interval_stats.h"
#include "bench/load/latency_histogram.h"
#include "bench/load/platform_sample.h"
#include "cli/audit/audit.h"
#include "cli/audit/causality_check.h"
#include "json/fwd.h"
#include "terminal/console.h"

namespace bookstore::bench {

// Results of one run of `bench checkout`, excluding the warm-up. Latencies are measured from each
// order's scheduled start.
struct BenchReport {
  double rate_per_s = 0;
  double load_s = 0;
  int orchestrators = 0;
  size_t connections = 0;
  size_t books = 0;

  uint64_t posted = 0;
  uint64_t accepted = 0;                      // Responses with status 202.
  uint64_t completed_in_time = 0;             // Completed before the load ended.
  std::map<std::string, uint64_t> responses;  // Counts by "202", "503 overloaded", "none", ...
  std::map<std::string, uint64_t> outcomes;   // Counts by "completed", "failed out_of_stock", ...
  LatencyHistogram post;                      // Latency until the HTTP response.
  LatencyHistogram completion;                // Latency until the order's outcome.
  LatencyHistogram syncs;                     // fdatasync latency of the disk during the run.
  std::vector<IntervalStats> seconds;         // One entry per second of load.
  std::vector<std::string> unfinished;        // Ids of accepted orders without an outcome.
  double drain_s = 0;                         // From the end of the load to the last outcome.

  PlatformSample before, after;
  absl::StatusOr<OrderAccount> account = absl::UnavailableError("not requested");
  cli::AuditReport audit;
  std::optional<cli::CausalityReport> causality;  // Only if the check was requested.

  double accepted_per_s() const { return static_cast<double>(accepted) / load_s; }
  double completed_per_s() const { return static_cast<double>(completed_in_time) / load_s; }
  // Returns accepted orders per second, including the drain time. On a saturated platform this is
  // its maximum throughput.
  double throughput_with_drain_per_s() const {
    return static_cast<double>(accepted) / (load_s + drain_s);
  }
  bool ok() const { return audit.ok() && unfinished.empty() && (!causality || causality->valid()); }
  int exit_code() const { return ok() ? 0 : 2; }
};

// Returns resource use per accepted order (database commits, fsyncs, RPCs, ...), keyed by label.
std::map<std::string, double> costs_per_order(const BenchReport& report);

// Returns the CPU time of all platform processes per accepted order, excluding the load generator.
double cpu_ms_per_order(const BenchReport& report);

// Returns the audit result as one line of text.
std::string audit_summary(const BenchReport& report);

// Prints the report as tables.
void print_report(const BenchReport& report, terminal::Console& console);
json::Object to_json(const BenchReport& report);

}  // namespace bookstore::bench
