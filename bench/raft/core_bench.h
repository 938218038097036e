#pragma once

#include <span>
#include <string>

namespace bookstore::bench {

// A workload for the in-memory benchmark of the Raft core. bench/etcd_raft implements the same
// workloads, under the same names, for etcd/raft.
struct CoreWorkload {
  const char* name;
  const char* description;
  int nodes = 3;      // Excludes fake voters.
  int proposals = 1;  // Per step, before messages are delivered.
  size_t payload_bytes = 256;
  // If true, all entries of a step are proposed in one message.
  bool batched = false;
  // Number of additional voters whose responses are faked, as in etcd/raft's BenchmarkRawNode.
  int fake_voters = 0;
};
std::span<const CoreWorkload> core_workloads();

// Throughput, and heap use per committed entry and real node.
struct CoreCost {
  double entries_per_s = 0;  // Per second of CPU time.
  double allocations = 0;
  double allocated_bytes = 0;
};
// Runs `workload` for `seconds` of CPU time after a warm-up.
CoreCost measure_core(const CoreWorkload& workload, double seconds);

}  // namespace bookstore::bench
