#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

namespace bookstore::bench {

// Options of the benchmarks of the executor's WAL on a real disk. Each benchmark creates a
// temporary folder under `folder` and deletes it afterwards.
struct LogBenchOptions {
  std::string folder;
  double seconds = 5;  // Duration of each measurement.
  uint64_t recovered_bytes = uint64_t{1} << 30;
};

// Throughput of a single writer and of the raw disk. The two are interleaved, so that background
// I/O affects both alike.
struct SyncRates {
  double raw_per_s = 0;      // Baseline: write and sync of the same number of bytes.
  double appends_per_s = 0;  // Durable appends of one entry each.
};
absl::StatusOr<SyncRates> measure_one_writer(const LogBenchOptions& options);

// Throughput of concurrent writers that each wait until their entry is durable before proposing the
// next. One thread syncs for all of them.
struct GroupCommit {
  double entries_per_s = 0;
  double syncs_per_s = 0;
  double entries_per_sync() const { return syncs_per_s == 0 ? 0 : entries_per_s / syncs_per_s; }
};
absl::StatusOr<GroupCommit> measure_group_commit(const LogBenchOptions& options, int writers);

// Time for a starting member to read, verify and load its whole log.
struct Recovery {
  uint64_t bytes = 0;
  uint64_t entries = 0;
  double cold_s = 0;  // With a cold page cache.
  double warm_s = 0;  // With a warm page cache.
  double cpu_s = 0;   // CPU time of the warm run.
};
absl::StatusOr<Recovery> measure_recovery(const LogBenchOptions& options);

}  // namespace bookstore::bench
