#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "bench/raft/core_bench.h"

namespace bookstore::bench {

// Runs `workload` on etcd/raft for `seconds` of CPU time on one CPU. `program` is the binary built
// from bench/etcd_raft. Returns Unavailable if it fails.
absl::StatusOr<CoreCost> measure_etcd_raft(const std::string& program, const CoreWorkload& workload,
                                           double seconds);

}  // namespace bookstore::bench
