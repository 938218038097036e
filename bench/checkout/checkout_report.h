#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bench/load/latency_histogram.h"
#include "bench/load/platform_reading.h"
#include "bench/load/stretch.h"
#include "cli/audit/audit.h"
#include "cli/audit/causality_check.h"
#include "json/fwd.h"
#include "terminal/console.h"

namespace bookstore::bench {

// What `bench checkout` found out.
struct BenchReport {
  double rate_per_s = 0;
  double load_s = 0;
  int orchestrators = 0;
  size_t connections = 0;
  size_t books = 0;

  uint64_t posted = 0;
  uint64_t accepted = 0;                    // 202
  uint64_t completed_in_time = 0;           // before the last intended start
  std::map<std::string, uint64_t> answers;  // "202", "503 overloaded", "none" → how many
  std::map<std::string, uint64_t> ends;     // "completed", "failed out_of_stock" → how many
  LatencyHistogram post;                    // from the intended start to the answer
  LatencyHistogram completion;              // from the intended start to the terminal row
  LatencyHistogram syncs;                   // of the platform's disk, meanwhile
  std::vector<Stretch> seconds;             // of the load, one by one
  std::vector<std::string> never_ended;     // ids
  double drain_s = 0;                       // from the last intended start to the last end

  PlatformReading before, after;
  cli::AuditReport audit;
  std::optional<cli::CausalityReport> causality;  // when it was asked for

  double accepted_per_s() const { return static_cast<double>(accepted) / load_s; }
  double completed_per_s() const { return static_cast<double>(completed_in_time) / load_s; }
  // All that were accepted, in the time until the last of them had ended: of a platform that got
  // more than it can do, what it does.
  double ended_per_s() const { return static_cast<double>(accepted) / (load_s + drain_s); }
  bool ok() const {
    return audit.ok() && never_ended.empty() && (!causality || causality->sound());
  }
  int exit_code() const { return ok() ? 0 : 2; }
};

// The cost of one accepted order, by name: database commits, calls, CPU, …
std::map<std::string, double> costs_per_order(const BenchReport& report);

// Of all processes of the platform, for one accepted order.
double cpu_ms_per_order(const BenchReport& report);

// What the audit found, as a line for people.
std::string verdict(const BenchReport& report);

void tell(const BenchReport& report, terminal::Console& console);
json::Object to_json(const BenchReport& report);

}  // namespace bookstore::bench
