#include "bench/raft/core_bench.h"

#include <array>

#include "bench/raft/cpu_time.h"
#include "bench/raft/heap.h"
#include "bench/raft/in_memory_cluster.h"

namespace bookstore::bench {
namespace {

constexpr std::array<CoreWorkload, 5> kWorkloads = {{
    {.name = "cluster-64", .description = "3 nodes, 64 proposals per step", .proposals = 64},
    {.name = "cluster-64-batched",
     .description = "3 nodes, 64 proposals in one message",
     .proposals = 64,
     .batched = true},
    {.name = "cluster-1", .description = "3 nodes, 1 proposal per step"},
    {.name = "rawnode-two-voters",
     .description = "BenchmarkRawNode/two-voters, 3 bytes",
     .nodes = 1,
     .payload_bytes = 3,
     .fake_voters = 1},
    {.name = "rawnode-single-voter",
     .description = "BenchmarkRawNode/single-voter, 3 bytes",
     .nodes = 1,
     .payload_bytes = 3},
}};

constexpr int kStepsPerClockRead = 64;

}  // namespace

std::span<const CoreWorkload> core_workloads() {
  return kWorkloads;
}

CoreCost measure_core(const CoreWorkload& workload, double seconds) {
  const std::string payload(workload.payload_bytes, 'x');
  InMemoryCluster cluster(workload.nodes, workload.fake_voters);
  const auto step = [&] { cluster.step(workload.proposals, payload, workload.batched); };
  for (int i = 0; i < kStepsPerClockRead; ++i) step();  // Warm-up: grows the buffers.
  const HeapUse before = heap_use();
  const double start_s = thread_cpu_s();
  double entries = 0;
  double elapsed_s = 0;
  while (elapsed_s < seconds) {
    for (int i = 0; i < kStepsPerClockRead; ++i) step();
    entries += static_cast<double>(kStepsPerClockRead) * workload.proposals;
    elapsed_s = thread_cpu_s() - start_s;
  }
  const HeapUse used = heap_use() - before;
  const double node_entries = entries * workload.nodes;
  return {entries / elapsed_s, static_cast<double>(used.allocations) / node_entries,
          static_cast<double>(used.bytes) / node_entries};
}

}  // namespace bookstore::bench
