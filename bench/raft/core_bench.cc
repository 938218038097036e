#include "bench/raft/core_bench.h"

#include <array>

#include "bench/raft/group.h"
#include "bench/raft/heap.h"
#include "bench/raft/processor_time.h"

namespace bookstore::bench {
namespace {

constexpr std::array<CoreShape, 5> kShapes = {{
    {.name = "cluster-64", .description = "3 nodes, 64 proposals per step", .proposals = 64},
    {.name = "cluster-64-batched",
     .description = "3 nodes, 64 proposals in one message",
     .proposals = 64,
     .together = true},
    {.name = "cluster-1", .description = "3 nodes, 1 proposal per step"},
    {.name = "rawnode-two-voters",
     .description = "BenchmarkRawNode/two-voters, 3 bytes",
     .nodes = 1,
     .payload_bytes = 3,
     .made_up_voters = 1},
    {.name = "rawnode-single-voter",
     .description = "BenchmarkRawNode/single-voter, 3 bytes",
     .nodes = 1,
     .payload_bytes = 3},
}};

constexpr int kStepsBetweenLooks = 64;

}  // namespace

std::span<const CoreShape> core_shapes() {
  return kShapes;
}

CoreCost measure_core(const CoreShape& shape, double seconds) {
  const std::string payload(shape.payload_bytes, 'x');
  Group group(shape.nodes, shape.made_up_voters);
  const auto step = [&] { group.step(shape.proposals, payload, shape.together); };
  for (int i = 0; i < kStepsBetweenLooks; ++i) step();  // Warm-up: grows the buffers.
  const HeapUse before = heap_use();
  const double start_s = processor_s();
  double entries = 0;
  double took_s = 0;
  while (took_s < seconds) {
    for (int i = 0; i < kStepsBetweenLooks; ++i) step();
    entries += static_cast<double>(kStepsBetweenLooks) * shape.proposals;
    took_s = processor_s() - start_s;
  }
  const HeapUse used = heap_use() - before;
  const double shares = entries * shape.nodes;
  return {entries / took_s, static_cast<double>(used.allocations) / shares,
          static_cast<double>(used.bytes) / shares};
}

}  // namespace bookstore::bench
